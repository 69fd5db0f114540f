/* SPDX-License-Identifier: Apache-2.0
 * Lets the state machine apply a log that was begun by the old release (git commit b675346). The
 * state machine cannot execute the N entries that the old release wrote. So the command
 * `holdfast-ledger migrate` has appended a snapshot of the state after entry N. The snapshot
 * consists of *records*: the key-value pairs that store orgs, budgets, holds and so on. The state
 * can therefore still be rebuilt from the log alone:
 *
 *  - Entries 1 to N are skipped. No chain hash (the running hash of the log) is computed for them.
 *  - Entry N + 1 describes the snapshot, in a struct core_migration_head.
 *  - The entries from N + 2 on hold the snapshot's records. The last record is the cluster-wide
 *    record `group`. Once it is applied, the state machine counts as initialised.
 *
 * Each appended entry begins with a proto_batch_header, as an ordinary entry does. The header's
 * field `machine` is CORE_MIGRATION_MACHINE, which marks the entry as part of the snapshot. The
 * header also holds N, and the values that the chain hash and the ledger's clock had after entry N.
 * docs/develop/log-format.md has the layout.
 */
#ifndef HOLDFAST_LEDGER_CORE_MIGRATION_H
#define HOLDFAST_LEDGER_CORE_MIGRATION_H

#include "ledger/core/core.h"

enum { CORE_MIGRATION_MACHINE = 0, CORE_MIGRATION_LAYOUT = 1 };

/* Describes the snapshot. This struct is the only item in log entry N + 1. `digest` is the hash of
 * all records of the snapshot (see core_migration_digest). */
struct core_migration_head {
    uint32_t layout; /* The format's version is CORE_MIGRATION_LAYOUT. */
    /* from_state is 1 if the migration began from a node's checkpoint, and did not replay the log
     * entries before that checkpoint. */
    uint32_t from_state;
    uint64_t records; /* This is the total count of records in the log entries from N + 2 on. */
    /* This is the UUID of the migrated cluster. If that cluster was restored from a backup, the
     * UUID differs from the one in `genesis`, the command that first created the ledger. */
    struct proto_uuid cluster;
    struct proto_hash digest;
};
_Static_assert(sizeof(struct core_migration_head) == 64, "stored as it stands here");

/* This record of the table `migration` tracks the migration's progress. It is all zero if the log
 * was never migrated. */
struct core_migration {
    uint64_t last; /* This is N, the index of the last entry that the old release wrote. */
    uint64_t id;   /* The migration's id is taken from the hash of entry N + 1. */
    uint64_t left; /* This is the count of records that remain to be applied. */
    struct core_migration_head head;
    struct proto_hash digest; /* This digest covers the records that were applied so far. */
};
_Static_assert(sizeof(struct core_migration) == 120, "migration record");

const struct core_migration *core_machine_migration(const struct core_machine *m);
/* Tells an empty state machine that the entries up to index `last` come from the old release. `id`
 * is the migration's id (core_migration.id). Call the function before these entries are applied.
 * Returns false if the state machine is already initialised, is past entry `last`, or already knows
 * of a migration. */
bool core_machine_expect_migration(struct core_machine *m, uint64_t last, uint64_t id);

/* Returns whether a log entry's payload holds a valid struct core_migration_head, as entry N + 1
 * does. If so, *out describes that migration, with no record applied yet. */
bool core_migration_read(const void *payload, size_t n, struct core_migration *out);
/* Hashes `item`, one encoded record of the snapshot, into *digest. Set *digest to all zeros before
 * the first record. */
void core_migration_digest(struct proto_hash *digest, struct proto_str item);

/* ---- for machine.c ---- */
void core_migration_load(struct core_machine *m);
/* Handles a log entry if it belongs to the old release or to the migration, and returns true.
 * Unless the state machine has failed, the caller then only advances the log position. Returns
 * false for an ordinary entry, which the caller must apply. */
bool core_migration_take(struct core_machine *m, uint64_t index, const void *payload, size_t n);

#endif
