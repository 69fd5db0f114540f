/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/serve/model_facts.h"

#include "edge/dialect/fallback.h"
#include "edge/dialect/find.h"
#include "edge/money/bound.h"
#include "edge/target/path.h"
#include "proto/text/printed.h"

#include <stdio.h>

static void put_name(struct proto_text *t, const char *before, const char *name)
{
    proto_text_put(t, before);
    proto_text_json(t, proto_str_of(name));
}

static void put_limit(struct proto_text *t, const char *before, uint32_t tokens)
{
    proto_text_put(t, before);
    if (tokens > 0)
        proto_text_uint(t, tokens);
    else
        proto_text_put(t, "null");
}

/* Dollars for one unit. A price is for 10^9 units in nano-dollars, so this has up to 18 decimals. */
static void put_price(struct proto_text *t, const char *name, int64_t price)
{
    const int64_t dollar = INT64_C(1000000000000000000);
    char text[48];
    int n = snprintf(text, sizeof text, "%lld.%018lld", (long long)(price / dollar),
                     (long long)(price % dollar));
    while (text[n - 1] == '0')
        n--;
    text[text[n - 1] == '.' ? n - 1 : n] = '\0';
    proto_text_printf(t, ",\"%s\":%s", name, text);
}

/* Limits, and the prices that usual calls have; each begins with a comma. */
static void put_facts(struct proto_text *t, const struct edge_price *price)
{
    static const struct {
        unsigned unit;
        const char *name;
    } prices[] = {{PROTO_UNIT_input, "input_cost_per_token"},
                  {PROTO_UNIT_output, "output_cost_per_token"},
                  {PROTO_UNIT_cache_read, "cache_read_input_token_cost"},
                  {PROTO_UNIT_cache_write, "cache_creation_input_token_cost"},
                  {PROTO_UNIT_image, "output_cost_per_image"},
                  {PROTO_UNIT_character, "input_cost_per_character"},
                  {PROTO_UNIT_request, "input_cost_per_request"}};
    put_limit(t, ",\"max_input_tokens\":", price != NULL ? price->max_input : 0);
    put_limit(t, ",\"max_output_tokens\":", price != NULL ? price->max_output : 0);
    put_limit(t, ",\"max_tokens\":", price != NULL ? price->max_output : 0);
    for (size_t i = 0; price != NULL && i < sizeof prices / sizeof *prices; i++) {
        int64_t each =
            proto_price_of(price->points, price->n_points, PROTO_CLASS_standard, prices[i].unit, 0);
        if (each >= 0)
            put_price(t, prices[i].name, each);
    }
}

static bool has_only_input(const struct edge_price *price)
{
    return edge_unit_price(price, PROTO_UNIT_input) > 0 &&
           edge_unit_price(price, PROTO_UNIT_output) <= 0;
}

static bool is_named_for_search(const char *model)
{
    static const char *const words[] = {"embed", "bge-", "minilm", "rerank", NULL};
    return edge_text_mentions(model, words);
}

/* The edge refuses a conversation with a model for images or speech. A model for embeddings has a
 * price only for its input, but so has a chat model with free output. */
static bool may_write_text(const char *model, const struct edge_price *price)
{
    if (price == NULL)
        return true;
    return !edge_media_only(price->points, price->n_points) &&
           !(has_only_input(price) && is_named_for_search(model));
}

/* Returns whether a call of the model in this API reaches one of its targets. */
static bool is_served(const struct edge_dialect *api, const struct edge_route *first,
                      const char *model)
{
    for (const struct edge_route *route = first; route != NULL; route = route->next) {
        if (edge_path_refusal(route->provider, edge_route_model(route, model)) != NULL)
            continue;
        if (edge_dialect_reaches(api, route) || edge_model_falls_back(api, route, model))
            return true;
    }
    return false;
}

/* The name counts, too. All models of a local server have the same prices, and some models that
 * write text serve only transcriptions, completions or the Responses API. */
bool edge_model_can_chat(const char *model, const struct edge_route *route,
                         const struct edge_price *price)
{
    static const char *const other_work[] = {
        "moderation", "dall-e",   "image",    "tts",            "whisper", "-audio",       "transcribe",
        "realtime",   "babbage-", "davinci-", "turbo-instruct", "codex",   "computer-use", NULL};
    const char *name = edge_route_model(route, model);
    if (price == NULL || has_only_input(price) || !may_write_text(name, price))
        return false;
    return is_served(&edge_dialect_chat, route, model) && !is_named_for_search(name) &&
           !edge_text_mentions(name, other_work);
}

/* Writes the APIs for conversations that serve the model, or nothing if they are not known. */
static void put_dialects(struct proto_text *t, const struct edge_route *first, const char *model,
                         const struct edge_price *price)
{
    static const struct edge_dialect *const apis[] = {&edge_dialect_chat, &edge_dialect_messages,
                                                      &edge_dialect_responses};
    unsigned n = 0;
    if (first->provider->dialects == 0)
        return;
    const bool writes_text = may_write_text(edge_route_model(first, model), price);
    proto_text_put(t, ",\"dialects\":[");
    for (size_t i = 0; i < sizeof apis / sizeof apis[0]; i++)
        if (writes_text && is_served(apis[i], first, model))
            put_name(t, n++ > 0 ? "," : "", apis[i]->name);
    proto_text_put(t, "]");
}

void edge_model_put(struct proto_text *t, const char *model, const struct edge_route *route,
                    const struct edge_price *price)
{
    put_name(t, "{\"id\":", model);
    put_name(t, ",\"object\":\"model\",\"created\":0,\"owned_by\":", route->provider->name);
    put_name(
        t, ",\"type\":\"model\",\"created_at\":\"1970-01-01T00:00:00Z\",\"display_name\":", model);
    put_facts(t, price);
    put_dialects(t, route, model, price);
    proto_text_put(t, "}");
}

void edge_model_put_gemini(struct proto_text *t, const char *model, const struct edge_route *route,
                           const struct edge_price *price)
{
    char name[sizeof "models/" + PROTO_NAME_MAX];
    (void)route;
    (void)snprintf(name, sizeof name, "models/%s", model);
    put_name(t, "{\"name\":", name);
    put_name(t, ",\"displayName\":", model);
    put_limit(t, ",\"inputTokenLimit\":", price != NULL ? price->max_input : 0);
    put_limit(t, ",\"outputTokenLimit\":", price != NULL ? price->max_output : 0);
    proto_text_put(t, ",\"supportedGenerationMethods\":");
    proto_text_put(t, strstr(model, "embed") != NULL ? "[\"embedContent\",\"countTokens\"]}"
                                                     : "[\"generateContent\",\"countTokens\"]}");
}

void edge_model_put_info(struct proto_text *t, const char *model, const struct edge_route *route,
                         const struct edge_price *price)
{
    put_name(t, "{\"model_name\":", model);
    put_name(t, ",\"litellm_params\":{\"model\":", model);
    put_name(t, "},\"model_info\":{\"id\":", model);
    put_name(t, ",\"litellm_provider\":", route->provider->name);
    put_facts(t, price);
    proto_text_put(t, "}}");
}
