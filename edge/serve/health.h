/* SPDX-License-Identifier: Apache-2.0
 * GET /healthz: the process answers. GET /readyz: calls can be served, that is, every worker has
 * a price catalogue, and the ledger answered its last check; else 503.
 */
#ifndef HOLDFAST_EDGE_SERVE_HEALTH_H
#define HOLDFAST_EDGE_SERVE_HEALTH_H

#include "edge/exchange/context.h"

struct http_request;

/* Tells the other workers, by its gauges, whether this one is ready. */
void edge_health_publish(const struct edge_context *ctx);
/* Returns whether this worker can serve calls, given a ledger that answers. */
bool edge_health_is_ready(const struct edge_context *ctx);
void edge_health_alive(struct edge_context *ctx, struct http_request *req, const char *rest);
void edge_health_ready(struct edge_context *ctx, struct http_request *req, const char *rest);

#endif
