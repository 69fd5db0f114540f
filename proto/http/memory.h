/* SPDX-License-Identifier: Apache-2.0
 * Divides the memory budget of one event loop among clients. Each object that holds memory for a
 * client records the amount in a *claim*. The budget only counts bytes and grants or denies
 * requests. It allocates nothing for its users, and has no callbacks.
 *
 * Two thirds of the budget are the *shared* part. An API key's *share* (the most it may hold there)
 * is twice the shared bytes that remain free. An org's share is four times those free bytes. So the
 * last free bytes go to clients that hold little.
 *
 * The last third is the *reserve*. Calls that have filled their share could wait for each other
 * forever. To prevent that deadlock, a claim may borrow from the reserve all that it needs to
 * finish. Only one claim per org may borrow at a time.
 *
 * Call all functions on the loop's thread, except http_memory_take_brief.
 */
#ifndef HOLDFAST_PROTO_HTTP_MEMORY_H
#define HOLDFAST_PROTO_HTTP_MEMORY_H

#include "proto/types.h"

#include <sys/queue.h>

enum { HTTP_MEMORY_BUCKETS = 1024 };

#define HTTP_MEMORY_REFUSAL                                                                        \
    "The running calls of this key or organisation take too much of the gateway's memory. Try "    \
    "again when some have ended."

/* An owner is an org, or one of its API keys. An owner exists while it has claims. */
struct http_owner {
    LIST_ENTRY(http_owner) entry;
    struct proto_uuid org;
    uint64_t key; /* This identifies the API key, or is 0 if the owner is the org itself. */
    size_t claims;
    /* The owner's claims hold `shared` bytes of the shared part, and `borrowed` bytes of the
     * reserve. */
    size_t shared, borrowed;
    /* This many of the owner's responses are waiting for memory. The calling code maintains this
     * count. */
    int paused;
};

struct http_memory {
    size_t limit, reserve;
    /* All claims together hold `shared` bytes of the shared part, and `borrowed` bytes of the
     * reserve. */
    size_t shared, borrowed;
    _Atomic size_t claimed; /* This is a copy of shared + borrowed that other threads may read. */
    _Atomic size_t brief;   /* This many bytes are taken through http_memory_take_brief. */
    size_t freed;           /* This many bytes were freed since the last malloc_trim. */
    /* `scarce` is true while more than half of the shared part is in use. While it is false, the
     * shares restrict no claim. */
    bool scarce;
    /* While `trims` is true, freed memory is returned to the system with malloc_trim. The flag is
     * set when memory gets scarce, and cleared when little memory is in use again. */
    bool trims;
    /* `waits` counts how often a request had to wait for memory, and `refusals` how often one was
     * refused. The calling code increments both for the metrics. */
    uint64_t waits, refusals;
    LIST_HEAD(, http_owner) owners[HTTP_MEMORY_BUCKETS];
};

/* To initialise a claim, zero it and set `memory`. It then has no owner. */
struct http_claim {
    struct http_memory *memory;
    struct http_owner *org, *key; /* Each is NULL if the claim has no such owner. */
    size_t shared, borrowed;
};

/* Initialises a budget of `limit` bytes. *m must be zeroed beforehand. */
void http_memory_init(struct http_memory *m, size_t limit);
size_t http_memory_used(const struct http_memory *m);
/* Returns whether less than an eighth of the shared part is free. A single org that stays within
 * its share cannot use that much. */
bool http_memory_is_full(const struct http_memory *m);
/* Takes memory for short work that cannot wait, or gives it back if `bytes` is negative. Returns
 * false if too little would stay free. `memory` is a struct http_memory. Any thread may call it. */
bool http_memory_take_brief(void *memory, ptrdiff_t bytes);

/* Moves the claim to this org and key. If `key` is 0, the claim belongs only to the org. */
void http_claim_assign(struct http_claim *c, const struct proto_uuid *org, uint64_t key);
/* Moves the claim to these owners. Either may be NULL. If the caller has allocated an owner itself,
 * it must start the owner's `claims` at 1, so that the owner is never freed here. */
void http_claim_assign_to(struct http_claim *c, struct http_owner *org, struct http_owner *key);
void http_claim_close(struct http_claim *c);

/* Returns whether the claim could have the size `bytes` within the shares of its key and org,
 * without borrowing from the reserve. */
bool http_claim_fits(const struct http_claim *c, size_t bytes);
/* Sets the claim's size to `bytes`, even if that exceeds the shares of its key and org. Use it for
 * memory that is already allocated. If the claim has borrowed from the reserve, it keeps what it
 * needs to grow to `most` bytes. */
void http_claim_set(struct http_claim *c, size_t bytes, size_t most);
/* Tries to set the claim's size to `bytes`, and returns whether that was allowed. If the shares are
 * full, it tries to borrow enough from the reserve to reach `most` bytes. If `most` is 0, it does
 * not borrow. */
bool http_claim_take(struct http_claim *c, size_t bytes, size_t most);
/* Moves bytes borrowed from the reserve from the claim `from` to the claim `to`, where they replace
 * bytes of the shared part. Call it after `from` has passed memory to `to`. Both claims must belong
 * to the same org. */
void http_claim_hand_over(struct http_claim *from, struct http_claim *to);

static inline size_t http_claim_bytes(const struct http_claim *c)
{
    return c->shared + c->borrowed;
}

#endif
