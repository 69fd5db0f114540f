/* SPDX-License-Identifier: Apache-2.0
 * Measures the CPU time that the processes named by --watch use during a benchmark, summed over
 * their threads.
 */
#ifndef HOLDFAST_TOOLS_BENCH_WATCH_H
#define HOLDFAST_TOOLS_BENCH_WATCH_H

#include "tools/bench/options.h"

struct watch {
    double seconds; /* This is the duration of the measurement. It is 0 until watch_end. */
    double cpu_seconds[BENCH_WATCHED_MAX];
};

/* Starts the measurement. Returns false if a watched process does not exist. */
bool watch_begin(struct watch *w, const struct bench_options *o);
/* Ends the measurement. Returns false if a watched process does not exist. */
bool watch_end(struct watch *w, const struct bench_options *o, uint64_t lasted_ns);

#endif
