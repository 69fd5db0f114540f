/* SPDX-License-Identifier: Apache-2.0
 * The cluster as this node sees it: where it stands itself, and one record for every other node.
 * node.c refreshes the view after each event of consensus; nobody else writes to it. What a node
 * decides about the others (members, handover, divergence, clock_guard, disk_space, progress, trim)
 * is a function of the view.
 */
#ifndef HOLDFAST_LEDGER_NODE_VIEW_H
#define HOLDFAST_LEDGER_NODE_VIEW_H

#include "ledger/raft/pump.h"

enum { VIEW_SILENT_MS = 2000 /* a node that was not heard for longer counts as unreachable */ };

struct view {
    struct pump_now now; /* of the event being handled */
    /* This node: */
    uint64_t self; /* its id */
    enum { VIEW_OUTSIDE, VIEW_JOINING, VIEW_VOTER } membership;
    char address[PUMP_ADDRESS_MAX]; /* where others reach it */
    /* As consensus reported last: */
    enum pump_role role;
    uint64_t term, leader; /* leader 0: unknown */
    uint64_t role_ms;      /* since when this node has its role */
    uint64_t leader_ms;    /* when this node became the leader */
    uint64_t stood_ms;     /* its first candidacy since it last knew a leader; 0: none */
    bool leads_firmly;     /* an entry of this leadership is applied, and so all before it */
    uint64_t transferee;   /* leadership is being given to this node; 0: to none */
    /* Its log: */
    uint64_t first, last, stored, commit, applied;
    uint64_t conf; /* index of the newest configuration of the cluster ... */
    bool changing; /* ... which is not committed and applied yet */
    /* All other nodes of that configuration: */
    struct pump_peer peer[PUMP_SERVERS_MAX];
    unsigned n;
};

/* Everything but now, role, term, leader, role_ms, leader_ms and stood_ms. */
void view_refresh(struct view *v, const struct pump *pump);

/* NULL: not in the configuration, or this node itself. */
const struct pump_peer *view_peer(const struct view *v, uint64_t id);
/* Whether a message of the node was taken in the last `ms`. */
bool view_heard(const struct view *v, const struct pump_peer *p, uint64_t ms);
/* Whether the last message of the node said that its disk is slow or hangs. */
bool view_disk_is_slow(const struct pump_peer *p);
/* Nodes with a vote, without this one. */
unsigned view_other_voters(const struct view *v);

#endif
