/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/server/claims.h"

#include "ledger/server/server_state.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/net/blocking_client.h"

#include <string.h>

#define ANOTHER_MAJORITY "it belongs to another majority: stop the copy"

/* ---- the log's members ---- */

/* Returns the address of a member in the newest configuration, or NULL for any other node. */
static const char *logged_address(const struct view *v, uint64_t id)
{
    const struct pump_peer *peer = view_peer(v, id);
    if (peer)
        return peer->address;
    if (id == v->self && v->membership != VIEW_OUTSIDE)
        return v->address;
    return NULL;
}

static bool moves_a_majority(const struct server *s, const struct roster *theirs)
{
    const struct view *v = &s->node.view;
    const struct roster *ours = &s->node.addresses.roster;
    unsigned members = v->n, moved = 0;
    if (v->membership != VIEW_OUTSIDE)
        members++;
    for (const struct roster_row *row = ours->row; row < ours->row + ours->n; row++)
        if (row->claim.since > 0 && logged_address(v, row->claim.id) &&
            roster_has_moved(theirs, &row->claim))
            moved++;
    return moved > members / 2;
}

/* No two members may have one address in the log. A member that has left this address without the
 * log, as when all machines moved, gets its present one first. */
static void propose(struct server *s, const struct roster_claim *claim)
{
    const struct roster *ours = &s->node.addresses.roster;
    const struct roster_claim *first = claim;
    for (const struct roster_row *row = ours->row; row < ours->row + ours->n; row++) {
        const char *logged = logged_address(&s->node.view, row->claim.id);
        if (row->claim.since > 0 && logged && strcmp(logged, claim->peer) == 0)
            first = &row->claim;
    }
    members_move(&s->node.members, &s->node.view, first->id, first->peer);
}

/* A node that is no member needs no commit: `cluster add` will commit its address. */
static bool is_agreed(const struct server *s, const struct roster_claim *claim)
{
    const struct view *v = &s->node.view;
    const char *logged = logged_address(v, claim->id);
    if (!logged || s->gossip.claims.is_moving)
        return true;
    return !v->changing && strcmp(logged, claim->peer) == 0;
}

/* ---- strangers ---- */

static struct claims_stranger *meet(struct claims *c, uint64_t process, uint64_t now_ms)
{
    struct claims_stranger *place = c->stranger;
    for (struct claims_stranger *at = place; at < c->stranger + CLAIMS_STRANGERS_MAX; at++) {
        if (at->process == process) {
            at->last_ms = now_ms;
            return at;
        }
        if (at->last_ms < place->last_ms)
            place = at;
    }
    *place = (struct claims_stranger){.process = process, .first_ms = now_ms, .last_ms = now_ms};
    return place;
}

static bool is_new(const struct server *s, const struct roster_claim *claim)
{
    return claim->since > roster_find(&s->node.addresses.roster, claim->id)->claim.since;
}

/* Returns whether the roster moves a node that still answers. It also finds out about a copy. */
static bool moves_a_running_node(struct server *s, const struct roster *theirs,
                                 struct claims_stranger *stranger)
{
    bool runs = false;
    for (const struct roster_row *row = theirs->row; row < theirs->row + theirs->n; row++) {
        if (!is_new(s, &row->claim))
            continue;
        const uint64_t answered_ms = peers_answered_ms(s->peers, row->claim.id);
        if (row->claim.id == s->node.view.self || answered_ms >= stranger->first_ms)
            stranger->is_copy = true;
        if (answered_ms > 0 && answered_ms + CLAIMS_SILENT_MS > stranger->last_ms)
            runs = true;
    }
    return runs;
}

/* Returns the first claim that waits for a commit, or NULL. */
static const struct roster_claim *first_open(const struct server *s, const struct roster *theirs)
{
    for (const struct roster_row *row = theirs->row; row < theirs->row + theirs->n; row++)
        if (is_new(s, &row->claim) && !is_agreed(s, &row->claim))
            return &row->claim;
    return NULL;
}

static void log_refusal(const struct gossip_message *m, const char *why)
{
    base_log_seldom(BASE_LOG_WARN, "a claim to an address is refused", why,
                    BASE_I("node", m->sender.id), BASE_S("address", m->sender.peer), NULL);
}

/* Returns why the stranger is not believed, or NULL. */
static const char *judge(struct server *s, const struct roster *theirs,
                         struct claims_stranger *stranger)
{
    const bool runs = moves_a_running_node(s, theirs, stranger);
    if (runs && !stranger->is_copy)
        s->gossip.has_news = true; /* The peers are asked at once, and an answer decides. */
    if (runs || stranger->is_copy)
        return "it has run beside a node that it would replace: stop the copy";
    if (moves_a_majority(s, theirs))
        return ANOTHER_MAJORITY;
    const struct roster_claim *open = first_open(s, theirs);
    if (!open)
        return NULL;
    propose(s, open);
    return "no majority has committed it. If that node has really moved, put its address into this "
           "node's cluster.conf, and restart this node";
}

bool claims_believe_caller(struct server *s, const struct gossip_message *m)
{
    if (peers_has_process(s->peers, m->process))
        return claims_believe_answer(s, m);
    /* A member that claims no new address is believed when it answers at the old one. */
    const struct roster_claim *known = &roster_find(&s->node.addresses.roster, m->sender.id)->claim;
    if (logged_address(&s->node.view, m->sender.id) && !roster_has_moved(&m->roster, known))
        return false;
    struct claims_stranger *stranger = meet(&s->gossip.claims, m->process, base_mono_ms());
    const char *why = judge(s, &m->roster, stranger);
    /* A real move is refused for a moment, too. */
    if (why && stranger->last_ms >= stranger->first_ms + CLAIMS_SILENT_MS)
        log_refusal(m, why);
    return !why;
}

/* A copy may have got an address that a node had before, and that cluster.conf still names. */
bool claims_believe_answer(const struct server *s, const struct gossip_message *m)
{
    if (s->node.view.leader == 0 || !moves_a_majority(s, &m->roster))
        return true;
    log_refusal(m, ANOTHER_MAJORITY);
    return false;
}

/* ---- this node's own claim ---- */

/* The certificate of whoever answers proves the node, and the answer proves the cluster. */
bool claims_original_runs(const struct server *s, const struct roster_claim *last)
{
    const struct node_config *c = s->node.config;
    const struct net_blocking_client_config config = {
        .address = last->peer,
        .server_name = c->self->peer_name,
        .tls = {.ca_file = c->peer_ca, .cert_file = c->peer_cert, .revoked = s->revoked},
        .pattern = NET_PAIR,
        .frame_max = PUMP_MESSAGE_TAKE_MAX};
    struct gossip_message m = {.cluster = c->cluster.uuid};
    struct net_blocking_client *client;
    char error[256];
    if (net_blocking_client_new(&client, &config, error) != 0)
        return false;
    struct net_frame *request = gossip_encode(&m), *reply = NULL;
    const bool runs =
        request && net_blocking_client_ask(client, request, GOSSIP_EVERY_MS, &reply, error) == 0 &&
        gossip_decode(reply->bytes, reply->len, &m) && m.sender.id == c->id &&
        proto_uuid_eq(&m.cluster, &c->cluster.uuid);
    net_frame_free(reply);
    net_blocking_client_free(client);
    return runs;
}
