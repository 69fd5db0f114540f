/* SPDX-License-Identifier: Apache-2.0
 * Facts on their way from the loop to the store:
 *
 *   loop --hand--> memory --write--> files DIR/AFTER-LAST.facts --drain--> store
 *
 * After a crash the log brings only the entries after the state's checkpoint. So facts are written
 * before each checkpoint, and a file is deleted after the store has committed it. Facts that come
 * twice do no harm (store.h).
 *
 * Neither the loop nor a checkpoint ever waits for the store. Facts are dropped when memory or
 * files are at their bound. The store then finds a gap. A nearly full disk still takes
 * USAGE_SPOOL_RESERVE bytes of facts. If a write fails, as many wait in memory for the next one.
 */
#ifndef HOLDFAST_LEDGER_USAGE_SPOOL_H
#define HOLDFAST_LEDGER_USAGE_SPOOL_H

#include "ledger/usage/store.h"

#include <pthread.h>
#include <stdatomic.h>

enum { USAGE_SPOOL_MEMORY = 256 << 20, USAGE_SPOOL_RESERVE = 32 << 20 };

struct usage_spool_config {
    const char *dir;       /* must outlive the spool */
    int64_t backlog_bytes; /* of all files */
    uint64_t leave_bytes;  /* of the disk stay free */
};

struct usage_spool {
    struct usage_spool_config config;
    _Atomic int64_t bytes;        /* of the files */
    const char *_Atomic dropping; /* why facts are dropped; NULL: they are not */
    pthread_mutex_t memory;       /* guards the next two; never held during I/O */
    struct base_buf facts;
    struct usage_span span; /* of these facts */
    pthread_mutex_t writer; /* guards the next four, and keeps files in order */
    struct base_buf writing;
    struct usage_span unwritten; /* of those facts; empty: none wait */
    size_t reserve_used;         /* bytes written since the disk became nearly full */
    struct usage_mark written; /* or dropped */
    struct base_buf reading;
};

/* at: where the state stands. */
void usage_spool_init(struct usage_spool *s, const struct usage_spool_config *config,
                      struct usage_mark at);
void usage_spool_close(struct usage_spool *s);
/* Takes the facts of the entries up to `at` out of the notes. Returns the bytes in memory. */
size_t usage_spool_hand(struct usage_spool *s, struct usage_notes *notes, struct usage_mark at);
/* Makes durable what was handed. Any thread. */
void usage_spool_write(struct usage_spool *s);
/* Moves the oldest files into the store, in one transaction. True: that worked, and more are left.
 * The store's thread. */
bool usage_spool_drain(struct usage_spool *s, struct usage_store *store);

#endif
