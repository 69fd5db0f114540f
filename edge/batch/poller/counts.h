/* SPDX-License-Identifier: Apache-2.0
 * The poller's figures for the metrics port. Any thread.
 */
#ifndef HOLDFAST_EDGE_POLLER_COUNTS_H
#define HOLDFAST_EDGE_POLLER_COUNTS_H

#include "proto/metrics/prometheus.h"

/* How a poll has ended.
 *   waiting  nothing is decided yet        taken   another edge has it
 *   absent   it was never created          found   its id is stored now */
#define POLLER_ENDS(X) X(waiting) X(taken) X(settled) X(absent) X(found) X(lost) X(failed)
#define X(name) POLLER_##name,
enum poller_end { POLLER_ENDS(X) POLLER_END_COUNT };
#undef X

void poller_count_end(enum poller_end end);
void poller_count_stuck(void);
void poller_count_trouble(bool has_trouble);
/* The ledger has refused the token at the last question. */
bool poller_has_trouble(void);
void poller_counts_put(struct metrics_text *t);

#endif
