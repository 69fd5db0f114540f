/* SPDX-License-Identifier: Apache-2.0
 * Decides whether a model's call is translated for a target that has not asked for translations.
 */
#ifndef HOLDFAST_EDGE_DIALECT_FALLBACK_H
#define HOLDFAST_EDGE_DIALECT_FALLBACK_H

#include "edge/dialect/dialect.h"
#include "edge/target/known.h"

/* [route *] could send an agent's prompt for Claude to a provider that has no Claude. The clients of
 * chats have no such default model. */
static inline bool edge_model_falls_back(const struct edge_dialect *dialect,
                                         const struct edge_route *route, const char *model)
{
    return edge_dialect_falls_back(dialect, route) &&
           (dialect->schema == EDGE_SCHEMA_CHAT || edge_known_model(route, model));
}

#endif
