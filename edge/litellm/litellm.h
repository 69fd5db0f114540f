/* SPDX-License-Identifier: Apache-2.0
 * Serves the management routes of LiteLLM, another LLM gateway, so that scripts written for LiteLLM
 * work with Holdfast (F58). The routes manage API keys, teams, budgets and customers.
 *
 * They are served on the port that the configuration section [web] sets. If litellm_routes is set
 * in the section [edge], the port for LLM calls serves them, too. A handler runs on the event loop
 * of the port that received the request. That port's ledger clients must be open.
 */
#ifndef HOLDFAST_EDGE_LITELLM_LITELLM_H
#define HOLDFAST_EDGE_LITELLM_LITELLM_H

#include "edge/admin/port.h"

/* Limits the size of the request's body. Call it when the headers have arrived. Returns false, and
 * does nothing, if the request is not for one of LiteLLM's routes. */
bool litellm_admit(struct edge_admin *port, struct http_request *req);
/* Returns whether the request is for one of LiteLLM's routes. */
bool litellm_has_path(const struct http_request *req);
/* Handles the request. Call it when the whole body has arrived. Returns false, and does nothing, if
 * the request is not for one of LiteLLM's routes. */
bool litellm_serve(struct edge_admin *port, struct http_request *req);

#endif
