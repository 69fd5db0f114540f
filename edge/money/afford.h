/* SPDX-License-Identifier: Apache-2.0
 * What money buys of a call's output. The ledger's figures include the org's fee, and a bound's do
 * not. So these functions also take `needed_nanos`, the ledger's figure for b->amount_nanos.
 */
#ifndef HOLDFAST_EDGE_MONEY_AFFORD_H
#define HOLDFAST_EDGE_MONEY_AFFORD_H

#include "edge/money/bound.h"

/* `e` tells the refusal `r` for money. These return what is neither spent nor held, and what the
 * reserve has needed. */
int64_t edge_refusal_left(const struct edge_error *e, const struct proto_result *r);
int64_t edge_refusal_needed(const struct edge_error *e);

/* Returns `nanos` without the fee. */
int64_t edge_afford_nanos(const struct edge_bound *b, int64_t needed_nanos, int64_t nanos);
/* Returns the tokens of b->cover that `nanos` pay for. They count all choices and rounds. */
int64_t edge_afford_cover(const struct edge_bound *b, int64_t needed_nanos, int64_t nanos);
/* Returns the output bound for so many tokens of b->cover. */
int64_t edge_afford_bound(const struct edge_bound *b, const struct edge_call *call, int64_t cover);
/* Returns the tokens of each answer that are held whatever the output bound is. */
int64_t edge_bound_beyond(const struct edge_bound *b, const struct edge_call *call);

#endif
