/* SPDX-License-Identifier: Apache-2.0
 * The records of the state machine on disk, as they were at one log index. Each checkpoint is one
 * LMDB transaction, which writes the changed records and that position together. So after a crash
 * the store stands at an applied index, and the log has the entries after it.
 *
 * Checksums: once a checkpoint has asked for them, the store has them for good. Each checkpoint then
 * gives them to STATE_ADOPTED more old records of each part, and to as many as it has changes.
 * Whatever meets a damaged record, in reading or in writing, returns -EUCLEAN (state_sums.h).
 *
 * Threads: one writer (the checkpoint thread). Each reading thread has its own struct state_reader.
 * A failed write is final: the process must end.
 */
#ifndef HOLDFAST_LEDGER_STORE_STATE_STORE_H
#define HOLDFAST_LEDGER_STORE_STATE_STORE_H

#include "ledger/store/entry.h"
#include "ledger/store/state_sweep.h"
#include "ledger/store/why.h"

enum { STATE_ADOPTED = 20000 };

/* The position of the records. All zero: nothing was written yet. */
struct state_meta {
    uint64_t applied_index;
    uint64_t applied_term;
    int64_t clock_us;        /* replicated time */
    struct proto_hash chain; /* hash chain at applied_index */
    struct log_conf conf;    /* cluster configuration in force at applied_index */
    bool has_checksums;      /* Programs before 0.22.0 cannot read such a store. */
};

struct state_store;

struct state_store_config {
    uint64_t map_bytes; /* the largest size of the file; takes address space only. 0: see below */
};

/* The map of stores that are opened without a size. Call it before any thread is started. 0, as at
 * first: 4 TiB, or a quarter of the limit of the address space, or what the system gives. */
void state_store_set_map(uint64_t bytes);

enum state_store_mode {
    STATE_STORE_WRITE,
    STATE_STORE_LIVE, /* reads beside a running node */
    STATE_STORE_COPY, /* reads a copy to which nobody writes */
};

__attribute__((warn_unused_result)) int state_store_open(struct state_store **out, const char *dir,
                                                         enum state_store_mode mode,
                                                         const struct state_store_config *config,
                                                         struct store_why *why);
/* The largest size of the file. */
uint64_t state_store_map_bytes(struct state_store *s);
void state_store_close(struct state_store *s);
/* For a tool's temporary store: checkpoints do not wait for the disk. Never for a node. */
__attribute__((warn_unused_result)) int state_store_forgets(struct state_store *s);

/* All changes and the meta, in one synchronous transaction. */
__attribute__((warn_unused_result)) int state_store_write(struct state_store *s,
                                                          const struct state_changes *c,
                                                          const struct state_meta *meta,
                                                          struct store_why *why);
/* The same, and the next piece of the sweep (NULL: none). */
__attribute__((warn_unused_result)) int state_store_checkpoint(struct state_store *s,
                                                               const struct state_changes *c,
                                                               const struct state_meta *meta,
                                                               struct state_sweep *sweep,
                                                               struct store_why *why);

/* A view of the newest checkpoint. Values stay valid until refresh or close. Refresh it after every
 * checkpoint: while an old view is open, LMDB cannot reuse pages. */
struct state_reader {
    struct state_store *store;
    void *txn;
};
__attribute__((warn_unused_result)) int
state_reader_open(struct state_reader *r, struct state_store *s, struct store_why *why);
void state_reader_close(struct state_reader *r);
__attribute__((warn_unused_result)) int state_reader_refresh(struct state_reader *r);
__attribute__((warn_unused_result)) int state_reader_meta(struct state_reader *r,
                                                          struct state_meta *meta);
/* -ENOTSUP: a newer version wrote the store. Else 0, also for a damaged one. */
__attribute__((warn_unused_result)) int state_reader_format(struct state_reader *r,
                                                            struct store_why *why);
/* 0, -ENOENT, or -EIO / -EUCLEAN. */
__attribute__((warn_unused_result)) int state_reader_get(struct state_reader *r, const void *key,
                                                         size_t klen, const void **value,
                                                         size_t *vlen);
/* Visits the records whose keys begin with prefix (plen 0: all), in the order of keys, from `from`
 * on (NULL: from the first). Ends when visit returns other than 0, and returns that. */
typedef int state_visit(void *ctx, const void *key, size_t klen, const void *value, size_t vlen);
__attribute__((warn_unused_result)) int state_reader_scan(struct state_reader *r,
                                                          const void *prefix, size_t plen,
                                                          const void *from, size_t flen,
                                                          state_visit *visit, void *ctx);
/* Writes the newest checkpoint to fd, as an LMDB file without free pages. The writer may go on
 * meanwhile, but cannot reuse pages. */
__attribute__((warn_unused_result)) int state_store_copy(struct state_store *s, int fd,
                                                         struct store_why *why);
/* Reads the position and the first `limit` records with checksums of each part. -EUCLEAN: one of
 * them is damaged, or a part that was read to its end lacks some. */
__attribute__((warn_unused_result)) int state_store_check(struct state_store *s, uint64_t limit,
                                                          struct store_why *why);
/* The approximate size of a copy. */
uint64_t state_store_copy_bytes(struct state_store *s);
uint64_t state_store_records(struct state_store *s);
uint64_t state_store_bytes(struct state_store *s);

/* The file DAMAGED in the store's directory tells the node's next start to make the state again.
 * Any thread or process may write it. If that fails, the damage is met and marked later. */
void state_store_mark_damaged(struct state_store *s);
bool state_store_is_marked(const char *dir);
__attribute__((warn_unused_result)) int state_store_unmark(const char *dir, struct store_why *why);

#endif
