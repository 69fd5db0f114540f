/* SPDX-License-Identifier: Apache-2.0
 * What an edge counts for its operator. Each worker has its own struct edge_metrics and is the only
 * one to write it; the metrics port's thread reads all of them. So every figure is an atomic, and
 * there is no lock. A scrape shows the sum over the workers. docs/reference/metrics.md explains each
 * figure.
 *
 * Bound: EDGE_METRICS_ERRORS_MAX different errors; any more count as "other".
 */
#ifndef HOLDFAST_EDGE_BASE_METRICS_H
#define HOLDFAST_EDGE_BASE_METRICS_H

#include "edge/base/ceiling.h"
#include "edge/base/config.h"
#include "edge/base/skip.h"
#include "proto/metrics/histogram.h"

enum {
    EDGE_METRICS_ERRORS_MAX = 128,
    EDGE_METRICS_STATUS_MAX = 600, /* statuses 100 to 599 */
    EDGE_METRICS_LINE = 64,        /* of the cache: no two workers write to the same one */
};

enum edge_hold_event {
    EDGE_HOLD_RESERVED,
    EDGE_HOLD_SETTLED_USAGE,
    EDGE_HOLD_SETTLED_PROVIDER,
    EDGE_HOLD_SETTLED_ESTIMATE,
    EDGE_HOLD_RELEASED,
    EDGE_HOLD_RELEASED_UNSURE, /* the reserve's outcome is unknown: released in case it succeeded */
    EDGE_HOLD_PENDING,         /* the client was answered before the settlement was durable */
    EDGE_HOLD_EXTENDED,
    EDGE_HOLD_NOT_EXTENDED,
    EDGE_HOLD_COUNTED, /* by the provider's counter of input tokens */
    EDGE_HOLD_NOT_COUNTED,
    EDGE_HOLD_CUT, /* the stream was stopped: its hold could not be extended, or its key was revoked */
    EDGE_HOLD_EVENTS,
};

enum edge_call_end {
    EDGE_CALL_ANSWERED, /* with any status */
    EDGE_CALL_NOT_SENT,
    EDGE_CALL_UNKNOWN, /* failed after something was sent */
    EDGE_CALL_TIMED_OUT,
    EDGE_CALL_BROKEN,  /* the answer broke off, or was not readable */
    EDGE_CALL_STOPPED, /* by us: the client left, or the edge shuts down */
    EDGE_CALL_ENDS,
};

enum edge_target_event {
    EDGE_TARGET_TRIED,
    EDGE_TARGET_FAILED,
    EDGE_TARGET_TOOK_OVER, /* a call that another target has failed */
    EDGE_TARGET_EVENTS,
};

struct edge_route_metrics {
    _Alignas(EDGE_METRICS_LINE) _Atomic uint64_t above_bound;
    _Atomic uint64_t events[EDGE_TARGET_EVENTS];
};

struct edge_error_count {
    const char *type, *code; /* static text */
    _Atomic uint64_t n;
};

struct edge_provider_metrics {
    _Alignas(EDGE_METRICS_LINE) struct metrics_histogram first_byte;
    struct metrics_histogram whole;
    _Atomic uint64_t ends[EDGE_CALL_ENDS];
};

/* The worker sets these on every tick. */
struct edge_gauges {
    _Atomic int64_t exchanges, lingering, checks, settlements, ledger_queue, connections,
        body_bytes, price_version, ledger_answers, draining, queued, gathering;
    _Atomic int64_t fault; /* enum edge_fault (edge/serve/health.h) */
    /* How far this machine's clock is ahead of the ledger's time, if the ledger refuses it; else 0.
     * Only the worker that reports sets it. */
    _Atomic int64_t clock_error_us;
    /* Why the ledger takes no holds: enum edge_stoppage (edge/serve/health.h). The same worker sets
     * it. */
    _Atomic int64_t stoppage;
    _Atomic int64_t ended; /* The worker has settled what it could, and takes no more calls. */
    _Atomic int64_t memory_limit, memory_used, memory_rules, memory_waiting, memory_waits,
        memory_refusals;
    _Atomic uint64_t accepted, overloaded, displaced, http_refused,
        clients_gone; /* of the HTTP server */
};

struct edge_metrics {
    _Atomic uint64_t status[EDGE_METRICS_STATUS_MAX];
    struct edge_error_count errors[EDGE_METRICS_ERRORS_MAX];
    _Atomic unsigned n_errors;
    _Atomic uint64_t other_errors;
    _Atomic uint64_t ceilings[EDGE_CEILING_COUNT];
    _Atomic uint64_t skipped[EDGE_SKIPPED_KINDS][EDGE_SKIP_REASON_COUNT];
    _Atomic uint64_t findings[PROTO_DETECTOR_COUNT][PROTO_ACTION_block + 1];
    _Atomic uint64_t scanned_bytes, remembered_bytes; /* of requests' texts, by guardrails */
    _Atomic uint64_t holds[EDGE_HOLD_EVENTS];
    _Atomic uint64_t held_nanos, charged_nanos; /* of all calls so far */
    _Atomic uint64_t held_area, unspent_area;   /* micro-dollars x ms, of the holds that ended */
    _Atomic uint64_t unnoted;                   /* holds that the journal does not know */
    struct metrics_histogram reserve, settle, request;
    struct edge_gauges gauges;
    unsigned worker; /* its place in what each provider and route has for all workers */
};

/* NULL: no memory. */
struct edge_metrics *edge_metrics_new(unsigned worker);
void edge_metrics_free(struct edge_metrics *m);

/* ---- the worker's side ---- */
/* An answer to a client. type is NULL unless it is an error of ours. type and code: static text. */
void edge_metrics_answer(struct edge_metrics *m, int status, const char *type, const char *code);
/* A ceiling has refused a call, or ended its stream. EDGE_CEILING_none is not shown. */
void edge_metrics_ceiling(struct edge_metrics *m, enum edge_ceiling ceiling);
void edge_metrics_hold(struct edge_metrics *m, enum edge_hold_event event);
void edge_metrics_call(struct edge_metrics *m, const struct edge_provider *provider,
                       enum edge_call_end how, uint64_t us);
void edge_metrics_first_byte(struct edge_metrics *m, const struct edge_provider *provider,
                             uint64_t us);
void edge_metrics_target(struct edge_metrics *m, const struct edge_route *route,
                         enum edge_target_event event);
void edge_metrics_overrun(struct edge_metrics *m, const struct edge_route *route);
void edge_metrics_above_bound(struct edge_metrics *m, const struct edge_route *route);
static inline void edge_metrics_add(_Atomic uint64_t *counter, uint64_t n)
{
    atomic_fetch_add_explicit(counter, n, memory_order_relaxed);
}

/* ---- the metrics port's side (metrics_print.c) ---- */
/* When the certificates expire, in Unix time. 0: that port has none. */
struct edge_expiries {
    int64_t ledger_s, api_s, web_s;
};
void edge_metrics_print(struct metrics_text *t, const struct edge_targets *targets,
                        const struct edge_expiries *ends, struct edge_metrics *const *workers,
                        unsigned n, const char *version);

#endif
