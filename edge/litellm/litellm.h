/* SPDX-License-Identifier: Apache-2.0
 * LiteLLM's routes for keys, teams, budgets and customers (F58). The port of [web] serves them, and
 * with [edge] litellm_routes the port for calls does, too. They run on the port's event loop.
 */
#ifndef HOLDFAST_EDGE_LITELLM_LITELLM_H
#define HOLDFAST_EDGE_LITELLM_LITELLM_H

#include "edge/admin/port.h"

/* These functions return false, and do nothing, if the request is not for one of LiteLLM's routes.
 * The port's ledger clients must be open. */
/* Limits the size of the request's body. Call it when the headers have arrived. */
bool litellm_admit(struct edge_admin *port, struct http_request *req);
bool litellm_has_path(const struct http_request *req);
/* Handles the request. Call it when the whole body has arrived. */
bool litellm_serve(struct edge_admin *port, struct http_request *req);

#endif
