/* SPDX-License-Identifier: Apache-2.0
 * Serves LiteLLM's routes for API keys, teams, budgets and customers (F58) on the port of [web]. If
 * [edge] litellm_routes is set, the port for LLM calls serves them, too. The handlers run on the
 * port's event loop.
 */
#ifndef HOLDFAST_EDGE_LITELLM_LITELLM_H
#define HOLDFAST_EDGE_LITELLM_LITELLM_H

#include "edge/admin/port.h"

/* All three functions below return false, and do nothing, if the request is not for one of
 * LiteLLM's routes. The port's ledger clients must be open. */
/* Limits the size of the request's body. Call it when the headers have arrived. */
bool litellm_admit(struct edge_admin *port, struct http_request *req);
/* Returns whether the request is for one of LiteLLM's routes. */
bool litellm_has_path(const struct http_request *req);
/* Handles the request. Call it when the whole body has arrived. */
bool litellm_serve(struct edge_admin *port, struct http_request *req);

#endif
