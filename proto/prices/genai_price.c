/* SPDX-License-Identifier: Apache-2.0
 * The prices of one model of the genai-prices catalogue, in dollars per million units or per
 * thousand events. A price is a number, or {"base", "tiers": [{"start", "price"}]}. Prices may be a
 * list of alternatives with constraints: from a date on, or between two times of day. The last
 * alternative that applies counts. The catalogue's prices/units.yml defines the keys.
 */
#include "proto/prices/import.h"
#include "proto/text/each.h"

static const char bad_number[] = "a price that is negative, too large or no number";

/* Of several keys for one unit the highest price counts. */
static const struct {
    const char *keys;
    uint8_t unit;
    int8_t shift;
} units[] = {
    {"input_mtok input_text_mtok", PROTO_UNIT_input, PRICES_SHIFT_MEGA},
    {"output_mtok output_text_mtok", PROTO_UNIT_output, PRICES_SHIFT_MEGA},
    {"cache_read_mtok cache_text_read_mtok", PROTO_UNIT_cache_read, PRICES_SHIFT_MEGA},
    {"cache_write_mtok cache_write_5m_mtok cache_text_write_mtok cache_text_write_5m_mtok",
     PROTO_UNIT_cache_write, PRICES_SHIFT_MEGA},
    {"cache_write_1h_mtok cache_text_write_1h_mtok", PROTO_UNIT_cache_write_1h, PRICES_SHIFT_MEGA},
    {"input_audio_mtok", PROTO_UNIT_audio_input, PRICES_SHIFT_MEGA},
    {"output_audio_mtok", PROTO_UNIT_audio_output, PRICES_SHIFT_MEGA},
    {"cache_audio_read_mtok", PROTO_UNIT_audio_cache_read, PRICES_SHIFT_MEGA},
    {"input_image_mtok", PROTO_UNIT_image_input, PRICES_SHIFT_MEGA},
    {"output_image_mtok", PROTO_UNIT_image_output, PRICES_SHIFT_MEGA},
    {"output_reasoning_mtok output_text_reasoning_mtok", PROTO_UNIT_reasoning, PRICES_SHIFT_MEGA},
    {"input_mchars", PROTO_UNIT_character, PRICES_SHIFT_MEGA},
    {"requests_kcount", PROTO_UNIT_request, PRICES_SHIFT_KILO},
    {"web_searches_kcount", PROTO_UNIT_web_search, PRICES_SHIFT_KILO},
};
enum { UNITS = sizeof units / sizeof *units };

/* Keys of the catalogue for which a usage has no count. */
static const char unmetered[] =
    "*_video_* cache_image_* cache_audio_write* *_tool_mtok *_citation_mtok *_reasoning_mtok "
    "*audio_hours input_gpixels *_kpages *_searches_kcount input_text_messages_kcount "
    "code_executions_kcount";

static const char constraint_members[] = "start_date start_time end_time type";

/* UNITS: it has none. */
static size_t unit_of(struct proto_str key)
{
    size_t k = 0;
    while (k < UNITS && !prices_among(key, units[k].keys))
        k++;
    return k;
}

/* Adds one price with its tiers. false: it is not valid, or there are too many points. */
static bool value_read(yyjson_val *v, uint8_t unit, int shift, struct proto_price *price)
{
    struct proto_price one = {.points.n = 0};
    int64_t value, start;
    if (prices_number(yyjson_is_obj(v) ? yyjson_obj_get(v, "base") : v, shift, &value) ||
        prices_point(&one, PROTO_CLASS_standard, unit, 0, value))
        return false;
    JSON_EACH_ITEM (tier, yyjson_obj_get(v, "tiers"))
        if (prices_number(yyjson_obj_get(tier, "start"), 0, &start) || start > UINT32_MAX ||
            prices_number(yyjson_obj_get(tier, "price"), shift, &value) ||
            prices_point(&one, PROTO_CLASS_standard, unit, (uint32_t)start, value))
            return false;
    if (prices_has_unit(price, unit))
        return prices_raise(price, &one) == 0;
    for (uint32_t k = 0; k < one.points.n; k++)
        if (prices_point(price, PROTO_CLASS_standard, unit, one.points.e[k].above,
                         one.points.e[k].price))
            return false;
    return true;
}

/* If only keys that are not read price a side of the call, the dearest of them stands for it. */
static bool side_read(yyjson_val *prices, uint8_t unit, const char *keys, struct proto_price *price)
{
    if (prices_has_unit(price, unit))
        return true;
    JSON_EACH_FIELD (key, v, prices)
        if (unit_of(prices_str(key)) == UNITS && prices_among(prices_str(key), keys) &&
            !value_read(v, unit, PRICES_SHIFT_MEGA, price))
            return false;
    return true;
}

/* Reads an object of prices. NULL, or why it cannot be used. */
static const char *prices_read(yyjson_val *prices, bool free_of_charge, struct proto_price *price)
{
    price->points.n = 0;
    JSON_EACH_FIELD (key, v, prices) {
        const size_t k = unit_of(prices_str(key));
        if (k < UNITS && !yyjson_is_null(v) && !value_read(v, units[k].unit, units[k].shift, price))
            return bad_number;
    }
    if (!side_read(prices, PROTO_UNIT_input, "input_*_mtok", price) ||
        !side_read(prices, PROTO_UNIT_output, "output_*_mtok", price))
        return bad_number;
    bool request = prices_has_unit(price, PROTO_UNIT_request);
    if (prices_has_unit(price, PROTO_UNIT_output) && !prices_has_unit(price, PROTO_UNIT_input) &&
        !request)
        return PRICES_NO_INPUT;
    /* Only the name says that a model is free of charge. Elsewhere 0 means that nobody knows. */
    if (!free_of_charge && !request &&
        (prices_unit_is_free(price, PROTO_UNIT_input) ||
         prices_unit_is_free(price, PROTO_UNIT_output)))
        return PRICES_FREE_TOKENS;
    for (uint32_t k = 0; k < price->points.n; k++)
        if (price->points.e[k].unit != PROTO_UNIT_web_search)
            return NULL;
    if (!free_of_charge)
        return yyjson_obj_size(prices) > 0 ? PRICES_NOT_METERED : "the catalogue gives no price";
    return prices_point(price, PROTO_CLASS_standard, PROTO_UNIT_input, 0, 0) ? PRICES_NO_ROOM
                                                                             : NULL;
}

enum held { NOT_HELD, MAY_HOLD, HELD };

/* MAY_HOLD: `at` is a date alone, or the times have a form that is not known. */
static enum held hours_held(const char *at, const char *from, const char *to)
{
    if (at[10] == '\0' || !from || !to || strlen(from) != 9 || strlen(to) != 9 || from[8] != 'Z' ||
        to[8] != 'Z')
        return MAY_HOLD;
    const char *now = at + 11;
    bool after = strcmp(now, from) >= 0, before = strcmp(now, to) < 0;
    return (strcmp(from, to) <= 0 ? after && before : after || before) ? HELD : NOT_HELD;
}

/* Whether a constraint applies at that time. One that is not known may apply. */
static enum held constraint_held(const char *at, yyjson_val *constraint)
{
    if (!constraint || yyjson_is_null(constraint))
        return HELD;
    const char *date = yyjson_get_str(yyjson_obj_get(constraint, "start_date"));
    const char *from = yyjson_get_str(yyjson_obj_get(constraint, "start_time"));
    const char *to = yyjson_get_str(yyjson_obj_get(constraint, "end_time"));
    if (date && strncmp(at, date, 10) < 0)
        return NOT_HELD;
    enum held held = date && !from && !to ? HELD : hours_held(at, from, to);
    JSON_EACH_FIELD (key, v, constraint)
        if (!prices_among(prices_str(key), constraint_members))
            held = MAY_HOLD;
    return held;
}

/* Of the alternatives that may apply, each unit gets its highest price. */
static const char *alternatives_read(const char *at, yyjson_val *list, bool free_of_charge,
                                     struct proto_price *out)
{
    const char *why = "none of the dated prices holds at that time";
    out->points.n = 0;
    for (size_t i = yyjson_arr_size(list); i-- > 0;) {
        yyjson_val *each = yyjson_arr_get(list, i);
        const enum held held = constraint_held(at, yyjson_obj_get(each, "constraint"));
        struct proto_price other;
        if (held == NOT_HELD)
            continue;
        why = prices_read(yyjson_obj_get(each, "prices"), free_of_charge, &other);
        if (!why && out->points.n == 0)
            out->points = other.points;
        else if (!why && prices_raise(out, &other))
            return PRICES_NO_ROOM;
        if (held == HELD)
            break;
    }
    return out->points.n > 0 ? NULL : why;
}

const char *prices_genai_row(const char *at, yyjson_val *provider, yyjson_val *model,
                             struct prices_row *row)
{
    yyjson_val *prices = yyjson_obj_get(model, "prices");
    const struct proto_str id = prices_str(yyjson_obj_get(model, "id"));
    const bool free_of_charge = prices_among(id, PRICES_FREE_NAMES);
    *row = (struct prices_row){.price.model = id};
    row->price.max_input = prices_tokens(yyjson_obj_get(model, "context_window"));
    const char *why = yyjson_is_arr(prices)
                          ? alternatives_read(at, prices, free_of_charge, &row->price)
                          : prices_read(prices, free_of_charge, &row->price);
    if (!why)
        prices_derive_new(row, prices_family_of(prices_str(yyjson_obj_get(provider, "id")), id));
    return why;
}

static int64_t video_of(yyjson_val *prices)
{
    int64_t value;
    yyjson_val *v = yyjson_obj_get(prices, "input_video_mtok");
    return prices_number(yyjson_is_obj(v) ? yyjson_obj_get(v, "base") : v, PRICES_SHIFT_MEGA,
                         &value)
               ? -1
               : value;
}

int64_t prices_genai_video(yyjson_val *model)
{
    yyjson_val *prices = yyjson_obj_get(model, "prices");
    int64_t most = video_of(prices);
    JSON_EACH_ITEM (each, prices) {
        const int64_t value = video_of(yyjson_obj_get(each, "prices"));
        most = value > most ? value : most;
    }
    return most;
}

static void keys_note(struct prices *p, yyjson_val *prices)
{
    JSON_EACH_FIELD (key, v, prices) {
        const struct proto_str name = prices_str(key);
        if (unit_of(name) == UNITS && !prices_among(name, "input_video_mtok")) {
            prices_note(p, prices_among(name, unmetered) ? PRICES_UNMETERED : PRICES_NOT_KNOWN,
                        name);
            continue;
        }
        prices_note_unknown(p, v, "base tiers");
        JSON_EACH_ITEM (tier, yyjson_obj_get(v, "tiers"))
            prices_note_unknown(p, tier, "start price");
    }
}

void prices_genai_notes(struct prices *p, yyjson_val *prices)
{
    keys_note(p, prices);
    JSON_EACH_ITEM (each, prices) {
        prices_note_unknown(p, each, "constraint prices");
        prices_note_unknown(p, yyjson_obj_get(each, "constraint"), constraint_members);
        keys_note(p, yyjson_obj_get(each, "prices"));
    }
}
