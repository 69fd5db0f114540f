/* SPDX-License-Identifier: Apache-2.0
 * A worker shuts down in phases:
 *
 *   STANDBY the old process still serves, in a hand-over
 *   SERVE
 *   NOTICE  /readyz fails, but calls are served until a balancer has noticed; drain_delay_ms
 *   DRAIN   accepts no connections and finishes the requests under way; drain_timeout_ms
 *   CUT     stops the calls to providers that are left, and tells their clients; CUT_MS
 *   SETTLE  closes the connections that are left, and settles the holds; SETTLE_GRACE_MS
 *   LEAVE   the worker that reports waits for the others, and signs off
 *   CLOSE   closes everything; the loop ends
 *
 * Every tick looks whether the phase is over. A second edge_worker_drain ends the waiting.
 * A worker that retires skips NOTICE, and has longer for DRAIN.
 */
#include "edge/worker.h"

#include "edge/admin/port.h"
#include "edge/base/sign_in_log.h"
#include "edge/batch/desk.h"
#include "edge/batch/poller/poller.h"
#include "edge/billing/billing.h"
#include "edge/exchange/exchange.h"
#include "edge/exchange/reply/gather.h"
#include "edge/exchange/span_names.h"
#include "edge/litellm/litellm.h"
#include "edge/mirror/spelling.h"
#include "edge/people/oauth.h"
#include "edge/people/people.h"
#include "edge/people/sso.h"
#include "edge/providers/routes.h"
#include "edge/report/reporter.h"
#include "edge/scim/scim.h"
#include "edge/serve/cors.h"
#include "edge/serve/early.h"
#include "edge/serve/health.h"
#include "edge/serve/paths.h"
#include "edge/shared/inbox.h"
#include "edge/trace/exporter.h"
#include "proto/base/check.h"
#include "proto/base/hand_over.h"
#include "proto/base/log.h"
#include "proto/http/listeners.h"
#include "proto/http/request.h"
#include "proto/http/server.h"

#include <errno.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

enum {
    TICK_MS = EDGE_SWEEP_MS,
    DRAIN_IDLE_MS = 6000, /* The official SDKs drop an idle connection after at most 5 s. */
    CUT_MS = 4000,
    CUT_COUNT_MS = 2000, /* of CUT_MS, for the providers' counts of the input */
    SETTLE_GRACE_MS = 5000,
};

enum phase {
    PHASE_STANDBY,
    PHASE_SERVE,
    PHASE_NOTICE,
    PHASE_DRAIN,
    PHASE_CUT,
    PHASE_SETTLE,
    PHASE_LEAVE,
    PHASE_CLOSE,
};

struct edge_service *const edge_services[] = {&people_service, &billing_service, &poller_service,
                                              NULL};

struct edge_worker {
    uv_loop_t loop;
    uv_thread_t thread;
    const struct edge_config *config;
    struct http_server *server; /* NULL from SETTLE on */
    uint16_t port;
    struct edge_context ctx;
    struct http_memory memory;
    struct edge_policies policies;
    struct batch_desk desk;
    struct edge_early early;
    _Atomic(struct edge_view *) offered; /* newer than ctx.view; NULL: none */
    bool checks_spelling, polls_providers;
    struct edge_reporter *reporter; /* NULL: another worker reports */
    struct edge_admin admin;
    struct edge_admin litellm; /* for LiteLLM's routes on the port for calls */
    struct edge_service *services; /* This list has the services that run on this worker. */
    void (*on_close)(void *arg);   /* It may be NULL. */
    void *close_arg;
    uv_async_t stop;
    uv_timer_t tick;
    atomic_uint stops; /* calls of edge_worker_drain */
    atomic_bool activates, is_active, retires;
    enum phase phase;
    uint64_t phase_until_ms;
    bool drained;       /* no connection is left */
    unsigned abandoned; /* holds that were not settled */
};

/* ---- views ---- */

static void check_spelling(void *arg)
{
    const struct edge_worker *w = arg;
    if (w->checks_spelling && edge_prices_version(w->ctx.prices) != 0)
        edge_spelling_warn(w->ctx.prices, w->ctx.view->targets);
}

static void take_offer(struct edge_worker *w)
{
    if (atomic_load_explicit(&w->offered, memory_order_relaxed) == NULL)
        return;
    struct edge_view *view = atomic_exchange(&w->offered, NULL);
    view->older = w->ctx.view;
    w->ctx.view = view;
    if (w->phase > PHASE_NOTICE) /* The services are ending. */
        return;
    for (struct edge_service *s = w->services; s != NULL; s = s->next)
        if (s->on_reload != NULL && view->generation->config->tokens[s->token_id].file != NULL)
            s->on_reload(s->own, view->generation->config);
    check_spelling(w);
}

/* On a tick, and not when a call ends: that can be in a callback of the view's own parts. */
static void free_idle_views(struct edge_worker *w)
{
    for (struct edge_view **at = &w->ctx.view->older, *view; (view = *at) != NULL;) {
        if (edge_view_is_idle(view)) {
            *at = view->older;
            edge_view_free(view);
        } else {
            at = &view->older;
        }
    }
}

static void free_all_views(struct edge_worker *w)
{
    edge_view_free(atomic_exchange(&w->offered, NULL));
    for (struct edge_view *view; (view = w->ctx.view) != NULL;) {
        w->ctx.view = view->older;
        edge_view_free(view);
    }
}

struct edge_view *edge_worker_view(const struct edge_worker *w, struct edge_generation *g)
{
    return edge_view_new(g, w->ctx.ledger, w->ctx.fetcher, w->ctx.policies);
}

void edge_worker_offer(struct edge_worker *w, struct edge_view *view)
{
    edge_view_free(atomic_exchange(&w->offered, view)); /* one that it has never taken */
}

/* ---- the HTTP server's callbacks ---- */

static void on_head(void *context, struct http_request *req)
{
    struct edge_worker *w = context;
    if (batch_desk_admit(&w->desk, req) || oauth_admit(&w->ctx, req))
        return;
    if (!w->config->litellm_routes || !litellm_admit(&w->litellm, req))
        edge_paths_admit(&w->ctx, req);
}

static void serve(struct edge_worker *w, struct http_request *req)
{
    if (batch_desk_serve(&w->desk, req) || oauth_serve(&w->ctx, req))
        return;
    if (!w->config->litellm_routes || !litellm_serve(&w->litellm, req))
        edge_paths_serve(&w->ctx, req);
}

static void on_request(void *context, struct http_request *req)
{
    struct edge_worker *w = context;
    take_offer(w);
    const bool is_early = edge_early_is_loading(&w->early) &&
                          (batch_desk_has_path(req) || edge_paths_need_load(&w->ctx, req));
    if (!is_early || !edge_early_add(&w->early, req))
        serve(w, req);
}

/* These paths have limits of their own, which a refusal must name. */
static bool may_stream(void *context, const struct http_request *req)
{
    const struct edge_worker *w = context;
    return batch_desk_has_path(req) || (w->config->litellm_routes && litellm_has_path(req));
}

static void on_client_gone(void *context, struct http_request *req)
{
    struct edge_exchange *x = http_request_user(req);
    struct edge_worker *w = context;
    if (x != NULL)
        edge_exchange_client_gone(x);
    else
        batch_desk_client_gone(&w->desk, req);
}

static void on_writable(void *context, struct http_request *req)
{
    struct edge_exchange *x = http_request_user(req);
    struct edge_worker *w = context;
    if (x != NULL)
        edge_exchange_writable(x);
    else
        batch_desk_writable(&w->desk, req);
}

static size_t common_fields(void *context, const struct http_request *req, int status,
                            struct http_header *out)
{
    const struct edge_worker *w = context;
    return edge_cors_fields(w->config, req, status, out);
}

/* ---- shutdown ---- */

static void on_drained(void *arg)
{
    struct edge_worker *w = arg;
    w->drained = true;
}

static void enter(struct edge_worker *w, enum phase phase, int64_t limit_ms)
{
    w->phase = phase;
    w->phase_until_ms = uv_now(&w->loop) + (uint64_t)limit_ms;
}

static void close_all(struct edge_worker *w)
{
    enter(w, PHASE_CLOSE, 0);
    if (w->on_close != NULL)
        w->on_close(w->close_arg);
    batch_desk_close(&w->desk);
    edge_checker_close(w->ctx.checker); /* the clients are gone, so no check waits */
    edge_checker_close(w->ctx.aside);
    edge_settlements_stop(w->ctx.settlements);
    /* Freed before everything that it calls back. It ends all waiting requests with an unknown
     * outcome; for a reserve that leaves a release to settle. */
    ledger_client_free(w->ctx.ledger);
    w->ctx.ledger = NULL;
    w->abandoned = edge_settlements_count(w->ctx.settlements);
    edge_settlements_close(w->ctx.settlements);
    edge_exchange_cut_all(&w->ctx);
    CHECK(TAILQ_EMPTY(&w->ctx.exchanges) && LIST_EMPTY(&w->desk.jobs));
    free_all_views(w);
    trace_exporter_free(w->ctx.exporter);
    edge_gather_close(w->ctx.gather);
    fetch_close(w->ctx.fetcher, NULL, NULL);
    edge_prices_close(w->ctx.prices);
    uv_close((uv_handle_t *)&w->stop, NULL);
    uv_close((uv_handle_t *)&w->tick, NULL);
}

static bool is_settled(const struct edge_worker *w)
{
    return w->ctx.n_exchanges == 0 && LIST_EMPTY(&w->desk.jobs) &&
           edge_settlements_count(w->ctx.settlements) == 0;
}

static bool is_drained(const struct edge_worker *w)
{
    if (!edge_context_hurries(&w->ctx) && !is_settled(w))
        return false;
    return w->drained && edge_admin_is_idle(&w->admin) && edge_services_are_idle(w->services);
}

static bool time_is_up(const struct edge_worker *w)
{
    return uv_now(&w->loop) >= w->phase_until_ms || atomic_load(&w->stops) > 1;
}

static void begin_drain(struct edge_worker *w)
{
    enter(w, PHASE_DRAIN, w->config->drain_timeout_ms);
    if (edge_context_hurries(&w->ctx))
        http_server_drain(w->server, on_drained, w);
    else
        http_server_drain_slowly(w->server, DRAIN_IDLE_MS, on_drained, w);
    edge_admin_drain(&w->admin);
    edge_services_drain(w->services);
}

/* ctx.draining stays false, so /readyz passes on the open connections, and no call is hurried. */
static void begin_retirement(struct edge_worker *w)
{
    enter(w, PHASE_DRAIN, MAX(w->config->drain_timeout_ms, HAND_OVER_RETIRE_MS));
    http_server_drain_slowly(w->server, DRAIN_IDLE_MS, on_drained, w);
    if (w->admin.server != NULL)
        http_server_drain_slowly(w->admin.server, DRAIN_IDLE_MS, NULL, NULL);
    edge_services_drain(w->services);
    if (w->reporter != NULL)
        edge_reporter_retire(w->reporter);
}

static void shorten_retirement(struct edge_worker *w)
{
    const uint64_t until_ms = w->phase_until_ms;
    w->ctx.draining = true;
    begin_drain(w);
    w->phase_until_ms = MIN(w->phase_until_ms, until_ms);
}

static void begin_cut(struct edge_worker *w)
{
    enter(w, PHASE_CUT, CUT_MS);
    w->ctx.draining = true;
    w->ctx.counts_until_ms = uv_now(&w->loop) + CUT_COUNT_MS;
    http_server_drain(w->server, on_drained, w);
}

static void begin_settle(struct edge_worker *w)
{
    enter(w, PHASE_SETTLE, SETTLE_GRACE_MS);
    w->ctx.counts_until_ms = 0;
    edge_services_close(w->services);
    provider_routes_close(&w->admin);
    edge_admin_close(&w->admin);
    http_server_close(w->server, NULL, NULL); /* cuts the clients that are left */
    w->server = NULL;
    edge_admin_close(&w->litellm);
    edge_exchange_cut_all(&w->ctx);
}

/* The sign-off tells the leader that no call of this edge runs any more, on any worker. All workers
 * stay until then, so that new providers reach those that still have connections. */
static bool sign_off(struct edge_worker *w)
{
    for (unsigned i = 0; i < w->ctx.n_workers; i++)
        if (!w->ctx.workers[i]->gauges.ended)
            return false;
    return w->reporter == NULL || edge_reporter_sign_off(w->reporter, &w->ctx);
}

static void advance(struct edge_worker *w)
{
    if (w->phase == PHASE_NOTICE && time_is_up(w))
        begin_drain(w);
    if (w->phase == PHASE_DRAIN && !w->ctx.draining && atomic_load(&w->stops) > 0)
        shorten_retirement(w);
    if (w->phase == PHASE_DRAIN && (is_drained(w) || time_is_up(w)))
        begin_cut(w);
    if (w->phase == PHASE_CUT) {
        if (w->drained || time_is_up(w))
            begin_settle(w);
        else
            edge_exchange_cut_all(&w->ctx);
    }
    const bool has_sent_spans = trace_names_are_known() && trace_exporter_is_idle(w->ctx.exporter);
    if (w->phase == PHASE_SETTLE && ((is_settled(w) && has_sent_spans) || time_is_up(w))) {
        enter(w, PHASE_LEAVE, 0);
        w->ctx.metrics->gauges.ended = true;
    }
    if (w->phase == PHASE_LEAVE && sign_off(w))
        close_all(w);
}

static void set(_Atomic int64_t *gauge, int64_t value)
{
    atomic_store_explicit(gauge, value, memory_order_relaxed);
}

/* Updates the gauges that the metrics port shows. */
static void publish(struct edge_worker *w)
{
    struct edge_gauges *g = &w->ctx.metrics->gauges;
    struct http_stats http = {0};
    set(&g->exchanges, w->ctx.n_exchanges);
    set(&g->lingering, w->ctx.n_lingering);
    set(&g->queued, w->ctx.n_queued);
    set(&g->checks, edge_checker_count(w->ctx.checker) + edge_checker_count(w->ctx.aside));
    set(&g->settlements, edge_settlements_count(w->ctx.settlements));
    set(&g->ledger_queue, w->ctx.ledger != NULL ? ledger_client_queued(w->ctx.ledger) : 0);
    set(&g->memory_limit, (int64_t)w->memory.limit);
    set(&g->memory_used, (int64_t)http_memory_used(&w->memory));
    set(&g->memory_rules, (int64_t)w->policies.bytes);
    set(&g->memory_waiting, w->ctx.n_waiting);
    set(&g->memory_waits, (int64_t)w->memory.waits);
    set(&g->memory_refusals, (int64_t)w->memory.refusals);
    edge_health_publish(&w->ctx);
    set(&g->draining, w->phase >= PHASE_DRAIN);
    if (w->server == NULL)
        return;
    http_server_stats(w->server, &http);
    set(&g->connections, (int64_t)http.connections);
    set(&g->body_bytes, (int64_t)http.body_bytes);
    atomic_store_explicit(&g->accepted, http.accepted, memory_order_relaxed);
    atomic_store_explicit(&g->overloaded, http.overloaded, memory_order_relaxed);
    atomic_store_explicit(&g->displaced, http.displaced, memory_order_relaxed);
    atomic_store_explicit(&g->http_refused, http.refused, memory_order_relaxed);
    atomic_store_explicit(&g->clients_gone, http.gone, memory_order_relaxed);
}

static void leave_standby(struct edge_worker *w)
{
    int rc = http_server_listen(w->server);
    if (rc == 0 && w->admin.server != NULL)
        rc = http_server_listen(w->admin.server);
    if (rc < 0) /* Another program has taken a new port since it was bound. */
        base_log(BASE_LOG_ERROR, "cannot_start", BASE_S("cause", uv_strerror(rc)), NULL);
    enter(w, PHASE_SERVE, 0);
}

static void on_tick(uv_timer_t *timer)
{
    struct edge_worker *w = timer->data;
    if (w->phase == PHASE_STANDBY && atomic_load(&w->activates))
        leave_standby(w);
    if (w->phase == PHASE_SERVE && atomic_load(&w->retires))
        begin_retirement(w);
    edge_exchange_sweep(&w->ctx);
    if (w->phase != PHASE_CLOSE) {
        take_offer(w);
        for (struct http_request *req; (req = edge_early_next(&w->early)) != NULL;)
            serve(w, req);
        free_idle_views(w);
        publish(w);
        trace_exporter_tick(w->ctx.exporter, w->phase >= PHASE_SETTLE);
        edge_sign_in_log_tick(w->phase >= PHASE_DRAIN);
        if (w->phase != PHASE_STANDBY) {
            edge_services_tick(w->services);
            if (w->reporter != NULL)
                edge_reporter_tick(w->reporter, &w->ctx);
            if (w->reporter == NULL || edge_reporter_has_reported(w->reporter))
                atomic_store(&w->is_active, true);
        }
        edge_tallies_send(&w->ctx.tallies, w->ctx.ledger, uv_now(&w->loop));
    }
    if (w->phase > PHASE_SERVE)
        advance(w);
    if (w->polls_providers && w->phase != PHASE_CLOSE)
        edge_shared_tick(w->ctx.shared, w->ctx.ledger, uv_now(&w->loop));
}

static void on_stop(uv_async_t *async)
{
    struct edge_worker *w = async->data;
    if (w->phase > PHASE_SERVE)
        return; /* the next tick sees the new value of `stops` */
    w->ctx.draining = true;
    enter(w, PHASE_NOTICE, w->config->drain_delay_ms);
    http_server_end_keep_alive(w->server);
    if (time_is_up(w))
        begin_drain(w);
    if (w->reporter != NULL)
        edge_reporter_tick(w->reporter, &w->ctx);
}

void edge_worker_drain(struct edge_worker *w)
{
    if (atomic_fetch_add(&w->stops, 1) == 0 && !atomic_load(&w->retires))
        uv_async_send(&w->stop); /* only once: later the handle may be closed */
}

void edge_worker_retire(struct edge_worker *w)
{
    atomic_store(&w->retires, true);
}

void edge_worker_activate(struct edge_worker *w)
{
    atomic_store(&w->activates, true);
}

bool edge_worker_is_active(const struct edge_worker *w)
{
    return atomic_load(&w->is_active);
}

/* ---- start ---- */

static size_t refusal_body(void *context, const struct http_request *req, int status,
                           const char *reason, char *out, size_t cap, const char **content_type)
{
    char with_limit[128];
    const struct edge_worker *w = context;
    const bool by_max_body =
        status == 413 && req != NULL && http_request_body_limit(req) == (size_t)w->config->max_body;
    (void)snprintf(with_limit, sizeof with_limit, "%s (max_body)", reason);
    return edge_paths_refusal(req, status, by_max_body ? with_limit : reason, out, cap,
                              content_type);
}

static int listen_on(struct edge_worker *w, struct http_tls *tls, uint16_t port, char *error)
{
    struct http_config http;
    http_config_init(&http);
    http.address = w->config->host;
    http.port = port;
    http.share_port = true; /* with the other workers */
    http.tls = tls;
    http.limits.connections = w->config->connections;
    http.limits.pipelined = HTTP_PIPELINED_FEW;
    http.limits.body_bytes = (size_t)w->config->max_body;
    http.limits.body_total_bytes = SIZE_MAX; /* The budget bounds the bodies. */
    http.memory = &w->memory;
    http.handler = (struct http_handler){.on_head = on_head,
                                         .on_request = on_request,
                                         .on_client_gone = on_client_gone,
                                         .on_writable = on_writable,
                                         .may_stream = may_stream,
                                         .refusal_body = refusal_body,
                                         .common_fields = common_fields};
    http.context = w;
    int rc = http_server_new(&w->server, &w->loop, &http);
    if (rc < 0)
        snprintf(error, BASE_CONF_ERROR, "cannot listen on %s port %u: %s", w->config->host, port,
                 uv_strerror(rc));
    return rc;
}

static int open_context(struct edge_worker *w, struct edge_generation *g, char *error)
{
    struct ledger_client_config link = w->config->link;
    struct edge_context *ctx = &w->ctx;
    const struct edge_scan_meter meter = {http_memory_take_brief, &w->memory};
    link.loop = &w->loop;
    int rc = ledger_client_new(&ctx->ledger, &link, error);
    if (rc < 0)
        return rc;
    rc = fetch_new(&ctx->fetcher, &w->loop, w->config->connections);
    if (rc == 0 && (ctx->gather = edge_gather_new(&w->loop, edge_exchange_sweep_one)) == NULL)
        rc = -ENOMEM;
    if (rc == 0 && (ctx->view = edge_worker_view(w, g)) == NULL)
        rc = -ENOMEM;
    if (rc == 0)
        rc = edge_prices_new(&ctx->prices, &w->loop, ctx->ledger);
    if (rc == 0 &&
        ((ctx->scanner = edge_scanner_new()) == NULL || (ctx->cleared = edge_keys_new()) == NULL))
        rc = -ENOMEM;
    if (rc == 0)
        edge_scanner_meter(ctx->scanner, meter);
    if (rc == 0 && w->config->otel.enabled &&
        (ctx->exporter = trace_exporter_new(&w->config->otel, &w->loop, ctx->fetcher)) == NULL)
        rc = -ENOMEM;
    if (rc == 0 && (ctx->keys = edge_keys_new()) == NULL)
        rc = -ENOMEM;
    if (rc == 0 && (ctx->recall = edge_recall_new()) == NULL)
        rc = -ENOMEM;
    if (rc == 0 && ((ctx->checker = edge_checker_new(&w->loop, false, meter)) == NULL ||
                    (ctx->aside = edge_checker_new(&w->loop, true, meter)) == NULL))
        rc = -ENOMEM;
    if (rc == 0)
        rc = edge_settlements_new(&ctx->settlements, &w->loop, ctx->ledger);
    if (rc < 0)
        snprintf(error, BASE_CONF_ERROR, "cannot start a worker: %s", strerror(-rc));
    return rc;
}

int edge_worker_new(struct edge_worker **out, const struct edge_config *config,
                    struct edge_generation *generation, struct http_tls *tls,
                    struct edge_metrics *metrics, struct edge_refusals *refusals,
                    struct edge_billed *billed, uint16_t port, char error[BASE_CONF_ERROR])
{
    struct edge_worker *w = calloc(1, sizeof *w);
    if (w == NULL || uv_loop_init(&w->loop) < 0) {
        snprintf(error, BASE_CONF_ERROR, "cannot start a worker: out of memory");
        free(w);
        return -ENOMEM;
    }
    w->config = config;
    w->phase = PHASE_SERVE;
    if (http_listeners_on_standby())
        w->phase = PHASE_STANDBY;
    w->ctx.metrics = metrics;
    edge_worker_know_all(w, &w->ctx.metrics, 1);
    w->ctx.config = config;
    http_memory_init(&w->memory, (size_t)config->memory);
    w->ctx.memory = w->policies.memory = w->admin.memory = w->litellm.memory = &w->memory;
    w->ctx.policies = &w->policies;
    edge_early_init(&w->early, &w->ctx);
    w->desk.ctx = &w->ctx;
    w->desk.early = &w->early;
    w->ctx.loop = &w->loop;
    w->ctx.refusals = refusals;
    w->ctx.billed = billed;
    TAILQ_INIT(&w->ctx.exchanges);
    uv_async_init(&w->loop, &w->stop, on_stop);
    uv_timer_init(&w->loop, &w->tick);
    w->stop.data = w->tick.data = w;
    uv_timer_start(&w->tick, on_tick, TICK_MS, TICK_MS);
    /* After a failure main reports it and exits, so nothing is freed here. */
    int rc = open_context(w, generation, error);
    w->litellm.config = w->admin.config = config;
    w->litellm.calls_context = w->admin.calls_context = &w->ctx;
    if (rc == 0 && config->litellm_routes)
        rc = edge_admin_connect(&w->litellm, &w->loop, error);
    if (rc == 0)
        rc = listen_on(w, tls, port, error);
    if (rc < 0)
        return rc;
    w->port = http_server_port(w->server);
    *out = w;
    return 0;
}

uint16_t edge_worker_port(const struct edge_worker *w)
{
    return w->port;
}

int edge_worker_take_spare(struct edge_worker *w)
{
    int rc = 0;
    if (w->admin.server != NULL)
        rc = http_server_take_spare(w->admin.server);
    if (rc == 0)
        rc = http_server_take_spare(w->server);
    return rc;
}

void edge_worker_know_all(struct edge_worker *w, struct edge_metrics *const *all, unsigned n)
{
    w->ctx.workers = all;
    w->ctx.n_workers = n;
}

void edge_worker_on_close(struct edge_worker *w, void (*on_close)(void *arg), void *arg)
{
    w->on_close = on_close;
    w->close_arg = arg;
}

void edge_worker_share(struct edge_worker *w, struct edge_shared *shared, bool polls)
{
    w->ctx.shared = shared;
    w->polls_providers = polls;
}

void edge_worker_use_journal(struct edge_worker *w, struct edge_journal_part *part)
{
    w->ctx.journal = part;
}

static bool serve_more_apis(struct edge_admin *port, struct http_request *req)
{
    take_offer((struct edge_worker *)((char *)port - offsetof(struct edge_worker, admin)));
    return scim_serve(port, req) || litellm_serve(port, req);
}

int edge_worker_serve_web(struct edge_worker *w, char error[BASE_CONF_ERROR])
{
    w->admin.more_apis = serve_more_apis;
    w->admin.more_routes = people_routes;
    w->admin.more_pages = sso_callback_reply;
    w->admin.billing_routes = billing_routes;
    w->admin.provider_routes = provider_routes;
    const int rc = edge_admin_open(&w->admin, &w->loop, error);
    return rc < 0 ? rc : edge_worker_open_services(w, true);
}

int edge_worker_open_services(struct edge_worker *w, bool on_web)
{
    int rc = 0;
    for (unsigned i = 0; rc == 0 && edge_services[i] != NULL; i++) {
        struct edge_service *s = edge_services[i];
        if (s->on_web != on_web || w->config->tokens[s->token_id].file == NULL)
            continue;
        s->ctx = &w->ctx;
        s->port = &w->admin;
        s->loop = &w->loop;
        s->ledger = on_web ? w->admin.ledger : w->ctx.ledger;
        s->token = &w->config->tokens[s->token_id];
        s->next = w->services;
        w->services = s;
        rc = edge_service_open(s);
    }
    return rc;
}

void edge_worker_report(struct edge_worker *w, struct edge_reporter *reporter)
{
    w->reporter = reporter;
}

void edge_worker_check_spelling(struct edge_worker *w)
{
    w->checks_spelling = true;
    edge_prices_watch(w->ctx.prices, check_spelling, w);
}

static void run(void *arg)
{
    struct edge_worker *w = arg;
    uv_run(&w->loop, UV_RUN_DEFAULT); /* until close_all has closed every handle */
}

int edge_worker_start(struct edge_worker *w)
{
    return uv_thread_create(&w->thread, run, w);
}

unsigned edge_worker_join(struct edge_worker *w)
{
    uv_thread_join(&w->thread);
    return w->abandoned;
}

void edge_worker_free(struct edge_worker *w)
{
    uv_loop_close(&w->loop);
    edge_services_free(w->services);
    edge_reporter_free(w->reporter);
    edge_keys_free(w->ctx.keys);
    edge_scanner_free(w->ctx.scanner);
    edge_keys_free(w->ctx.cleared);
    edge_recall_free(w->ctx.recall);
    free(w);
}
