/* SPDX-License-Identifier: Apache-2.0
 * Reads OpenRouter's list of models: {"data": [{"id": "VENDOR/MODEL", "pricing": {...}}, ...]}, in
 * dollars per unit. Each row is named openrouter/VENDOR/MODEL.
 *
 * An entry of pricing.overrides has other prices for calls above `min_prompt_tokens`, or for certain
 * hours. A row has no hours, so it gets the highest price that a call of each length can meet.
 *
 * An update never lowers an output limit by more than half, because limits differ between hosts.
 */
#include "proto/prices/import.h"
#include "proto/text/each.h"

#include <stdio.h>
#include <sys/param.h>

/* A model with more overrides is skipped. */
enum { OVERRIDES_MAX = 256 };

static const char *const key_of[PROTO_UNIT_COUNT] = {
    [PROTO_UNIT_input] = "prompt",
    [PROTO_UNIT_output] = "completion",
    [PROTO_UNIT_cache_read] = "input_cache_read",
    [PROTO_UNIT_cache_write] = "input_cache_write",
    [PROTO_UNIT_cache_write_1h] = "input_cache_write_1h",
    [PROTO_UNIT_audio_input] = "audio",
    [PROTO_UNIT_audio_output] = "audio_output",
    [PROTO_UNIT_audio_cache_read] = "input_audio_cache",
    [PROTO_UNIT_image_output] = "image_output",
    [PROTO_UNIT_reasoning] = "internal_reasoning",
    [PROTO_UNIT_request] = "request",
    [PROTO_UNIT_web_search] = "web_search",
};

/* `image` is a fee for each input image. The edge caps and holds that fee without a price. */
static const char other_keys[] = "image overrides min_prompt_tokens utc_*";

/* The prices of `pricing`, or those of one override. A price of 0 counts as missing, because
 * OpenRouter also writes 0 for a unit that it does not price separately. */
struct rates {
    uint32_t above;
    int64_t price[PROTO_UNIT_COUNT];
};

/* Returns PROTO_UNIT_COUNT if the key names no unit. */
static unsigned unit_of(yyjson_val *key)
{
    for (unsigned unit = 0; unit < PROTO_UNIT_COUNT; unit++)
        if (key_of[unit] && yyjson_equals_str(key, key_of[unit]))
            return unit;
    return PROTO_UNIT_COUNT;
}

/* Returns NULL, or why the model gets no row. So do the functions below that return a text. */
static const char *read_rates(struct prices *p, yyjson_val *object, struct rates *out)
{
    *out = (struct rates){.above = prices_tokens(yyjson_obj_get(object, "min_prompt_tokens"))};
    JSON_EACH_FIELD (key, value, object) {
        const unsigned unit = unit_of(key);
        if (unit == PROTO_UNIT_COUNT && !prices_among(prices_str(key), other_keys))
            prices_note(p, PRICES_NOT_KNOWN, prices_str(key));
        if (unit == PROTO_UNIT_COUNT || yyjson_is_null(value))
            continue;
        if (prices_number(value, PRICES_SHIFT_UNIT, &out->price[unit]) != 0)
            return PRICES_BAD_NUMBER;
        if (prices_is_token(unit) && out->price[unit] >= PRICES_CENT_A_TOKEN)
            return PRICES_PER_MILLION;
    }
    return NULL;
}

static int64_t highest_price(const struct rates *all, size_t n, unsigned unit, uint32_t above)
{
    int64_t highest = 0;
    for (size_t i = 0; i < n; i++)
        if (all[i].above <= above)
            highest = MAX(highest, all[i].price[unit]);
    return highest;
}

/* Input and output always get a point, because an override inherits a price that it lacks. */
static const char *add_points(struct proto_price *row, const struct rates *all, size_t n,
                              const struct rates *rates)
{
    const int64_t input = highest_price(all, n, PROTO_UNIT_input, rates->above);
    for (unsigned unit = 0; unit < PROTO_UNIT_COUNT; unit++) {
        if (rates->price[unit] == 0 && unit != PROTO_UNIT_input && unit != PROTO_UNIT_output)
            continue;
        int64_t price = highest_price(all, n, unit, rates->above);
        /* Gemini's listed price is only that of the storage. The tokens are billed as input, too. */
        if (unit == PROTO_UNIT_cache_write && price < input)
            price += input;
        if (prices_point(row, PROTO_CLASS_standard, unit, rates->above, price) != 0)
            return PRICES_NO_ROOM;
    }
    return NULL;
}

/* The usage of a model that always searches reports no search, so each request pays the fee. */
static const char *add_search_to_request(struct rates *rates)
{
    int64_t *request = &rates->price[PROTO_UNIT_request];
    if (__builtin_add_overflow(*request, rates->price[PROTO_UNIT_web_search], request))
        return PRICES_BAD_NUMBER;
    rates->price[PROTO_UNIT_web_search] = 0;
    return NULL;
}

static const char *read_pricing(struct prices *p, struct proto_str id, yyjson_val *pricing,
                                struct proto_price *row)
{
    struct rates all[1 + OVERRIDES_MAX];
    size_t n = 1;
    yyjson_val *overrides = yyjson_obj_get(pricing, "overrides");
    if (!yyjson_obj_get(pricing, "prompt") || !yyjson_obj_get(pricing, "completion"))
        return "the list gives no price for the input or the output";
    if (yyjson_arr_size(overrides) > OVERRIDES_MAX)
        return PRICES_NO_ROOM;

    const char *why = read_rates(p, pricing, &all[0]);
    all[0].above = 0;
    if (!why && prices_always_searches(id))
        why = add_search_to_request(&all[0]);
    JSON_EACH_ITEM (entry, overrides)
        if (!why)
            why = read_rates(p, entry, &all[n++]);
    for (size_t i = 0; !why && i < n; i++)
        why = add_points(row, all, n, &all[i]);
    if (why || prices_is_named_free(id))
        return why;

    /* The list also has $0 for routers, and for models that are billed by another unit. */
    if (prices_unit_is_free(row, PROTO_UNIT_input) || prices_unit_is_free(row, PROTO_UNIT_output))
        return PRICES_FREE_TOKENS;
    return NULL;
}

static int import_model(struct prices *p, yyjson_val *model)
{
    char text[2 * PROTO_NAME_MAX]; /* prices_add() skips a name that is cut here. */
    struct prices_row row = {.from = p->entries++, .rank = 1};
    const struct proto_str id = prices_str(yyjson_obj_get(model, "id"));
    (void)snprintf(text, sizeof text, PRICES_OPENROUTER_PREFIX "%s", id.p);
    const struct proto_str name = proto_str_of(text);
    if (id.n == 0 || strlen(id.p) != id.n)
        return prices_skip(p, name, "the entry has no valid id");
    const char *why = read_pricing(p, id, yyjson_obj_get(model, "pricing"), &row.price);
    if (why)
        return prices_skip(p, name, why);

    yyjson_val *host = yyjson_obj_get(model, "top_provider");
    row.price.max_input = prices_tokens(yyjson_obj_get(model, "context_length"));
    row.price.max_output = prices_tokens(yyjson_obj_get(host, "max_completion_tokens"));
    prices_derive_new(&row, prices_family_of(proto_str_of("openrouter"), id));
    return prices_add(p, name, &row);
}

bool prices_is_named_free(struct proto_str name)
{
    return prices_among(name, PRICES_FREE_NAMES);
}

bool prices_is_openrouter(yyjson_val *root)
{
    JSON_EACH_ITEM (model, yyjson_obj_get(root, "data"))
        if (yyjson_obj_get(yyjson_obj_get(model, "pricing"), "prompt"))
            return true;
    return false;
}

int prices_import_openrouter(struct prices *p, yyjson_val *root)
{
    JSON_EACH_ITEM (model, yyjson_obj_get(root, "data")) {
        const int rv = import_model(p, model);
        if (rv)
            return rv;
    }
    return 0;
}
