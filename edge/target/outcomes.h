/* SPDX-License-Identifier: Apache-2.0
 * How the tries at one provider have ended, for the edge's report (proto/message/edges.h). All
 * workers count here, and one of them reads. While no try fails, a worker writes only its own
 * counter.
 */
#ifndef HOLDFAST_EDGE_TARGET_OUTCOMES_H
#define HOLDFAST_EDGE_TARGET_OUTCOMES_H

#include "edge/target/provider.h"
#include "proto/message/tries.h"
#include "proto/status/health.h"

#include <stdatomic.h>

enum {
    EDGE_OUTCOMES_STEP_S = 5,
    EDGE_OUTCOMES_STEPS = PROTO_HEALTH_WINDOW_S / EDGE_OUTCOMES_STEP_S,
    EDGE_OUTCOMES_ERROR_BYTES = 2048, /* Only the start of a longer error is kept. */
    EDGE_OUTCOMES_LINE = 64,          /* of the cache */
};

struct edge_outcomes {
    _Atomic unsigned streak;               /* Consecutive failures, up to PROTO_HEALTH_STREAK. */
    pthread_mutex_t lock;                  /* It guards all fields up to `workers`. */
    struct proto_provider_report latest;   /* Only its times and its failure are set. */
    char error[EDGE_OUTCOMES_ERROR_BYTES]; /* as the provider sent it, so it may hold a key */
    uint32_t unread_failures;
    struct edge_outcomes_step {
        uint64_t number; /* counted from the start of the monotonic clock */
        uint32_t calls, failures;
    } steps[EDGE_OUTCOMES_STEPS];
    unsigned n_workers;
    struct {
        _Alignas(EDGE_OUTCOMES_LINE) _Atomic uint32_t unread_served;
    } workers[];
};

/* *o is zero, and has room for so many workers. */
void edge_outcomes_init(struct edge_outcomes *o, unsigned workers);
/* Returns whether the outcomes of `before` still hold for p, which has the same URL and secrets. */
bool edge_outcomes_carry_over(const struct edge_provider *p, const struct edge_provider *before);

static inline void edge_outcomes_served(struct edge_outcomes *o, unsigned worker)
{
    atomic_fetch_add_explicit(&o->workers[worker].unread_served, 1, memory_order_relaxed);
    if (o->streak > 0)
        o->streak = 0;
}
/* `status` is the provider's, or 0. */
void edge_outcomes_failed(struct edge_outcomes *o, enum proto_failure failure, int status,
                          struct proto_str error);

/* Returns the counts, the times and the latest failure, and copies that one's error. Call it every
 * few seconds, because a try counts at the time of the next call. */
struct proto_provider_report edge_outcomes_read(struct edge_outcomes *o, uint64_t mono_ms,
                                                char error[EDGE_OUTCOMES_ERROR_BYTES]);

#endif
