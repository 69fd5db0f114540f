/* SPDX-License-Identifier: Apache-2.0
 * Converts the ledger's stored records (orgs, budgets, holds and so on) from the format of the old
 * release (git commit b675346) to the current format. This is step 2 of a migration (migrate.h).
 *
 * The output depends only on struct convert_input. A migrated log stores the digest of this output,
 * and the tool holdfast-replay repeats the conversion to verify the digest. So later releases must
 * produce exactly the same output. A test checks that.
 */
#ifndef HOLDFAST_LEDGER_MIGRATE_CONVERT_H
#define HOLDFAST_LEDGER_MIGRATE_CONVERT_H

#include "ledger/core/migration.h"
#include "ledger/store/state_store.h"

struct convert_input {
    /* The old records are read from the store of the old state machine (old_machine.h). */
    struct state_reader *old;
    /* This is the ledger's clock after the last log entry that the old release wrote. */
    int64_t clock_us;
    struct proto_uuid cluster; /* This is the UUID of the cluster that is migrated. */
    /* If true, the old records come from a node's checkpoint, not from a replay of the whole
     * log. */
    bool from_state;
};

/* This callback receives each converted record, encoded as an item of a log entry
 * (ledger/core/migration.h). It returns 0, or a negative code to abort the conversion. */
typedef int convert_visit(void *ctx, struct proto_str item);

/* Converts all records, and passes each to `visit` (which may be NULL). Fills in *head, including
 * the count and the digest of the records. Returns -EUCLEAN if an old record is damaged.
 *
 * The conversion needs about 100 bytes of memory for each API key that was used. A wildcard (`*`)
 * budget counts spending separately for each customer, agent or similar name. Each such name also
 * needs about 100 bytes. */
__attribute__((warn_unused_result)) int convert(const struct convert_input *in,
                                                convert_visit *visit, void *ctx,
                                                struct core_migration_head *head,
                                                struct store_why *why);

#endif
