/* SPDX-License-Identifier: Apache-2.0
 * An exchange is the life of one request: it holds money, calls the provider, passes the answer on,
 * and ends the hold. It completes its HTTP request exactly once, and frees itself. On the worker's
 * loop thread.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_EXCHANGE_H
#define HOLDFAST_EDGE_EXCHANGE_EXCHANGE_H

#include "edge/dialect/dialect.h"
#include "edge/exchange/context.h"

struct http_request;

enum { EDGE_SWEEP_MS = 50 }; /* between two calls of edge_exchange_sweep */

/* Takes the request over. Its user pointer becomes the exchange. */
void edge_exchange_start(struct edge_context *ctx, struct http_request *req,
                         const struct edge_dialect *dialect);
/* The same for a chat completion on the admin port (edge/admin/trial.h). Its response also names the
 * provider and the amount that was held. */
void edge_exchange_start_trial(struct edge_context *ctx, struct http_request *req);
/* Counts the trials under way that use the key with this hash, or all trials if `cred` is NULL. */
unsigned edge_exchange_count_trials(const struct edge_context *ctx, const struct proto_hash *cred);
/* The HTTP server's on_client_gone and on_writable, for a request with an exchange. */
void edge_exchange_client_gone(struct edge_exchange *x);
void edge_exchange_writable(struct edge_exchange *x);

/* Sets the error for a request that does not fit into the memory budget, and counts it. */
void edge_refuse_memory(struct edge_context *ctx, struct edge_error *error);

/* Ends the waits whose time is over. */
void edge_exchange_sweep(struct edge_context *ctx);
/* The same for one exchange, which may be gone afterwards. */
void edge_exchange_sweep_one(struct edge_exchange *x);
/* The edge ends: stops the calls to providers, and settles them by what is known. A client that is
 * still there gets an error that invites a retry. Call it again on each tick, because some calls
 * cannot be cut at once. */
void edge_exchange_cut_all(struct edge_context *ctx);

#endif
