/* SPDX-License-Identifier: Apache-2.0
 * Connections on libnng, for a dialer (dialer.h) whose pattern is NET_REQ. Of the functions in
 * conn.h, only net_conn_send and net_conn_close work on them. Loop thread.
 *
 * The first connection starts libnng's six threads, and each attempt has one more while it lasts.
 * They all block every signal. After that, a child of fork() must exec before it dials, because it
 * lacks those threads. Otherwise libnng aborts it.
 */
#ifndef HOLDFAST_PROTO_NET_NNG_CONN_H
#define HOLDFAST_PROTO_NET_NNG_CONN_H

/* For TCP, TLS and the greeting together. libnng's own limit does not end a silent handshake. */
enum { NET_NNG_DIAL_LIMIT_MS = 4500 };

extern const struct net_conn_kind net_nng;

#endif
