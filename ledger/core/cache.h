/* SPDX-License-Identifier: Apache-2.0
 * The records in memory, above the store below (core_backing). Used by the machine alone, on its
 * owner's thread.
 *
 *             get             touch, put          changes            written
 *   absent --------> clean --------------> dirty ---------> writing ---------> clean
 *      ^               |
 *      '---- trim -----'      one that is touched while it is written: writing and dirty
 *
 * A dropped record stays as a tombstone until a checkpoint has deleted it below. One that was never
 * written leaves nothing. Values do not move before the next core_cache_trim, so handlers keep
 * pointers to them. A block is key (padded to 8 bytes) | struct core_record | value: the value
 * leads to its record, and a look at the key brings the header into the processor's cache.
 *
 * The cache has two parts, each with its own table and limit. Lasting records are orgs, keys,
 * budgets and counters. Brief ones are those that every command makes: holds, their outcomes,
 * command ids. So the many brief records push no lasting one out of memory, and the table of the
 * lasting ones stays small enough for the processor's cache. trim drops clean records beyond the
 * limit, those first that were not read lately (CLOCK).
 *
 * The cache also knows what is not below, so that it need not ask again: a lasting record by a
 * clean tombstone, a hold's by the hold filter.
 *
 * Failure (no memory, or the store below fails) is final: `failed` is set, get returns NULL, and
 * put returns a spare value that belongs to no record. The machine looks at `failed` after each
 * command.
 */
#ifndef HOLDFAST_LEDGER_CORE_CACHE_H
#define HOLDFAST_LEDGER_CORE_CACHE_H

#include "ledger/core/cache_table.h"
#include "ledger/core/core.h"
#include "ledger/core/hold_filter.h"
#include "ledger/core/record.h"
#include "ledger/core/slab.h"

enum {
    CORE_CACHE_DEFAULT = 8000000,   /* clean records */
    CORE_CACHE_BRIEF_MAX = 1000000, /* of them; enough, because a retry comes within seconds */
};

enum core_record_flag {
    CORE_RECORD_DIRTY = 1,   /* changed since the last core_cache_changes */
    CORE_RECORD_WRITING = 2, /* in the checkpoint that is being written */
    CORE_RECORD_BELOW = 4,   /* the store below has it, or will have it after that checkpoint */
    CORE_RECORD_DELETED = 8, /* a tombstone */
    CORE_RECORD_SEEN = 16,   /* read since trim last looked at it */
    CORE_RECORD_SPARE = 32,  /* core_cache.spare */
    CORE_RECORD_BRIEF = 64,  /* in that part */
    CORE_RECORD_SOUND = 128, /* its size is right for its table; the machine checks that once */
};

enum core_record_list { CORE_LIST_ALL, CORE_LIST_DIRTY, CORE_LIST_WRITING };

/* A record knows its place in it: core_record.at[enum core_record_list]. */
struct core_list {
    struct core_record **e;
    size_t n, cap;
};

struct core_cache_part {
    struct core_cache_table table;
    struct core_list all;
    struct core_slab slab;
    size_t limit; /* clean records that trim leaves */
    size_t busy;  /* records that are dirty or being written */
    size_t hand;  /* where trim goes on */
};

struct core_cache {
    struct core_backing backing;
    struct core_cache_part part[2]; /* by enum core_table_life */
    struct core_list dirty, writing;
    struct core_hold_filter below; /* holds that the store below may have */
    int failed; /* 0, or the final negative code */
    uint64_t spare[CORE_SLAB_BLOCK_MAX / 8];
};

/* limit: clean records to keep, 0: CORE_CACHE_DEFAULT. A quarter of them, and at most
 * CORE_CACHE_BRIEF_MAX, are brief ones. */
__attribute__((warn_unused_result)) int
core_cache_init(struct core_cache *c, const struct core_backing *backing, size_t limit);
void core_cache_close(struct core_cache *c);
static inline size_t core_cache_records(const struct core_cache *c)
{
    return c->part[CORE_LIFE_lasting].all.n + c->part[CORE_LIFE_brief].all.n;
}

/* The value, or NULL: absent, or failed. */
void *core_cache_get(struct core_cache *c, const struct core_key *k, size_t *vlen);
/* A zeroed value of vlen bytes that replaces the old one, if any; dirty. Never NULL. */
void *core_cache_put(struct core_cache *c, const struct core_key *k, size_t vlen);
static inline struct core_record *core_cache_record(void *value)
{
    return (struct core_record *)value - 1;
}
/* The caller changes the value, before or after this call. */
void core_cache_touch(struct core_cache *c, void *value);
void core_cache_drop(struct core_cache *c, void *value);
/* Adds a clean record that the host read from below at its start. */
void core_cache_load(struct core_cache *c, const void *key, size_t klen, const void *value,
                     size_t vlen);

/* Drops clean records beyond the limits. All pointers to values are invalid afterwards. */
void core_cache_trim(struct core_cache *c);

/* Checkpoints: see core_machine_changes and core_machine_written. */
__attribute__((warn_unused_result)) int core_cache_changes(struct core_cache *c,
                                                           core_change_visit *visit, void *ctx);
void core_cache_written(struct core_cache *c);
__attribute__((warn_unused_result)) int core_cache_visit(struct core_cache *c,
                                                         core_change_visit *visit, void *ctx);

#endif
