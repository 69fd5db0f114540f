/* SPDX-License-Identifier: Apache-2.0
 * Private to proto/net: a raw REQ socket of libnng that makes one connection. It passes frames
 * between one loop thread, which calls all these functions, and libnng's threads.
 *
 * Completion: whenever there is news, libnng's threads signal `wake`, until net_socket_close has
 * returned. They call nothing else of the owner.
 */
#ifndef HOLDFAST_PROTO_NET_NNG_SOCKET_H
#define HOLDFAST_PROTO_NET_NNG_SOCKET_H

#include "proto/net/conn.h"

/* libnng does not tell why an open connection has ended. */
#define NET_SOCKET_ENDED "closed by the other side, timed out, or dropped after an invalid reply"

struct net_socket;

struct net_socket_news {
    bool has_connected;        /* TCP, TLS and the greeting are done. It stays true. */
    struct net_frame *replies; /* oldest first, linked by `to`; the caller frees them */
    const char *end;           /* why the connection or the attempt has ended; NULL: it has not */
};

/* NULL: no memory, descriptor or thread is left. */
struct net_socket *net_socket_dial(const struct net_conn_config *config, const char *server_name,
                                   const struct sockaddr *to, uv_async_t *wake);
/* Drops the frames that wait, in both directions. It does not wait for the other side. */
void net_socket_close(struct net_socket *s);

struct net_socket_news net_socket_take(struct net_socket *s);
/* TCP has connected, so the TLS handshake has begun. */
bool net_socket_has_begun(struct net_socket *s);

/* The next three only after has_connected. */

/* Takes the frame if it returns 0. Otherwise -ENOBUFS. */
__attribute__((warn_unused_result)) int net_socket_send(struct net_socket *s, struct net_frame *f);
bool net_socket_is_revoked(struct net_socket *s);
/* libnng misses the end of a connection that comes right behind a message, and then gives no news.
 * This asks the kernel. */
bool net_socket_is_gone(struct net_socket *s);

#endif
