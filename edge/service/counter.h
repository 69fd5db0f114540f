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
    /* This is the label's name. If it is NULL, the counter has no label, and uses only n[0]. */
    const char *label;
    /* values[i] is the label's value for the count n[i]. If it is NULL, no sample with a label is
     * printed for n[i]. */
    const char *values[EDGE_COUNTER_VALUES];
    _Atomic int64_t n[EDGE_COUNTER_VALUES];
};

void edge_counter_put(struct metrics_text *t, const struct edge_counter *c);

#endif
