/* SPDX-License-Identifier: Apache-2.0
 * Who is in the cluster. The log's configuration entries say so, not cluster.conf. Only a leader
 * adds such an entry, and each one changes one node:
 *
 *   cluster_add --> joining (gets the log, has no vote) --it has caught up, with our chain--> voter
 *   cluster_remove --> gone
 *   members_move --> the same member at another address
 *
 * The state keeps the last accepted command (struct core_member_change). It is open until a newer
 * configuration is in the log. Whoever leads carries it out, so it survives its first leader. For
 * that, no leader may add a configuration while such a command is in its log and not applied.
 *
 * A change waits until every other voter is well: heard lately, and with our log. Then the
 * majorities of the old and the new configuration share a working node. Pure functions of the view.
 */
#ifndef HOLDFAST_LEDGER_NODE_MEMBERS_H
#define HOLDFAST_LEDGER_NODE_MEMBERS_H

#include "ledger/core/core.h"
#include "ledger/node/divergence.h"
#include "ledger/node/view.h"
#include "proto/client/cluster_conf.h"

enum { MEMBERS_JOIN_LAG = 256 /* entries that a joining node may lack when it gets its vote */ };

/* Commands cluster_add and cluster_remove that this node proposed. */
struct members {
    bool admitted;        /* one is in the entry that is being filled */
    uint64_t index, term; /* of the last entry with one */
    struct {
        uint64_t node, until_ms;
        char address[PUMP_ADDRESS_MAX];
    } move; /* of members_move */
};

/* Whether the command may be proposed now. If not, `reason` says why. */
enum proto_code members_admit(struct members *m, const struct view *v,
                              const struct cluster_conf *conf, const struct proto_command *c,
                              char reason[PROTO_REASON_MAX]);
/* An entry is about to be filled; it was submitted. */
void members_filling(struct members *m);
void members_submitted(struct members *m, uint64_t index, uint64_t term);

/* Asks this leader to give a member another address in the log. The request lapses after
 * VIEW_SILENT_MS, and no other one is taken until then. */
void members_move(struct members *m, const struct view *v, uint64_t node, const char *address);

enum members_step {
    MEMBERS_STAY,
    MEMBERS_CHANGE,    /* `member` is the next configuration */
    MEMBERS_HAND_OVER, /* this node is to be removed, and another leader has to do that */
};

/* What a leader does about the configuration of *n members now. */
enum members_step members_next(const struct members *m, const struct view *v,
                               const struct divergence *d, const struct core_machine *machine,
                               struct pump_member member[PUMP_SERVERS_MAX], unsigned *n);

#endif
