/* SPDX-License-Identifier: Apache-2.0
 * Private to proto/net: our BearSSL session (session.h) as the TLS engine of libnng, for dialers.
 *
 * A link is the session of one connection. The loop thread and libnng's threads share it. libnng
 * frees its side at any later time, so net_link_close ends the session at once. After that, nothing
 * reads the keys or the list of revoked keys.
 */
#ifndef HOLDFAST_PROTO_NET_NNG_ENGINE_H
#define HOLDFAST_PROTO_NET_NNG_ENGINE_H

#include "proto/net/tls.h"

#include <nng/nng.h>
#include <stdbool.h>

struct net_link;

/* Call it once, before the first dialer is made. Returns libnng's code. */
int net_engine_register(void);

/* Gives the dialer a session for one handshake. A second handshake fails. NULL: no memory. */
struct net_link *net_link_new(nng_dialer dialer, const struct net_tls *tls,
                              const char *server_name);
/* From now on, each call of libnng to the engine fails. Returns whether libnng is waiting for the
 * other side to send or read: only then may it never make such a call. */
bool net_link_close(struct net_link *l);

bool net_link_has_begun(struct net_link *l); /* TCP has connected. */
bool net_link_revoked(struct net_link *l);   /* only after the handshake */
/* Why TLS has ended the connection, as static text. NULL: it has not. */
const char *net_link_cause(struct net_link *l);

#endif
