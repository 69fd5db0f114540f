/* SPDX-License-Identifier: Apache-2.0
 * A target's circuit breaker: calls avoid a target that keeps failing. All workers of a process
 * share it. While no call fails, they only read it.
 *
 *   closed --- too many failures --> open --- the pause is over --> one call tries it
 *     ^                               ^--------- it fails: twice the pause ----|
 *     '-------------------------------------------- it succeeds ---------------'
 *
 * A client can make a provider answer 429 or 500. So while one caller has had all the errors, only
 * that caller pauses. A caller is a number for an API key.
 *
 * Apart from that, a target rests for as long as its Retry-After asks. It rests for all callers only
 * while it has asked two of them to wait.
 *
 * Times are of the monotonic clock.
 */
#ifndef HOLDFAST_EDGE_TARGET_BREAKER_H
#define HOLDFAST_EDGE_TARGET_BREAKER_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

enum {
    EDGE_BREAKER_IN_A_ROW = 5,  /* failures open it, */
    EDGE_BREAKER_FAILURES = 10, /* or so many */
    EDGE_BREAKER_CALLS = 20,    /* of the last so many calls */
    EDGE_BREAKER_EVERYBODY = 0, /* in place of a caller */
    EDGE_BREAKER_PAUSE_MS = 5000,
    EDGE_BREAKER_PAUSE_MAX_MS = 60000,
};

struct edge_breaker {
    pthread_mutex_t lock;      /* for all writes */
    _Atomic uint32_t failures; /* a bit for each of the last calls; the newest is the lowest */
    _Atomic uint64_t until_ms; /* the end of the pause; 0: closed */
    _Atomic uint64_t whom;     /* the caller who pauses */
    uint64_t opened_ms, pause_ms;
    bool probing; /* a call was let through after the pause */
    /* The longest rest and its caller; and the longest rest of any other caller. */
    _Atomic uint64_t rest_until_ms, rest_caller, all_rest_until_ms;
};

#define EDGE_BREAKER_CLOSED ((struct edge_breaker){.lock = PTHREAD_MUTEX_INITIALIZER})

static inline bool edge_breaker_is_open(const struct edge_breaker *b)
{
    return b->until_ms != 0;
}

/* Whether a call should go to another target. */
static inline bool edge_breaker_pauses(const struct edge_breaker *b, uint64_t caller,
                                       uint64_t now_ms)
{
    return now_ms < b->until_ms && (b->whom == EDGE_BREAKER_EVERYBODY || b->whom == caller);
}

static inline bool edge_breaker_rests(const struct edge_breaker *b, uint64_t caller, uint64_t now_ms)
{
    return now_ms < b->rest_until_ms && (b->rest_caller == caller || now_ms < b->all_rest_until_ms);
}

/* The target has asked this caller to wait until then. */
void edge_breaker_rest(struct edge_breaker *b, uint64_t caller, uint64_t until_ms);
/* A call leaves for the target. If it is the first one after a pause, another pause begins. */
void edge_breaker_sent(struct edge_breaker *b, uint64_t now_ms);
/* How a call ended. Both return whether that has closed or opened the breaker. A call that was sent
 * before the breaker last opened does not count. wait_ms: the provider's Retry-After; 0: none. */
bool edge_breaker_succeeded(struct edge_breaker *b, uint64_t sent_ms);
bool edge_breaker_failed(struct edge_breaker *b, uint64_t caller, uint64_t sent_ms, uint64_t now_ms,
                         uint64_t wait_ms);
/* The target has answered, but neither well nor with a failure. If that call was the one to try it,
 * others need not wait for the next one. */
void edge_breaker_answered(struct edge_breaker *b, uint64_t caller, uint64_t sent_ms);

#endif
