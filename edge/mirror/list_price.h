/* SPDX-License-Identifier: Apache-2.0
 * Tells a vendor's list price from the operator's own price. A row does not say who has set it, so
 * it is compared with the rows that the vendor is known to have.
 */
#ifndef HOLDFAST_EDGE_MIRROR_LIST_PRICE_H
#define HOLDFAST_EDGE_MIRROR_LIST_PRICE_H

#include "edge/mirror/prices.h"

/* Returns the built-in row of this model, or NULL. Any thread. */
const struct proto_price *edge_built_in_row(const char *model);
/* Returns the vendor's own row for OpenRouter's name of a model, or NULL. */
const struct edge_price *edge_vendor_row(const struct edge_prices *prices, const char *model);
/* Returns the row of the base model, if the target gets the model with a routing suffix and under
 * cap_hosts. Otherwise, or if only the vendor has a row, it returns NULL. */
const struct edge_price *edge_base_row(const struct edge_prices *prices,
                                       const struct edge_route *route, const char *model);
/* Returns whether the target's provider sells other vendors' models at prices of its own. */
bool edge_route_resells(const struct edge_route *route);
/* Returns whether such a provider's row comes before `row`, which is the bare row of its model. It
 * does if it has another price, and `row` is only the vendor's list price. It must also price the
 * output, the searches and the classes that `row` prices. */
bool edge_resold_row_counts(const struct edge_prices *prices, const struct edge_price *resold,
                            const struct edge_price *row);
/* Returns such a provider's row if it is more expensive than `row`, which prices a model at this
 * target and is not the operator's. Otherwise it returns NULL. The call pays at least that price. */
const struct edge_price *edge_resold_row_missed(const struct edge_prices *prices,
                                                const struct edge_route *route,
                                                const struct edge_price *row);

#endif
