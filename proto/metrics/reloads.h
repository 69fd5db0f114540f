/* SPDX-License-Identifier: Apache-2.0
 * Counts how often a program has reloaded its configuration (on SIGHUP), and how often that failed.
 * Only one thread may update the counts, but any thread may print them as metrics.
 */
#ifndef HOLDFAST_PROTO_METRICS_RELOADS_H
#define HOLDFAST_PROTO_METRICS_RELOADS_H

#include "proto/metrics/prometheus.h"

struct metrics_reloads {
    _Atomic int64_t done, failed;
    /* The configuration files now in use were read at this Unix time. */
    _Atomic int64_t read_s;
    _Atomic bool last_failed;
};

/* Initialises the counts. Call it at startup, when the program first reads its files. */
void metrics_reloads_init(struct metrics_reloads *r);
void metrics_reloads_count(struct metrics_reloads *r, bool ok);
/* Prints the reload metrics to t. `program` is "edge" or "ledger", and becomes part of the metric
 * names. */
void metrics_reloads_put(struct metrics_text *t, const char *program,
                         const struct metrics_reloads *r);

#endif
