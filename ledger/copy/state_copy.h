/* SPDX-License-Identifier: Apache-2.0
 * A node's state as one file, data.mdb: what a backup holds and what seeding sends.
 */
#ifndef HOLDFAST_LEDGER_COPY_STATE_COPY_H
#define HOLDFAST_LEDGER_COPY_STATE_COPY_H

#include "ledger/store/log_store.h"
#include "ledger/store/state_store.h"

struct usage_store;

struct state_copy {
    int fd;                 /* of the file, to read it; the caller closes it */
    struct state_meta meta; /* the position of the copy */
    int64_t time_us;        /* replicated time there: core_machine_time */
    uint64_t records, bytes;
    struct proto_hash sum; /* SHA-256 of the file */
};

/* Writes the newest checkpoint of `from` to the new file DIR/data.mdb, then reads the file back.
 * DIR exists. The file is not synced. While it is written, one read transaction is open, so the
 * pages that a running node frees are not reused. On failure fd is -1, and a part of the file may
 * be left. -EUCLEAN: a record is damaged. If it is so in `from`, that store gets its mark. */
__attribute__((warn_unused_result)) int state_copy_make(struct state_copy *out,
                                                        struct state_store *from, const char *dir,
                                                        struct store_why *why);

/* Applies the entries of `log` up to `last` to the copy in DIR, and describes it anew; fd is -1. They
 * must be committed. The file is synced. Their calls go into `usage`, unless it is NULL. */
__attribute__((warn_unused_result)) int state_copy_advance(struct state_copy *c, const char *dir,
                                                           struct log_store *log, uint64_t last,
                                                           struct usage_store *usage,
                                                           struct store_why *why);

/* Length and SHA-256 of a file. */
__attribute__((warn_unused_result)) int
state_copy_sum(const char *path, uint64_t *bytes, struct proto_hash *sum, struct store_why *why);
/* Reads a whole file. -EUCLEAN: it has another length or another SHA-256. */
__attribute__((warn_unused_result)) int state_copy_check(const char *path, uint64_t bytes,
                                                         const struct proto_hash *sum,
                                                         struct store_why *why);

#endif
