/* SPDX-License-Identifier: Apache-2.0
 * Asks a target's counter how many input tokens a call has (edge/dialect/counter.h). A failure is no
 * failure of the target: no breaker hears of it, and the call keeps the bound that it has without a
 * count. The functions are called in this order:
 *
 *   begin -> write -> send -> (on_reply) -+-> take
 *                       ^                 '-> pause -.
 *                       '----------------------------'
 *
 * `write` may run on any thread. The others run on the worker's loop thread.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_RESERVE_COUNT_H
#define HOLDFAST_EDGE_EXCHANGE_RESERVE_COUNT_H

#include "edge/base/metrics.h"
#include "edge/fetch/fetch.h"
#include "edge/stage/stage.h"

enum {
    EXCHANGE_COUNT_MS = 10000,
    EXCHANGE_COUNT_BRIEF_MS = 1000,     /* See exchange_count_due_ms. */
    EXCHANGE_COUNT_PAUSE_MS = 500,      /* A busy counter gets at least this pause. */
    EXCHANGE_COUNT_PAUSE_MAX_MS = 5000, /* If it asks for a longer one, the count fails. */
    /* A call that was sent is counted only up to this size, because the loop's thread copies it. */
    EXCHANGE_COUNT_LATE_BYTES = 8 << 20,
};

/* The owner sets `on_reply` and `arg`. */
struct exchange_counter {
    fetch_progress *on_reply;
    void *arg;
    struct exchange_count_request *request; /* NULL: no count is under way. */
    uint64_t since_ms;                      /* That count has begun then. */
    uint64_t waited_ms;                     /* The owner has waited so long for counts, in all. */
};

/* These three return false if the count has failed. */
bool exchange_counter_begin(struct exchange_counter *c, const struct edge_request *r,
                            uint64_t now_ms);
/* `body` is what the provider would get. The count gets stored_tokens of stored context added. */
bool exchange_counter_write(struct exchange_counter *c, const struct edge_request *r,
                            struct proto_str body, int64_t stored_tokens);
/* `request` has only the header fields. */
bool exchange_counter_send(struct exchange_counter *c, struct fetcher *fetcher,
                           const struct edge_request *r, const struct fetch_request *request);

/* Returns true if the counter is busy, and is to be asked once more at *due_ms. */
bool exchange_counter_pause(struct exchange_counter *c, uint64_t now_ms, uint64_t *due_ms);
/* Ends the count. Returns its tokens with the margin, or 0 if it has failed. */
int64_t exchange_counter_take(struct exchange_counter *c, const struct edge_route *route,
                              struct edge_metrics *metrics);
/* Stops the count, if one is under way. */
void exchange_counter_close(struct exchange_counter *c);
/* Returns the bytes that the count holds. */
size_t exchange_counter_memory(const struct exchange_counter *c);

#endif
