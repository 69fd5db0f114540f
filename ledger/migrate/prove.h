/* SPDX-License-Identifier: Apache-2.0
 * Step 1 of a migration (migrate.h): an old machine executes a node's log, and is compared with
 * what the node and the leaders have noted.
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
    struct state_store *state; /* the node's; NULL: `rebuild` has deleted that of b675346 */
    struct state_meta meta;    /* where that stands */
    uint64_t last;             /* N. prove() lowers it for drop_new_entries */

    /* Set by prove(). The caller closes the machine, also after a failure. */
    struct old_machine machine; /* finished, at N */
    struct log_conf conf;       /* the members at N */

    /* Of prove.c: the first batch, and the first change of the books, of the term that is
     * disputed. Without a dispute, of the newest term. */
    uint64_t term, term_first, change;
    unsigned change_kind;
    struct store_why *why;
};

__attribute__((warn_unused_result)) int prove(struct proof *p, struct store_why *why);

#endif
