/* SPDX-License-Identifier: Apache-2.0
 * What reports and traces are told about a call.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_REPORT_H
#define HOLDFAST_EDGE_EXCHANGE_REPORT_H

#include "edge/exchange/step.h"

/* report.c */
/* Adds how the provider answered to a settle or release. */
void exchange_report_ending(struct edge_exchange *x, struct proto_command *c, uint64_t now_us);
/* The call ends with x->error. Tallies it if it was refused and the ledger has not counted that.
 * Returns the id by which reports find it; none: they do not have it. */
struct proto_uuid exchange_report_refusal(struct edge_exchange *x);

/* spans.c */
void exchange_trace_begin(struct edge_exchange *x);
void exchange_trace_sending(struct edge_exchange *x); /* Call this when a try begins. */
/* A try has ended with this settle or release. Its span waits for exchange_trace_try. */
void exchange_trace_ending(struct edge_exchange *x, const struct proto_command *c, uint64_t now_us);
void exchange_trace_try(struct edge_exchange *x); /* the ledger has decided, or is late */
void exchange_trace_end(struct edge_exchange *x);

#endif
