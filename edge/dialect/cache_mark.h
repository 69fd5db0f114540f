/* SPDX-License-Identifier: Apache-2.0
 * Finds out whether a request asks the provider to cache its input for an hour, which has a higher
 * price. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_CACHE_MARK_H
#define HOLDFAST_EDGE_DIALECT_CACHE_MARK_H

#include "edge/dialect/dialect.h"

/* Returns whether a cache mark has the `ttl` "1h". If the call is not open, any "1h" counts. */
bool edge_asks_hour_cache(const struct edge_call *call);

#endif
