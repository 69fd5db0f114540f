/* SPDX-License-Identifier: Apache-2.0
 * Verifies a node's log, as step 1 of a migration (migrate.h). The old release's state machine
 * replays the log, and its chain hashes are compared with those that the node and the leaders have
 * recorded.
 */
#ifndef HOLDFAST_LEDGER_MIGRATE_PROVE_H
#define HOLDFAST_LEDGER_MIGRATE_PROVE_H

#include "ledger/copy/migrated.h"
#include "ledger/migrate/migrate.h"
#include "ledger/migrate/old_machine.h"

struct proof {
    const struct migrate_config *config;
    struct whole_log log;
    const char *scratch;
    /* This is the node's state in the old format. It is NULL if the command `rebuild` has deleted
     * that state. */
    struct state_store *state;
    struct state_meta meta; /* This is the log position of the node's state. */
    /* This is the index of the last old entry. prove() lowers it if config->drop_new_entries
     * discards entries. */
    uint64_t last;

    /* prove() sets the next two fields. The caller must close the machine, even after a failure. */
    struct old_machine machine; /* The old state machine has finished at entry `last`. */
    struct log_conf conf;       /* This is the cluster's membership at entry `last`. */

    /* The remaining fields are private to prove.c. `term` is the Raft term in which the replayed
     * and the recorded hashes began to differ, or the newest term if they agree. term_first is that
     * term's first entry with commands. `change` is that term's first entry that changes the
     * ledger's data. */
    uint64_t term, term_first, change;
    unsigned change_kind;
    struct store_why *why;
};

__attribute__((warn_unused_result)) int prove(struct proof *p, struct store_why *why);

#endif
