/* SPDX-License-Identifier: Apache-2.0
 * Ends a client's request while its call goes on, so that the provider can report the cost.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_PARTING_H
#define HOLDFAST_EDGE_EXCHANGE_PARTING_H

#include "edge/exchange/exchange_state.h"

/* Returns whether the worker has a place for one more call without a client. */
bool exchange_has_place(const struct edge_exchange *x);
/* Completes the client's request now, which also frees its body: that was sent. */
void exchange_part(struct edge_exchange *x, enum exchange_finish of_stream);
/* The client's stream is to end with x->error. Returns false, and does nothing, if the caller must stop
 * the call for that. Otherwise the answer is read to its end, and the client's stream ends now. With
 * `awaits_review` the client stays instead, because it would lose all text that is held back. */
bool exchange_reads_past_cut(struct edge_exchange *x, bool awaits_review);

#endif
