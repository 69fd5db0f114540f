/* SPDX-License-Identifier: Apache-2.0
 * Names a call's other models (edge/money/others.h) to the ledger, for its lists and budgets.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_RESERVE_OTHERS_H
#define HOLDFAST_EDGE_EXCHANGE_RESERVE_OTHERS_H

#include "edge/exchange/step.h"

/* Asks the ledger whether the API key may use the other models that the call names, and then calls
 * `then`. On refusal, `then` gets false and x->error is set. x->state does not change while the
 * query is pending. */
enum exchange_state exchange_check_others(struct edge_exchange *x, exchange_then *then);
/* Lists the other models in `w`, and sets terms->others and terms->others_amount. The candidates
 * must be in `terms` already. Returns false and sets x->error if the list does not fit. */
bool exchange_list_others(struct edge_exchange *x, struct edge_reserve_terms *terms,
                          struct proto_writer *w);
/* Adds advice to the error of a QUOTA_EXCEEDED, if a default fallback may have caused it. */
void exchange_explain_quota(struct edge_exchange *x);

#endif
