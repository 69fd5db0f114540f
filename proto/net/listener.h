/* SPDX-License-Identifier: Apache-2.0
 * A port that accepts connections. Loop thread.
 *
 * Anybody can open a connection, so that those whose handshake is unfinished have a count and a
 * share of the processor of their own. They can never take the place of a connection that is open:
 *   - conns_max connections are open at most. One more is refused when its handshake is done.
 *   - handshakes_max handshakes are unfinished at most. Then one gives way (handshakes.h).
 *   - After NET_HANDSHAKE_WORK_MS of work on handshakes (or one step: 1 to 4 ms) they rest: as long
 *     as the work took, and three times as long if it was for an unknown address. So strangers get a
 *     quarter of the thread's time at most.
 *   - NET_ACCEPTS_MAX connections are taken from the kernel in NET_ACCEPTS_MS.
 * Without descriptors or memory, new connections wait until there are some again.
 *
 * A name is resolved again every NET_RESOLVE_MS. If it has lost the address of the port, the port
 * moves to its new one. Open connections stay.
 */
#ifndef HOLDFAST_PROTO_NET_LISTENER_H
#define HOLDFAST_PROTO_NET_LISTENER_H

#include "proto/net/conn.h"

enum {
    NET_HANDSHAKES_MAX = 512,
    NET_HANDSHAKE_WORK_MS = 2,
    NET_ACCEPTS_MAX = 16,
    NET_ACCEPTS_MS = 5,
    NET_RESOLVE_MS = 5000,
};

struct net_listener_config {
    struct net_conn_config conn;
    const char *address; /* "host:port", "[::1]:port" */
    unsigned conns_max;
    unsigned handshakes_max; /* up to NET_HANDSHAKES_MAX; 0: so many */
    /* Whether an address is one of the cluster's, whose handshakes come first. NULL: only those are
     * known from which a handshake has been finished. */
    bool (*is_known)(void *ctx, const struct sockaddr *from);
    /* A client has proven its key, but its certificate is refused (client_cert.h). May be NULL. */
    void (*on_refused)(void *ctx, const struct net_conn *conn);
    void *ctx;
};

/* 0, or a negative code with address and cause in `error`. The port closes with its loop. */
__attribute__((warn_unused_result)) int
net_listener_open(struct net_loop *l, const struct net_listener_config *config, char error[256]);

#endif
