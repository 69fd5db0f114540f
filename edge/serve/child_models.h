/* SPDX-License-Identifier: Apache-2.0
 * Below PROTO_LEVEL_KEY_PATTERNS, the ledger compares a child key's models as whole names. There the
 * edge replaces each pattern by the names that match it when the key is made: those that have a
 * route, and that the parent may use.
 */
#ifndef HOLDFAST_EDGE_SERVE_CHILD_MODELS_H
#define HOLDFAST_EDGE_SERVE_CHILD_MODELS_H

#include "edge/serve/order.h"

/* Empties a list with the entry `*`, which allows every model. Returns false if the list needs
 * edge_child_models_expand at this feature level. */
bool edge_child_models_prepare(struct proto_child_create *cut, uint32_t level);
/* Replaces the patterns in the order's child_create. If too many names match, the shortest ones are
 * taken. Then, or if none matches, the answer gets a `notice`. Returns false and sets the order's
 * error if the organisation asks too often. */
bool edge_child_models_expand(struct edge_order *o, const struct proto_identity *parent);

#endif
