/* SPDX-License-Identifier: Apache-2.0
 * The metrics of payments. An edge has one port for them, so they belong to the process. Any thread.
 */
#ifndef HOLDFAST_EDGE_BILLING_COUNTS_H
#define HOLDFAST_EDGE_BILLING_COUNTS_H

#include "edge/billing/message.h"
#include "proto/billing.h"
#include "proto/metrics/prometheus.h"

#define BILLING_EVENT_ENDS(X) X(taken) X(repeated) X(foreign) X(refused) X(unavailable)
#define X(name) BILLING_EVENT_##name,
enum billing_event_end { BILLING_EVENT_ENDS(X) BILLING_EVENT_END_COUNT };
#undef X

/* How a try ends: with a finding of proto/billing.h, or one of these. */
enum { BILLING_TRY_LOST = PROTO_FOUND_cancelled + 1, BILLING_TRY_MISMATCH, BILLING_TRY_ENDS };
const char *billing_try_end_name(unsigned end);

void billing_count_request(enum stripe_end end);
void billing_count_event(enum billing_event_end end);
void billing_count_try(unsigned end);
void billing_count_trouble(bool has_trouble);
void billing_counts_put(struct metrics_text *t);

#endif
