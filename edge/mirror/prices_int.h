/* SPDX-License-Identifier: Apache-2.0
 * Private to edge/mirror: what price_row.c needs from prices.c and list_price.c.
 */
#ifndef HOLDFAST_EDGE_MIRROR_PRICES_INT_H
#define HOLDFAST_EDGE_MIRROR_PRICES_INT_H

#include "edge/mirror/prices.h"

/* Catalogues have the other vendors' models at Azure under this prefix. */
#define PRICES_FOUNDRY "azure_ai"

/* Returns whether the target's row is found by its model, as it names no price_model. */
bool prices_go_by_model(const struct edge_prices *p, const struct edge_route *route);
/* Returns whether the row costs what its vendor is known to ask. */
bool prices_is_list_price(const struct edge_prices *prices, const struct edge_price *row);

#endif
