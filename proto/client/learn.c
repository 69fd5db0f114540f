/* SPDX-License-Identifier: Apache-2.0
 * Nodes that have joined, moved or left since our configuration was written. The roster tells of them
 * (gossip.h). So does a reply that names a leader, and the status of a node.
 *
 * A wrong answer costs a place among the learned nodes at most. The configured ones stay, and so
 * does a node that is connected: its certificate has proved its name.
 */
#include "proto/base/log.h"
#include "proto/client/client_state.h"
#include "proto/client/gossip.h"

#include <stdio.h>

static bool is_in_use(const struct ledger_client *c, unsigned node)
{
    if (ledger_channel_connected(c->channel, node))
        return true;
    for (unsigned i = 0; i < LEDGER_SLOTS_MAX; i++)
        if (c->attempt[i].busy && c->attempt[i].node == node)
            return true;
    for (const struct ledger_item *item = c->others.first; item; item = item->next)
        if (item->kind == LEDGER_STATUS && item->node == node)
            return true;
    return false;
}

/* Where a node that is not known may stand; -1: nowhere. */
static int free_place(const struct ledger_client *c)
{
    if (c->n_nodes < LEDGER_NODES_MAX)
        return (int)c->n_nodes;
    for (unsigned i = 0; i < c->n_nodes; i++)
        if (c->removed[i] && !is_in_use(c, i))
            return (int)i;
    for (unsigned i = c->n_configured; i < c->n_nodes; i++)
        if (!is_in_use(c, i))
            return (int)i;
    return -1;
}

/* The place for what was told; -1: it changes nothing. */
static int place_of(const struct ledger_client *c, uint32_t id, struct proto_str address)
{
    int node = ledger_node_of(c, id);
    if (id == 0 || address.n == 0 || address.n > PROTO_NAME_MAX)
        return -1;
    if (node < 0)
        return free_place(c);
    if (node < (int)c->n_configured || is_in_use(c, (unsigned)node) ||
        proto_str_eq(proto_str_of(c->nodes[node].address), address))
        return -1;
    return node;
}

void ledger_learn(struct ledger_client *c, uint32_t id, struct proto_str address)
{
    struct ledger_node node = {.id = id};
    char error[256];
    int at = place_of(c, id, address);
    if (at < 0)
        return;
    (void)snprintf(node.address, sizeof node.address, "%.*s", (int)address.n, address.p);
    (void)snprintf(node.server_name, sizeof node.server_name, "node-%u.ledger.holdfast",
                   (unsigned)id);
    if (ledger_channel_point(c->channel, (unsigned)at, &node, error) != 0) {
        base_log_seldom(BASE_LOG_WARN, "ledger_node_unusable", error, NULL);
        return;
    }
    if (c->leader == at)
        c->leader = -1;
    if (at == (int)c->n_nodes)
        c->n_nodes++;
    c->nodes[at] = node;
    c->removed[at] = false;
    c->roster_version = 0; /* The roster may know better. */
    base_log_seldom(BASE_LOG_INFO, "ledger_node_learned", "it is not in our cluster.conf",
                    BASE_I("node", id), BASE_S("address", node.address), NULL);
}

void ledger_learn_members(struct ledger_client *c, const struct proto_node_status *status)
{
    for (uint32_t i = 0; i < status->facts.n; i++) {
        const struct proto_fact *f = &status->facts.e[i];
        if (proto_str_eq(f->name, proto_str_of("client")) && f->number > 0 &&
            f->number <= UINT32_MAX)
            ledger_learn(c, (uint32_t)f->number, f->text);
    }
}

/* ---- the roster ---- */

/* A removed node is still dialled, so that no roster can cut us off from the configured nodes. */
static void follow_roster(struct ledger_client *c)
{
    struct gossip_message known;
    const unsigned version = gossip_version(c->gossip);
    gossip_snapshot(c->gossip, &known);
    const struct roster *roster = &known.roster;
    for (unsigned i = 0; i < c->n_nodes; i++)
        c->removed[i] = roster_is_removed(roster, c->nodes[i].id);
    for (const struct roster_row *row = roster->row; row < roster->row + roster->n; row++)
        if (row->member && ledger_node_of(c, row->claim.id) < 0)
            ledger_learn(c, row->claim.id, proto_str_of(row->claim.client));
    for (unsigned i = 0; i < c->n_nodes; i++)
        ledger_channel_announce(c->channel, i, roster_find(roster, c->nodes[i].id)->claim.client);
    c->roster_version = version;
}

void ledger_gossip(struct ledger_client *c, uint64_t now_ms)
{
    if (!c->gossip)
        return;
    if (c->roster_version != gossip_version(c->gossip))
        follow_roster(c);
    if (gossip_is_due(c->gossip, now_ms))
        ledger_channel_gossip(c->channel);
}

unsigned ledger_client_nodes(struct ledger_client *c, const struct ledger_node **out)
{
    unsigned n = 0;
    for (unsigned i = 0; i < c->n_nodes; i++) {
        if (c->removed[i])
            continue;
        struct ledger_node *node = &c->listed[n++];
        *node = c->nodes[i];
        (void)snprintf(node->address, sizeof node->address, "%s",
                       ledger_channel_address(c->channel, i));
    }
    *out = n > 0 ? c->listed : c->nodes;
    return n > 0 ? n : c->n_nodes;
}

unsigned ledger_client_informed(const struct ledger_client *c)
{
    unsigned n = 0;
    for (unsigned i = 0; i < c->n_nodes; i++)
        if (!c->removed[i] && ledger_channel_informed(c->channel, i))
            n++;
    return n;
}
