/* SPDX-License-Identifier: Apache-2.0
 * Closes the gaps of the usage store while the node serves. A thread of low priority replays the
 * whole log into a new store in DATA/usage.repair, which then replaces the contents of the old one.
 * It begins at entry 1 because the log has commands, and their charges depend on the state.
 *
 * A repair needs an undamaged store and disk space. After each one there is a pause, which doubles
 * up to a day. All functions are for the loop thread.
 */
#ifndef HOLDFAST_LEDGER_SERVER_USAGE_REPAIR_H
#define HOLDFAST_LEDGER_SERVER_USAGE_REPAIR_H

#include "ledger/node/config.h"
#include "ledger/store/log_store.h"
#include "ledger/store/thread.h"
#include "ledger/usage/keeper.h"

/* The caller sets the first four fields, and zeroes the rest. */
struct usage_repair {
    const struct node_config *config;
    struct log_store *log;
    struct usage_keeper *keeper;
    uint64_t leave_bytes; /* of the disk stay free */

    struct thread thread;
    struct core_position applied; /* guarded by the thread's mutex */
    bool running;
    atomic_bool ended;
    uint64_t next_ms, pause_ms;
};

/* Deletes what an interrupted repair has left. */
void usage_repair_clean(const struct node_config *config);
/* Starts a repair if one is due. Call it in each turn, between two entries. */
void usage_repair_turn(struct usage_repair *r, struct core_machine *machine, uint64_t now_ms);
/* Ends a running repair, and waits for that. */
void usage_repair_stop(struct usage_repair *r);

#endif
