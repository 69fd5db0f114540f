/* SPDX-License-Identifier: Apache-2.0
 * Finds the certificate that expires first among those that need a warning, and words that warning.
 */
#ifndef HOLDFAST_PROTO_NET_EXPIRY_H
#define HOLDFAST_PROTO_NET_EXPIRY_H

#include "proto/net/dates.h"

#include <stdbool.h>

enum {
    /* Warnings begin this long before the end, but only in the last quarter of a certificate's
     * life. So a short-lived one that is renewed in time causes none. */
    NET_EXPIRY_DAYS = 30,
    NET_EXPIRY_LOOK_MS = 600000, /* between two looks at the certificates in use */
    NET_EXPIRY_TEXT = 128,
    NET_EXPIRY_EDGE_MAX = 64,
};

/* All zero: no certificate needs a warning. */
struct net_expiry {
    int64_t ends_s;
    char text[NET_EXPIRY_TEXT];
    char edge[NET_EXPIRY_EDGE_MAX + 1]; /* such as "edge-10"; empty if that is not known */
};

/* Considers one more certificate. `whose` completes the words "the certificate of". */
void net_expiry_note(struct net_expiry *e, struct net_dates dates, const char *whose);
/* The same for a certificate of the edge with this name, which may be empty. */
void net_expiry_note_edge(struct net_expiry *e, struct net_dates dates, const char *whose,
                          const char *edge);
/* Keeps the earlier of the two in *e. */
void net_expiry_merge(struct net_expiry *e, const struct net_expiry *other);
/* Logs the warning, if there is one, at most once a day. *next_ms begins at 0. */
void net_expiry_log(const struct net_expiry *e, uint64_t *next_ms);

#endif
