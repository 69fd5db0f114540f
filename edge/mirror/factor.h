/* SPDX-License-Identifier: Apache-2.0
 * The factor by which a target multiplies a row of the catalogue. It is the target's price_factor. If
 * none is set, it is the surcharge of a regional endpoint, unless the row already includes that.
 */
#ifndef HOLDFAST_EDGE_MIRROR_FACTOR_H
#define HOLDFAST_EDGE_MIRROR_FACTOR_H

#include "edge/mirror/prices.h"

/* Returns the factor as in proto/rules/price.h, or 0 for none. `model` is the client's name for the model,
 * and `row` names the row that prices it. */
uint32_t edge_route_factor(const struct edge_prices *prices, const struct edge_route *route,
                           const char *model, const char *row);
/* Returns `row` times that factor, or NULL as edge_prices_scaled does. `row` may be NULL. */
const struct edge_price *edge_route_scaled(const struct edge_prices *prices,
                                           const struct edge_route *route, const char *model,
                                           const struct edge_price *row);

#endif
