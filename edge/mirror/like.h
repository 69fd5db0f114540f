/* SPDX-License-Identifier: Apache-2.0
 * For a model without a price, finds the newest priced model of the same family (proto/family.h).
 * The result is used for provisional prices, and for the advice in a refusal.
 */
#ifndef HOLDFAST_EDGE_MIRROR_LIKE_H
#define HOLDFAST_EDGE_MIRROR_LIKE_H

#include "edge/mirror/prices.h"

struct edge_like {
    const char *name; /* This is the model name for which the catalogue has no price. */
    /* This is the price of the family's newest model, or NULL if there is none. The pointer is
     * valid until the current callback of the event loop returns. */
    const struct edge_price *row;
    /* A provisional price may be derived from `row`: the model `name` is newer than the model of
     * `row`, and `row` is not free. */
    bool provisional;
};

/* Searches the catalogue for the family of `name`, among the rows named MODEL or PROVIDER/MODEL. */
struct edge_like edge_like_of(const struct edge_prices *prices, const char *provider,
                              const char *name);
/* Calls edge_like_of with the route's price_model if that is set. Otherwise it tries the route's
 * upstream_model, and then `model`. The result's `name` points to the name that was used. */
struct edge_like edge_like_find(const struct edge_prices *prices, const struct edge_route *route,
                                const char *model);

#endif
