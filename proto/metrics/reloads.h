/* SPDX-License-Identifier: Apache-2.0
 * How a program's reloads (SIGHUP) have ended. One thread counts; any thread may print.
 */
#ifndef HOLDFAST_PROTO_METRICS_RELOADS_H
#define HOLDFAST_PROTO_METRICS_RELOADS_H

#include "proto/metrics/prometheus.h"

struct metrics_reloads {
    _Atomic int64_t done, failed;
    _Atomic int64_t read_s; /* when the files in use were read, in Unix time */
    _Atomic bool last_failed;
};

/* The program has read its files at its start. */
void metrics_reloads_init(struct metrics_reloads *r);
void metrics_reloads_count(struct metrics_reloads *r, bool ok);
/* program: "edge" or "ledger". */
void metrics_reloads_put(struct metrics_text *t, const char *program,
                         const struct metrics_reloads *r);

#endif
