/* SPDX-License-Identifier: Apache-2.0
 * One segment of the log: an LMDB environment in DIR/<first index>/ with three tables. For the
 * log_*.c files only. The range of a segment is kept in memory. Its environment is opened when it
 * is needed, and at most SEGMENTS_OPEN_MAX stay open.
 *
 * `first`, `last`, `env` and `pins` are guarded by the store's mutex. The environment of a pinned
 * segment stays open, also after the segment was removed from the log (`gone`).
 *
 * A segment of format 1 has no number. A later one has the record "format", four bytes, in LMDB's
 * main table, beside the names of its tables.
 */
#ifndef HOLDFAST_LEDGER_STORE_LOG_SEGMENT_H
#define HOLDFAST_LEDGER_STORE_LOG_SEGMENT_H

#include "ledger/store/env.h"
#include "ledger/store/log_ahead.h"
#include "ledger/store/log_store.h"

#include <limits.h>
#include <pthread.h>

enum {
    SEGMENTS_OPEN_MAX = 8,
    SEGMENT_FORMAT = 1,
    SEGMENT_TABLES = 3,
    SEGMENT_NAME_DIGITS = 20,
    ENTRY_OVERHEAD = 64, /* about the bytes that a segment needs for an entry, less its payload */
};

struct log_segment {
    uint64_t first; /* its name, and the index of its first entry */
    uint64_t last;  /* first - 1: empty */
    uint64_t bytes; /* used, when it was last measured */
    uint64_t file_bytes; /* at least; 0: not known. Used by the writer only */
    MDB_env *env;   /* NULL: closed */
    MDB_dbi entries, runs, confs;
    size_t loaded_txn_id; /* the transaction that segment_load saw */
    unsigned pins;
    bool gone;
};

struct log_store {
    char dir[PATH_MAX - 64];
    char prefix[LOG_PREFIX_BYTES];
    uint64_t from, until;  /* as in struct log_store_config */
    bool skips_bad_frames; /* likewise */
    enum log_store_mode mode;
    uint64_t segment_bytes;
    uint64_t slack_bytes; /* one transaction may add so much to a segment that is almost full */
    unsigned open_max;
    /* The writer holds this in each call, so that log_store_prepend can act as the writer between
     * two calls. It is taken before `mutex`. */
    pthread_mutex_t writing;
    struct store_why broken; /* why nothing can be written any more; "": it can */
    pthread_mutex_t mutex;
    struct log_segment **segment; /* in order; the last one is written to */
    unsigned n, cap, n_open;
    bool refuses_trims;    /* see log_store_allow_trims; guarded by the mutex */
    struct term_runs runs; /* terms of the durable entries; guarded by the mutex */
    struct term_runs
        work; /* the same with the entries of the open transaction; used by the writer only */
    struct log_ahead ahead; /* Its entries are in `runs`, but not in `work` or a segment's range. */
};

/* Makes DIR/<first>/ with empty tables. After a crash it is there completely, or not at all. */
__attribute__((warn_unused_result)) int segment_create(struct log_store *s, uint64_t first,
                                                       struct store_why *why);
__attribute__((warn_unused_result)) int segment_open(struct log_store *s, struct log_segment *g,
                                                     struct store_why *why);
/* Reads the segment's range, and appends its terms to runs. */
__attribute__((warn_unused_result)) int segment_load(struct log_store *s, struct log_segment *g,
                                                     struct term_runs *runs, struct store_why *why);
/* Deletes the directory; renames it first, so that a crash leaves no half segment. Readers that
 * have it open can go on. */
__attribute__((warn_unused_result)) int segment_unlink(struct log_store *s, uint64_t first,
                                                       struct store_why *why);
/* Deletes what an interrupted create or unlink left behind under the prefix and `name`. */
__attribute__((warn_unused_result)) int segment_sweep(struct log_store *s, const char *name,
                                                      struct store_why *why);
/* Cuts the unused end off the file of a sealed segment. Writer thread. */
void segment_shrink(struct log_segment *g);
struct log_segment *segment_add(struct log_store *s, uint64_t first); /* NULL: no memory */
void segment_close(struct log_store *s, struct log_segment *g);
void segment_close_idle(struct log_store *s); /* Mutex held. */
/* Removes segment[i] from the log, and frees it after its last unpin. Mutex held. */
void segment_drop(struct log_store *s, unsigned i);
/* The segment with this entry, pinned and open. NULL with *rv 0: there is none. */
struct log_segment *segment_pin(struct log_store *s, uint64_t index, int *rv,
                                struct store_why *why);
void segment_unpin(struct log_store *s, struct log_segment *g);
void segment_path(const struct log_store *s, uint64_t first, const char *suffix,
                  char out[PATH_MAX]);

/* Lets an empty log begin at `first`. `writing` is held. After a failure, all appends fail. */
__attribute__((warn_unused_result)) int log_begin_at(struct log_store *s, uint64_t first,
                                                     struct store_why *why);
/* Appends `entries`, which may be none, to the newest segment and sets its mark (log_ahead.h), in
 * one transaction. `writing` is held. */
__attribute__((warn_unused_result)) int log_write_fold(struct log_store *s,
                                                       const struct log_append *entries,
                                                       MDB_val *key, MDB_val *mark,
                                                       struct store_why *why);
/* As log_store_append, straight to the segments. `writing` is held, and the mark is closed. */
__attribute__((warn_unused_result)) int log_write_appends(struct log_store *s,
                                                          const struct log_append *appends,
                                                          unsigned n, struct store_why *why);
/* Returns a descriptor; until it is closed, nobody else moves the log's start or holds the log.
 * -EBUSY: somebody does so now. */
__attribute__((warn_unused_result)) int log_exclude_holders(struct log_store *s,
                                                            struct store_why *why);

#endif
