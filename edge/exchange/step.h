/* SPDX-License-Identifier: Apache-2.0
 * The states of an exchange, and what its steps have in common. Private to this folder.
 *
 * A step does the work of one state, or handles what that state waited for. It returns the state
 * that comes next; its own state means that the exchange waits for a callback. A step never calls
 * another state's step, and never frees the exchange. To refuse, it sets x->error and returns
 * EX_DONE.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_STEP_H
#define HOLDFAST_EDGE_EXCHANGE_STEP_H

#include "edge/exchange/exchange.h"

#define EDGE_ANSWER_MAX ((size_t)64 << 20)      /* a buffered answer; a longer one is an error */
#define EDGE_ERROR_ANSWER_MAX ((size_t)1 << 20) /* a provider's error body */
#define EDGE_CALL_BYTES ((size_t)64 << 10)  /* Each call counts so much, with libcurl's buffers. */
#define EDGE_LONG_BYTES ((size_t)512 << 10) /* such a body or answer is read on another thread */

enum exchange_state {
    EX_START,
    EX_ADMIT,
    EX_PLAN,
    EX_GUARD,
    EX_ESTIMATE,
    EX_RESERVE,
    EX_REPRICE,
    EX_WAIT,
    EX_TOPUP,
    EX_MODERATE,
    EX_COUNT,
    EX_FORWARD,
    EX_RELAY,
    EX_REVIEW,
    EX_SETTLE,
    EX_RELEASE,
    EX_DELAY,
    EX_DONE,
    EX_STATES,
};

/* How EX_DONE completes the client's request. */
enum exchange_finish {
    FINISH_ERROR,  /* with x->error */
    FINISH_ANSWER, /* with the provider's status and the buffered body */
    FINISH_STREAM, /* the stream gets its closing comment and a proper end */
    FINISH_CUT,    /* the same, and before that the events that end it early */
    FINISH_BROKEN, /* the same with an error event; if none can be sent, the connection is cut */
};

/* Work that may run on any thread, with that thread's scanner; and the step that gets its result. */
typedef bool exchange_work(struct edge_exchange *x, struct edge_scanner *scanner);
typedef enum exchange_state exchange_then(struct edge_exchange *x, bool ok);

static inline uint64_t exchange_now_us(void) /* monotonic */
{
    return uv_hrtime() / 1000;
}

#endif
