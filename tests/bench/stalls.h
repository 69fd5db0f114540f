/* SPDX-License-Identifier: Apache-2.0
 * What bench-stalls counts as a stall. It finds each one that lasts a tick longer than STALLS_MIN_NS.
 */
#ifndef HOLDFAST_TESTS_BENCH_STALLS_H
#define HOLDFAST_TESTS_BENCH_STALLS_H

#include <stdint.h>

enum {
    STALLS_TICK_NS = 2000000, /* A shorter tick would disturb the load. */
    STALLS_MIN_NS = 3000000,
};

struct stalls_clocks {
    uint64_t now_ns;
    uint64_t queued_ns; /* The time that the thread has waited for its core so far. */
};

struct stalls {
    unsigned count;
    uint64_t total_ns, longest_ns;
};

/* Takes the clocks from before and after a sleep of one tick. */
static inline void stalls_add_tick(struct stalls *s, struct stalls_clocks before,
                                   struct stalls_clocks after)
{
    const uint64_t passed_ns = after.now_ns - before.now_ns;
    const uint64_t explained_ns = STALLS_TICK_NS + after.queued_ns - before.queued_ns;
    if (passed_ns < explained_ns + STALLS_MIN_NS)
        return;
    const uint64_t stall_ns = passed_ns - explained_ns;
    s->count++;
    s->total_ns += stall_ns;
    if (stall_ns > s->longest_ns)
        s->longest_ns = stall_ns;
}

#endif
