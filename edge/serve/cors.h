/* SPDX-License-Identifier: Apache-2.0
 * Handles CORS (Fetch standard) on the API's port, so that web pages can call the gateway.
 *
 * A page from an allowed origin may send any request, and read every response. That is safe because
 * this port accepts only API keys as credentials, and a browser never adds an API key by itself.
 * Cookies are never allowed.
 *
 * The edge also serves requests from origins that are not allowed. Enforcing CORS is the browser's
 * job, and some clients that are not browsers send the Origin header, too.
 *
 * These functions run on the worker's loop thread.
 */
#ifndef HOLDFAST_EDGE_SERVE_CORS_H
#define HOLDFAST_EDGE_SERVE_CORS_H

#include "edge/exchange/context.h"

struct http_header;
struct http_request;

/* Returns whether the request is a CORS preflight, by which a browser asks if it may send a
 * request. */
bool edge_cors_is_preflight(const struct http_request *req);
/* Answers a preflight request. This needs neither an API key nor the ledger. */
void edge_cors_preflight(struct edge_context *ctx, struct http_request *req);
/* Writes to `out` the CORS headers that let a page read the response, and returns their count, at
 * most 3. The HTTP server's common_fields callback uses it. */
size_t edge_cors_fields(const struct edge_config *config, const struct http_request *req,
                        int status, struct http_header *out);

#endif
