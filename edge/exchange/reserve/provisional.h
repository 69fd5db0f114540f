/* SPDX-License-Identifier: Apache-2.0
 * Calls of models without a price (F79): what the operator is told about a provisional price, and
 * the advice in a refusal. edge/money/price.h finds that price.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_RESERVE_PROVISIONAL_H
#define HOLDFAST_EDGE_EXCHANGE_RESERVE_PROVISIONAL_H

#include "edge/money/try.h"
#include "edge/stage/stage.h"

/* The provider serves the call. Tells the operator if its price is provisional. */
void exchange_count_provisional(const struct edge_request *r, const struct edge_bound *b);
/* Gives *e, a refusal as MODEL_UNPRICED, its message. */
void exchange_refuse_unpriced(const struct edge_try *t, const struct edge_request *r,
                              struct edge_error *e);

#endif
