/* SPDX-License-Identifier: Apache-2.0
 * Fetches the node's history while it serves (ledger/copy/history.h). Each attempt has a thread of
 * low priority, which rests for half of its time.
 *
 * A node keeps looking for older entries until its log begins at entry 1. A node that trims its log
 * fetches only once after its seeding, because it would otherwise fetch what it has just deleted.
 * Every node keeps looking for the entries of a gap (ledger/store/repairs.h).
 *
 * All functions are for the loop thread.
 */
#ifndef HOLDFAST_LEDGER_SERVER_HISTORY_THREAD_H
#define HOLDFAST_LEDGER_SERVER_HISTORY_THREAD_H

#include "ledger/copy/history.h"
#include "ledger/node/node.h"
#include "ledger/store/thread.h"

#include <stdatomic.h>

struct history_thread {
    const struct node_config *config;
    struct log_store *log;
    bool wanted;  /* There will be another attempt. */
    bool pending; /* Another node may have entries that this one is going to fetch. */
    bool running;
    unsigned failures; /* attempts in a row that have gained nothing */
    unsigned discards; /* copies that were given up */
    uint64_t next_ms;
    struct store_why trouble; /* why the attempts keep failing; "": they do not */
    struct {
        uint64_t first;
        int64_t time_us;
    } dated; /* the start of the log, when it was last read */

    struct thread thread;
    atomic_bool cancelled, ended;
    atomic_uint percent; /* 0: the attempt has gained nothing yet */
    /* The thread owns this until it has ended. */
    struct {
        struct history_config config;
        struct proto_uuid genesis;
        unsigned turn; /* counts the attempts since the first discard */
        bool doubts_kept;
        uint64_t rested_ms;
        int rv;
        struct history_facts facts;
        struct store_why why;
    } attempt;
};

void history_thread_init(struct history_thread *h, const struct node *n, struct log_store *log);
/* Starts an attempt if one is due. Call it in each turn, between two entries. */
void history_thread_turn(struct history_thread *h, struct node *n);
/* Whether older entries are about to arrive. An archive cannot grow at its front, so it waits. */
bool history_thread_expects_entries(const struct history_thread *h);
void history_thread_describe(struct history_thread *h, const struct node *n,
                             struct node_history *out);
/* Ends a running attempt, and waits for that. Also for a struct that is all zero. */
void history_thread_stop(struct history_thread *h);

#endif
