/* SPDX-License-Identifier: Apache-2.0
 * A *survey* asks all nodes for their status at once, and judges each by all the answers.
 * holdfastctl and the edges use it, on the thread of their ledger client.
 */
#ifndef HOLDFAST_PROTO_STATUS_SURVEY_H
#define HOLDFAST_PROTO_STATUS_SURVEY_H

#include "proto/client/client.h"
#include "proto/message/attention.h"
#include "proto/message/daily.h"
#include "proto/message/refused_edges.h"
#include "proto/message/restores.h"
#include "proto/message/risks.h"
#include "proto/net/expiry.h"
#include "proto/status/survey_history.h"

struct survey {
    unsigned left; /* nodes that have yet to answer or time out */
    bool done;
    /* The caller may set it after survey_begin, unless the survey is done. It may free *s. */
    void (*on_done)(struct survey *s);
};

/* A node as another one sees it. The leader alone knows the last two. */
struct survey_other {
    uint32_t id;
    int64_t silent_ms;  /* how long it has not been heard; 0: it is heard */
    int64_t stuck_ms;   /* how long it has lacked entries and got none */
    bool disk_was_slow; /* it said so before it fell silent */
    bool needs_seed;    /* it lacks entries that the log no longer has */
};

struct survey_node {
    struct survey *survey;
    uint32_t id;
    char address[PROTO_NAME_MAX + 1]; /* It is empty if the node has been removed. */
    bool reachable;
    bool is_foreign; /* A node of another cluster answers at the address. */
    char detail[128], role[32], build[64];
    struct proto_node_status s; /* its texts are not valid */
    /* from its facts */
    int64_t level, level_known, disk_free, disk_total;
    int64_t clock_us;              /* its own clock; 0: it did not tell */
    int64_t clock_offset_us;       /* the same less this machine's clock, when the answer came */
    int64_t usage_lag, usage_gaps; /* lag in log entries; -1: it keeps no usage */
    bool disk_short, disk_fills, refusing;
    struct net_expiry expiry;
    struct refused_edges refused;
    struct daily_facts daily;
    struct survey_log log;
    struct restore_facts restores;
    struct risk_facts risks;
    /* Its worst fault (ledger/node/faults.h); "": it has none. */
    char fault[32], fault_text[PROTO_REASON_MAX + 1];
    bool fault_is_cause; /* of whatever else is wrong with it */
    char note[512];      /* facts that are text */
    struct survey_member {
        uint32_t id;
        bool voter;
    } member[LEDGER_NODES_MAX]; /* of the cluster, as far as it knows */
    unsigned n_members;
    bool changing; /* the membership is not committed yet */
    struct survey_other other[LEDGER_NODES_MAX];
    unsigned n_others;
    int64_t seeding; /* the node that is being seeded from this one; 0: none */
};

enum {
    SURVEY_HEALTH_TEXT = 300,
    SURVEY_STUCK_MS = 3000,
    SURVEY_BEHIND = 256, /* entries; under load every follower is some behind */
    SURVEY_CLOCKS_TEXT = 400,
    SURVEY_CLOCKS_APART_S = 60, /* two nodes alone decide nothing if their clocks differ by more */
    SURVEY_CLOCKS_REFUSED_S =
        600, /* the ledger refuses calls of edges whose clocks are behind by more */
};

/* The state of a node: a word for machines, and the reason for people ("": it is ok). */
struct survey_health {
    const char *word;
    char text[SURVEY_HEALTH_TEXT];
};

/* Asks the nodes, whose ids the caller has set. They and *s must stay valid until s->done. */
void survey_begin(struct survey *s, struct ledger_client *client, struct survey_node *nodes,
                  unsigned n, unsigned timeout_ms);
/* The leader of the highest term, if a majority follows it; NULL: there is none. */
const struct survey_node *survey_leader(const struct survey_node *nodes, unsigned n);
/* The node in the leader's list of members. NULL: it is none, or there is no leader. */
const struct survey_member *survey_member_of(const struct survey_node *leader, uint32_t id);
bool survey_has_vote(const struct survey_node *leader, uint32_t id);
/* Judges nodes[i], whose id is `id`. leader: what survey_leader() returned. */
void survey_judge(const struct survey_node *nodes, unsigned n, unsigned i, uint32_t id,
                  const struct survey_node *leader, struct survey_health *out);
/* Whether the nodes' clocks agree, and the ledger's time is not ahead of them. If not, text says
 * what is wrong and what to do. */
bool survey_clocks_well(const struct survey_node *nodes, unsigned n, char text[SURVEY_CLOCKS_TEXT]);

/* A node outside the cluster may be so on purpose: it joins later, or has been removed. */
bool survey_is_well(const struct survey_health *h);
/* Returns what stands between "node 1" and the state's word in a sentence. */
const char *survey_verb(const struct survey_health *h);
/* Adds the lines about nodes, clocks, disks, risks and the certificates that the nodes see. */
void survey_lines(struct attention_list *list, const struct survey_node *nodes, unsigned n);
/* Returns the edges that any of the nodes refuses. */
struct refused_edges survey_refused_edges(const struct survey_node *nodes, unsigned n);
/* Adds the line about a certificate, if it needs a warning. */
void survey_expiry_line(struct attention_list *list, const struct net_expiry *e);

#endif
