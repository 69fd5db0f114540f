/* SPDX-License-Identifier: Apache-2.0
 * Notes the edges that the client port refuses (proto/message/refused_edges.h). Loop thread.
 */
#include "ledger/server/server_state.h"

#include "proto/base/clock.h"
#include "proto/net/client_cert.h"
#include "proto/net/conn.h"

#include <stdio.h>
#include <string.h>

void server_refused_on_client(void *ctx, const struct net_conn *conn, enum refused_cause cause)
{
    struct server *s = ctx;
    struct refused_edge edge = {
        .cause = cause, .since_us = base_wall_us(), .tried_ms = base_mono_ms()};
    net_conn_edge_name(conn, edge.name, sizeof edge.name);
    if (edge.name[0] == '\0') /* A tool tells its own user. */
        return;
    const char *peer = net_conn_peer(conn);
    (void)snprintf(edge.address, sizeof edge.address, "%.*s", (int)(strrchr(peer, ':') - peer),
                   peer);
    refused_edges_age(&s->refused, edge.tried_ms);
    refused_edges_add(&s->refused, &edge);
}

const struct refused_edges *server_refused_edges(void *ctx)
{
    struct server *s = ctx;
    refused_edges_age(&s->refused, base_mono_ms());
    return &s->refused;
}
