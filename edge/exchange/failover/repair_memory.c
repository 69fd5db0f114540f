/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/failover/repair_memory.h"

#include "edge/cost/habits.h"
#include "proto/base/bytes.h"
#include "proto/base/random.h"

#include <pthread.h>
#include <sodium.h>

enum { WAYS = 8 }; /* A tag can be in so many entries. */

struct entry {
    uint64_t tag, until_ms;
    unsigned bits;
};

static struct entry entries[EDGE_REPAIR_MEMORIES];
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static _Atomic uint64_t newest_until_ms;
static uint8_t secret[crypto_shorthash_KEYBYTES];

static void draw_secret(void)
{
    base_random(secret, sizeof secret);
}

uint64_t edge_repair_tag(const void *bytes, size_t n)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    uint8_t hash[crypto_shorthash_BYTES];
    pthread_once(&once, draw_secret);
    crypto_shorthash(hash, bytes, n, secret);
    return base_get_le(hash, sizeof hash);
}

/* Returns the tag's entry, or else the oldest one that it may replace. */
static struct entry *find(uint64_t tag)
{
    struct entry *set = &entries[tag % (EDGE_REPAIR_MEMORIES / WAYS) * WAYS], *oldest = set;
    for (struct entry *e = set; e < set + WAYS; e++) {
        if (e->tag == tag)
            return e;
        if (e->until_ms < oldest->until_ms)
            oldest = e;
    }
    return oldest;
}

static unsigned bits_of(const struct entry *e, uint64_t tag, uint64_t now_ms)
{
    return e->tag == tag && now_ms < e->until_ms ? e->bits : 0;
}

bool edge_repair_memory_is_empty(uint64_t now_ms)
{
    return now_ms >= newest_until_ms;
}

unsigned edge_repair_memory_get(uint64_t tag, uint64_t now_ms)
{
    pthread_mutex_lock(&lock);
    const unsigned bits = bits_of(find(tag), tag, now_ms);
    pthread_mutex_unlock(&lock);
    return bits;
}

void edge_repair_memory_add(uint64_t tag, unsigned bits, uint64_t now_ms)
{
    pthread_mutex_lock(&lock);
    struct entry *e = find(tag);
    *e = (struct entry){tag, now_ms + EDGE_HABITS_MS, bits | bits_of(e, tag, now_ms)};
    newest_until_ms = e->until_ms;
    pthread_mutex_unlock(&lock);
}

void edge_repair_memory_put(uint64_t tag, unsigned number, uint64_t now_ms)
{
    pthread_mutex_lock(&lock);
    *find(tag) = (struct entry){tag, now_ms + EDGE_HABITS_MS, number};
    newest_until_ms = now_ms + EDGE_HABITS_MS;
    pthread_mutex_unlock(&lock);
}

void edge_repair_memory_keep(uint64_t tag)
{
    pthread_mutex_lock(&lock);
    *find(tag) = (struct entry){tag, UINT64_MAX, 1};
    pthread_mutex_unlock(&lock);
}
