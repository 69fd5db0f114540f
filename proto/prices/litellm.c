/* SPDX-License-Identifier: Apache-2.0
 * The LiteLLM price map: {"model": {"input_cost_per_token": 1.5e-07, ...}, ...}, in dollars per
 * unit. litellm_keys.c reads most keys. Here are the others (lists of tiers, searches, images that
 * are priced by the pixel), and the check that the prices found are enough for a call.
 */
#include "proto/prices/import.h"
#include "proto/text/each.h"
#include "proto/text/str.h"

#include <errno.h>
#include <stdio.h>

/* The members that are no price: they are read elsewhere, or say nothing about a bill. */
static const char other_members[] =
    "supports_* supported_* max_* litellm_provider mode source metadata comment deprecation_date "
    "rpm rpd tpm provider_specific_entry output_vector_size prompt_cache_min_tokens "
    "tool_use_system_prompt_tokens web_search_billing_unit audio_transcription_config bedrock_* "
    "gemini_* use_openai_responses_path uses_embed_content";

static const char no_search_price[] =
    "each call searches the web, but the map gives no price for that";
static const char search_key[] = "search_context_cost_per_query";

static struct proto_str provider_of(yyjson_val *entry)
{
    return prices_str(yyjson_obj_get(entry, "litellm_provider"));
}

/* The pixels of an image, from a name with "1024-x-1536" in it; 0: it has no size. */
static uint32_t pixels_of(struct proto_str name)
{
    for (uint32_t i = 1; i + 3 < name.n; i++) {
        if (memcmp(name.p + i, "-x-", 3) != 0)
            continue;
        uint32_t w = 0, h = 0, scale = 1, k = i;
        for (; k > 0 && name.p[k - 1] >= '0' && name.p[k - 1] <= '9' && scale < 100000; k--) {
            w += (uint32_t)(name.p[k - 1] - '0') * scale;
            scale *= 10;
        }
        for (k = i + 3; k < name.n && name.p[k] >= '0' && name.p[k] <= '9' && h < 10000; k++)
            h = h * 10 + (uint32_t)(name.p[k] - '0');
        return w <= 65535 && h <= 65535 ? w * h : 0;
    }
    return 0;
}

/* Turns a price per pixel into one per image, by the size in the name. Such prices can be below
 * 10^-18 dollars, so they are read with more digits and rounded after the multiplication. */
static int pixel_price(struct proto_str name, yyjson_val *v, struct proto_price *price)
{
    enum { FINER = 3 };
    uint32_t pixels = pixels_of(name);
    int64_t fine, whole;
    if (pixels == 0 || prices_number(v, PRICES_SHIFT_UNIT + FINER, &fine) || fine == 0)
        return 0;
    unsigned __int128 product = (unsigned __int128)(uint64_t)fine * pixels;
    product = (product + 999) / 1000;
    if (product > INT64_MAX)
        return 0;
    whole = (int64_t)product;
    return prices_point(price, PROTO_CLASS_standard, PROTO_UNIT_image, 0, whole);
}

/* "search" must begin a word, so "research" does not count. In Perplexity's Responses API, a model
 * has its maker's prefix, and searches only with a tool. */
bool prices_always_searches(struct proto_str name)
{
    if (prices_among(name, "perplexity/perplexity/*"))
        return false;
    for (uint32_t i = 0; i + 6 <= name.n; i++)
        if (memcmp(name.p + i, "search", 6) == 0 &&
            (i == 0 || name.p[i - 1] < 'a' || name.p[i - 1] > 'z'))
            return true;
    return proto_str_contains(name, "sonar");
}

/* {"search_context_size_low": …}: a call does not say its size, so the highest price counts. */
static int search_price(struct proto_str name, yyjson_val *sizes, struct proto_price *price)
{
    unsigned unit = prices_always_searches(name) ? PROTO_UNIT_request : PROTO_UNIT_web_search;
    int rv = 0;
    JSON_EACH_FIELD (key, v, sizes) {
        int64_t value;
        if (rv == 0 && prices_number(v, PRICES_SHIFT_UNIT, &value) == 0)
            rv = prices_point(price, PROTO_CLASS_standard, unit, 0, value);
    }
    return rv;
}

/* For a model that always searches but has no price for it: the price of the model whose dated name
 * it has, else the highest search price of its provider. */
static int borrowed_search_price(yyjson_val *root, struct proto_str name, struct proto_str provider,
                                 struct proto_price *price)
{
    static const char date[] = "-2025-03-11";
    yyjson_val *entry = NULL;
    if (prices_among(name, "*-20[0-9][0-9]-[0-9][0-9]-[0-9][0-9]"))
        entry = yyjson_obj_getn(root, name.p, name.n - (sizeof date - 1));
    if (yyjson_obj_get(entry, search_key))
        return search_price(name, yyjson_obj_get(entry, search_key), price);
    int rv = 0;
    JSON_EACH_FIELD (key, other, root)
        if (rv == 0 && provider.n > 0 && proto_str_eq(provider_of(other), provider))
            rv = search_price(name, yyjson_obj_get(other, search_key), price);
    return rv;
}

/* [{"range": [from, to], "input_cost_per_token": …}, …]: prices that depend on the input's size. */
static int tiered_prices(struct prices *p, yyjson_val *tiers, struct proto_price *price)
{
    JSON_EACH_ITEM (tier, tiers) {
        uint32_t above = prices_tokens(yyjson_arr_get_first(yyjson_obj_get(tier, "range")));
        JSON_EACH_FIELD (key, v, tier) {
            struct prices_key what;
            int64_t value;
            const bool known = prices_litellm_key(prices_str(key), &what);
            if (!known && !prices_among(prices_str(key), "range max_results_range"))
                prices_note(p, PRICES_NOT_KNOWN, prices_str(key));
            if (!known || prices_number(v, PRICES_SHIFT_UNIT, &value))
                continue;
            int rv = prices_point(price, what.class, what.unit, above, value);
            if (rv)
                return rv;
        }
    }
    return 0;
}

/* Reads one key of an entry. -E2BIG: too many points. -ERANGE: the price is not valid. */
static int key_price(struct prices *p, struct proto_str name, struct proto_str mode,
                     struct proto_str key, yyjson_val *v, struct proto_price *price)
{
    struct prices_key what;
    int64_t value;
    if (proto_str_is(key, "tiered_pricing"))
        return tiered_prices(p, v, price);
    if (proto_str_is(key, search_key))
        return search_price(name, v, price);
    if (prices_litellm_key(key, &what)) {
        if (yyjson_is_null(v))
            return 0;
        if (prices_number(v, PRICES_SHIFT_UNIT, &value))
            return -ERANGE;
        return prices_point(price, what.class, what.unit, what.above, value);
    }
    if (!proto_str_contains(key, "cost") || prices_number(v, PRICES_SHIFT_UNIT, &value)) {
        if (!prices_among(key, other_members))
            prices_note(p, PRICES_NOT_KNOWN, key);
        return 0;
    }
    if (value == 0 || prices_litellm_tier_key(key, &what).n > 0 ||
        prices_among(key, "google_maps_grounding_cost_per_query input_cost_per_video_token"))
        return 0;
    if (proto_str_contains(key, "_per_pixel") && pixels_of(name) > 0)
        return pixel_price(name, v, price);
    if (proto_str_is(key, "input_cost_per_image") &&
        (proto_str_is(mode, "image_generation") || proto_str_is(mode, "image_edit")))
        return prices_point(price, PROTO_CLASS_standard, PROTO_UNIT_image, 0, value);
    prices_note(p, PRICES_UNMETERED, key);
    return 0;
}

/* Why the prices are not enough for a call of this mode; NULL: they are. What a model bills without
 * a price here would be free of charge, which is worse than a model without a price. The map says
 * $0 of routers and of models whose price is not known, too. Only a price per request, which may
 * be 0, makes tokens free. */
static const char *unusable(const struct proto_price *price, struct proto_str name,
                            struct proto_str mode, bool notes)
{
    bool input = prices_has_unit(price, PROTO_UNIT_input);
    bool output = prices_has_unit(price, PROTO_UNIT_output);
    bool request = prices_has_unit(price, PROTO_UNIT_request);
    if (price->points.n == 0)
        return notes ? PRICES_NOT_METERED : "the map gives no price";
    bool chat = proto_str_is(mode, "chat") || proto_str_is(mode, "completion") ||
                proto_str_is(mode, "responses");
    bool tokens =
        mode.n == 0 || chat || proto_str_is(mode, "embedding") || proto_str_is(mode, "realtime");
    if (chat && !request && prices_always_searches(name))
        return no_search_price;
    if (!tokens || request)
        return NULL;
    if (!input && !output)
        return "a token model without a price per token or request";
    if (!input)
        return PRICES_NO_INPUT;
    if (prices_unit_is_free(price, PROTO_UNIT_input) ||
        (chat && prices_unit_is_free(price, PROTO_UNIT_output)))
        return PRICES_FREE_TOKENS;
    return chat && !output ? "a price for the input, but none for the output" : NULL;
}

/* Returns a limit of tokens, or 0. One that is given but cannot be read is counted for a warning. */
static uint32_t read_limit(struct prices *p, struct proto_str name, yyjson_val *entry,
                           const char *key)
{
    int64_t n;
    yyjson_val *value = yyjson_obj_get(entry, key);
    if (!value || yyjson_is_null(value))
        return 0;
    if (prices_number(value, 0, &n) == 0 && n <= UINT32_MAX)
        return (uint32_t)n;
    if (name.n <= PROTO_NAME_MAX && p->n_bad_limits++ == 0) {
        p->bad_limit = key;
        (void)snprintf(p->bad_limit_model, sizeof p->bad_limit_model, "%.*s", (int)name.n, name.p);
    }
    return 0;
}

static int entry_import(struct prices *p, struct proto_str name, yyjson_val *entry, uint32_t from)
{
    struct prices_row row = {.from = from, .rank = 1};
    const struct proto_str mode = prices_str(yyjson_obj_get(entry, "mode"));
    bool notes = false;
    JSON_EACH_FIELD (key, v, entry) {
        int rv = key_price(p, name, mode, prices_str(key), v, &row.price);
        if (rv == -E2BIG)
            return prices_skip(p, name, PRICES_NO_ROOM);
        if (rv)
            return prices_skip(p, name, PRICES_BAD_NUMBER);
        notes = notes || proto_str_contains(prices_str(key), "cost");
    }
    const char *why = unusable(&row.price, name, mode, notes);
    bool borrowed = false;
    if (why == no_search_price && prices_at(&row.price, 0, PROTO_UNIT_input, 0) > 0 &&
        prices_at(&row.price, 0, PROTO_UNIT_output, 0) > 0 &&
        borrowed_search_price(yyjson_doc_get_root(p->doc), name, provider_of(entry), &row.price) ==
            0) {
        why = unusable(&row.price, name, mode, notes);
        borrowed = true;
    }
    if (why)
        return prices_skip(p, name, why);

    row.price.max_input = read_limit(p, name, entry, "max_input_tokens");
    row.price.max_output = read_limit(p, name, entry, "max_output_tokens");
    if (row.price.max_output ==
        0) /* an older key: the limit of the output, or the higher one of the input */
        row.price.max_output = read_limit(p, name, entry, "max_tokens");
    const struct prices_family *family = prices_family_of(provider_of(entry), name);
    int rv = prices_litellm_tiers(p, name, entry, &row, family);
    prices_derive_new(&row, family);
    row.derived += borrowed;
    if (rv == 0)
        rv = prices_add(p, name, &row);
    return rv ? rv : prices_litellm_options(p, name, entry, &row);
}

bool prices_is_litellm(yyjson_val *entry)
{
    struct prices_key what;
    JSON_EACH_FIELD (key, v, entry)
        if (prices_among(prices_str(key), "litellm_provider tiered_pricing") ||
            prices_litellm_key(prices_str(key), &what))
            return true;
    return false;
}

/* ---- prices in the wrong unit ---- */

/* A cent for one token is $10,000 for a million. The dearest real model costs $600. */
#define CENT_NANOS INT64_C(10000000)
/* The published map has such entries, too: about 1 in 200. A map with more is refused. */
enum { ENTRIES_PER_WRONG_ONE = 50 };

/* The key whose price for one token can only be one for a million; NULL: there is none. */
static yyjson_val *per_million_key(yyjson_val *prices)
{
    JSON_EACH_FIELD (key, v, prices) {
        struct prices_key what;
        int64_t nanos;
        if ((prices_litellm_key(prices_str(key), &what) ||
             prices_litellm_tier_key(prices_str(key), &what).n > 0) &&
            prices_is_token(what.unit) && prices_number(v, 9, &nanos) == 0 && nanos >= CENT_NANOS)
            return key;
    }
    return NULL;
}

static yyjson_val *wrong_unit(yyjson_val *entry)
{
    yyjson_val *key = per_million_key(entry);
    JSON_EACH_ITEM (tier, yyjson_obj_get(entry, "tiered_pricing"))
        key = key ? key : per_million_key(tier);
    return key;
}

static void tell_wrong_unit(struct proto_str name, yyjson_val *key, char error[PRICES_ERROR_MAX])
{
    yyjson_val *v = yyjson_obj_iter_get_val(key);
    const char *number = yyjson_is_raw(v) ? yyjson_get_raw(v) : yyjson_get_str(v);
    const int n = yyjson_get_len(v) < 24 ? (int)yyjson_get_len(v) : 24;
    const bool plain = !memchr(number, 'e', (size_t)n) && !memchr(number, 'E', (size_t)n);
    (void)snprintf(error, PRICES_ERROR_MAX,
                   "%.128s: %.64s is the price of one token, and $%.*s looks like the price of a "
                   "million tokens. Write %.*s%s, or use 'holdfastctl price set', whose unit is a "
                   "million tokens",
                   proto_utf8_clean(name) ? name.p : "a model", yyjson_get_str(key), n, number, n,
                   number, plain ? "e-6" : " divided by 1,000,000");
}

int prices_import_litellm(struct prices *p, yyjson_val *root, char error[PRICES_ERROR_MAX])
{
    size_t i, n;
    yyjson_val *key, *entry;
    uint32_t wrong = 0;
    int rv = 0;
    yyjson_obj_foreach(root, i, n, key, entry)
    {
        struct proto_str name = prices_str(key);
        yyjson_val *wrong_key = wrong_unit(entry);
        p->entries++;
        if (proto_str_is(name, "sample_spec")) {
            rv = prices_skip(p, name, "the map's description of its own format");
        } else if (!yyjson_is_obj(entry)) {
            rv = prices_skip(p, name, "the entry is not an object");
        } else if (wrong_key) {
            if (wrong++ == 0)
                tell_wrong_unit(name, wrong_key, error);
            rv = prices_skip(p, name, PRICES_PER_MILLION);
            if (rv == 0)
                p->skips[p->n_skips - 1].per_million = true;
        } else {
            rv = entry_import(p, name, entry, (uint32_t)i);
        }
        if (rv)
            return rv;
    }
    return wrong * ENTRIES_PER_WRONG_ONE > p->entries ? -EDOM : 0;
}
