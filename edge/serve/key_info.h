/* SPDX-License-Identifier: Apache-2.0
 * Serves GET /v1/key. The response says what the calling API key has spent. It also says what is
 * left of the key's budgets, and of the budgets of the member who owns the key. This code runs on
 * the worker's loop thread.
 */
#ifndef HOLDFAST_EDGE_SERVE_KEY_INFO_H
#define HOLDFAST_EDGE_SERVE_KEY_INFO_H

#include "edge/exchange/context.h"

struct http_request;

void edge_key_info(struct edge_context *ctx, struct http_request *req, const char *rest);
/* Serves GET /api/oauth/usage, where Claude Code reads the budget that binds the key. */
void edge_key_usage(struct edge_context *ctx, struct http_request *req, const char *rest);

#endif
