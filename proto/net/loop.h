/* SPDX-License-Identifier: Apache-2.0
 * What the connections of one libuv loop share. Bytes that one round of the loop sends go out
 * together before it waits: fewer TLS records, fewer writes. Everything in proto/net belongs to its
 * loop's thread, except threads and the loading of TLS files.
 */
#ifndef HOLDFAST_PROTO_NET_LOOP_H
#define HOLDFAST_PROTO_NET_LOOP_H

#include <uv.h>

struct net_loop;

/* 0 or -ENOMEM. uv must live until `closed` is called. */
__attribute__((warn_unused_result)) int net_loop_new(struct net_loop **out, uv_loop_t *uv);
/* Closes all listeners, dialers and connections. Connections that were open still get on_closed.
 * `closed` may be NULL. The loop calls it when the last handle is closed and the net_loop is
 * freed. */
void net_loop_close(struct net_loop *l, void (*closed)(void *ctx), void *ctx);
uv_loop_t *net_loop_uv(struct net_loop *l);

#endif
