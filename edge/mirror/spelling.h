/* SPDX-License-Identifier: Apache-2.0
 * Warns of model and provider names in the configuration that differ only in case from a name in
 * the price catalogue. Matching is case-sensitive, so such a name is usually a mistake.
 */
#ifndef HOLDFAST_EDGE_MIRROR_SPELLING_H
#define HOLDFAST_EDGE_MIRROR_SPELLING_H

#include "edge/mirror/prices.h"

/* Returns whether edge_spelling_warn has anything to check. That is so if the configuration names a
 * model, an alias, or a provider with a capital letter in its name. */
bool edge_spelling_matters(const struct edge_targets *targets);
/* Warns of each configured name that differs only in case from a name in the catalogue. Also warns
 * of each setting `price_model` whose value is not in the catalogue, of a model that is not served,
 * and of a misplaced local price. If `prices` is NULL, only the last two are checked.
 * Like other configuration warnings, these go to stderr or to the log (base_conf_tell). */
void edge_spelling_warn(const struct edge_prices *prices, const struct edge_targets *targets);

/* Returns whether the route has the price that `holdfastctl setup` gives to a local server, although
 * its provider does not look like one. */
bool edge_local_price_is_misplaced(const struct edge_route *route);
#define EDGE_LOCAL_PRICE_WARNING                                                                   \
    "price_model = local charges the price of your local server, so this provider's bill can "     \
    "exceed every budget. Delete that line, or name another row if the server is your own"

#endif
