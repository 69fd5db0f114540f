/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/serve/health.h"

#include "edge/serve/reply.h"

#include <stdio.h>

void edge_health_alive(struct edge_context *ctx, struct http_request *req, const char *rest)
{
    (void)rest;
    edge_reply_json(ctx, req, 200, "{\"status\":\"ok\"}\n", 16);
}

void edge_health_publish(const struct edge_context *ctx)
{
    ctx->metrics->gauges.price_version = edge_prices_version(ctx->prices);
    ctx->metrics->gauges.ledger_answers = edge_prices_ledger_answers(ctx->prices);
}

/* Only at the start. A token that has failed does not count: other providers may still work. */
static bool awaits_token(const struct edge_view *view)
{
    for (unsigned i = 0; view->generation->first && i < view->targets->n_providers; i++)
        if (edge_credential_is_pending(view->targets->providers[i].credential))
            return true;
    return false;
}

bool edge_health_is_ready(const struct edge_context *ctx)
{
    return edge_prices_version(ctx->prices) > 0 && !ctx->view->targets->pending &&
           !awaits_token(ctx->view);
}

/* The next connection may reach any worker, so the answer is that of the least ready one. */
void edge_health_ready(struct edge_context *ctx, struct http_request *req, const char *rest)
{
    char body[128];
    bool ledger = true;
    uint32_t version = UINT32_MAX;
    edge_health_publish(ctx);
    for (unsigned i = 0; i < ctx->n_workers; i++) {
        const struct edge_gauges *g = &ctx->workers[i]->gauges;
        const uint32_t its_version = (uint32_t)g->price_version;
        ledger = ledger && g->ledger_answers != 0;
        version = its_version < version ? its_version : version;
    }
    const bool ready =
        ledger && version > 0 && !ctx->view->targets->pending && !awaits_token(ctx->view);
    (void)rest;
    int n = snprintf(body, sizeof body, "{\"status\":\"%s\",\"ledger\":%s,\"price_version\":%u}\n",
                     ready ? "ready" : "not ready", ledger ? "true" : "false", version);
    edge_reply_json(ctx, req, ready ? 200 : 503, body, (size_t)n);
}
