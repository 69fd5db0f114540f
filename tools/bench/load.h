/* SPDX-License-Identifier: Apache-2.0
 * When calls are due.
 *
 * Open loop: call n is due at start + n / rate, even if earlier calls have no answer yet. Its
 * latency counts from that time, so a slow server cannot hide its delays (coordinated omission).
 * Closed loop: a call is due when a client is free. Its latency counts from when it is sent.
 */
#ifndef HOLDFAST_TOOLS_BENCH_LOAD_H
#define HOLDFAST_TOOLS_BENCH_LOAD_H

#include "tools/bench/histogram.h"
#include "tools/bench/options.h"

/* One thread's share of the load. */
struct load_schedule {
    uint64_t start_ns;   /* of the warm-up */
    uint64_t measure_ns; /* when the measured time begins */
    uint64_t end_ns;     /* no call begins from here on */
    double interval_ns;  /* between calls; 0: closed loop */
    uint64_t begun;
};
void load_schedule_init(struct load_schedule *s, const struct bench_options *o, uint64_t start_ns,
                        unsigned thread);
/* Whether a call is due; if so, it counts as begun. *due_ns: when its latency begins. */
bool load_schedule_take(struct load_schedule *s, uint64_t now_ns, uint64_t *due_ns);
/* Nanoseconds until the next call is due (0: now); UINT64_MAX: never. */
uint64_t load_schedule_wait(const struct load_schedule *s, uint64_t now_ns);

/* A fast generator for ids and tokens, one for each thread. The kernel gives the seed. */
struct load_random {
    uint64_t s[2];
};
void load_random_init(struct load_random *r);
uint64_t load_random_next(struct load_random *r);
/* Draws a number below n by Zipf's law with the exponent 1. The frequent numbers are scattered over
 * the whole range. n is from 1 to BENCH_KEYS_MAX. */
uint64_t load_random_zipf(struct load_random *r, uint64_t n);

#endif
