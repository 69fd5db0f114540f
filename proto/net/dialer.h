/* SPDX-License-Identifier: Apache-2.0
 * Keeps one connection to a server: dials until it is open, and again whenever it is lost. Loop
 * thread.
 *
 *   waiting -> resolving -> dialling -> open
 *      ^-----------'-----------'---------'      pause: NET_REDIAL_MIN_MS, doubled up to _MAX_MS
 *
 * A server may have two addresses: the configured one, and the one that it announces. Either may
 * drop all packets, so both are dialled, and the first finished handshake wins (as in RFC 8305). The
 * configured address has a head start, unless net_dialer_redial has just given it up.
 */
#ifndef HOLDFAST_PROTO_NET_DIALER_H
#define HOLDFAST_PROTO_NET_DIALER_H

#include "proto/net/conn.h"

enum { NET_REDIAL_MIN_MS = 20, NET_REDIAL_MAX_MS = 400, NET_HEAD_START_MS = 100 };

struct net_dialer;

struct net_dialer_config {
    struct net_conn_config conn; /* its calls get every connection that opens */
    const char *address;         /* "host:port"; copied */
    const char *server_name;     /* that the server's certificate must have; copied */
    /* &net_nng (nng_conn.h), or NULL for our own sockets, which nodes use among themselves. */
    const struct net_conn_kind *kind;
};

/* 0, -EINVAL (the address, no name) or -ENOMEM, with the cause in `error`. The dialer is valid
 * until its loop has closed. */
__attribute__((warn_unused_result)) int net_dialer_new(struct net_dialer **out, struct net_loop *l,
                                                       const struct net_dialer_config *config,
                                                       char error[256]);
/* Ends the connection or the attempt, and dials again at once. If it was open, on_closed is called
 * later, from the loop. */
void net_dialer_redial(struct net_dialer *d);
/* Dials another server from now on, and ends the connection to the old one. Codes as of
 * net_dialer_new; after a failure nothing has changed. */
__attribute__((warn_unused_result)) int net_dialer_move(struct net_dialer *d, const char *address,
                                                        const char *server_name, char error[256]);
/* Sets the announced address. An empty or malformed one, or the configured one, means none. Only a
 * connection to the formerly announced address ends. */
void net_dialer_announce(struct net_dialer *d, const char *address);
/* The address of the open connection. Without one, the announced address, or else the configured. */
const char *net_dialer_address(const struct net_dialer *d);
struct net_conn *net_dialer_conn(struct net_dialer *d); /* NULL: not open */
/* Whether the server has this address (its port aside), as far as was resolved. */
bool net_dialer_dials(const struct net_dialer *d, const struct sockaddr *address);
/* Why the last connection or attempt ended; "" before the first has. */
const char *net_dialer_cause(const struct net_dialer *d);

#endif
