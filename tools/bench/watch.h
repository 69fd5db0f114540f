/* SPDX-License-Identifier: Apache-2.0
 * Measures how much CPU time other processes use during a benchmark. The option --watch selects the
 * processes. The time of a process is the sum over its threads.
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
