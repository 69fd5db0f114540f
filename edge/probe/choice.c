/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/probe/choice.h"

#include "edge/dialect/find.h"
#include "edge/money/bound.h"

#include <string.h>

const struct edge_dialect *probe_next_api(const struct edge_route *route,
                                          const struct edge_dialect *after)
{
    static const struct edge_dialect *const apis[] = {&edge_dialect_chat, &edge_dialect_messages,
                                                      &edge_dialect_responses,
                                                      &edge_dialect_completions};
    bool passed = after == NULL;
    for (size_t i = 0; i < sizeof apis / sizeof apis[0]; i++) {
        if (passed && edge_provider_speaks(route->provider, apis[i]->upstream_path))
            return apis[i];
        passed = passed || apis[i] == after;
    }
    return NULL;
}

/* The name counts, too: a model may have no price, and some for speech have prices for text. */
const struct edge_dialect *probe_choose_api(const struct edge_route *route, const char *model,
                                            const struct edge_price *price)
{
    static const char *const no_text[] = {"dall-e",     "image",      "tts",    "whisper",
                                          "transcribe", "realtime",   "-audio", "sora",
                                          "rerank",     "moderation", NULL};
    const char *name = edge_route_model(route, model);
    const struct edge_dialect *text = probe_next_api(route, NULL);
    if (edge_text_mentions(name, no_text) ||
        (price != NULL && edge_media_only(price->points, price->n_points)))
        return NULL;
    const bool only_input = price != NULL && edge_unit_price(price, PROTO_UNIT_input) > 0 &&
                            edge_unit_price(price, PROTO_UNIT_output) <= 0;
    if (text != NULL && !only_input && strcasestr(name, "embed") == NULL)
        return text;
    return edge_dialect_reaches(&edge_dialect_embeddings, route) ? &edge_dialect_embeddings : NULL;
}

/* Lower is better. Free models are often overloaded, and a price by the request is no small one. */
static int64_t rank_of(const struct edge_price *price)
{
    if (price == NULL)
        return INT64_MAX;
    if (edge_unit_price(price, PROTO_UNIT_output) <= 0 ||
        edge_unit_price(price, PROTO_UNIT_request) > 0)
        return INT64_MAX - 1;
    return edge_price_blended(price);
}

const char *probe_choose_model(const struct probe_context *ctx, const struct edge_route *route,
                               struct base_buf *names)
{
    const struct edge_targets *targets = ctx->targets;
    const struct edge_dialect *text = probe_next_api(route, NULL);
    const char *best = NULL;
    int64_t best_rank = 0;
    for (size_t at = 0; at < base_buf_len(names);) {
        const char *name = base_buf_at(names) + at;
        const struct edge_price *price = edge_prices_of(ctx->prices, route, name);
        const struct edge_dialect *api = probe_choose_api(route, name, price);
        at += strlen(name) + 1;
        if (api == NULL || (text != NULL && api != text) ||
            edge_targets_route(targets, name) != edge_targets_route(targets, route->model))
            continue;
        if (best == NULL || rank_of(price) < best_rank) {
            best = name;
            best_rank = rank_of(price);
        }
    }
    return best;
}

bool probe_all_elsewhere(const struct probe_context *ctx, const struct edge_route *route,
                         struct base_buf *names)
{
    const struct edge_targets *targets = ctx->targets;
    const struct edge_route *own = edge_targets_route(targets, route->model);
    for (size_t at = 0; at < base_buf_len(names); at += strlen(base_buf_at(names) + at) + 1) {
        const struct edge_route *other = edge_targets_route(targets, base_buf_at(names) + at);
        if (other == NULL || other == own)
            return false;
    }
    return base_buf_len(names) > 0;
}
