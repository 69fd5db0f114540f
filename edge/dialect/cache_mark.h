/* SPDX-License-Identifier: Apache-2.0
 * Finds out whether a request asks the provider to cache its input for an hour or longer. That
 * has a higher price, of the unit cache_write_1h. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_CACHE_MARK_H
#define HOLDFAST_EDGE_DIALECT_CACHE_MARK_H

#include "edge/dialect/dialect.h"

/* Returns whether a cache mark has any `ttl` but "5m" or "30m", so an unknown one counts as long.
 * If the call is not open, such a `ttl` counts outside a mark, too. */
bool edge_asks_hour_cache(const struct edge_call *call);
/* Some reports have only the sum of the cache writes. This counts the writes whose lifetime is not
 * reported as long ones, if the request asks for that. */
void edge_meter_hour_cache(const struct edge_call *call, struct edge_usage *u);
/* A stored catalogue may lack the price of GPT's 12-hour cache, which is twice that of other writes.
 * Returns whether the edge must hold and charge the difference itself. */
bool edge_doubles_writes(const struct edge_call *call, const struct proto_point *points,
                         uint32_t n_points);

#endif
