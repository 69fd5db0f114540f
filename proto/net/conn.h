/* SPDX-License-Identifier: Apache-2.0
 * One connection that carries frames over mutual TLS. Listeners and dialers make it. Loop thread.
 *
 *   connecting -> handshake -> open -> closed
 *
 * A connection ends if
 *   - a frame is longer than frame_max, or takes longer than NET_FRAME_LIMIT_MS to arrive;
 *   - the handshake takes longer than NET_HANDSHAKE_LIMIT_MS;
 *   - we have dialled it, and the other side's TCP acknowledges no data for NET_ACK_LIMIT_MS.
 * Bytes that the other side does not read wait in a queue of at most queue_max bytes. When it is
 * full, net_conn_send refuses.
 */
#ifndef HOLDFAST_PROTO_NET_CONN_H
#define HOLDFAST_PROTO_NET_CONN_H

#include "proto/net/dates.h"
#include "proto/net/frame.h"
#include "proto/net/loop.h"
#include "proto/net/tls.h"

#include <stdbool.h>

enum { NET_HANDSHAKE_LIMIT_MS = 5000, NET_ACK_LIMIT_MS = 5000, NET_FRAME_LIMIT_MS = 30000 };

struct net_conn;

struct net_conn_calls {
    void *ctx;
    /* The handshake is done. May be NULL. */
    void (*on_open)(void *ctx, struct net_conn *c);
    /* Takes the frame. */
    void (*on_frame)(void *ctx, struct net_conn *c, struct net_frame *f);
    /* The last call, and only after on_open. `cause` is valid until it returns. May be NULL. */
    void (*on_closed)(void *ctx, struct net_conn *c, const char *cause);
};

struct net_conn_config {
    const struct net_tls *tls; /* must outlive the connection */
    enum net_pattern pattern;
    size_t frame_max, queue_max;
    struct net_conn_calls calls;
};

/* Takes the frame if it returns 0. Otherwise -ENOBUFS (the queue is full) or -ENOTCONN. Never calls
 * back. */
__attribute__((warn_unused_result)) int net_conn_send(struct net_conn *c, struct net_frame *f);
/* The same for a frame in two pieces, with tag 0. The bytes stay the caller's. */
__attribute__((warn_unused_result)) int net_conn_send_parts(struct net_conn *c, const void *head,
                                                            size_t head_len, const void *body,
                                                            size_t body_len);
/* on_frame is not called until net_conn_resume. The other side has to wait. */
void net_conn_pause(struct net_conn *c);
/* May call on_frame before it returns. */
void net_conn_resume(struct net_conn *c);
/* on_closed is called later, from the loop. */
void net_conn_close(struct net_conn *c, const char *cause);
/* "address:port" of the other side. */
const char *net_conn_peer(const struct net_conn *c);
/* The validity period of the other side's certificate. The connection must be open. */
struct net_dates net_conn_peer_dates(const struct net_conn *c);
void net_conn_set_user(struct net_conn *c, void *user);
void *net_conn_user(const struct net_conn *c);

#endif
