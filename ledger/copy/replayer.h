/* SPDX-License-Identifier: Apache-2.0
 * Applies committed log entries to a state on disk, and puts their calls into a usage store.
 * A backup uses it to catch up with the log. A restore and the repair of a gap use it to build a
 * usage store from entry 1 on. One thread; every call blocks.
 */
#ifndef HOLDFAST_LEDGER_COPY_REPLAYER_H
#define HOLDFAST_LEDGER_COPY_REPLAYER_H

#include "ledger/copy/disk_machine.h"
#include "ledger/copy/migrated.h"
#include "ledger/copy/watch.h"
#include "ledger/usage/store.h"

/* The caller sets the first four fields, and zeroes the rest. */
struct replayer {
    struct whole_log log;
    struct usage_store *usage;      /* NULL: calls are not stored */
    const struct copy_watch *watch; /* may be NULL */
    size_t cache_records;

    struct state_store *state;
    struct disk_machine machine;
    struct usage_notes notes;
    struct usage_mark untold; /* The entries up to here give no calls. */
    uint64_t last;
};

/* Begins where the state in `dir` stands. */
__attribute__((warn_unused_result)) int replayer_open(struct replayer *r, const char *dir,
                                                      struct store_why *why);
/* Begins before entry 1, with a new state in `dir` that is not synced. The caller deletes it. */
__attribute__((warn_unused_result)) int replayer_open_scratch(struct replayer *r, const char *dir,
                                                              struct store_why *why);
/* Applies the entries up to `last`, and commits their calls. The state's last changes stay in
 * memory. -EUCLEAN: an entry is damaged. -ECANCELED: the watch has ended it. */
__attribute__((warn_unused_result)) int replayer_run(struct replayer *r, uint64_t last,
                                                     struct store_why *why);
/* Commits the calls so far, and moves the usage store's position to `last`. */
__attribute__((warn_unused_result)) int replayer_store(struct replayer *r, struct usage_mark last,
                                                       struct store_why *why);
/* Also after a failed open, or without one. The log and the usage store stay open. */
void replayer_close(struct replayer *r);

#endif
