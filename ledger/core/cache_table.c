/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/cache_table.h"

#include "proto/base/check.h"
#include "proto/base/pages.h"

#include <stdlib.h>

enum {
    /* A table begins small and doubles as records come. One that is sized for the whole cache lies
     * on so many pages that every look-up misses the TLB: a quarter more time for each command at
     * 200,000 records. The second table is one large page. */
    FIRST_SLOTS = 8192,
    SECOND_SLOTS = BASE_PAGE_LARGE / sizeof(struct core_slot),
    MOVED_AT_ONCE = 8, /* slots; `old` is empty long before `now` is full */
};

struct core_record core_record_left;

static bool slots_new(struct core_slots *s, size_t n)
{
    const size_t bytes = n * sizeof *s->e, slack = n >= SECOND_SLOTS ? BASE_PAGE_LARGE : 0;
    uint8_t *block = calloc(1, bytes + slack);
    if (!block)
        return false;
    void *e = slack ? block + -(uintptr_t)block % BASE_PAGE_LARGE : block;
    base_pages_large(e, bytes);
    *s = (struct core_slots){e, n, block};
    return true;
}

bool core_cache_table_init(struct core_cache_table *t)
{
    *t = (struct core_cache_table){0};
    return slots_new(&t->now, FIRST_SLOTS);
}

void core_cache_table_close(struct core_cache_table *t)
{
    free(t->now.block);
    free(t->old.block);
}

static void slots_add(struct core_slots *s, struct core_slot slot)
{
    size_t i = slot.hash & (s->n - 1);
    while (s->e[i].r)
        i = (i + 1) & (s->n - 1);
    s->e[i] = slot;
}

void core_cache_table_move(struct core_cache_table *t, size_t slots)
{
    if (!t->old.e)
        return;
    for (size_t i = 0; i < slots && t->moved < t->old.n; i++) {
        struct core_slot *slot = &t->old.e[t->moved++];
        if (slot->r && slot->r != &core_record_left) {
            slots_add(&t->now, *slot);
            slot->r = &core_record_left;
        }
    }
    if (t->moved < t->old.n)
        return;
    free(t->old.block);
    t->old = (struct core_slots){0};
}

bool core_cache_table_grow(struct core_cache_table *t, size_t n)
{
    struct core_slots larger;
    core_cache_table_move(t, MOVED_AT_ONCE);
    if ((n + 1) * 10 < t->now.n * 7)
        return true;
    CHECK(!t->old.e);
    if (!slots_new(&larger, t->now.n < SECOND_SLOTS ? SECOND_SLOTS : t->now.n * 2))
        return false;
    t->old = t->now;
    t->now = larger;
    t->moved = 0;
    return true;
}

void core_cache_table_add(struct core_cache_table *t, struct core_record *r)
{
    slots_add(&t->now, (struct core_slot){.r = r, .hash = r->hash});
}

/* NULL: it is not among these. */
static struct core_slot *slot_of(const struct core_slots *s, const struct core_record *r)
{
    size_t i = r->hash & (s->n - 1);
    while (s->e[i].r && s->e[i].r != r)
        i = (i + 1) & (s->n - 1);
    return s->e[i].r ? &s->e[i] : NULL;
}

/* Frees a slot. Records behind it that could stand there move up, so that they are still found. */
static void slots_remove(struct core_slots *s, size_t hole)
{
    size_t mask = s->n - 1;
    for (size_t i = (hole + 1) & mask; s->e[i].r; i = (i + 1) & mask) {
        size_t home = s->e[i].hash & mask;
        if (((i - home) & mask) >= ((i - hole) & mask)) {
            s->e[hole] = s->e[i];
            hole = i;
        }
    }
    s->e[hole] = (struct core_slot){0};
}

void core_cache_table_remove(struct core_cache_table *t, const struct core_record *r)
{
    struct core_slot *slot = slot_of(&t->now, r);
    if (slot)
        slots_remove(&t->now, (size_t)(slot - t->now.e));
    else
        slot_of(&t->old, r)->r = &core_record_left;
}

void core_cache_table_replace(struct core_cache_table *t, const struct core_record *from,
                              struct core_record *to)
{
    struct core_slot *slot = slot_of(&t->now, from);
    if (!slot)
        slot = slot_of(&t->old, from);
    slot->r = to;
}

struct core_record *core_cache_table_find_old(const struct core_cache_table *t, const uint8_t *key,
                                              size_t klen, uint32_t hash)
{
    return core_slots_find(&t->old, key, klen, hash);
}

static const struct core_record *guess(const struct core_slots *s, uint32_t hash)
{
    const size_t mask = s->n - 1;
    for (size_t i = hash & mask; s->e[i].r; i = (i + 1) & mask)
        if (s->e[i].hash == hash && s->e[i].r != &core_record_left)
            return s->e[i].r;
    return NULL;
}

const struct core_record *core_cache_table_guess(const struct core_cache_table *t, uint32_t hash)
{
    const struct core_record *r = guess(&t->now, hash);
    return r || !t->old.e ? r : guess(&t->old, hash);
}
