/* SPDX-License-Identifier: Apache-2.0
 * The loop's side of checkpoints. When one is due, the machine's changed records are copied and
 * given to the host, which writes them in the background. When they are durable, the host reports
 * it, and the copy is dropped. The writer also deletes records that no later command can need
 * (checkpoint_sweep). Loop thread only.
 *
 *   idle --due--> writing --checkpoint_done--> idle
 *
 * When one is due:
 * - With changed_records, which bound the work that a restart must redo.
 * - Else every_ms after the last one, but only in a lull: no entry came for half that time. While
 *   entries keep coming, it waits up to longest_ms, because it would write the same pages again.
 * - Lone calls have a lull after each of them. So after a small checkpoint, another small one waits
 *   for CHECKPOINT_SMALL_MS, or for longest_ms if that is shorter.
 * - Under load in CHECKPOINT_PIECES smaller ones instead, because the log's next sync has to wait
 *   for all that a checkpoint writes. Each node has another phase, so that nodes on one machine, or
 *   a leader and its followers, do not write at the same moment.
 * - Not during the rest after a slow one. Records on many different pages make a write slow, and
 *   the next one just as slow; after a pause more changes share a page. So after a write of
 *   CHECKPOINT_LONG_MS or more there is a rest CHECKPOINT_REST times as long, at most
 *   CHECKPOINT_REST_MAX_MS. It ends early when CHECKPOINT_CROWD * changed_records are waiting.
 *   After a crash, what was not written is replayed from the log.
 */
#ifndef HOLDFAST_LEDGER_NODE_CHECKPOINT_H
#define HOLDFAST_LEDGER_NODE_CHECKPOINT_H

#include "ledger/core/core.h"
#include "ledger/node/io.h"
#include "ledger/store/state_store.h"

#include <stdbool.h>

enum {
    CHECKPOINT_PIECES = 4, /* in every_ms */
    /* Changed records that are worth a piece. Each piece writes all busy orgs again. */
    CHECKPOINT_WORTH = 16384,
    CHECKPOINT_SMALL = 1024, /* A small one has fewer changed records. */
    CHECKPOINT_SMALL_MS = 20000,
    CHECKPOINT_LONG_MS = 150,
    CHECKPOINT_REST = 3,
    CHECKPOINT_REST_MAX_MS = 6000,
    CHECKPOINT_CROWD = 8,
    CHECKPOINT_KEPT_BYTES = 32 << 20, /* a larger copy is freed when it is written */
};

struct checkpoint_config {
    unsigned every_ms, longest_ms;
    uint64_t changed_records; /* so many start a checkpoint early */
    uint64_t phase;           /* any number that differs between nodes */
};

struct checkpoint {
    struct checkpoint_config config;
    struct core_machine *machine;
    const struct node_io *io;
    struct state_changes changes;
    uint64_t index; /* of the last durable one */
    uint64_t writing_index;
    uint64_t last_ms;
    uint64_t rest_until_ms;
    uint64_t next_small_ms;             /* No lull starts a small one before this time. */
    uint64_t few_ms;                    /* until then fewer than CHECKPOINT_WORTH had changed */
    uint64_t applied_index, applied_ms; /* the last entry, and when it was applied */
    bool writing;
    bool awaited; /* the next one does not wait for a lull; the node may set this */
};

/* Which records may be deleted, for the host that writes checkpoints. */
extern const struct state_sweep_rules checkpoint_sweep;

/* index: of the state that the host has on disk. io must outlive the checkpoint. */
void checkpoint_init(struct checkpoint *c, const struct checkpoint_config *config,
                     struct core_machine *machine, const struct node_io *io, uint64_t index);
void checkpoint_close(struct checkpoint *c);

/* Notes the last applied entry. Call it in each turn of the loop. */
void checkpoint_applied(struct checkpoint *c, uint64_t mono_ms, uint64_t index);
/* When the next one is due by time; the loop need not wake up earlier for it. */
uint64_t checkpoint_due_ms(const struct checkpoint *c);
bool checkpoint_due(const struct checkpoint *c, uint64_t mono_ms);
/* Starts one, unless one is being written or nothing was applied since the last one. conf: the
 * cluster's configuration at the machine's position. 0 or a final negative code. */
__attribute__((warn_unused_result)) int checkpoint_start(struct checkpoint *c, uint64_t mono_ms,
                                                         const struct log_conf *conf);
/* The checkpoint is durable. The caller tells consensus. 0 or a final negative code. */
__attribute__((warn_unused_result)) int checkpoint_done(struct checkpoint *c, uint64_t mono_ms,
                                                        uint64_t index);

#endif
