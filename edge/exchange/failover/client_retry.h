/* SPDX-License-Identifier: Apache-2.0
 * What a client is told about repeating a call that has failed (F83). A repeat is a new call with
 * its own hold, so the ceilings bound it. edge/exchange/retry.c decides what the edge itself sends
 * again.
 *
 * These functions need the client's request: x->request.http must not be NULL.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_FAILOVER_CLIENT_RETRY_H
#define HOLDFAST_EDGE_EXCHANGE_FAILOVER_CLIENT_RETRY_H

#include <stdbool.h>

struct edge_exchange;

/* Returns whether the client may repeat the failed call, even if the provider bills it. */
bool exchange_client_may_retry(const struct edge_exchange *x);

/* How a client learns that its stream has ended early. */
enum exchange_signal {
    SIGNAL_EVENTS,     /* by the events of its API */
    SIGNAL_BARE_ERROR, /* by those, and then by an error's body outside any event */
    SIGNAL_ABORT,      /* by a connection that is cut */
};

enum exchange_signal exchange_signal_of(const struct edge_exchange *x);

#endif
