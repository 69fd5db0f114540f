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

/* Returns whether the client has @google/generative-ai, as LangChain JS does. That SDK ignores an error
 * event. But a bare error, an abort or any text outside an event also rejects a promise that LangChain
 * does not await, which ends the process. */
bool exchange_has_first_google_sdk(const struct edge_exchange *x);

/* How a client learns that its stream has ended early (edge/exchange/reply/early_end.h). */
enum exchange_signal {
    SIGNAL_EVENTS,      /* by the events of its API */
    SIGNAL_BARE_ERROR,  /* by those, and then by an error's body outside any event */
    SIGNAL_BARE_PART,   /* by those, and then by a part that is only the error's message */
    SIGNAL_AFTER_BLOCK, /* by those, after a complete content block */
    SIGNAL_PLAIN_ERROR, /* by those, with nothing that looks like a status */
    SIGNAL_ABORT,       /* by a connection that is cut */
    SIGNAL_NOTICE,      /* by that, after the error's message as text */
};

enum exchange_signal exchange_signal_of(const struct edge_exchange *x);

static inline bool exchange_signal_aborts(enum exchange_signal signal)
{
    return signal == SIGNAL_ABORT || signal == SIGNAL_NOTICE;
}

#endif
