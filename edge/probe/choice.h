/* SPDX-License-Identifier: Apache-2.0
 * The probe (probe.h) checks the configuration by making test calls to the providers. This file
 * chooses the API for those calls, such as chat completions or embeddings. It does no I/O.
 *
 * A route sends the calls for a model name to a provider. A wildcard route matches many model
 * names, so for such a route this file also chooses the model to call.
 */
#ifndef HOLDFAST_EDGE_PROBE_CHOICE_H
#define HOLDFAST_EDGE_PROBE_CHOICE_H

#include "edge/probe/call.h"

/* Returns the API to try first for the model. Returns NULL if the model produces neither text nor
 * embeddings; the probe does not call such a model. `price` is the model's price, or NULL. */
const struct edge_dialect *probe_choose_api(const struct edge_route *route, const char *model,
                                            const struct edge_price *price);
/* Iterates over the text generation APIs that the route's provider supports. Returns the API that
 * follows `after`, or the first API if `after` is NULL. Returns NULL if no API is left. */
const struct edge_dialect *probe_next_api(const struct edge_route *route,
                                          const struct edge_dialect *after);
/* Returns the cheapest text model among `names` that this wildcard route serves, or NULL if there
 * is none. Models with a price are preferred. `names` is the provider's list of models, with a NUL
 * after each name (see edge_listed_read). */
const char *probe_choose_model(const struct probe_context *ctx, const struct edge_route *route,
                               struct base_buf *names);
/* Returns true if each model in `names` belongs to some other route, which leaves no model to test
 * on `route`. `names` is the provider's list of models. Returns false for an empty list. */
bool probe_all_elsewhere(const struct probe_context *ctx, const struct edge_route *route,
                         struct base_buf *names);

#endif
