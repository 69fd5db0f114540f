/* SPDX-License-Identifier: Apache-2.0
 * What clients and operators are told about prices. edge/money/price.h finds them.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_PRICE_H
#define HOLDFAST_EDGE_EXCHANGE_PRICE_H

#include "edge/exchange/step.h"

/* price.c. Finds the prices of x->request.call on its route; NULL: the model has none. Names them in
 * x->bound. False: it has some, but not for what is asked; x->error is set. */
bool exchange_find_price(struct edge_exchange *x, const struct edge_price **price);

/* reserve/provisional.c */
/* Tells the operator if the head of the provider's answer shows that it serves such a model. */
void exchange_count_provisional(const struct edge_exchange *x);
/* Gives x->error, a refusal as MODEL_UNPRICED, its message. */
void exchange_refuse_unpriced(struct edge_exchange *x);

#endif
