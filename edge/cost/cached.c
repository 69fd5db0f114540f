/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/cost/cached.h"

#include <stdbool.h>

static struct edge_cached_entry *place_of(struct edge_cached *c, uint64_t tag)
{
    return &c->entries[tag % EDGE_CACHED_ENTRIES];
}

/* A client could cause a miss by steering its call elsewhere, or by taking back a cache mark. */
static bool serves(const struct edge_cached_entry *e, uint64_t tag,
                   const struct edge_cache_use *use)
{
    return tag != 0 && e->tag == tag && e->tokens > 0 && e->steering == use->steering &&
           e->marked <= use->marked;
}

/* Returns the entry of the same request, or else that of its last turn, or NULL. */
static struct edge_cached_entry *find(struct edge_cached *c, const struct edge_cache_use *use)
{
    if (serves(place_of(c, use->whole), use->whole, use))
        return place_of(c, use->whole);
    struct edge_cached_entry *earlier = place_of(c, use->earlier);
    /* A request that broke off has no known size, so it tells nothing of a longer one. */
    if (serves(earlier, use->earlier, use) && earlier->tokens < INT64_MAX)
        return earlier;
    return NULL;
}

static struct edge_cached_entry entry_of(const struct edge_cache_use *use, int64_t tokens,
                                         uint64_t sent_ms)
{
    return (struct edge_cached_entry){.tag = use->whole,
                                      .steering = use->steering,
                                      .marked = use->marked,
                                      .tokens = tokens,
                                      .until_ms = sent_ms + EDGE_CACHED_LIFE_MS};
}

void edge_cached_note_report(struct edge_cached *c, const struct edge_cache_use *use,
                             int64_t tokens, uint64_t sent_ms)
{
    if (use->whole == 0)
        return;
    struct edge_cached_entry *e = place_of(c, use->whole);
    pthread_mutex_lock(&c->lock);
    if (tokens > 0 || e->tag == use->whole)
        *e = entry_of(use, tokens, sent_ms);
    pthread_mutex_unlock(&c->lock);
}

void edge_cached_note_break(struct edge_cached *c, const struct edge_cache_use *use,
                            uint64_t sent_ms, uint64_t now_ms)
{
    pthread_mutex_lock(&c->lock);
    struct edge_cached_entry *found = find(c, use);
    if (found != NULL) {
        struct edge_cached_entry whole = entry_of(use, INT64_MAX, sent_ms);
        if (sent_ms < found->until_ms)
            whole.until_ms = found->until_ms;
        whole.broken_ms = found->broken_ms = now_ms;
        *place_of(c, use->whole) = whole;
    }
    pthread_mutex_unlock(&c->lock);
}

int64_t edge_cached_tokens(struct edge_cached *c, const struct edge_cache_use *use,
                           uint64_t sent_ms)
{
    int64_t tokens = 0;
    pthread_mutex_lock(&c->lock);
    const struct edge_cached_entry *e = find(c, use);
    if (e != NULL && sent_ms >= e->broken_ms && sent_ms < e->until_ms)
        tokens = e->tokens;
    pthread_mutex_unlock(&c->lock);
    return tokens;
}
