/* SPDX-License-Identifier: Apache-2.0
 * Private to proto/net: how a listener or a dialer makes a connection.
 */
#ifndef HOLDFAST_PROTO_NET_CONN_MAKER_H
#define HOLDFAST_PROTO_NET_CONN_MAKER_H

#include "proto/net/conn.h"
#include "proto/net/loop_member.h"

enum { NET_KEEPALIVE_S = 30 }; /* of silence, until TCP asks whether the other side is there */

/* Causes that both kinds of connection give. BearSSL refuses a certificate without sending an alert:
 * its peer sees the connection end. A handshake that the other side gives up on a busy machine looks
 * the same. */
#define NET_CLOSED_BY_PEER "closed by the other side"
#define NET_CLOSED_IN_HANDSHAKE                                                                    \
    "closed by the other side in the handshake: it may not accept our certificate, or has timed "  \
    "out"
#define NET_HANDSHAKE_TOO_LONG "the handshake took too long"
#define NET_PEER_REVOKED "the other side's certificate was revoked"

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

/* A connection is on our own socket (conn.c), or on libnng (nng_conn.c). */
struct net_conn_kind {
    /* Returns NULL if there is no memory. Any other failure ends the connection. */
    struct net_conn *(*dial)(struct net_loop *l, const struct net_conn_config *config,
                             const char *server_name, const struct sockaddr *to,
                             struct net_conn_maker maker);
    bool (*is_open)(const struct net_conn *c);
    int (*send)(struct net_conn *c, struct net_frame *f);
    void (*close)(struct net_conn *c, const char *cause);
};
extern const struct net_conn_kind net_own_socket;

/* Stands first in a connection of either kind. */
struct net_conn_head {
    struct net_member member;
    const struct net_conn_kind *kind;
};

/* Its socket is not connected yet. server_name: the name that the server's certificate must have;
 * NULL: we are the server. Returns NULL if there is no memory. */
struct net_conn *net_conn_new(struct net_loop *l, const struct net_conn_config *config,
                              const char *server_name, struct net_conn_maker maker);
/* Begins the TLS handshake. A failure ends the connection. *from is the other side's address. */
void net_conn_accept(struct net_conn *c, uv_stream_t *listener, struct sockaddr_storage *from);
/* Works on the bytes of an accepted connection's handshake: up to some milliseconds of CPU time. */
void net_conn_shake(struct net_conn *c);

bool net_conn_is_open(const struct net_conn *c);

/* Gives a socket that we dial NET_ACK_LIMIT_MS. */
void net_limit_retransmission(int fd);

#endif
