/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/bench/watch.h"

#include <time.h>

/* Replaces each figure by the process's CPU time less that figure. */
static bool take(struct watch *w, const struct bench_options *o)
{
    for (unsigned i = 0; i < o->n_watched; i++) {
        clockid_t clock;
        struct timespec used;
        if (clock_getcpuclockid(o->watched[i], &clock) != 0 || clock_gettime(clock, &used) != 0)
            return false;
        w->cpu_seconds[i] = (double)used.tv_sec + (double)used.tv_nsec / 1e9 - w->cpu_seconds[i];
    }
    return true;
}

bool watch_begin(struct watch *w, const struct bench_options *o)
{
    *w = (struct watch){.seconds = 0};
    return take(w, o);
}

bool watch_end(struct watch *w, const struct bench_options *o, uint64_t lasted_ns)
{
    w->seconds = (double)lasted_ns / 1e9;
    return take(w, o);
}
