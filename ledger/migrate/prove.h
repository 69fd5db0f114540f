/* SPDX-License-Identifier: Apache-2.0
 * Verifies a node's log, as step 1 of the migration from an old release (migrate.h). The old
 * release's state machine replays the log, and computes a running hash of it. The results are
 * compared with the hashes that the node has saved, and with those that Raft leaders have written
 * into the log.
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
    /* This store holds the node's records (orgs, budgets and so on) in the old format. It is NULL
     * if the command `rebuild` has deleted them. */
    struct state_store *state;
    /* This says up to which log entry `state` is up to date. */
    struct state_meta meta;
    /* This is the index of the last log entry to migrate. prove() lowers it if entries are
     * discarded because of config->drop_new_entries. */
    uint64_t last;

    /* prove() sets `machine` and `conf`. The caller must close `machine`, even after a failure. */
    /* This is the old release's state machine, after it has applied all entries up to `last`. */
    struct old_machine machine;
    /* This lists the cluster's nodes as of entry `last`. */
    struct log_conf conf;

    /* The remaining fields are private to prove.c.
     *  - `term` is the Raft term in which the replayed and the recorded hashes began to differ. If
     *    the hashes agree, it is the newest term.
     *  - `term_first` is the index of the first entry in `term` that has commands.
     *  - `change` is the index of the first entry in `term` that changes the ledger's data. */
    uint64_t term, term_first, change;
    unsigned change_kind;
    struct store_why *why;
};

__attribute__((warn_unused_result)) int prove(struct proof *p, struct store_why *why);

#endif
