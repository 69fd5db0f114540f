/* SPDX-License-Identifier: Apache-2.0
 * A worker's memory of the keys that have a strict limit on tokens (edge/money/hold.h), and of
 * those whose calls need a bound (edge/money/remedy.h). Only the ledger's refusals tell either, so
 * this memory saves later calls a reserve.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_RESERVE_STRICT_LIMIT_H
#define HOLDFAST_EDGE_EXCHANGE_RESERVE_STRICT_LIMIT_H

#include "edge/exchange/context.h"

bool exchange_knows_strict_limit(struct edge_context *ctx, const struct edge_request *r);
/* Such a limit has refused the request. */
void exchange_note_strict_limit(struct edge_context *ctx, const struct edge_request *r,
                                const struct proto_limited *limit);
/* A reserve has been granted. Forgets the key's strict limit if no limit has counted tokens. */
void exchange_review_strict_limit(struct edge_context *ctx, const struct edge_request *r,
                                  const struct proto_reserved *reserved);

/* Returns whether the key's org is known to allow no unbounded calls. */
bool exchange_knows_need_of_bounds(struct edge_context *ctx, const struct edge_request *r);
void exchange_note_need_of_bounds(struct edge_context *ctx, const struct edge_request *r);

#endif
