/* SPDX-License-Identifier: Apache-2.0
 * Derives the prices that a catalogue lacks. The ledger fills a gap with the nearest point that it
 * has (proto/rules/price.h), and that is often the cheapest: the short price for a long call at priority.
 *
 * So a row is spread out to a grid of tier x class x unit, and each empty cell gets a price: the
 * factors of its tier, its class and its unit multiply. Then the grid becomes points again. A cell
 * needs a point only where the ledger would find another price.
 */
#include "proto/prices/import.h"

#include <sys/param.h>

enum { NONE = -1, PERCENT = 100, STANDARD = PROTO_CLASS_standard };
enum { INPUT = PROTO_UNIT_input, OUTPUT = PROTO_UNIT_output };

const uint8_t prices_parent_of[PROTO_UNIT_COUNT] = {
#define X(number, name, fallback, is_input) [number] = PROTO_UNIT_##fallback,
    PROTO_UNITS(X)
#undef X
};

struct tier {
    uint32_t above;
    bool given[PROTO_CLASS_COUNT][PROTO_UNIT_COUNT]; /* by the catalogue */
    int64_t price[PROTO_CLASS_COUNT][PROTO_UNIT_COUNT];
};

struct grid {
    const struct prices_family *family;
    unsigned n;
    struct tier tiers[PROTO_MAX_point + 1]; /* by `above`; the first is for any call */
};

/* price x to / from, rounded up. Without such a factor it is the price. */
static int64_t times(int64_t price, int64_t to, int64_t from)
{
    if (price < 0 || to < 0 || from <= 0)
        return price;
    const __int128 product = ((__int128)price * to + from - 1) / from;
    return product > INT64_MAX ? INT64_MAX : (int64_t)product;
}

static struct tier *tier_at(struct grid *g, uint32_t above)
{
    unsigned t = 0;
    while (t < g->n && g->tiers[t].above < above)
        t++;
    if (t == g->n || g->tiers[t].above != above) {
        memmove(&g->tiers[t + 1], &g->tiers[t], (g->n++ - t) * sizeof *g->tiers);
        g->tiers[t] = (struct tier){.above = above};
    }
    return &g->tiers[t];
}

/* Each cell starts with the price that the ledger would find. */
static void spread(struct grid *g, const struct proto_price *price)
{
    g->n = 0;
    (void)tier_at(g, 0);
    for (uint32_t i = 0; i < price->points.n; i++) {
        const struct proto_point *e = &price->points.e[i];
        tier_at(g, e->above)->given[e->class][e->unit] = true;
    }
    for (struct tier *t = g->tiers; t < g->tiers + g->n; t++)
        for (unsigned c = 0; c < PROTO_CLASS_COUNT; c++)
            for (unsigned u = 0; u < PROTO_UNIT_COUNT; u++)
                t->price[c][u] = prices_at(price, c, u, t->above);
}

/* Prices that cannot be true count as missing. A write of $0 means "no surcharge": the tokens are
 * still input. A write for an hour is never cheaper than one for five minutes. */
static void doubt(struct tier *t)
{
    for (unsigned c = 0; c < PROTO_CLASS_COUNT; c++) {
        const int64_t *price = t->price[c];
        if (price[PROTO_UNIT_cache_write] == 0 && price[INPUT] > 0)
            t->given[c][PROTO_UNIT_cache_write] = false;
        if (price[PROTO_UNIT_cache_write_1h] < price[PROTO_UNIT_cache_write])
            t->given[c][PROTO_UNIT_cache_write_1h] = false;
    }
}

/* The nearest tier, at or below t, for which the catalogue gives that price; NULL: none. */
static const struct tier *given_below(const struct grid *g, const struct tier *t, unsigned c,
                                      unsigned u)
{
    while (t > g->tiers && !t->given[c][u])
        t--;
    return t->given[c][u] ? t : NULL;
}

/* ---- the standard class ---- */

/* Of the tier below t, which is not the first. By index: GCC's sanitizer misjudges t[-1]. */
static const int64_t *standard_below(const struct grid *g, const struct tier *t)
{
    return g->tiers[t - g->tiers - 1].price[STANDARD];
}

/* A tier that prices only the input raises the output too, and the other way round. */
static int64_t side_price(const struct grid *g, const struct tier *t, unsigned u)
{
    if (t == g->tiers)
        return NONE;
    const unsigned other = u == INPUT ? OUTPUT : INPUT;
    const int64_t *before = standard_below(g, t), raised = t->price[STANDARD][other];
    if (!t->given[STANDARD][other] || raised <= before[other])
        return before[u];
    const int documented = g->family->long_output;
    if (documented && u == OUTPUT && raised == times(before[INPUT], 2, 1))
        return times(before[u], documented, PERCENT);
    if (documented && u == INPUT && raised == times(before[OUTPUT], documented, PERCENT))
        return times(before[u], 2, 1);
    return times(before[u], raised, before[other]);
}

/* A unit for which the catalogue has no price at all. */
static int64_t unlisted_price(const struct prices_family *f, const int64_t *price, unsigned u)
{
    enum { HOUR_WRITE = 200 };
    const int64_t input = price[INPUT], parent = price[prices_parent_of[u]];
    switch (u) {
    case PROTO_UNIT_cache_read:
        return f->read ? times(input, f->read, PERCENT) : parent;
    case PROTO_UNIT_cache_write:
        return f->write ? times(input, f->write, PERCENT) : parent;
    case PROTO_UNIT_cache_write_1h:
        /* An unknown model that bills writes may be Claude under another name. */
        if (f->unknown && parent > input)
            return MAX(parent, times(input, HOUR_WRITE, PERCENT));
        return MAX(parent, times(input, f->write_1h, PERCENT));
    case PROTO_UNIT_audio_cache_read:
        return MAX(parent, times(parent, price[PROTO_UNIT_audio_input], input));
    default:
        return parent;
    }
}

static int64_t standard_price(const struct grid *g, const struct tier *t, unsigned u)
{
    const unsigned parent = prices_parent_of[u];
    if (parent == u)
        return side_price(g, t, u);
    if (!given_below(g, t, STANDARD, u))
        return unlisted_price(g->family, t->price[STANDARD], u);
    const int64_t *before = standard_below(g, t);
    return MAX(before[u], times(before[u], t->price[STANDARD][parent], before[parent]));
}

/* ---- the other classes ---- */

/* The price with the highest surcharge that the catalogue shows in that class, else with the one
 * that the provider documents. No discount is made up. */
static int64_t surcharged(const struct grid *g, unsigned c, int64_t standard)
{
    int64_t most = standard;
    for (const struct tier *t = g->tiers; t < g->tiers + g->n; t++)
        for (unsigned u = 0; u < PROTO_UNIT_COUNT; u++)
            if (t->given[c][u] && prices_is_token(u))
                most = MAX(most, times(standard, t->price[c][u], t->price[STANDARD][u]));
    const bool generates = g->tiers->price[STANDARD][OUTPUT] > 0;
    if (most == standard && c == PROTO_CLASS_priority && generates)
        return MAX(standard, times(standard, g->family->priority, PERCENT));
    return most;
}

static int64_t class_price(const struct grid *g, const struct tier *t, unsigned c, unsigned u)
{
    const unsigned parent = prices_parent_of[u];
    const int64_t *standard = t->price[STANDARD];
    const struct tier *known = given_below(g, t, c, u);
    if (known)
        return times(known->price[c][u], standard[u], known->price[STANDARD][u]);
    if (standard[u] < 0)
        return t->price[c][u];
    if (parent == u || standard[parent] < 0)
        return surcharged(g, c, standard[u]);
    const int64_t of_parent = t->price[c][parent];
    if (standard[u] == standard[parent])
        return of_parent;
    if (of_parent >= standard[parent] || g->family->discounts_all)
        return times(standard[u], of_parent, standard[parent]);
    /* The discount may not hold for this unit. But a cheaper unit stays the cheaper one. */
    return standard[u] < standard[parent] && of_parent < standard[u] ? of_parent : standard[u];
}

static void fill(struct grid *g)
{
    for (unsigned c = 0; c < PROTO_CLASS_COUNT; c++)
        for (struct tier *t = g->tiers; t < g->tiers + g->n; t++)
            for (unsigned u = 0; u < PROTO_UNIT_COUNT; u++)
                if (prices_is_token(u) && !t->given[c][u])
                    t->price[c][u] =
                        c == STANDARD ? standard_price(g, t, u) : class_price(g, t, c, u);
}

/* ---- back to points ---- */

/* false: they do not fit. The ledger's search for a cell reads only cells that come before it in
 * this order, so a later point does not change an earlier cell. */
static bool gather(const struct grid *g, struct prices_row *row)
{
    row->price.points.n = 0;
    row->derived = 0;
    for (unsigned c = 0; c < PROTO_CLASS_COUNT; c++)
        for (unsigned u = 0; u < PROTO_UNIT_COUNT; u++)
            for (const struct tier *t = g->tiers; t < g->tiers + g->n; t++) {
                const int64_t price = t->price[c][u];
                const bool shown = t->given[c][u] && !row->rounded_up;
                if (price < 0 || (!shown && price == prices_at(&row->price, c, u, t->above)))
                    continue;
                if (prices_point(&row->price, c, u, t->above, price))
                    return false;
                row->derived += !t->given[c][u];
            }
    return true;
}

static void drop_discount(struct grid *g, unsigned c)
{
    for (struct tier *t = g->tiers; t < g->tiers + g->n; t++)
        for (unsigned u = 0; u < PROTO_UNIT_COUNT; u++)
            t->price[c][u] = MAX(t->price[c][u], t->price[STANDARD][u]);
}

static void join_last_tiers(struct grid *g)
{
    const struct tier *last = &g->tiers[--g->n];
    struct tier *t = &g->tiers[g->n - 1];
    for (unsigned c = 0; c < PROTO_CLASS_COUNT; c++)
        for (unsigned u = 0; u < PROTO_UNIT_COUNT; u++)
            t->price[c][u] = MAX(t->price[c][u], last->price[c][u]);
}

_Static_assert(PROTO_MAX_point >= PROTO_CLASS_COUNT * PROTO_UNIT_COUNT, "one tier always fits");

void prices_derive(struct prices_row *row, const struct prices_family *family)
{
    struct grid g;
    g.family = family;
    spread(&g, &row->price);
    for (unsigned t = 0; t < g.n; t++)
        doubt(&g.tiers[t]);
    fill(&g);
    /* Each step saves points and lowers no price. */
    for (unsigned step = 0; !gather(&g, row); step++) {
        row->rounded_up = true;
        if (step < 2)
            drop_discount(&g, step == 0 ? PROTO_CLASS_batch : PROTO_CLASS_flex);
        else
            join_last_tiers(&g);
    }
}

void prices_derive_new(struct prices_row *row, const struct prices_family *family)
{
    struct proto_price *price = &row->price;
    bool lacks = family->batch > 0;
    uint8_t added = 0;
    for (uint32_t i = 0; i < price->points.n; i++)
        lacks = lacks && price->points.e[i].class != PROTO_CLASS_batch;
    for (unsigned u = INPUT; lacks && u <= OUTPUT; u++) {
        const int64_t batch = times(prices_at(price, STANDARD, u, 0), family->batch, PERCENT);
        if (batch > 0 && prices_point(price, PROTO_CLASS_batch, u, 0, batch) == 0)
            added++;
    }
    prices_derive(row, family);
    row->derived += added;
}
