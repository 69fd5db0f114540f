/* SPDX-License-Identifier: Apache-2.0
 * Divides the memory budget of one event loop among clients. Each object that holds memory for a
 * client records the amount in a *claim*. The budget only counts bytes and grants or denies
 * requests. It allocates nothing for its users, and has no callbacks.
 *
 * Two thirds of the budget are the *shared* part. Each API key and each org may hold only a limited
 * amount of that part, called its *share*. If F bytes of the shared part remain free, an API key's
 * share is 2 * F, and an org's share is 4 * F. So the shares shrink as memory fills up, and the
 * last free bytes go to clients that hold little.
 *
 * The last third is the *reserve*. When a share is full, the calls that use it could all wait
 * forever for each other to free memory. To prevent that deadlock, a claim may borrow from the
 * reserve all the memory that its call needs to finish. Only one claim per org may borrow at a
 * time.
 *
 * Call all functions on the loop's thread, except http_memory_take_brief.
 */
#ifndef HOLDFAST_PROTO_HTTP_MEMORY_H
#define HOLDFAST_PROTO_HTTP_MEMORY_H

#include "proto/base/types.h"

#include <sys/queue.h>

enum { HTTP_MEMORY_BUCKETS = 1024 };

#define HTTP_MEMORY_REFUSAL                                                                        \
    "The running calls of this key or organisation take too much of the gateway's memory. Try "    \
    "again when some have ended."

/* Sums the claims of one *owner*, which is an org or one of the org's API keys. The struct exists
 * as long as the owner has claims. */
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
    /* This many of the owner's requests have a seat for waiting. The calling code maintains it, too. */
    int seated;
};

struct http_memory {
    size_t limit, reserve;
    /* All claims together hold `shared` bytes of the shared part, and `borrowed` bytes of the
     * reserve. */
    size_t shared, borrowed;
    _Atomic size_t claimed; /* This is a copy of shared + borrowed that other threads may read. */
    _Atomic size_t brief;   /* This many bytes are taken through http_memory_take_brief. */
    size_t freed;           /* This many bytes were freed since the last malloc_trim. */
    /* `scarce` is true while more than half of the shared part is in use. While `scarce` is false,
     * the shares are so large that no API key or org reaches its share. */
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
 * its share cannot fill the shared part that far. */
bool http_memory_is_full(const struct http_memory *m);
/* Counts `bytes` against the budget, for short work that cannot wait for memory. A negative `bytes`
 * gives the memory back. Returns false, and counts nothing, if less than a twelfth of the budget
 * would stay free. `memory` points to a struct http_memory. Any thread may call this function. */
bool http_memory_take_brief(void *memory, ptrdiff_t bytes);

/* Makes `org` and the API key `key` the claim's owners. If `key` is 0, the claim belongs only to
 * the org. */
void http_claim_assign(struct http_claim *c, const struct proto_uuid *org, uint64_t key);
/* Makes `org` and `key` the claim's owners. Either may be NULL. A caller that allocates its own
 * struct http_owner must initialise the field `claims` to 1, so that this module never frees the
 * struct. */
void http_claim_assign_to(struct http_claim *c, struct http_owner *org, struct http_owner *key);
void http_claim_close(struct http_claim *c);

/* Returns whether the claim could have the size `bytes` within the shares of its API key and org,
 * without borrowing from the reserve. */
bool http_claim_fits(const struct http_claim *c, size_t bytes);
/* Sets the claim's size to `bytes`, even if that exceeds the shares of its API key and org. Use
 * this function for memory that is already allocated. If the claim has borrowed from the reserve
 * and now fits into the shares, it returns the whole loan. Otherwise it keeps as much of the loan
 * as it needs to grow to `most` bytes. */
void http_claim_set(struct http_claim *c, size_t bytes, size_t most);
/* Tries to set the claim's size to `bytes`, and returns whether that was allowed. If the size
 * exceeds the share of the API key or the org, the claim tries to borrow enough from the reserve to
 * grow to `most` bytes. Pass 0 as `most` to forbid borrowing. */
bool http_claim_take(struct http_claim *c, size_t bytes, size_t most);
/* Moves borrowed reserve bytes between two claims of the same org. Call this function after one
 * object has passed memory to another. `from` is the giver's claim, and `to` is the receiver's. For
 * each borrowed byte that `to` receives, it gives up one byte of the shared part. */
void http_claim_hand_over(struct http_claim *from, struct http_claim *to);

static inline size_t http_claim_bytes(const struct http_claim *c)
{
    return c->shared + c->borrowed;
}

#endif
