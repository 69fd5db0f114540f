/* SPDX-License-Identifier: Apache-2.0
 * The state machine with its records in a state store on disk: applies log entries one by one and
 * writes checkpoints in between. Used by restore (one entry), by seeding (the entries after the
 * copied state) and by holdfast-replay (the whole log).
 *
 * A running node does this in its own way (ledger/node/checkpoint.h): another thread writes its
 * checkpoints while it applies entries, and its disk is behind node_io, so that the simulator can
 * take the disk's place.
 *
 * Ownership: the caller owns the store, and closes it after the machine. Nobody else writes to the
 * store meanwhile. The caller also writes the log, if there is one.
 * Progress and interruption: one call applies one entry, so the caller reports progress, and may
 * stop, between two calls. The store always holds the last whole checkpoint. Close writes nothing:
 * the entries after that checkpoint are applied again after the next open.
 * Memory: cache_records unchanged records, and the changed ones twice. The caller bounds these: it
 * writes a checkpoint when disk_machine_changed() is large enough.
 * Errors: a negative code, its cause in `why`. After one, only close may be called.
 * Threads: one; every call blocks until it is done.
 */
#ifndef HOLDFAST_LEDGER_COPY_DISK_MACHINE_H
#define HOLDFAST_LEDGER_COPY_DISK_MACHINE_H

#include "ledger/core/core.h"
#include "ledger/store/state_store.h"

/* An open one must stay at its address. */
struct disk_machine {
    struct core_machine *core;
    struct core_position at;   /* of the last entry applied */
    struct log_conf conf;      /* cluster configuration in force there */
    struct state_store *store; /* NULL: all records are in memory */
    struct state_reader view;  /* of the last checkpoint */
    bool position_only;
    struct state_changes changes;
    struct state_sweep sweep; /* sweep.swept counts the dead records that were deleted. */
};

struct disk_machine_config {
    /* The machine begins where the store stands. NULL: it begins before entry 1 and keeps all
     * records in memory, until disk_machine_attach. */
    struct state_store *store;
    /* All zero: none. An entry may name the chain that its leader had at an earlier entry. If the
     * machine had another chain there, on_mismatch is told, and the entry is applied all the same,
     * as on the nodes. */
    struct core_observer observer;
    size_t cache_records; /* 0: the core's default */
    /* The store's records are not read: only entries without commands may be applied. These move
     * the chain in the first format as in all later ones. */
    bool position_only;
};

/* -ENOEXEC, -ENOTSUP: the store is of the first format, or of a newer one (format.h). */
__attribute__((warn_unused_result)) int disk_machine_open(struct disk_machine *m,
                                                          const struct disk_machine_config *config,
                                                          struct store_why *why);
/* Also after a failed open, and for a struct that is all zero. */
void disk_machine_close(struct disk_machine *m);

/* For a machine opened without a store: the next checkpoint puts its records into this one, which
 * must be empty. */
__attribute__((warn_unused_result)) int
disk_machine_attach(struct disk_machine *m, struct state_store *store, struct store_why *why);

/* Applies the next entry. *out: the results of its commands, valid until the next call; all zero
 * for an entry without commands. -EPROTO: the entry is damaged, or is not the next one.
 * -ENOTSUP: it needs a newer program. -EIO: a record cannot be read, or contradicts others. -ENOMEM. */
__attribute__((warn_unused_result)) int disk_machine_apply(struct disk_machine *m,
                                                           const struct log_entry *e,
                                                           struct core_outcome *out,
                                                           struct store_why *why);

/* Number of records that have changed since the last checkpoint. */
static inline size_t disk_machine_changed(const struct disk_machine *m)
{
    return core_machine_changed(m->core);
}
/* Writes the changed records and the position to the store, in one transaction. */
__attribute__((warn_unused_result)) int disk_machine_checkpoint(struct disk_machine *m,
                                                                struct store_why *why);
/* A checkpoint that also deletes dead records, so that the store grows only with the live ones.
 * It keeps those of the last hour: a node may still have them, and replay then compares them. */
#define DISK_MACHINE_KEEP_US INT64_C(3600000000)
__attribute__((warn_unused_result)) int disk_machine_sweep(struct disk_machine *m,
                                                           struct store_why *why);

/* For a core_machine that reads its records through `view` and writes none. */
struct core_backing disk_machine_backing(struct state_reader *view);

#endif
