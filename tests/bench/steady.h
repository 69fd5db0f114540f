/* SPDX-License-Identifier: Apache-2.0
 * Makes an edge's worker execute the same instructions in every run of edge-bench. Linking steady.c
 * replaces some functions of the C library, also for libuv and libcurl:
 *
 * - The clocks stand still. So no periodic timer fires, and no guardrail check seems slow. After a
 *   slow one the checks move to threads, and each thread builds its own model at its first check.
 * - Random bytes follow from a seed.
 * - Sockets never deliver less than they could, and the provider seems to answer at once.
 * - The worker finishes its own work before it takes one event from outside.
 *
 * The main thread must be the only client. It sends one call at a time, in plain HTTP, and closes
 * the connection after each.
 */
#ifndef HOLDFAST_TESTS_BENCH_STEADY_H
#define HOLDFAST_TESTS_BENCH_STEADY_H

/* Call it before the worker starts. */
void steady_begin(void);
/* After a call, waits until the worker has closed its connection and has nothing left to do. */
void steady_wait_idle(void);
/* Lets the clocks run, because a worker needs its timers to stop. */
void steady_end(void);

#endif
