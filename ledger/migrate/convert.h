/* SPDX-License-Identifier: Apache-2.0
 * Converts the records of the old release b675346 to the current format. The output depends only on
 * struct convert_input. A migrated log stores the digest of this output, and holdfast-replay
 * recomputes it. So the output must never change, whatever later feature levels add. A test checks
 * that.
 */
#ifndef HOLDFAST_LEDGER_MIGRATE_CONVERT_H
#define HOLDFAST_LEDGER_MIGRATE_CONVERT_H

#include "ledger/core/migration.h"
#include "ledger/store/state_store.h"

struct convert_input {
    /* The old records are read from the store of the old state machine (old_machine.h). */
    struct state_reader *old;
    int64_t clock_us;          /* This is the ledger's clock after the last old entry. */
    struct proto_uuid cluster; /* This is the UUID of the cluster that is migrated. */
    /* If true, the old records come from a node's checkpoint, not from a replay of the whole
     * log. */
    bool from_state;
};

/* This callback receives each converted record, encoded as an item of a log entry
 * (ledger/core/migration.h). It returns 0, or a negative code to abort the conversion. */
typedef int convert_visit(void *ctx, struct proto_str item);

/* Converts all records, passes each to `visit` (which may be NULL), and fills in *head. Returns
 * -EUCLEAN if an old record is damaged. It needs about 100 bytes of memory for each API key that
 * was used, and for each name that a wildcard (`*`) budget counts. */
__attribute__((warn_unused_result)) int convert(const struct convert_input *in,
                                                convert_visit *visit, void *ctx,
                                                struct core_migration_head *head,
                                                struct store_why *why);

#endif
