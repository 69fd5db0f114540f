/* SPDX-License-Identifier: Apache-2.0
 * Adapts a request body to Google's Vertex AI. This runs after all other edits, so it also applies
 * to translated calls. It does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_VERTEX_H
#define HOLDFAST_EDGE_DIALECT_VERTEX_H

#include "edge/dialect/dialect.h"

/* Edits `body` if the route's provider is Vertex. `body` is the output of edge_call_edit; if it is
 * empty, the client's bytes are used. `version` is the client's anthropic-version header, or NULL.
 * Also refuses a model name that is unsafe in the provider's URL path. Returns false and sets
 * `error` on a refusal. */
bool edge_vertex_edit(const struct edge_call *call, const struct edge_route *route,
                      const char *version, struct base_buf *body, struct edge_error *error);

#endif
