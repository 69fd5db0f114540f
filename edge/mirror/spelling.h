/* SPDX-License-Identifier: Apache-2.0
 * Warns of names in the configuration that differ only in case from a name in the price catalogue.
 * Matching is case-sensitive, so such a name is usually a mistake.
 */
#ifndef HOLDFAST_EDGE_MIRROR_SPELLING_H
#define HOLDFAST_EDGE_MIRROR_SPELLING_H

#include "edge/mirror/prices.h"

/* Returns whether the configuration has any name that is worth comparing with the catalogue. */
bool edge_spelling_matters(const struct edge_targets *targets);
/* Warns, through base_conf_tell, of each name in the wrong case, and of each price_model that is
 * not in the catalogue. */
void edge_spelling_warn(const struct edge_prices *prices, const struct edge_targets *targets);

#endif
