/* SPDX-License-Identifier: Apache-2.0
 * Applies a log whose first N entries were written by the old release b675346. This state machine
 * cannot execute those entries. So `holdfast-ledger migrate` has appended a snapshot of the state
 * at entry N, and the state can still be rebuilt from the log alone:
 *
 *   1 .. N      are skipped; no chain hash is computed for them
 *   N + 1       is the migration's head, with the chain hash at N, and the digest of the records
 *   N + 2 ..    hold the records. The last one is the cluster's `group` record, which makes the
 *               state machine initialised
 *
 * The appended entries are batches with the machine version CORE_MIGRATION_MACHINE. The header of
 * each holds N, and the chain hash and the clock at N. docs/log-format.md has the layout.
 */
#ifndef HOLDFAST_LEDGER_CORE_MIGRATION_H
#define HOLDFAST_LEDGER_CORE_MIGRATION_H

#include "ledger/core/core.h"

enum { CORE_MIGRATION_MACHINE = 0, CORE_MIGRATION_LAYOUT = 1 };

/* This struct is the only item in log entry N + 1. */
struct core_migration_head {
    uint32_t layout; /* The format's version is CORE_MIGRATION_LAYOUT. */
    /* from_state is 1 if the migration began from a node's checkpoint, and did not replay the log
     * entries before that checkpoint. */
    uint32_t from_state;
    uint64_t records; /* This is the total count of records in the log entries from N + 2 on. */
    /* This is the UUID of the migrated cluster. If that cluster was restored from a backup, the
     * UUID differs from the one in the log's genesis command. */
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
/* Tells an empty state machine that the entries up to index `last` come from the old release. Call
 * it before these entries are applied. Returns false if the state machine is already initialised,
 * is past entry `last`, or already knows of a migration. */
bool core_machine_expect_migration(struct core_machine *m, uint64_t last, uint64_t id);

/* Returns whether the payload is a migration's head (entry N + 1). If so, *out is set to the
 * initial migration record. */
bool core_migration_read(const void *payload, size_t n, struct core_migration *out);
/* Adds one record from the entries after N + 1 to `digest`, which must start as all zeros. */
void core_migration_digest(struct proto_hash *digest, struct proto_str item);

/* ---- for machine.c ---- */
void core_migration_load(struct core_machine *m);
/* Handles a log entry if it belongs to the old release or to the migration, and returns true.
 * Unless the state machine has failed, the caller then only advances the log position. Returns
 * false for an ordinary entry, which the caller must apply. */
bool core_migration_take(struct core_machine *m, uint64_t index, const void *payload, size_t n);

#endif
