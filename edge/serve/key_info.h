/* SPDX-License-Identifier: Apache-2.0
 * Serves GET /v1/key. The response says what the calling key has spent, and what is left of its
 * budgets and of those of the member who owns it. This code runs on the worker's loop thread.
 */
#ifndef HOLDFAST_EDGE_SERVE_KEY_INFO_H
#define HOLDFAST_EDGE_SERVE_KEY_INFO_H

#include "edge/exchange/context.h"

struct http_request;

void edge_key_info(struct edge_context *ctx, struct http_request *req, const char *rest);

#endif
