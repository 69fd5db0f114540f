/* SPDX-License-Identifier: Apache-2.0
 * A log that the release b675346 began. This machine does not have the rules of its first N
 * entries. `holdfast-ledger migrate` has appended the state at N as entries, so the log alone still
 * gives the state:
 *
 *   1 .. N      passed over; the machine knows no chain for them
 *   N + 1       the head: names the chain at N, and the digest of the records
 *   N + 2 ..    the records. The group record is the last; with it the machine is initialised
 *
 * These entries are batches with machine version CORE_MIGRATION_MACHINE. Each header has N, and the
 * chain and the clock at N. docs/log-format.md has the layout.
 */
#ifndef HOLDFAST_LEDGER_CORE_MIGRATION_H
#define HOLDFAST_LEDGER_CORE_MIGRATION_H

#include "ledger/core/core.h"

enum { CORE_MIGRATION_MACHINE = 0, CORE_MIGRATION_LAYOUT = 1 };

/* The one item of entry N + 1. */
struct core_migration_head {
    uint32_t layout;           /* CORE_MIGRATION_LAYOUT */
    uint32_t from_state;       /* 1: made without the log before a node's checkpoint */
    uint64_t records;          /* in the entries that follow */
    struct proto_uuid cluster; /* that was migrated; a restored one has not the genesis' UUID */
    struct proto_hash digest;
};
_Static_assert(sizeof(struct core_migration_head) == 64, "stored as it stands here");

/* The record of table `migration`. All zero: the log has no older beginning. */
struct core_migration {
    uint64_t last; /* N */
    uint64_t id;   /* tells two migrations apart: from the hash of entry N + 1 */
    uint64_t left; /* records that have not come yet */
    struct core_migration_head head;
    struct proto_hash digest; /* of those that have come */
};
_Static_assert(sizeof(struct core_migration) == 120, "migration record");

const struct core_migration *core_machine_migration(const struct core_machine *m);
/* Tells a machine that has no records yet where the older entries end. The host must do so before
 * it applies them. False: it is too late, or the machine knows already. */
bool core_machine_expect_migration(struct core_machine *m, uint64_t last, uint64_t id);

/* Whether the payload is that of entry N + 1. Then *out is the record as that entry makes it. */
bool core_migration_read(const void *payload, size_t n, struct core_migration *out);
/* Adds an item of the entries N + 2 .. to a digest, which begins as zeros. */
void core_migration_digest(struct proto_hash *digest, struct proto_str item);

/* ---- for machine.c ---- */
void core_migration_load(struct core_machine *m);
/* False: it is an entry for the rules of this machine. Else only the position is left to move, or
 * the machine has failed. */
bool core_migration_take(struct core_machine *m, uint64_t index, const void *payload, size_t n);

#endif
