/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/usage/table.h"

#include "proto/base/hash.h"
#include "proto/base/random.h"

#include <stdlib.h>

struct usage_entry {
    uint32_t at, key_n;
};

struct usage_slot {
    uint32_t hash, entry; /* its number + 1; 0: free */
};

void usage_table_init(struct usage_table *t, uint32_t value_size)
{
    *t = (struct usage_table){.bytes.limit = USAGE_TABLE_BYTES, .value_size = value_size};
    base_random(&t->seed, sizeof t->seed);
}

void usage_table_close(struct usage_table *t)
{
    base_buf_close(&t->bytes);
    free(t->entries);
    free(t->slots);
    usage_table_init(t, t->value_size);
}

void usage_table_clear(struct usage_table *t)
{
    base_buf_clear(&t->bytes);
    if (t->n > 0)
        memset(t->slots, 0, 2 * (size_t)t->room * sizeof *t->slots);
    t->n = 0;
}

void *usage_table_value(const struct usage_table *t, uint32_t i)
{
    return t->bytes.base + t->entries[i].at;
}

struct proto_str usage_table_key(const struct usage_table *t, uint32_t i)
{
    return (struct proto_str){t->bytes.base + t->entries[i].at + t->value_size,
                              t->entries[i].key_n};
}

static uint32_t hash_of(const struct usage_table *t, const uint8_t *key, size_t n)
{
    return (uint32_t)base_hash(t->seed, key, n);
}

/* The key's slot, or the free one where it belongs. */
static struct usage_slot *find(const struct usage_table *t, uint32_t hash, const void *key,
                               size_t n)
{
    const struct proto_str wanted = {key, (uint32_t)n};
    for (uint32_t i = hash;; i++) {
        struct usage_slot *s = &t->slots[i & (2 * t->room - 1)];
        if (s->entry == 0 ||
            (s->hash == hash && proto_str_eq(usage_table_key(t, s->entry - 1), wanted)))
            return s;
    }
}

static bool grow(struct usage_table *t)
{
    const uint32_t before = t->room, room = before ? 2 * before : 64;
    struct usage_slot *old = t->slots, *slots = calloc(2 * (size_t)room, sizeof *slots);
    struct usage_entry *entries = slots ? realloc(t->entries, room * sizeof *entries) : NULL;
    if (!entries) {
        free(slots);
        return false;
    }
    t->entries = entries;
    t->slots = slots;
    t->room = room;
    for (uint32_t i = 0; i < 2 * before; i++)
        if (old[i].entry != 0)
            *find(t, old[i].hash, "", 0) = old[i]; /* no key is empty */
    free(old);
    return true;
}

void *usage_table_get(const struct usage_table *t, const void *key, size_t n)
{
    const uint32_t entry = t->n > 0 ? find(t, hash_of(t, key, n), key, n)->entry : 0;
    return entry ? usage_table_value(t, entry - 1) : NULL;
}

void *usage_table_put(struct usage_table *t, const void *key, size_t n)
{
    if (t->n == t->room && !grow(t))
        return NULL;
    const uint32_t hash = hash_of(t, key, n);
    struct usage_slot *s = find(t, hash, key, n);
    t->last = s->entry != 0 ? s->entry - 1 : t->n;
    if (s->entry != 0)
        return usage_table_value(t, t->last);
    const size_t size = t->value_size + (n + 7) / 8 * 8;
    if (base_buf_reserve(&t->bytes, size) != 0)
        return NULL;
    char *value = memset(t->bytes.base + t->bytes.end, 0, t->value_size);
    memcpy(value + t->value_size, key, n);
    t->entries[t->n++] = (struct usage_entry){(uint32_t)t->bytes.end, (uint32_t)n};
    t->bytes.end += size;
    *s = (struct usage_slot){hash, t->n};
    return value;
}
