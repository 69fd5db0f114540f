/* SPDX-License-Identifier: Apache-2.0
 * Compares what calls would pay, not the points of two rows: a new point for reasoning or for a
 * long context can lower a bill although no old point changes.
 */
#include "proto/prices/doubt.h"

#include "proto/prices/edit.h"
#include "proto/prices/import.h"

enum { STANDARD = PROTO_CLASS_standard };

int prices_keep_pieces(struct proto_price *row, const struct proto_price *old)
{
    const struct proto_price given = *row;
    int rv = 0;
    for (const struct proto_point *e = old->points.e; e < old->points.e + old->points.n; e++)
        if (rv == 0 && !prices_is_token(e->unit) && !prices_has_unit(&given, e->unit))
            rv = prices_point(row, e->class, e->unit, e->above, e->price);
    return rv;
}

int prices_inherit_search(struct proto_price *row, const struct prices *active)
{
    const struct proto_price *like = prices_has_unit(row, PROTO_UNIT_web_search)
                                         ? NULL
                                         : prices_newest_like(active, row->model.p);
    const int64_t price = like ? prices_at(like, STANDARD, PROTO_UNIT_web_search, 0) : -1;
    return price > 0 ? prices_point(row, STANDARD, PROTO_UNIT_web_search, 0, price) : 0;
}

/* A call can do without a search and without the cache, so their prices alone set no ceiling. */
static bool is_extra(unsigned unit)
{
    return unit == PROTO_UNIT_web_search || unit == PROTO_UNIT_cache_read ||
           unit == PROTO_UNIT_audio_cache_read || unit == PROTO_UNIT_cache_write ||
           unit == PROTO_UNIT_cache_write_1h;
}

static bool is_free(const struct proto_price *row)
{
    for (const struct proto_point *e = row->points.e; e < row->points.e + row->points.n; e++)
        if (e->price > 0 && e->price < PRICES_TOO_CHEAP && e->class == STANDARD &&
            (e->unit == PROTO_UNIT_input || e->unit == PROTO_UNIT_output))
            return true;
    for (const struct proto_point *e = row->points.e; e < row->points.e + row->points.n; e++)
        if (e->price >= PRICES_TOO_CHEAP && e->class == STANDARD && e->above == 0 &&
            !is_extra(e->unit))
            return false;
    return true;
}

/* The first tier in which the input costs more; 0: there is none. */
static uint32_t dearer_above(const struct proto_price *row)
{
    const int64_t usual = prices_at(row, STANDARD, PROTO_UNIT_input, 0);
    for (const struct proto_point *e = row->points.e; e < row->points.e + row->points.n; e++)
        if (e->class == STANDARD && e->unit == PROTO_UNIT_input && e->price > usual)
            return e->above;
    return 0;
}

static struct prices_doubt doubt_price(struct proto_point at, const struct proto_price *old,
                                       const struct proto_price *built_in)
{
    const int64_t was = prices_at(old, at.class, at.unit, at.above);
    const int64_t first = built_in ? prices_at(built_in, at.class, at.unit, at.above) : 0;
    const bool cached = at.unit == PROTO_UNIT_cache_read || at.unit == PROTO_UNIT_audio_cache_read;
    const bool side = at.unit == PROTO_UNIT_input || at.unit == PROTO_UNIT_output;
    /* The first price for a cache read is far below that of the input, which stood in for it. */
    if (was <= 0 || (cached && at.price > 0 && !prices_has_unit(old, PROTO_UNIT_cache_read)))
        return (struct prices_doubt){0};
    if (at.price < was / PRICES_FALL_MAX)
        return (struct prices_doubt){PRICES_FALLS, at, was};
    if (at.price < was && at.price < first / PRICES_SLIDE_MAX)
        return (struct prices_doubt){PRICES_SLIDES, at, first};
    if (side && (__int128)was * PRICES_RISE_MAX < at.price)
        return (struct prices_doubt){PRICES_RISES, at, was};
    return (struct prices_doubt){0};
}

static struct prices_doubt doubt_tier(const struct proto_price *row, const struct proto_price *old,
                                      const struct proto_price *built_in, uint32_t above)
{
    struct prices_doubt d = {0};
    for (unsigned c = 0; !d.kind && c < PROTO_CLASS_COUNT; c++)
        for (unsigned u = 0; !d.kind && u < PROTO_UNIT_COUNT; u++) {
            const int64_t price = prices_at(row, c, u, above);
            const struct proto_point at = {(uint8_t)c, (uint8_t)u, above, price < 0 ? 0 : price};
            d = doubt_price(at, old, built_in);
        }
    return d;
}

/* A hold is never for more tokens than the model's limits. 0 keeps the old limit. */
static bool shrinks(uint32_t limit, uint32_t old)
{
    return limit > 0 && limit < old / PRICES_FALL_MAX;
}

struct prices_doubt prices_doubt(const struct proto_price *row, const struct proto_price *old,
                                 const struct proto_price *built_in)
{
    if (!old)
        return (struct prices_doubt){.kind = is_free(row) ? PRICES_FREE : PRICES_CREDIBLE};
    struct prices_doubt d = doubt_tier(row, old, built_in, 0);
    if (!d.kind && dearer_above(old) > 0 && dearer_above(row) == 0)
        return (struct prices_doubt){.kind = PRICES_LOSES_TIER, .at.above = dearer_above(old)};
    for (uint32_t i = 0; !d.kind && i < row->points.n + old->points.n; i++) {
        const uint32_t above =
            (i < row->points.n ? row->points.e[i] : old->points.e[i - row->points.n]).above;
        if (above > 0)
            d = doubt_tier(row, old, built_in, above);
    }
    if (!d.kind && shrinks(row->max_input, old->max_input))
        d = (struct prices_doubt){PRICES_INPUT_SHRINKS, {.price = row->max_input}, old->max_input};
    if (!d.kind && shrinks(row->max_output, old->max_output))
        d = (struct prices_doubt){
            PRICES_OUTPUT_SHRINKS, {.price = row->max_output}, old->max_output};
    return d;
}
