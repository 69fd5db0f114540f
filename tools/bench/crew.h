/* SPDX-License-Identifier: Apache-2.0
 * The threads of a load. They start together and end by time or by a signal. Then their figures are
 * added up and printed. Called on the main thread; `run` is called on each of the threads.
 */
#ifndef HOLDFAST_TOOLS_BENCH_CREW_H
#define HOLDFAST_TOOLS_BENCH_CREW_H

#include "tools/bench/figures.h"

#include <stddef.h>

/* The figures of one thread. A mode's own struct begins with it. */
struct crew_figures {
    struct histogram latency[FIGURES_LATENCIES];
    uint64_t begun, done, longest_gap_ns;
    struct watch watch;
    char error[256]; /* "": none */
};

struct crew_job {
    const char *what;             /* for errors: "ledger" */
    const char *unit;             /* what `done` counts: "cycles" */
    const char *const *latencies; /* the names of the latencies that are measured */
    unsigned n_latencies;         /* at most FIGURES_LATENCIES */
    size_t figures_size;          /* of the mode's struct for one thread */
    const void *load;             /* passed to run */
    uint64_t *start_ns;           /* set before the first thread runs */
    void (*run)(const void *load, unsigned thread, void *figures);
    void (*count)(struct figures *sum, const void *figures); /* adds the mode's own counts */
};

/* Returns the program's exit code. */
int crew_measure(const struct crew_job *job, const struct bench_options *o);

/* Whether the load must end early: SIGINT, SIGTERM, or a thread that did not start. Any thread. */
bool crew_is_stopped(void);

/* Prints what failed and why. Returns BENCH_FAILED. */
int crew_fail(const char *what, const char *why);

#endif
