/* SPDX-License-Identifier: Apache-2.0
 * What a provider's cache has of a conversation, by the reports of the same key's earlier calls. It
 * is a likely fact, not a bound. Only the charge of a call that its provider broke off rests on it
 * (edge/money/broken.h).
 *
 * All workers of an edge share one table, and any thread may use it. A new entry replaces the one in
 * its place. The call that would have found the old one then pays a cache miss.
 */
#ifndef HOLDFAST_EDGE_COST_CACHED_H
#define HOLDFAST_EDGE_COST_CACHED_H

#include <pthread.h>
#include <stddef.h>
#include <stdint.h>

enum {
    EDGE_CACHED_ENTRIES = 1 << 14,
    /* The shortest life of the providers' caches. It counts from the start of a call. */
    EDGE_CACHED_LIFE_MS = 300000,
};

/* How a request uses the cache. The tags are those of billed.h; 0: there is none. */
struct edge_cache_use {
    uint64_t whole;   /* The tag of the whole request. */
    uint64_t earlier; /* The tag of its longest billed prefix, if the model reads that unchanged. */
    uint64_t steering; /* As in struct edge_prefix. */
    size_t marked;     /* As in struct edge_prefix. */
};

struct edge_cached {
    pthread_mutex_t lock;
    struct edge_cached_entry {
        uint64_t tag, steering;
        size_t marked;
        int64_t tokens;     /* 0: the entry is free. */
        uint64_t until_ms;  /* The cache lives until then. */
        uint64_t broken_ms; /* The last call that relied on this entry broke off then. */
    } entries[EDGE_CACHED_ENTRIES];
};

/* A call that was sent at sent_ms has reported that it read or wrote so many tokens of the cache. */
void edge_cached_note_report(struct edge_cached *c, const struct edge_cache_use *use,
                             int64_t tokens, uint64_t sent_ms);
/* The provider has broken off a call without a report. If it caches this conversation, it now has
 * the whole request. The cache's life begins anew only if it was over, so that the call paid a miss. */
void edge_cached_note_break(struct edge_cached *c, const struct edge_cache_use *use,
                            uint64_t sent_ms, uint64_t now_ms);
/* Returns the tokens that a call which was sent at sent_ms has probably found in the cache.
 * INT64_MAX: all of them. Calls that run side by side can overflow to a machine without that cache.
 * So of those, only the first one that breaks off finds any. */
int64_t edge_cached_tokens(struct edge_cached *c, const struct edge_cache_use *use,
                           uint64_t sent_ms);

#endif
