/* SPDX-License-Identifier: Apache-2.0
 * Asks a target's counter how many input tokens a call has (edge/dialect/counter.h). That shows the
 * prompt to the provider, so it happens only while the call has a hold:
 *
 *   before the call   A small hold comes first, the "count hold". EX_COUNT asks, EX_RELEASE ends
 *                     that hold, and the call is planned and reserved again with the count.
 *   beside the call   Its client has left, or its hold cannot grow, and no input is reported.
 *   after the call    EX_SETTLE asks, if it would have to estimate the input.
 *
 * A call asks each target once. Before the call, it asks a busy counter a second time. This header
 * is private to edge/exchange. All functions run on the worker's loop thread.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_RESERVE_COUNT_H
#define HOLDFAST_EDGE_EXCHANGE_RESERVE_COUNT_H

#include "edge/dialect/counter.h"
#include "edge/exchange/step.h"
#include "edge/money/try.h"

enum {
    EXCHANGE_COUNT_MS = 10000,
    EXCHANGE_COUNT_PAUSE_MS = 500,      /* A busy counter gets at least this pause. */
    EXCHANGE_COUNT_PAUSE_MAX_MS = 5000, /* If it asks for a longer one, the count fails. */
    /* A call that was sent is counted only if it holds more input tokens than this, */
    EXCHANGE_COUNT_LEAST = 1024,
    /* ... and if its body is no longer than this, because the loop's thread copies it. */
    EXCHANGE_COUNT_LATE_BYTES = 8 << 20,
};

enum { EXCHANGE_COUNTS_MAX = 4 }; /* A call's further targets are not asked for a count. */

/* What providers have counted of the call's input. */
struct exchange_counts {
    struct exchange_count {
        uint64_t target;    /* exchange_target_mark */
        int64_t tokens;     /* with the margin; 0: the count has failed, or is under way */
        int64_t body_bytes; /* of the call at that time */
    } asked[EXCHANGE_COUNTS_MAX];
    unsigned n;
    struct exchange_count_request *request; /* NULL: no count is under way */
    struct proto_uuid hold;                 /* The unused hold that the next reserve replaces. */
    uint64_t waited_ms;
    fetch_progress *on_reply; /* the driver's */
};

struct exchange_count_request {
    const struct edge_token_counter *counter;
    struct fetch_server server; /* The provider's, with the count's deadline. */
    struct fetch_call *fetch;
    struct base_buf body;
    struct proto_hash body_hash;
    struct edge_unseen unseen;
    uint64_t since_ms;
    bool repeated;
};

/* ---- count_state.c: what is known ---- */

/* Returns what the present target has counted. */
struct edge_count exchange_count_of(const struct edge_exchange *x);
/* Returns whether the present target was asked, and gave no count. */
bool exchange_count_failed(const struct edge_exchange *x);
size_t exchange_count_memory(const struct edge_exchange *x);

/* ---- count.c: the request ---- */

/* The step of EX_COUNT. If it waits, x->count.on_reply comes once. */
enum exchange_state exchange_count(struct edge_exchange *x);
/* Returns whether a count would tell more about a call that was sent. It needs x->forwarded. */
bool exchange_wants_late_count(const struct edge_exchange *x);
/* Starts such a count. Returns whether one is under way; x->count.on_reply then comes once. */
bool exchange_count_late(struct edge_exchange *x);
/* Returns whether the settlement may wait for a count. An edge that ends allows only a moment. */
bool exchange_has_time_to_count(const struct edge_exchange *x);
/* After x->count.on_reply: returns true if the counter is busy, and EX_COUNT waits until
 * x->until_ms. exchange_count_again follows then. */
bool exchange_pause_count(struct edge_exchange *x);
enum exchange_state exchange_count_again(struct edge_exchange *x);
/* Takes the result after x->count.on_reply. */
void exchange_take_count(struct edge_exchange *x);
/* Stops the count, if one is under way. */
void exchange_forget_count(struct edge_exchange *x);

/* ---- count_hold.c: the holds around a count ---- */

/* Returns what follows the release of a count hold that has passed EX_COUNT. */
enum exchange_state exchange_count_hold_ended(struct edge_exchange *x);

#endif
