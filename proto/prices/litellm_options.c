/* SPDX-License-Identifier: Apache-2.0
 * The rows MODEL@OPTION of the LiteLLM price map: prices that an option or a service tier chooses. A key
 * of the map that has such a name itself outranks them.
 */
#include "proto/prices/import.h"
#include "proto/text/each.h"

#include <stdio.h>

enum { FACTOR_DIGITS = 6, FACTOR_ONE = 1000000 };

static int add_option(struct prices *p, struct proto_str provider, struct proto_str model,
                      const char *option, struct prices_row row)
{
    char name[4 * PROTO_NAME_MAX];
    (void)snprintf(name, sizeof name, "%.*s%.*s@%s", (int)provider.n, provider.p, (int)model.n,
                   model.p, option);
    row.rank = 0;
    return prices_add(p, proto_str_of(name), &row);
}

/* Multiplies the prices of tokens. False: the factor is not a positive number, or too large. */
static bool scale(struct proto_price *price, yyjson_val *factor)
{
    int64_t by;
    if (prices_number(factor, FACTOR_DIGITS, &by) || by == 0)
        return false;
    for (uint32_t i = 0; i < price->points.n; i++) {
        struct proto_point *e = &price->points.e[i];
        const __int128 scaled = ((__int128)e->price * by + FACTOR_ONE - 1) / FACTOR_ONE;
        if (scaled > INT64_MAX)
            return false;
        if (prices_is_token(e->unit))
            e->price = (int64_t)scaled;
    }
    return true;
}

/* {"fast": 6.0, "us": 1.1}: Anthropic's `speed` and `inference_geo`. A call may have both. */
static int add_factors(struct prices *p, struct proto_str name, yyjson_val *factors,
                       const struct prices_row *plain)
{
    static const struct {
        const char *name;
        bool fast, us;
    } options[] = {{"fast", true, false}, {"us", false, true}, {"fast+us", true, true}};
    int rv = 0;
    prices_note_unknown(p, factors, "fast us bedrock_*");
    for (size_t i = 0; rv == 0 && i < sizeof options / sizeof *options; i++) {
        struct prices_row row = *plain;
        if ((!options[i].fast || scale(&row.price, yyjson_obj_get(factors, "fast"))) &&
            (!options[i].us || scale(&row.price, yyjson_obj_get(factors, "us"))))
            rv = add_option(p, proto_str_of(""), name, options[i].name, row);
    }
    return rv;
}

/* "azure/hd/1024-x-1792/dall-e-3" is also "azure/dall-e-3@hd+1024x1792". */
static int add_look(struct prices *p, struct proto_str name, const struct prices_row *row)
{
    char quality[9], width[6], height[6], option[32];
    for (uint32_t at = 0; at < name.n; at++) {
        int n = 0;
        if ((at > 0 && name.p[at - 1] != '/') ||
            sscanf(name.p + at, "%8[a-z]/%5[0-9]-x-%5[0-9]/%n", quality, width, height, &n) != 3 ||
            n == 0 || (strcmp(quality, "hd") != 0 && strcmp(quality, "standard") != 0))
            continue;
        (void)snprintf(option, sizeof option, "%s+%sx%s", quality, width, height);
        return add_option(p, (struct proto_str){name.p, at}, proto_str_of(name.p + at + n), option,
                          *row);
    }
    return 0;
}

/* Adds MODEL@part, in which the key's price replaces that of one unit. */
static int add_part(struct prices *p, struct proto_str name, const struct prices_row *plain,
                    const char *part, unsigned unit, yyjson_val *number)
{
    struct prices_row row = *plain;
    int64_t value;
    if (prices_number(number, PRICES_SHIFT_UNIT, &value) ||
        !prices_replace(&row.price, unit, value))
        return 0;
    return add_option(p, proto_str_of(""), name, part, row);
}

bool prices_replace(struct proto_price *price, unsigned unit, int64_t value)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < price->points.n; i++)
        if (price->points.e[i].unit != unit)
            price->points.e[n++] = price->points.e[i];
    price->points.n = n;
    return prices_point(price, PROTO_CLASS_standard, unit, 0, value) == 0;
}

int prices_litellm_options(struct prices *p, struct proto_str name, yyjson_val *entry,
                           const struct prices_row *row)
{
    int rv = add_part(p, name, row, "maps", PROTO_UNIT_web_search,
                      yyjson_obj_get(entry, "google_maps_grounding_cost_per_query"));
    if (rv == 0)
        rv = add_part(p, name, row, "video", PROTO_UNIT_input,
                      yyjson_obj_get(entry, "input_cost_per_video_token"));
    if (rv)
        return rv;
    if (prices_has_unit(&row->price, PROTO_UNIT_image))
        return add_look(p, name, row);
    return add_factors(p, name, yyjson_obj_get(entry, "provider_specific_entry"), row);
}

/* ---- service tiers that have no class ---- */

/* The tier's prices stand in this class while the missing ones are derived. It has no built-in
 * factor. */
enum { STAND_IN = PROTO_CLASS_flex };

/* The standard prices of `given`, and those of the tier. false: the tier has none that can be used. */
static bool read_tier(yyjson_val *entry, struct proto_str tier, const struct proto_price *given,
                      struct proto_price *out)
{
    bool found = false;
    *out = *given;
    while (out->points.n > 0 && out->points.e[out->points.n - 1].class != PROTO_CLASS_standard)
        out->points.n--;
    JSON_EACH_FIELD (key, v, entry) {
        struct prices_key what;
        int64_t value;
        if (!proto_str_eq(prices_litellm_tier_key(prices_str(key), &what), tier) ||
            prices_number(v, PRICES_SHIFT_UNIT, &value) || value == 0)
            continue;
        if (prices_point(out, STAND_IN, what.unit, what.above, value))
            return false;
        found = true;
    }
    return found;
}

static int add_tier(struct prices *p, struct proto_str name, yyjson_val *entry,
                    struct proto_str tier, const struct prices_row *given,
                    const struct prices_family *family)
{
    struct prices_row both = *given, row = *given;
    char option[PROTO_NAME_MAX];
    if (!read_tier(entry, tier, &given->price, &both.price))
        return 0;
    prices_derive(&both, family);
    row.price.points.n = 0;
    for (uint32_t i = 0; i < both.price.points.n; i++) {
        const struct proto_point *e = &both.price.points.e[i];
        if (e->class != PROTO_CLASS_standard && e->class != STAND_IN)
            continue;
        int rv = prices_point(&row.price, PROTO_CLASS_standard, e->unit, e->above,
                              prices_at(&both.price, STAND_IN, e->unit, e->above));
        if (rv)
            return rv;
    }
    (void)snprintf(option, sizeof option, "%.*s", (int)tier.n, tier.p);
    return add_option(p, proto_str_of(""), name, option, row);
}

/* Whether a key before the nth one names the tier. */
static bool was_named(yyjson_val *entry, size_t nth, struct proto_str tier)
{
    size_t i, n;
    yyjson_val *key, *v;
    struct prices_key what;
    yyjson_obj_foreach(entry, i, n, key, v)
    {
        if (proto_str_eq(prices_litellm_tier_key(prices_str(key), &what), tier))
            return i < nth;
    }
    return false;
}

int prices_litellm_tiers(struct prices *p, struct proto_str name, yyjson_val *entry,
                         const struct prices_row *given, const struct prices_family *family)
{
    enum { TIERS_MAX = 16 }; /* of one entry; further ones are named as not metered */
    size_t i, n;
    yyjson_val *key, *v;
    unsigned tiers = 0;
    int rv = 0;
    yyjson_obj_foreach(entry, i, n, key, v)
    {
        struct prices_key what;
        const struct proto_str tier = prices_litellm_tier_key(prices_str(key), &what);
        if (rv != 0 || tier.n == 0)
            continue;
        if (tiers == TIERS_MAX) {
            prices_note(p, PRICES_UNMETERED, prices_str(key));
        } else if (!was_named(entry, i, tier)) {
            rv = add_tier(p, name, entry, tier, given, family);
            tiers++;
        }
    }
    return rv;
}
