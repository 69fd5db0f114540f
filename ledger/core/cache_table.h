/* SPDX-License-Identifier: Apache-2.0
 * The records of the cache by their keys: a hash table with open addressing and linear probing. A
 * table that is too small is replaced by a larger one. Each new record then moves a few
 * slots, so that no command waits until a million records have moved.
 *
 * The hash is for speed only: no result and no stored byte depends on it. Used by the cache and by
 * prefetch.c.
 */
#ifndef HOLDFAST_LEDGER_CORE_CACHE_TABLE_H
#define HOLDFAST_LEDGER_CORE_CACHE_TABLE_H

#include "ledger/core/record.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* The header of a record. The key stands before it, the value behind it. */
struct core_record {
    uint32_t hash;  /* of the key */
    uint32_t at[3]; /* its places in the cache's lists (enum core_record_list) */
    uint16_t klen, vlen;
    uint8_t class; /* of its block (slab.h) */
    uint8_t flags; /* enum core_record_flag */
    uint8_t pad[2];
};

static inline const uint8_t *core_record_key(const struct core_record *r)
{
    return (const uint8_t *)r - r->klen;
}

struct core_slot {
    struct core_record *r; /* NULL: free */
    uint32_t hash;
    uint32_t pad;
};

struct core_slots {
    struct core_slot *e;
    size_t n;    /* a power of two */
    void *block; /* that `e` lies in */
};

struct core_cache_table {
    struct core_slots now;
    struct core_slots old; /* being replaced; e is NULL: none */
    size_t moved;          /* slots of `old` that have been moved */
};

/* Takes the place of a record that left `old`: the slot must not become free, else the search for
 * others would end there. Its key has length 0, so it is never found. */
extern struct core_record core_record_left;

__attribute__((warn_unused_result)) bool core_cache_table_init(struct core_cache_table *t);
void core_cache_table_close(struct core_cache_table *t);
/* Makes room for one record beside the n that are there; false: no memory. */
__attribute__((warn_unused_result)) bool core_cache_table_grow(struct core_cache_table *t,
                                                               size_t n);
/* Moves so many slots of a table that is being replaced. Until all have moved, look-ups are slower. */
void core_cache_table_move(struct core_cache_table *t, size_t slots);
/* After grow. */
void core_cache_table_add(struct core_cache_table *t, struct core_record *r);
void core_cache_table_remove(struct core_cache_table *t, const struct core_record *r);
/* `to` is the same record in another block. */
void core_cache_table_replace(struct core_cache_table *t, const struct core_record *from,
                              struct core_record *to);

/* ---- looking up; inline, because every command does it dozens of times ---- */
__extension__ typedef unsigned __int128 core_wide;

static inline uint64_t core_hash_mix(uint64_t a, uint64_t b)
{
    core_wide p = (core_wide)a * b;
    return (uint64_t)p ^ (uint64_t)(p >> 64);
}

static inline uint64_t core_hash_add(uint64_t h, const uint8_t p[16])
{
    uint64_t a, b;
    memcpy(&a, p, 8);
    memcpy(&b, p + 8, 8);
    return core_hash_mix(a ^ UINT64_C(0x9e3779b97f4a7c15), b ^ UINT64_C(0xd6e8feb86659fd93) ^ h);
}

/* Reads the key in the pieces in which record.c has just written it: the table's byte, ids, a number.
 * A load across two such stores would wait until both are in the processor's cache.
 *
 * A call looks for its hold's id in three tables. Their keys have the same hash, so these look-ups
 * wait for memory only once. */
static inline uint32_t core_hash_of(const uint8_t *key, size_t n)
{
    const uint64_t odd = UINT64_C(0x9e3779b97f4a7c15);
    uint64_t h = (n << 8 | (core_key_of_hold(key, n) ? 0 : key[0])) * odd;
    for (key++, n--; n >= 16; key += 16, n -= 16)
        h = core_hash_add(h, key);
    for (; n % 4 != 0; key++, n--)
        h = core_hash_mix(h ^ *key, odd);
    for (uint32_t word; n > 0; key += 4, n -= 4) {
        memcpy(&word, key, sizeof word);
        h = core_hash_mix(h ^ word, odd);
    }
    return (uint32_t)(h ^ h >> 32);
}

static inline struct core_record *core_slots_find(const struct core_slots *s, const uint8_t *key,
                                                  size_t klen, uint32_t hash)
{
    size_t mask = s->n - 1;
    for (size_t i = hash & mask; s->e[i].r; i = (i + 1) & mask) {
        struct core_record *r = s->e[i].r;
        if (s->e[i].hash == hash && r->klen == klen && memcmp(core_record_key(r), key, klen) == 0)
            return r;
    }
    return NULL;
}

/* Not inline: it is rarely needed. */
struct core_record *core_cache_table_find_old(const struct core_cache_table *t, const uint8_t *key,
                                              size_t klen, uint32_t hash);

static inline struct core_record *core_cache_table_find(const struct core_cache_table *t,
                                                        const uint8_t *key, size_t klen,
                                                        uint32_t hash)
{
    struct core_record *r = core_slots_find(&t->now, key, klen, hash);
    return r || !t->old.e ? r : core_cache_table_find_old(t, key, klen, hash);
}

/* ---- for prefetch.c ---- */
static inline void core_cache_table_prefetch(const struct core_cache_table *t, uint32_t hash)
{
    __builtin_prefetch(&t->now.e[hash & (t->now.n - 1)]);
}
/* For a key that may be absent. Its search goes on up to a free slot, and then in the old table. */
static inline void core_cache_table_prefetch_more(const struct core_cache_table *t, uint32_t hash)
{
    enum { LINE_SLOTS = 64 / sizeof(struct core_slot) };
    __builtin_prefetch(&t->now.e[(hash + LINE_SLOTS) & (t->now.n - 1)]);
    if (!t->old.e)
        return;
    __builtin_prefetch(&t->old.e[hash & (t->old.n - 1)]);
    __builtin_prefetch(&t->old.e[(hash + LINE_SLOTS) & (t->old.n - 1)]);
}
/* A record with this hash; its key is not looked at. NULL: there is none. */
const struct core_record *core_cache_table_guess(const struct core_cache_table *t, uint32_t hash);

#endif
