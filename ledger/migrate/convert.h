/* SPDX-License-Identifier: Apache-2.0
 * Turns the records of b675346 into those of today. A pure function of the old records and of its
 * three other inputs. Migrated logs name the digest of its output, and replay computes that again.
 * So the output must never change, whatever later feature levels add. A test pins it.
 */
#ifndef HOLDFAST_LEDGER_MIGRATE_CONVERT_H
#define HOLDFAST_LEDGER_MIGRATE_CONVERT_H

#include "ledger/core/migration.h"
#include "ledger/store/state_store.h"

struct convert_input {
    struct state_reader *old;  /* the store of an old machine (old_machine.h) */
    int64_t clock_us;          /* where it stands */
    struct proto_uuid cluster; /* as in struct core_migration_head */
    bool from_state;           /* the same */
};

/* Gets each record as an item of a log entry (ledger/core/migration.h). 0, or a negative code that
 * ends the conversion. */
typedef int convert_visit(void *ctx, struct proto_str item);

/* visit may be NULL. Fills *head. -EUCLEAN: an old record is damaged. Memory: about 100 bytes for
 * each key that was used, and for each name under a `*` budget. */
__attribute__((warn_unused_result)) int convert(const struct convert_input *in,
                                                convert_visit *visit, void *ctx,
                                                struct core_migration_head *head,
                                                struct store_why *why);

#endif
