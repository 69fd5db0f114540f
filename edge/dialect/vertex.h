/* SPDX-License-Identifier: Apache-2.0
 * Adapts a request body to Google's Vertex AI. This edit runs after all other edits, so it also
 * applies to requests that were translated from another API. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_VERTEX_H
#define HOLDFAST_EDGE_DIALECT_VERTEX_H

#include "edge/dialect/dialect.h"

/* Edits `body` if the route's provider is Vertex. `body` is the output of edge_call_edit. If `body`
 * is empty, the edit starts from the client's original body. `version` is the client's
 * anthropic-version header, or NULL.
 *
 * Returns false and sets `error` if the request must be refused. For every provider, not only
 * Vertex, the function refuses a model name that would be unsafe in the provider's URL path. */
bool edge_vertex_edit(const struct edge_call *call, const struct edge_route *route,
                      const char *version, struct base_buf *body, struct edge_error *error);

#endif
