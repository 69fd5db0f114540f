/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/serve/health.h"

#include "edge/dialect/error.h"
#include "edge/serve/reply.h"

#include <sys/param.h>

void edge_health_alive(struct edge_context *ctx, struct http_request *req, const char *rest)
{
    (void)rest;
    edge_reply_json(ctx, req, 200, "{\"status\":\"ok\"}\n", 16);
}

/* Only at the start. A token that has failed does not count: other providers may still work. */
static bool awaits_token(const struct edge_view *view)
{
    for (unsigned i = 0; view->generation->first && i < view->targets->n_providers; i++)
        if (edge_credential_is_pending(view->targets->providers[i].credential))
            return true;
    return false;
}

static enum edge_fault own_fault(const struct edge_context *ctx)
{
    if (ctx->metrics->gauges.clock_error_us != 0)
        return EDGE_FAULT_clock;
    if (edge_prices_loaded(ctx->prices) && edge_prices_version(ctx->prices) == 0)
        return EDGE_FAULT_no_prices;
    if (ctx->view->targets->pending)
        return EDGE_FAULT_no_providers;
    if (awaits_token(ctx->view))
        return EDGE_FAULT_no_token;
    if (edge_settlements_full(ctx->settlements))
        return EDGE_FAULT_settlements;
    return EDGE_FAULT_none;
}

void edge_health_publish(const struct edge_context *ctx)
{
    struct edge_gauges *g = &ctx->metrics->gauges;
    g->fault = own_fault(ctx);
    g->price_version = edge_prices_version(ctx->prices);
    g->ledger_answers = edge_prices_ledger_answers(ctx->prices);
}

enum edge_fault edge_health_fault(const struct edge_context *ctx)
{
    for (unsigned i = 0; i < ctx->n_workers; i++) {
        const enum edge_fault fault = (enum edge_fault)ctx->workers[i]->gauges.fault;
        if (fault != EDGE_FAULT_none)
            return fault;
    }
    return EDGE_FAULT_none;
}

/* Why an edge is not ready. A NULL name means that it is. */
struct cause {
    const char *name, *message;
};

static struct cause cause_of(const struct edge_context *ctx, bool ledger_answers)
{
#define X(name, message) [EDGE_FAULT_##name] = {#name, message},
    static const struct cause faults[] = {EDGE_FAULTS(X)};
#undef X
    if (ctx->draining)
        return (struct cause){"draining", "The edge finishes its calls, and then stops."};
    if (!ledger_answers)
        return (struct cause){"no_ledger",
                              "The ledger does not answer, or refuses this edge's certificate."};
    return faults[edge_health_fault(ctx)];
}

static struct cause stoppage_of(const struct edge_context *ctx)
{
    for (unsigned i = 0; i < ctx->n_workers; i++) {
        if (ctx->workers[i]->gauges.stoppage == EDGE_STOPPAGE_DISK_SHORT)
            return (struct cause){"ledger_disk_nearly_full",
                                  "The ledger's nodes need more disk space."};
        if (ctx->workers[i]->gauges.stoppage == EDGE_STOPPAGE_TWO_LEDGERS)
            return (struct cause){"two_ledgers",
                                  "The cluster that this ledger has replaced still works."};
    }
    return (struct cause){0};
}

/* The next connection may reach any worker, so the answer is that of the least ready one. If the
 * edge itself is ready, `otherwise` is the answer. */
static void reply_readiness(struct edge_context *ctx, struct http_request *req,
                            struct cause otherwise)
{
    char body[256];
    bool ledger = true;
    uint32_t version = UINT32_MAX;
    edge_health_publish(ctx);
    for (unsigned i = 0; i < ctx->n_workers; i++) {
        const struct edge_gauges *g = &ctx->workers[i]->gauges;
        ledger = ledger && g->ledger_answers != 0;
        version = MIN(version, (uint32_t)g->price_version);
    }
    struct cause cause = cause_of(ctx, ledger);
    if (cause.name == NULL)
        cause = otherwise;
    const bool ready = cause.name == NULL;
    struct proto_text t = proto_text_over(body, sizeof body);
    proto_text_put(&t, ready ? "{\"status\":\"ready\"" : "{\"status\":\"not ready\"");
    proto_text_put(&t, ledger ? ",\"ledger\":true" : ",\"ledger\":false");
    proto_text_put(&t, ",\"price_version\":");
    proto_text_uint(&t, version);
    if (!ready) {
        edge_error_put_text(&t, "cause", cause.name);
        edge_error_put_text(&t, "message", cause.message);
    }
    proto_text_put(&t, "}\n");
    edge_reply_json(ctx, req, ready ? 200 : 503, body, t.n);
}

void edge_health_ready(struct edge_context *ctx, struct http_request *req, const char *rest)
{
    (void)rest;
    reply_readiness(ctx, req, (struct cause){0});
}

void edge_health_calls(struct edge_context *ctx, struct http_request *req, const char *rest)
{
    (void)rest;
    reply_readiness(ctx, req, stoppage_of(ctx));
}
