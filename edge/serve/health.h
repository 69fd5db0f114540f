/* SPDX-License-Identifier: Apache-2.0
 * GET /healthz: the process answers. GET /readyz: every worker can serve calls, and the edge was not
 * told to stop; else 503, with the cause. Anybody may ask, so a cause names no address or provider.
 *
 * GET /readyz/calls also fails while the ledger takes no holds. That concerns all edges alike, so
 * /readyz passes: a load balancer would drop them all, and clients could no longer read the cause,
 * end their holds, or fetch the results of batches.
 */
#ifndef HOLDFAST_EDGE_SERVE_HEALTH_H
#define HOLDFAST_EDGE_SERVE_HEALTH_H

#include "edge/exchange/context.h"

struct http_request;

/* What a worker knows against serving calls: X(name, message). Each ends with its cause. */
#define EDGE_FAULTS(X)                                                                             \
    X(clock, "This machine's clock is too far from the ledger's time.")                            \
    X(no_prices, "The ledger has no prices.")                                                      \
    X(no_providers, "The shared providers are not loaded.")                                        \
    X(no_token, "A provider's first token has not arrived.")                                       \
    X(settlements, "Too many settlements wait for the ledger.")
#define X(name, message) EDGE_FAULT_##name,
enum edge_fault { EDGE_FAULT_none, EDGE_FAULTS(X) };
#undef X

/* Why a ledger that answers takes no holds. One whose disk hangs does not answer. */
enum edge_stoppage { EDGE_STOPPAGE_NONE, EDGE_STOPPAGE_DISK_SHORT, EDGE_STOPPAGE_TWO_LEDGERS };

/* Tells the other workers, by its gauges, whether this one is ready. */
void edge_health_publish(const struct edge_context *ctx);
/* Returns a fault that any worker has published. A ledger that does not answer is none. */
enum edge_fault edge_health_fault(const struct edge_context *ctx);
void edge_health_alive(struct edge_context *ctx, struct http_request *req, const char *rest);
void edge_health_ready(struct edge_context *ctx, struct http_request *req, const char *rest);
void edge_health_calls(struct edge_context *ctx, struct http_request *req, const char *rest);

#endif
