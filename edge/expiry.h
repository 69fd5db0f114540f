/* SPDX-License-Identifier: Apache-2.0
 * Warns of the edge's certificates that expire soon. It runs on the thread that takes the signals.
 */
#ifndef HOLDFAST_EDGE_EXPIRY_H
#define HOLDFAST_EDGE_EXPIRY_H

#include "edge/certificates.h"
#include "proto/net/expiry.h"

/* It begins all zero. */
struct edge_expiry {
    struct net_expiry found;
    uint64_t look_ms, log_ms;
};

/* Every NET_EXPIRY_LOOK_MS, it sets e->found, logs it, and returns true. It may then wait for the
 * nodes for a moment. */
bool edge_expiry_look(struct edge_expiry *e, const struct edge_certificates *certificates,
                      const struct edge_config *config);

#endif
