/* SPDX-License-Identifier: Apache-2.0
 * How a try ends. It has two sides, which end apart from each other: the edge may read the answer
 * long after the client has gone. The charge depends on both. Only edge_end_note changes them.
 */
#ifndef HOLDFAST_EDGE_MONEY_END_H
#define HOLDFAST_EDGE_MONEY_END_H

#include <stdbool.h>

/* Who has ended the try for its client, before the call to the provider has ended? */
enum edge_client_end {
    EDGE_CLIENT_WAITS,     /* Nobody has. The client gets whatever becomes of the call. */
    EDGE_CLIENT_LEFT,      /* The client has. */
    EDGE_CLIENT_DISMISSED, /* The edge has sent the client an error, and has read on. */
};

/* Who has closed the call to the provider, and may the provider go on? */
enum edge_provider_end {
    EDGE_PROVIDER_OWN_END,   /* The call runs, or the provider has ended it or broken off. */
    EDGE_PROVIDER_ABANDONED, /* The edge has, because the provider seems dead. It has broken off. */
    EDGE_PROVIDER_CANCELLED, /* The edge has. That stops the provider, although it is no stream. */
    EDGE_PROVIDER_CLOSED,    /* The edge has. The provider may go on. */
    EDGE_PROVIDER_PAST_BOUND, /* The same, because the provider ignores the output bound. */
    EDGE_PROVIDER_GIVEN_UP,   /* An error has, which may be a proxy's. The provider may go on. */
    EDGE_PROVIDER_FAILED,     /* A late error event has. The provider has broken off. */
};

/* A try begins with zeros. */
struct edge_end {
    enum edge_client_end client;
    enum edge_provider_end provider;
};

/* Adds what has happened to one side; the other side of `event` is zero. The first end of each side
 * counts, so note a special cause before the general EDGE_PROVIDER_CLOSED. */
static inline void edge_end_note(struct edge_end *end, struct edge_end event)
{
    if (end->client == EDGE_CLIENT_WAITS)
        end->client = event.client;
    if (end->provider == EDGE_PROVIDER_OWN_END)
        end->provider = event.provider;
}

/* Returns whether the edge has closed the call of a provider that was still at work. */
static inline bool edge_end_is_closed(struct edge_end end)
{
    return end.provider == EDGE_PROVIDER_CANCELLED || end.provider == EDGE_PROVIDER_CLOSED ||
           end.provider == EDGE_PROVIDER_PAST_BOUND;
}

static inline bool edge_end_is_deserted(struct edge_end end)
{
    return end.client == EDGE_CLIENT_LEFT;
}

static inline bool edge_end_is_given_up(struct edge_end end)
{
    return end.provider == EDGE_PROVIDER_GIVEN_UP;
}

/* Returns whether the try has ended with an error that is charged for unseen work (error.h). */
static inline bool edge_end_is_doubtful_error(struct edge_end end)
{
    return end.provider == EDGE_PROVIDER_GIVEN_UP || end.provider == EDGE_PROVIDER_FAILED;
}

#endif
