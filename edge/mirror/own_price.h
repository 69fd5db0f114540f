/* SPDX-License-Identifier: Apache-2.0
 * The operator chooses the price of a model on an own server, and a provider may bill far more. So a
 * paid target of that model must not be charged by the same row, unless its price_model says so.
 * A row that is not below the built-in price of its name is no such price.
 */
#ifndef HOLDFAST_EDGE_MIRROR_OWN_PRICE_H
#define HOLDFAST_EDGE_MIRROR_OWN_PRICE_H

#include "edge/mirror/prices.h"
#include "edge/target/targets.h"

struct edge_own_price {
    const struct edge_provider *server; /* NULL: the target does not have such a price. */
    char row[2 * PROTO_NAME_MAX + 2];   /* A row of this name would give the target its own. */
    const char *to_price;               /* This names the target that should get a price_model. */
};

/* Returns false for the operator's own server. */
bool edge_provider_sends_bill(const struct edge_provider *p);
/* Tells whether `paid`, which is one of `targets`, sends a bill and has an own server's price. */
struct edge_own_price edge_own_price_of(const struct edge_prices *prices,
                                        const struct edge_targets *targets,
                                        const struct edge_route *paid);

#endif
