/* SPDX-License-Identifier: Apache-2.0
 * Finds out that a provider without `dialects` lacks the API of messages or responses. After its 404,
 * the target ranks behind all others (edge/exchange/plan.c), and gets the call as a chat.
 *
 * A target that has answered any key in an API has that API. Its 404 is then an ordinary failure of
 * one call, as from one stale server behind a load balancer.
 *
 * A client can provoke a 404. So the finding is remembered only for that client's key at that
 * target (repair_memory.h), and only if a chat has then been served.
 *
 * This header is private to edge/exchange.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_FAILOVER_MISSING_API_H
#define HOLDFAST_EDGE_EXCHANGE_FAILOVER_MISSING_API_H

#include <stdbool.h>
#include <stdint.h>

/* One call finds out at most so many targets. The 404 of a further one is an ordinary failure. */
enum { EXCHANGE_MISSING_APIS_MAX = 8 };

struct edge_dialect;
struct edge_exchange;
struct edge_route;

/* The targets that have answered this call with such a 404, as tags of the memory. */
struct exchange_missing_apis {
    unsigned n;
    uint64_t tags[EXCHANGE_MISSING_APIS_MAX];
};

/* Returns the API in which the target got the call before such a 404 made it a chat. */
const struct edge_dialect *exchange_first_api(const struct edge_exchange *x);
/* Returns whether the provider's error may mean that it lacks that API. */
bool exchange_error_shows_missing_api(struct edge_exchange *x);
/* Notes such an error, unless the provider's section forbids a translation. Returns whether it has. */
bool exchange_note_missing_api(struct edge_exchange *x);
/* Returns whether this call, or an earlier one of its key, has found that the target lacks the API. */
bool exchange_api_is_missing(const struct edge_exchange *x, const struct edge_route *route,
                             const char *model);
/* The present target has answered the call with a status of 2xx. */
void exchange_remember_apis(const struct edge_exchange *x);

#endif
