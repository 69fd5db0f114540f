/* SPDX-License-Identifier: Apache-2.0
 * What clients and operators are told about prices. edge/money/price.h finds them.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_PRICE_H
#define HOLDFAST_EDGE_EXCHANGE_PRICE_H

#include "edge/exchange/step.h"

/* Finds the prices of x->request.call on its route; NULL: the model has none. Names them in
 * x->money.bound. False: it has some, but not for what is asked; x->error is set. */
bool exchange_find_price(struct edge_exchange *x, const struct edge_price **price);

#endif
