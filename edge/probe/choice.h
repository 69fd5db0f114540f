/* SPDX-License-Identifier: Apache-2.0
 * Chooses the API with which a target is probed and, for a wildcard route, the model. This code
 * does no I/O.
 */
#ifndef HOLDFAST_EDGE_PROBE_CHOICE_H
#define HOLDFAST_EDGE_PROBE_CHOICE_H

#include "edge/probe/call.h"

/* Returns the API to try first for the model. Returns NULL if the model makes neither text nor
 * embeddings, and so is not called. `price` may be NULL. */
const struct edge_dialect *probe_choose_api(const struct edge_route *route, const char *model,
                                            const struct edge_price *price);
/* Returns the next text API that the provider speaks after `after`, or the first one if `after` is
 * NULL. Returns NULL if there is none. */
const struct edge_dialect *probe_next_api(const struct edge_route *route,
                                          const struct edge_dialect *after);
/* Returns the cheapest text model among `names` that this wildcard route serves, or NULL if there
 * is none. Models with a price are preferred. `names` is the output of edge_listed_read. */
const char *probe_choose_model(const struct probe_context *ctx, const struct edge_route *route,
                               struct base_buf *names);
/* Returns true if `names` is not empty, and each model in it is served by a route other than
 * `route`. */
bool probe_all_elsewhere(const struct probe_context *ctx, const struct edge_route *route,
                         struct base_buf *names);

#endif
