/* SPDX-License-Identifier: Apache-2.0
 * Private to proto/net: how a listener or a dialer makes a connection.
 */
#ifndef HOLDFAST_PROTO_NET_CONN_MAKER_H
#define HOLDFAST_PROTO_NET_CONN_MAKER_H

#include "proto/net/conn.h"

/* Loop thread, all three.
 * on_end is called once for each connection, from the loop and before on_closed, even if it was
 * never open. A loop that closes does not call it: the maker closes, too.
 * on_bytes: the handshake has bytes to work on, and waits for net_conn_shake. NULL for dialers.
 * on_finished: the handshake is done. false: there is no place for the connection, and it ends. */
struct net_conn_maker {
    void *ctx;
    void (*on_end)(void *ctx, struct net_conn *c, bool was_open, const char *cause);
    void (*on_bytes)(void *ctx, struct net_conn *c);
    bool (*on_finished)(void *ctx, struct net_conn *c);
};

/* Its socket is not connected yet. server_name: the name that the server's certificate must have;
 * NULL: we are the server. Returns NULL if there is no memory. */
struct net_conn *net_conn_new(struct net_loop *l, const struct net_conn_config *config,
                              const char *server_name, struct net_conn_maker maker);
/* Each begins the TLS handshake when the socket is connected. A failure ends the connection.
 * accept: *from is the other side's address. */
void net_conn_accept(struct net_conn *c, uv_stream_t *listener, struct sockaddr_storage *from);
void net_conn_connect(struct net_conn *c, const struct sockaddr *to);
/* Works on the bytes of an accepted connection's handshake: up to some milliseconds of CPU time. */
void net_conn_shake(struct net_conn *c);

bool net_conn_is_open(const struct net_conn *c);

#endif
