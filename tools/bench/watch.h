/* SPDX-License-Identifier: Apache-2.0
 * The CPU time that the processes of --watch use while the load is measured, of all their threads.
 */
#ifndef HOLDFAST_TOOLS_BENCH_WATCH_H
#define HOLDFAST_TOOLS_BENCH_WATCH_H

#include "tools/bench/options.h"

struct watch {
    double seconds; /* from begin to end; 0: it has not ended */
    double cpu_seconds[BENCH_WATCHED_MAX];
};

/* False: one of the processes does not exist. */
bool watch_begin(struct watch *w, const struct bench_options *o);
bool watch_end(struct watch *w, const struct bench_options *o, uint64_t lasted_ns);

#endif
