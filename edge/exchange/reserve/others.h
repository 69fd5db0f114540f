/* SPDX-License-Identifier: Apache-2.0
 * Names a call's other models (edge/money/others.h) to the ledger, for its lists and budgets.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_RESERVE_OTHERS_H
#define HOLDFAST_EDGE_EXCHANGE_RESERVE_OTHERS_H

#include "edge/hold/reserve.h"
#include "edge/money/try.h"

/* Returns whether the API key may use the other models that the call names. If not, it sets *e. */
bool exchange_may_use_others(const struct edge_try *t, const struct proto_identity *who,
                             struct edge_error *e);
/* Lists the other models in `w`, and sets terms->others and terms->others_amount. The candidates
 * must be in `terms` already. Returns false and sets *e if the list does not fit. */
bool exchange_list_others(const struct edge_try *t, struct edge_reserve_terms *terms,
                          struct proto_writer *w, struct edge_error *e);
/* Adds advice to the error of a QUOTA_EXCEEDED, if a default fallback may have caused it. */
void exchange_explain_quota(const struct edge_try *t, struct edge_error *e);

#endif
