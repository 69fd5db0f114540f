/* SPDX-License-Identifier: Apache-2.0
 * Connects the node to the edges' reports, and to the list of what needs attention. Loop thread.
 */
#include "ledger/server/server_state.h"

#include "proto/base/clock.h"
#include "proto/net/service.h"

#include <string.h>

static struct watch_now now_of(const struct view *v)
{
    return (struct watch_now){.mono_ms = v->now.mono_ms,
                              .wall_us = v->now.wall_us,
                              .leads = v->role == PUMP_LEADER,
                              .leader_ms = v->leader_ms};
}

void server_attention_query(void *ctx, const struct proto_query *q, struct proto_writer *answer)
{
    struct server *s = ctx;
    const struct watch_now now = now_of(&s->node.view);
    if (!now.leads && q->head.kind == PROTO_QUERY_edges && q->report.n > 0)
        server_risks_on_report(s, q->report);
    watch_answer(&s->watch, s->node.machine, &now, q, answer);
}

bool server_attention_refuses_strict(void *ctx, char reason[PROTO_REASON_MAX])
{
    struct server *s = ctx;
    const struct watch_now now = now_of(&s->node.view);
    return watch_refuses_strict(&s->watch, &now, reason);
}

/* An edge that is too old to report shows itself when it asks for the version of the prices. Unlike
 * a tool, it sends no credential with that query. */
void server_attention_on_request(struct server *s, const struct request *r)
{
    struct proto_query q;
    if (r->version >= PROTO_LEVEL_ATTENTION || r->kind != PROTO_REQUEST_QUERY ||
        !proto_query_get(r->query.p, r->query.n, &q, NULL) || q.head.kind != PROTO_QUERY_totals ||
        !proto_hash_none(&q.head.cred))
        return;
    const char *peer = net_service_peer(r->frame);
    const char *port = strrchr(peer, ':');
    if (port != NULL)
        old_edges_note(&s->watch.old_edges, (struct proto_str){peer, (uint32_t)(port - peer)},
                       base_mono_ms());
}

void server_attention_turn(struct server *s)
{
    if (s->node.failed || s->node.view.now.mono_ms < s->watch.next_ms)
        return;
    const struct watch_now now = now_of(&s->node.view);
    watch_refresh(&s->watch, s->node.machine, &now);
    if (!now.leads)
        return;
    struct proto_command note = {.head.kind = PROTO_CMD_setting_note};
    if (lone_settings_next_note(&s->watch.reports, s->node.machine, &note.body.setting_note))
        node_propose_own(&s->node, &note);
}
