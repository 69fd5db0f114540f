/* SPDX-License-Identifier: Apache-2.0
 * Runs on the metrics port's thread.
 */
#include "edge/base/metrics.h"

#include "edge/base/novelty.h"
#include "proto/base/clock.h"
#include "proto/metrics/process.h"

#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

struct page {
    struct metrics_text *t;
    const struct edge_targets *targets;
    struct edge_metrics *const *w;
    unsigned n;
};

/* The sum of a counter or gauge over all workers. */
#define SUM(page, member)                                                                          \
    __extension__({                                                                                \
        int64_t total_ = 0;                                                                        \
        for (unsigned i_ = 0; i_ < (page)->n; i_++)                                                \
            total_ += (int64_t)atomic_load_explicit(&(page)->w[i_]->member, memory_order_relaxed); \
        total_;                                                                                    \
    })

/* The same in an array with one element for each worker. */
#define SUM_OF(page, array, member)                                                                \
    __extension__({                                                                                \
        int64_t total_ = 0;                                                                        \
        for (unsigned i_ = 0; i_ < (page)->n; i_++)                                                \
            total_ += (int64_t)atomic_load_explicit(&(array)[i_].member, memory_order_relaxed);    \
        total_;                                                                                    \
    })

/* Writes a sample with one label. */
/* A list of labels, each given as {name, value}. */
#define LABELS(...) ((const struct metrics_label[]){__VA_ARGS__, {NULL, NULL}})

static void put_by(const struct page *p, const char *name, const char *label, const char *value,
                   int64_t n)
{
    metrics_sample(p->t, name, LABELS({label, value}), n);
}

static void put_dollars(const struct page *p, const char *name, const char *help, int64_t nanos)
{
    metrics_family(p->t, name, METRICS_COUNTER, help);
    metrics_sample_scaled(p->t, name, NULL, nanos, 9);
}

static void put_statuses(const struct page *p)
{
    static const char name[] = "holdfast_edge_responses_total";
    metrics_family(p->t, name, METRICS_COUNTER, "Responses, by HTTP status.");
    for (unsigned s = 100; s < EDGE_METRICS_STATUS_MAX; s++) {
        char text[16];
        int64_t n = SUM(p, status[s]);
        snprintf(text, sizeof text, "%u", s);
        if (n > 0)
            put_by(p, name, "status", text, n);
    }
}

/* Sums the error over all workers. Returns false if `e` is not its first counter: then the sum is
 * written already. */
static bool sum_error(const struct page *p, const struct edge_error_count *e, int64_t *sum)
{
    const struct edge_error_count *first = NULL;
    for (unsigned w = 0; w < p->n; w++) {
        const struct edge_metrics *m = p->w[w];
        unsigned n = atomic_load_explicit(&m->n_errors, memory_order_acquire);
        for (const struct edge_error_count *c = m->errors; c < m->errors + n; c++)
            if (strcmp(c->type, e->type) == 0 && strcmp(c->code, e->code) == 0) {
                first = first != NULL ? first : c;
                *sum += (int64_t)atomic_load_explicit(&c->n, memory_order_relaxed);
            }
    }
    return first == e;
}

static void put_errors(const struct page *p)
{
    static const char name[] = "holdfast_edge_errors_total";
    metrics_family(p->t, name, METRICS_COUNTER,
                   "Errors returned to clients, by error type and code.");
    for (unsigned w = 0; w < p->n; w++) {
        unsigned n = atomic_load_explicit(&p->w[w]->n_errors, memory_order_acquire);
        for (unsigned i = 0; i < n; i++) {
            const struct edge_error_count *e = &p->w[w]->errors[i];
            int64_t sum = 0;
            if (sum_error(p, e, &sum))
                metrics_sample(p->t, name, LABELS({"type", e->type}, {"code", e->code}), sum);
        }
    }
    metrics_sample(p->t, name, LABELS({"type", "other"}, {"code", "other"}), SUM(p, other_errors));
}

static void put_ceilings(const struct page *p)
{
#define X(name) [EDGE_CEILING_##name] = #name,
    static const char *const names[EDGE_CEILING_COUNT] = {EDGE_CEILINGS(X)};
#undef X
    static const char name[] = "holdfast_edge_refusals_total";
    metrics_family(p->t, name, METRICS_COUNTER, "Calls refused or stopped, by type of limit.");
    for (unsigned c = EDGE_CEILING_none + 1; c < EDGE_CEILING_COUNT; c++)
        put_by(p, name, "ceiling", names[c], SUM(p, ceilings[c]));
}

static void put_skipped(const struct page *p)
{
    static const char name[] = "holdfast_edge_skipped_total";
    metrics_family(p->t, name, METRICS_COUNTER, "Cheaper models and failovers that were skipped.");
    for (unsigned what = 0; what < EDGE_SKIPPED_KINDS; what++)
        for (unsigned why = 0; why < EDGE_SKIP_REASON_COUNT; why++)
            metrics_sample(
                p->t, name,
                LABELS({"what", edge_skipped_name(what)}, {"reason", edge_skip_reason_name(why)}),
                SUM(p, skipped[what][why]));
}

static void put_findings(const struct page *p)
{
    static const char name[] = "holdfast_edge_guardrail_calls_total";
    metrics_family(p->t, name, METRICS_COUNTER, "Calls that matched a guardrail.");
    for (unsigned d = 0; d < PROTO_DETECTOR_COUNT; d++)
        for (unsigned a = PROTO_ACTION_flag; a <= PROTO_ACTION_block; a++)
            metrics_sample(
                p->t, name,
                LABELS({"rule", proto_detector_name(d)}, {"action", proto_action_name(a)}),
                SUM(p, findings[d][a]));
}

static void put_checked(const struct page *p)
{
    static const char name[] = "holdfast_edge_guardrail_bytes_total";
    metrics_family(p->t, name, METRICS_COUNTER, "Bytes of request text checked by guardrails.");
    put_by(p, name, "how", "scanned", SUM(p, scanned_bytes));
    put_by(p, name, "how", "remembered", SUM(p, remembered_bytes));
}

static void put_holds(const struct page *p)
{
    static const char name[] = "holdfast_edge_holds_total";
    static const char *const events[EDGE_HOLD_EVENTS] = {
        [EDGE_HOLD_RESERVED] = "reserved",
        [EDGE_HOLD_SETTLED_USAGE] = "settled_usage",
        [EDGE_HOLD_SETTLED_PROVIDER] = "settled_provider_cost",
        [EDGE_HOLD_SETTLED_ESTIMATE] = "settled_estimate",
        [EDGE_HOLD_RELEASED] = "released",
        [EDGE_HOLD_RELEASED_UNSURE] = "released_unsure",
        [EDGE_HOLD_PENDING] = "answered_pending",
        [EDGE_HOLD_EXTENDED] = "extended",
        [EDGE_HOLD_NOT_EXTENDED] = "not_extended",
        [EDGE_HOLD_COUNTED] = "counted",
        [EDGE_HOLD_NOT_COUNTED] = "not_counted",
        [EDGE_HOLD_CUT] = "cut",
    };
    metrics_family(p->t, name, METRICS_COUNTER, "Holds, by event.");
    for (unsigned e = 0; e < EDGE_HOLD_EVENTS; e++)
        put_by(p, name, "event", events[e], SUM(p, holds[e]));
    put_by(p, name, "event", "forestalled", SUM(p, holds[EDGE_HOLD_RELEASED_UNSURE]));
    put_dollars(p, "holdfast_edge_held_dollars_total", "Total amount held for calls.",
                SUM(p, held_nanos));
    put_dollars(p, "holdfast_edge_charged_dollars_total",
                "Total charged for calls, as reported to clients.", SUM(p, charged_nanos));
    put_dollars(p, "holdfast_edge_held_dollar_seconds_total",
                "Amount held multiplied by duration, summed over the holds that have ended.",
                SUM(p, held_area));
    put_dollars(p, "holdfast_edge_unspent_dollar_seconds_total",
                "Part of held_dollar_seconds_total that was held but not charged.",
                SUM(p, unspent_area));
}

static void put_unnoted(const struct page *p)
{
    metrics_one(p->t, "holdfast_edge_holds_not_noted_total", METRICS_COUNTER,
                "Holds not recorded in state_dir because there is no directory or no space.",
                SUM(p, unnoted));
}

static void put_overruns(const struct page *p)
{
    static const char name[] = "holdfast_edge_overruns_total";
    metrics_family(p->t, name, METRICS_COUNTER, "Calls that cost more than was held, by route.");
    const struct edge_route *routes = p->targets->routes;
    for (unsigned r = 0; r < p->targets->n_routes; r++)
        if (routes[r].next == NULL) /* once for each model */
            put_by(p, name, "route", routes[r].model, (int64_t)*routes[r].overruns);
}

static void put_above_bound(const struct page *p)
{
    static const char name[] = "holdfast_edge_output_above_bound_total";
    const struct edge_route *routes = p->targets->routes;
    metrics_family(p->t, name, METRICS_COUNTER,
                   "Responses that exceeded the output limit of their call.");
    for (unsigned r = 0; r < p->targets->n_routes; r++)
        metrics_sample(p->t, name,
                       LABELS({"route", routes[r].model}, {"provider", routes[r].provider->name}),
                       SUM_OF(p, routes[r].metrics, above_bound));
}

static void put_targets(const struct page *p)
{
    static const char calls[] = "holdfast_edge_target_calls_total",
                      up[] = "holdfast_edge_target_up";
    static const char *const events[EDGE_TARGET_EVENTS] = {
        [EDGE_TARGET_TRIED] = "tried",
        [EDGE_TARGET_FAILED] = "failed",
        [EDGE_TARGET_TOOK_OVER] = "took_over",
    };
    const struct edge_route *routes = p->targets->routes;
    metrics_family(p->t, calls, METRICS_COUNTER, "Calls to a model at a provider.");
    for (unsigned r = 0; r < p->targets->n_routes; r++)
        for (unsigned e = 0; e < EDGE_TARGET_EVENTS; e++)
            metrics_sample(p->t, calls,
                           LABELS({"route", routes[r].model},
                                  {"provider", routes[r].provider->name}, {"event", events[e]}),
                           SUM_OF(p, routes[r].metrics, events[e]));
    metrics_family(p->t, up, METRICS_GAUGE, "0 while the target's circuit breaker is open.");
    for (unsigned r = 0; r < p->targets->n_routes; r++)
        metrics_sample(p->t, up,
                       LABELS({"route", routes[r].model}, {"provider", routes[r].provider->name}),
                       !edge_breaker_is_open(routes[r].breaker));
}

/* offset: of a histogram in struct edge_metrics. Shows those of all workers as one. */
static void put_histogram(const struct page *p, const char *name, const char *help, size_t offset)
{
    struct metrics_histogram sum = {0};
    for (unsigned w = 0; w < p->n; w++)
        metrics_histogram_merge(&sum, (const void *)((const char *)p->w[w] + offset));
    metrics_family(p->t, name, METRICS_HISTOGRAM, help);
    metrics_histogram_put(p->t, name, NULL, &sum);
}

static void put_provider_histogram(const struct page *p, const char *name, const char *help,
                                   size_t offset)
{
    metrics_family(p->t, name, METRICS_HISTOGRAM, help);
    for (unsigned i = 0; i < p->targets->n_providers; i++) {
        struct metrics_histogram sum = {0};
        const struct metrics_label labels[] = {{"provider", p->targets->providers[i].name},
                                               {NULL, NULL}};
        for (unsigned w = 0; w < p->n; w++)
            metrics_histogram_merge(
                &sum, (const void *)((const char *)&p->targets->providers[i].metrics[w] + offset));
        metrics_histogram_put(p->t, name, labels, &sum);
    }
}

static void put_providers(const struct page *p)
{
    static const char name[] = "holdfast_edge_provider_calls_total";
    static const char *const ends[EDGE_CALL_ENDS] = {
        [EDGE_CALL_ANSWERED] = "answered", [EDGE_CALL_NOT_SENT] = "not_sent",
        [EDGE_CALL_UNKNOWN] = "unknown",   [EDGE_CALL_TIMED_OUT] = "timed_out",
        [EDGE_CALL_BROKEN] = "broken",     [EDGE_CALL_STOPPED] = "stopped",
    };
    metrics_family(p->t, name, METRICS_COUNTER, "Calls to providers, by outcome.");
    for (unsigned i = 0; i < p->targets->n_providers; i++)
        for (unsigned e = 0; e < EDGE_CALL_ENDS; e++)
            metrics_sample(p->t, name,
                           LABELS({"provider", p->targets->providers[i].name}, {"end", ends[e]}),
                           SUM_OF(p, p->targets->providers[i].metrics, ends[e]));
    put_provider_histogram(p, "holdfast_edge_provider_first_byte_seconds",
                           "Time from sending a call until the provider's response headers arrive.",
                           offsetof(struct edge_provider_metrics, first_byte));
    put_provider_histogram(p, "holdfast_edge_provider_seconds",
                           "Time from sending a call until it ends.",
                           offsetof(struct edge_provider_metrics, whole));
}

/* False: the provider has a fixed key, or none. */
static bool token_of(const struct page *p, unsigned i, struct edge_credential_state *s)
{
    struct edge_credential *c = p->targets->providers[i].credential;
    if (c != NULL)
        *s = edge_credential_state(c);
    return c != NULL;
}

static void put_tokens(const struct page *p)
{
    static const char left[] = "holdfast_edge_token_remaining_seconds",
                      tries[] = "holdfast_edge_token_renewals_total";
    const uint64_t now_ms = base_mono_ms();
    struct edge_credential_state s;
    metrics_family(p->t, left, METRICS_GAUGE,
                   "Time until a provider's token expires, or 0 if there is no token.");
    for (unsigned i = 0; i < p->targets->n_providers; i++)
        if (token_of(p, i, &s) && s.ends_ms != UINT64_MAX)
            put_by(p, left, "provider", p->targets->providers[i].name,
                   s.ends_ms > now_ms ? (int64_t)(s.ends_ms - now_ms) / 1000 : 0);
    metrics_family(p->t, tries, METRICS_COUNTER, "Attempts to renew a provider's token.");
    for (unsigned i = 0; i < p->targets->n_providers; i++)
        for (unsigned failed = 0; failed < 2 && token_of(p, i, &s); failed++)
            metrics_sample(p->t, tries,
                           LABELS({"provider", p->targets->providers[i].name},
                                  {"result", failed ? "failed" : "ok"}),
                           (int64_t)(failed ? s.failures : s.renewals));
}

static void put_gauges(const struct page *p)
{
    struct metrics_text *t = p->t;
    metrics_one(t, "holdfast_edge_workers", METRICS_GAUGE, "Worker threads.", p->n);
    metrics_one(t, "holdfast_edge_calls_in_flight", METRICS_GAUGE,
                "Calls that have been received but not yet answered.", SUM(p, gauges.exchanges));
    metrics_one(t, "holdfast_edge_calls_without_client", METRICS_GAUGE,
                "Calls still running after their client disconnected or received a response.",
                SUM(p, gauges.lingering));
    metrics_one(t, "holdfast_edge_guardrail_checks", METRICS_GAUGE,
                "Large requests and responses that background threads are checking or parsing, or "
                "that are queued for them.",
                SUM(p, gauges.checks));
    metrics_one(t, "holdfast_edge_settlements_waiting", METRICS_GAUGE,
                "Settlements and releases that the ledger has not decided yet.",
                SUM(p, gauges.settlements));
    metrics_one(t, "holdfast_edge_ledger_queue", METRICS_GAUGE,
                "Commands waiting to be sent to the ledger.", SUM(p, gauges.ledger_queue));
    metrics_one(t, "holdfast_edge_connections", METRICS_GAUGE, "Open client connections.",
                SUM(p, gauges.connections));
    metrics_one(t, "holdfast_edge_request_body_bytes", METRICS_GAUGE,
                "Memory that holds request bodies.", SUM(p, gauges.body_bytes));
    metrics_one(t, "holdfast_edge_memory_limit_bytes", METRICS_GAUGE,
                "Sum of the memory budgets of all workers.", SUM(p, gauges.memory_limit));
    metrics_one(t, "holdfast_edge_memory_used_bytes", METRICS_GAUGE,
                "Memory in use that counts towards the memory budgets.",
                SUM(p, gauges.memory_used));
    metrics_one(t, "holdfast_edge_memory_rules_bytes", METRICS_GAUGE,
                "Part of the used memory that holds compiled guardrails and prompts.",
                SUM(p, gauges.memory_rules));
    metrics_one(t, "holdfast_edge_calls_waiting_for_holds", METRICS_GAUGE,
                "Calls waiting for open holds to end.", SUM(p, gauges.queued));
    metrics_one(t, "holdfast_edge_calls_waiting_for_memory", METRICS_GAUGE,
                "Calls waiting for free space in a memory budget.", SUM(p, gauges.memory_waiting));
    metrics_one(t, "holdfast_edge_memory_waits_total", METRICS_COUNTER,
                "Times that a call began to wait for memory.", SUM(p, gauges.memory_waits));
    metrics_one(
        t, "holdfast_edge_memory_refusals_total", METRICS_COUNTER,
        "Requests that were refused or aborted because they did not fit into a memory budget.",
        SUM(p, gauges.memory_refusals));
    metrics_one(t, "holdfast_edge_draining", METRICS_GAUGE,
                "Workers that are finishing their calls and accept no new connections.",
                SUM(p, gauges.draining));
    metrics_one(t, "holdfast_edge_ledger_answers", METRICS_GAUGE,
                "Workers whose last check of the ledger was answered.",
                SUM(p, gauges.ledger_answers));
    metrics_one(
        t, "holdfast_edge_price_version", METRICS_GAUGE,
        "Version of the price catalogue in use (of the first worker).",
        p->n > 0 ? atomic_load_explicit(&p->w[0]->gauges.price_version, memory_order_relaxed) : 0);
    metrics_one(t, "holdfast_edge_connections_accepted_total", METRICS_COUNTER,
                "Client connections accepted.", SUM(p, gauges.accepted));
    metrics_one(t, "holdfast_edge_connections_refused_total", METRICS_COUNTER,
                "Client connections refused because all connection slots were busy with requests.",
                SUM(p, gauges.overloaded));
    metrics_one(t, "holdfast_edge_connections_displaced_total", METRICS_COUNTER,
                "Client connections without a request that were closed to admit new ones.",
                SUM(p, gauges.displaced));
    metrics_one(t, "holdfast_edge_http_refused_total", METRICS_COUNTER,
                "Requests rejected by the HTTP layer as malformed, too large or too slow.",
                SUM(p, gauges.http_refused));
    metrics_one(t, "holdfast_edge_streams_gathering", METRICS_GAUGE,
                "Streams that a busy worker reads only every 50 ms.", SUM(p, gauges.gathering));
    metrics_one(t, "holdfast_edge_clients_gone_total", METRICS_COUNTER,
                "Clients that disconnected before the response was complete.",
                SUM(p, gauges.clients_gone));
}

static void put_certificates(const struct page *p, const struct edge_expiries *ends)
{
    static const char name[] = "holdfast_edge_certificate_remaining_seconds";
    int64_t now_s = (int64_t)time(NULL);
    metrics_family(p->t, name, METRICS_GAUGE, "Time until this edge's certificates expire.");
    put_by(p, name, "certificate", "ledger", ends->ledger_s - now_s);
    if (ends->api_s != 0)
        put_by(p, name, "certificate", "web", ends->api_s - now_s);
    if (ends->web_s != 0)
        put_by(p, name, "certificate", "dashboard", ends->web_s - now_s);
}

void edge_metrics_print(struct metrics_text *t, const struct edge_targets *targets,
                        const struct edge_expiries *ends, struct edge_metrics *const *workers,
                        unsigned n, const char *version)
{
    const struct page p = {t, targets, workers, n};
    put_statuses(&p);
    put_errors(&p);
    put_ceilings(&p);
    put_skipped(&p);
    put_findings(&p);
    put_checked(&p);
    put_holds(&p);
    put_unnoted(&p);
    put_overruns(&p);
    put_above_bound(&p);
    edge_novelties_print(t);
    put_gauges(&p);
    put_histogram(&p, "holdfast_edge_request_seconds",
                  "Time from a complete request to the end of its response, for paid calls.",
                  offsetof(struct edge_metrics, request));
    put_histogram(&p, "holdfast_edge_reserve_seconds",
                  "Time from requesting a hold until the ledger responds.",
                  offsetof(struct edge_metrics, reserve));
    put_histogram(&p, "holdfast_edge_settle_seconds",
                  "Time from sending a settlement or release until the ledger decides it.",
                  offsetof(struct edge_metrics, settle));
    put_providers(&p);
    put_tokens(&p);
    put_targets(&p);
    put_certificates(&p, ends);
    metrics_process(t, "edge", version);
}
