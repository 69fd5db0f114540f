/* SPDX-License-Identifier: Apache-2.0
 * Decides whose roster a node believes. A copy of a disk has the UUID, the certificates and the log
 * of its original, so none of those proves anything. Only the address does:
 *
 * A node is the process that answers at the address that we dial for it. Any other process is a
 * *stranger*. A stranger's roster is believed only if all of this holds:
 *   - It moves no node that still answers, and not this one.
 *   - It moves no majority of the members, because that would be another cluster.
 *   - The committed configuration has each new address. The leader proposes that.
 *
 * When all machines move, no majority can commit anything. So a node that has just moved itself
 * does without the last condition, until it knows a leader. Loop thread.
 */
#ifndef HOLDFAST_LEDGER_SERVER_CLAIMS_H
#define HOLDFAST_LEDGER_SERVER_CLAIMS_H

#include "proto/client/gossip.h"

enum {
    CLAIMS_STRANGERS_MAX = 16, /* A further one takes the place of the longest-silent one. */
    CLAIMS_SILENT_MS = 3000,   /* A node that has not answered for so long may be moved. */
};

struct claims {
    bool is_moving; /* This node has started at a new address, and has known no leader since. */
    struct claims_stranger {
        uint64_t process, first_ms, last_ms;
        bool is_copy; /* It has run beside a node that it would move. That is final. */
    } stranger[CLAIMS_STRANGERS_MAX];
};

struct server;

/* Returns whether to believe the roster of a process that has dialled us. */
bool claims_believe_caller(struct server *s, const struct gossip_message *m);
/* Returns whether to believe the roster of a process that we have dialled. */
bool claims_believe_answer(const struct server *s, const struct gossip_message *m);
/* Returns whether this node still runs at the address of its last start. It blocks for up to
 * GOSSIP_EVERY_MS, and is called before the node opens its ports. */
bool claims_original_runs(const struct server *s, const struct roster_claim *last);

#endif
