/* SPDX-License-Identifier: Apache-2.0
 * For a model that is missing from the price catalogue, finds the newest model of the same family
 * that has a price. A family is a set of model names that differ only in version and date
 * (proto/models/family.h).
 *
 * The edge may charge for the missing model at a provisional price, derived from the price of the
 * model that was found. If the edge refuses the call instead, it uses the model that was found for
 * a hint in the error message.
 */
#ifndef HOLDFAST_EDGE_MIRROR_LIKE_H
#define HOLDFAST_EDGE_MIRROR_LIKE_H

#include "edge/mirror/prices.h"

struct edge_like {
    const char *name; /* This is the model name for which the catalogue has no price. */
    /* This is the price of the family's newest model, or NULL if there is none. The pointer is
     * valid until the current callback of the event loop returns. */
    const struct edge_price *row;
    /* This is set if a provisional price may be derived from `row`. For that, the model that `row`
     * prices must be older than the missing model, and must not be free of charge. */
    bool provisional;
};

/* Finds the newest priced model in the family of the model `name`. It searches the catalogue
 * entries whose names have the form MODEL or PROVIDER/MODEL. */
struct edge_like edge_like_of(const struct edge_prices *prices, const char *provider,
                              const char *name);
/* Works like edge_like_of, for a call of `model` on `route`. If route->price_model is set, only
 * that name is tried. Otherwise route->upstream_model is tried first, and then `model`. The
 * result's `name` points to the name that was used. */
struct edge_like edge_like_find(const struct edge_prices *prices, const struct edge_route *route,
                                const char *model);
/* Returns the priced model that `name` most likely misspells, or NULL if there is none. It has the
 * same digits, because another version or size is another model. */
const char *edge_like_spelling(const struct edge_prices *prices, const char *name);

enum { EDGE_HOSTED_ROWS = 3 };

/* The rows HOST/MODEL of one model. */
struct edge_hosted {
    unsigned n; /* All such rows; `rows` has at most EDGE_HOSTED_ROWS of them. */
    const char *rows[EDGE_HOSTED_ROWS];
    bool has_own; /* The first row's HOST resembles the provider's name or URL. */
};

struct edge_hosted edge_like_hosted(const struct edge_prices *prices,
                                    const struct edge_provider *provider, const char *model);

#endif
