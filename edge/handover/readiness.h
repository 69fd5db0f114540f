/* SPDX-License-Identifier: Apache-2.0
 * Whether all workers of this process could serve a call, judged from their gauges. Any thread.
 */
#ifndef HOLDFAST_EDGE_HANDOVER_READINESS_H
#define HOLDFAST_EDGE_HANDOVER_READINESS_H

struct edge_metrics;

/* Returns NULL if they could, and otherwise a sentence with the cause. */
const char *handover_unready_cause(struct edge_metrics *const *workers, unsigned n);

#endif
