/* SPDX-License-Identifier: Apache-2.0
 * Applies proto/prices/choice.h to a worker's catalogue.
 */
#ifndef HOLDFAST_EDGE_MIRROR_PRICE_ROW_H
#define HOLDFAST_EDGE_MIRROR_PRICE_ROW_H

#include "edge/mirror/prices.h"
#include "proto/prices/choice.h"

/* Each `row` in the result is a struct edge_price. */
struct prices_choice edge_prices_choose(const struct edge_prices *prices,
                                        const struct edge_route *route, const char *model);

#endif
