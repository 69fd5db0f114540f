/* SPDX-License-Identifier: Apache-2.0
 * Implements a Prometheus counter with one label, which has a fixed set of values. Any thread may
 * increment or print the counter.
 */
#ifndef HOLDFAST_EDGE_SERVICE_COUNTER_H
#define HOLDFAST_EDGE_SERVICE_COUNTER_H

#include "proto/metrics/prometheus.h"

enum { EDGE_COUNTER_VALUES = 12 };

struct edge_counter {
    const char *name, *help;
    const char *label; /* The label's name is NULL if the counter has only the sample n[0]. */
    /* n[i] is printed with the label value values[i], unless that value is NULL. */
    const char *values[EDGE_COUNTER_VALUES];
    _Atomic int64_t n[EDGE_COUNTER_VALUES];
};

void edge_counter_put(struct metrics_text *t, const struct edge_counter *c);

#endif
