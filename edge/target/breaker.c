/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/breaker.h"

#include <sys/param.h>

#define LAST(n) ((1u << (n)) - 1)

void edge_breaker_rest(struct edge_breaker *b, uint64_t caller, uint64_t until_ms)
{
    pthread_mutex_lock(&b->lock);
    const uint64_t both_until_ms = MIN(until_ms, b->rest_until_ms);
    if (caller != b->rest_caller && both_until_ms > b->all_rest_until_ms)
        b->all_rest_until_ms = both_until_ms;
    if (until_ms > b->rest_until_ms) {
        b->rest_caller = caller;
        b->rest_until_ms = until_ms;
    }
    pthread_mutex_unlock(&b->lock);
}

void edge_breaker_sent(struct edge_breaker *b, uint64_t now_ms)
{
    if (!edge_breaker_is_open(b))
        return;
    pthread_mutex_lock(&b->lock);
    if (edge_breaker_is_open(b) && now_ms >= b->until_ms) {
        b->until_ms = now_ms + b->pause_ms;
        b->probing = true;
    }
    pthread_mutex_unlock(&b->lock);
}

bool edge_breaker_succeeded(struct edge_breaker *b, uint64_t sent_ms)
{
    bool closes = false;
    if (b->failures == 0)
        return false;
    pthread_mutex_lock(&b->lock);
    if (sent_ms >= b->opened_ms) {
        closes = edge_breaker_is_open(b);
        b->failures = closes ? 0 : b->failures << 1 & LAST(EDGE_BREAKER_CALLS);
        b->until_ms = 0;
        b->probing = false;
    }
    pthread_mutex_unlock(&b->lock);
    return closes;
}

void edge_breaker_answered(struct edge_breaker *b, uint64_t caller, uint64_t sent_ms)
{
    if (!edge_breaker_is_open(b))
        return;
    pthread_mutex_lock(&b->lock);
    if (b->probing && sent_ms >= b->opened_ms && b->whom == EDGE_BREAKER_EVERYBODY)
        b->whom = caller;
    pthread_mutex_unlock(&b->lock);
}

static bool are_too_many(uint32_t failures)
{
    return (failures & LAST(EDGE_BREAKER_IN_A_ROW)) == LAST(EDGE_BREAKER_IN_A_ROW) ||
           __builtin_popcount(failures) >= EDGE_BREAKER_FAILURES;
}

static void begin_pause(struct edge_breaker *b, uint64_t now_ms, uint64_t pause_ms)
{
    b->pause_ms = MIN(pause_ms, EDGE_BREAKER_PAUSE_MAX_MS);
    b->opened_ms = now_ms;
    b->until_ms = now_ms + b->pause_ms;
    b->probing = false;
}

bool edge_breaker_failed(struct edge_breaker *b, uint64_t caller, uint64_t sent_ms, uint64_t now_ms,
                         uint64_t wait_ms)
{
    bool opens = false;
    pthread_mutex_lock(&b->lock);
    if (sent_ms >= b->opened_ms) {
        const bool first = b->failures == 0 || (b->probing && b->whom == EDGE_BREAKER_EVERYBODY);
        b->whom = first || b->whom == caller ? caller : EDGE_BREAKER_EVERYBODY;
        b->failures = (b->failures << 1 | 1) & LAST(EDGE_BREAKER_CALLS);
        opens = !edge_breaker_is_open(b) && are_too_many(b->failures);
        if (opens)
            begin_pause(b, now_ms, MAX(wait_ms, EDGE_BREAKER_PAUSE_MS));
        else if (b->probing)
            begin_pause(b, now_ms, MAX(wait_ms, 2 * b->pause_ms));
    }
    pthread_mutex_unlock(&b->lock);
    return opens;
}
