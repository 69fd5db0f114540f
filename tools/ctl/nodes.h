/* SPDX-License-Identifier: Apache-2.0
 * The status of every node of cluster.conf, and of nodes that have joined since it was written. All
 * are asked at once.
 */
#ifndef HOLDFAST_TOOLS_CTL_NODES_H
#define HOLDFAST_TOOLS_CTL_NODES_H

#include "tools/ctl/ctl.h"

/* A node as another one sees it. The leader alone knows the last two. */
struct ctl_other {
    uint32_t id;
    int64_t silent_ms; /* how long it has not been heard; 0: it is heard */
    int64_t stuck_ms;  /* how long it has lacked entries and got none */
    bool needs_seed;   /* it lacks entries that the log no longer has */
};

struct ctl_node {
    unsigned *left;
    bool *all;
    bool reachable;
    char detail[128], role[32], build[64];
    struct proto_node_status s; /* its texts are not valid */
    /* from its facts */
    int64_t level, level_known, disk_free, disk_total;
    int64_t clock_us;              /* its own clock; 0: it did not tell */
    int64_t clock_offset_us;       /* the same less this machine's clock, when the answer came */
    int64_t usage_lag, usage_gaps; /* lag in log entries; -1: it keeps no usage */
    bool disk_short, refusing;
    /* Its worst fault (ledger/node/faults.h); "": it has none. */
    char fault[32], fault_text[PROTO_REASON_MAX + 1];
    bool fault_is_cause; /* of whatever else is wrong with it */
    char note[512];      /* facts that are text */
    struct ctl_member {
        uint32_t id;
        bool voter;
    } member[LEDGER_NODES_MAX]; /* of the cluster, as far as it knows */
    unsigned n_members;
    bool changing; /* the membership is not committed yet */
    struct ctl_other other[LEDGER_NODES_MAX];
    unsigned n_others;
    int64_t seeding; /* the node that is being seeded from this one; 0: none */
};

enum {
    CTL_HEALTH_TEXT = 300,
    CTL_STUCK_MS = 3000,
    CTL_BEHIND = 256, /* entries; under load every follower is some behind */
    CTL_CLOCKS_TEXT = 400,
    CTL_CLOCKS_APART_S = 60, /* two nodes alone decide nothing if their clocks differ by more */
    CTL_CLOCKS_REFUSED_S =
        600, /* the ledger refuses calls of edges whose clocks are behind by more */
};

/* The end of a message: how to start the node of a ledger of one, if it is down. Else "". */
const char *ctl_nodes_start_hint(const struct ctl *c, const struct ctl_node *nodes);

/* The state of a node: a word for machines, and the reason for people ("": it is ok). */
struct ctl_health {
    const char *word;
    char text[CTL_HEALTH_TEXT];
};

/* Fills nodes in the order of c->ledger.cluster. Nodes that are not in it are added there. */
int ctl_nodes_ask(struct ctl *c, struct ctl_node nodes[LEDGER_NODES_MAX], unsigned timeout_ms);
/* The leader of the highest term, if a majority follows it; NULL: there is none. */
const struct ctl_node *ctl_nodes_leader(const struct ctl_node *nodes, unsigned n);
/* The node in the leader's list of members. NULL: it is none, or there is no leader. */
const struct ctl_member *ctl_member_of(const struct ctl_node *leader, uint32_t id);
bool ctl_has_vote(const struct ctl_node *leader, uint32_t id);
/* Judges nodes[i], whose id is `id`. leader: what ctl_nodes_leader() returned. */
void ctl_node_health(const struct ctl_node *nodes, unsigned n, unsigned i, uint32_t id,
                     const struct ctl_node *leader, struct ctl_health *out);
/* Whether the nodes' clocks agree, and the ledger's time is not ahead of them. If not, text says
 * what is wrong and what to do. */
bool ctl_clocks_well(const struct ctl_node *nodes, unsigned n, char text[CTL_CLOCKS_TEXT]);

#endif
