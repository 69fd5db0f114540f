/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/report/fullness.h"

void edge_fullness_list(struct attention_list *list, struct edge_fullness *f,
                        const struct edge_context *ctx, const char *name)
{
    const unsigned limit = ctx->config->connections;
    uint64_t turned_away = 0;
    bool is_full = false;
    for (unsigned i = 0; i < ctx->n_workers; i++) {
        const struct edge_gauges *g = &ctx->workers[i]->gauges;
        turned_away += g->overloaded;
        is_full = is_full || g->exchanges - g->lingering >= limit;
    }
    if (is_full || turned_away > f->turned_away)
        f->until_ms = uv_now(ctx->loop) + EDGE_FULL_LISTED_MS;
    f->turned_away = turned_away;
    if (uv_now(ctx->loop) >= f->until_ms)
        return;
    const char *advice = "Add an edge or workers, or limit concurrent calls with 'holdfastctl "
                         "limit put --parallel'.";
    if (limit < EDGE_CONNECTIONS_MAX)
        advice = "Raise its limit of open files (ulimit -n, LimitNOFILE), or add an edge.";
    attention_say(list, ATTENTION_full_edge, name, 0, advice,
                  "The edge %s is at its connection limit of %u for each worker, and refuses new "
                  "clients.",
                  name, limit);
}
