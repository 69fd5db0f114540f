/* SPDX-License-Identifier: Apache-2.0
 * The usage store (F40): DIR/usage.sqlite. It takes facts in the order of the log, and keeps them
 * single (blocks.h) and added up (rollup.h). One thread.
 *
 * Each transaction notes up to which entry the log was read. Facts that come again are left out, so
 * each counts once. Entries that never came are noted as a gap.
 *
 *   usage_store_begin, then usage_store_take for each span, then usage_store_commit
 */
#ifndef HOLDFAST_LEDGER_USAGE_STORE_H
#define HOLDFAST_LEDGER_USAGE_STORE_H

#include "ledger/usage/blocks.h"
#include "ledger/usage/requests.h"
#include "ledger/usage/rollup.h"

enum { USAGE_BATCH_BYTES = 16 << 20 }; /* callers commit when they have given so many facts */
/* The names of an assumed charge wait so long for a correction. That is far above the time for
 * which the ledger takes one (CORE_LATE_WINDOW_US). */
#define USAGE_ASSUMED_KEPT_US (30 * USAGE_DAY_US)

/* An entry of the log. */
struct usage_mark {
    uint64_t index;
    int64_t time_us;
};

/* The entries after one, up to another. */
struct usage_span {
    struct usage_mark after, last;
};

struct usage_store {
    struct usage_db db;
    struct usage_rollup rollup;
    struct usage_blocks blocks;
    struct usage_requests requests;
    struct usage_mark at;
    uint64_t gaps;
    uint64_t gaps_end;              /* the last entry that is missing; 0: none */
    bool failing;                   /* the last commit has failed */
    bool locked;                    /* that was because of another program's lock, which may end */
    struct base_buf opened, places; /* the calls that this transaction has opened; their index */
    int lock;                       /* -1: none */
    /* This store continues that one, which has the names of earlier calls. It is usually NULL. */
    struct usage_store *earlier;
};

/* Makes DIR if it is not there. One process at a time. NULL: see why; errno is EUCLEAN if the store
 * is damaged. */
struct usage_store *usage_store_new(const char *dir, int64_t calls_bytes, struct store_why *why);
/* These two return NULL only without memory. Any other failure is in the store's db. The first makes
 * an empty store in an unlinked file of $TMPDIR. The second opens a file for reading. */
struct usage_store *usage_store_new_temporary(int64_t calls_bytes);
struct usage_store *usage_store_new_reader(const char *path, enum usage_access access);
/* Reads a reader's position again. Its contents then stay the same until usage_db_end. */
void usage_store_pin(struct usage_store *s);
void usage_store_free(struct usage_store *s);

void usage_store_begin(struct usage_store *s, int64_t now_us);
/* facts: all of that span; aligned to 8. */
void usage_store_take(struct usage_store *s, const struct usage_span *span, struct proto_str facts);
/* False: nothing was taken, and s->db.why has the cause. */
__attribute__((warn_unused_result)) bool usage_store_commit(struct usage_store *s);
/* Replaces all contents by those of `from`, in one transaction. Returns as usage_store_commit. */
__attribute__((warn_unused_result)) bool
usage_store_replace(struct usage_store *s, struct usage_store *from, int64_t calls_bytes);

#endif
