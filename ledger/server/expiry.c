/* SPDX-License-Identifier: Apache-2.0
 * Warns of certificates that expire soon: the node's own, and those of its clients. Loop thread.
 *
 * A connection outlives a renewal, so only recent handshakes count. An edge whose certificate
 * expires soon makes one every NET_EXPIRY_LOOK_MS.
 */
#include "ledger/server/server_state.h"

#include "proto/base/clock.h"
#include "proto/net/client_cert.h"
#include "proto/net/conn.h"
#include "proto/net/keyring.h"

#include <stdio.h>

enum { CLIENT_KEPT_MS = 2 * NET_EXPIRY_LOOK_MS };

void server_expiry_on_client(void *ctx, const struct net_conn *conn)
{
    struct server *s = ctx;
    struct net_expiry e = {0};
    char whose[NET_EXPIRY_TEXT], edge[NET_EXPIRY_EDGE_MAX + 1];
    const uint64_t now_ms = base_mono_ms();
    (void)snprintf(whose, sizeof whose, "the edge or tool at %s", net_conn_peer(conn));
    net_conn_edge_name(conn, edge, sizeof edge);
    net_expiry_note_edge(&e, net_conn_peer_dates(conn), whose, edge);
    if (e.ends_s == 0 || (now_ms < s->expiry.client_until_ms && s->expiry.client.ends_s < e.ends_s))
        return;
    s->expiry.client = e;
    s->expiry.client_until_ms = now_ms + CLIENT_KEPT_MS;
}

struct net_expiry server_expiry(void *ctx)
{
    struct server *s = ctx;
    struct net_expiry e = {0};
    char whose[32];
    (void)snprintf(whose, sizeof whose, "node %u", (unsigned)s->node.config->id);
    net_expiry_note(&e, net_keyring_dates(s->certificates.peer.ring), whose);
    net_expiry_note(&e, net_keyring_dates(s->certificates.client.ring), whose);
    if (base_mono_ms() < s->expiry.client_until_ms)
        net_expiry_merge(&e, &s->expiry.client);
    return e;
}

void server_expiry_turn(struct server *s)
{
    const uint64_t now_ms = s->node.view.now.mono_ms;
    if (now_ms < s->expiry.look_ms)
        return;
    s->expiry.look_ms = now_ms + NET_EXPIRY_LOOK_MS;
    const struct net_expiry e = server_expiry(s);
    net_expiry_log(&e, &s->expiry.log_ms);
}
