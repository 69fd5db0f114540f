/* SPDX-License-Identifier: Apache-2.0
 * Private to edge/fetch.
 */
#ifndef HOLDFAST_EDGE_FETCH_FETCH_STATE_H
#define HOLDFAST_EDGE_FETCH_FETCH_STATE_H

#include "edge/fetch/fetch.h"
#include "edge/fetch/lane.h"
#include "edge/fetch/trust.h"

TAILQ_HEAD(fetch_calls, fetch_call);

struct fetcher {
    struct fetch_lanes lanes;
    uv_loop_t *loop;
    uv_timer_t sweep; /* for our own deadlines */
    uv_idle_t turn;   /* active while calls wait, or the slice for connecting is in use */
    int handles_closed;
    bool pumping;
    struct fetch_call *telling; /* its on_progress is running; NULL once it is freed */
    struct fetch_calls all;
    struct fetch_calls dirty;   /* on_progress is due */
    struct fetch_calls waiting; /* not yet given to libcurl */
    CURL *pool[FETCH_POOL_MAX];
    unsigned pooled;
    void (*on_closed)(void *arg);
    void *closed_arg;
};

/* call.c: one call. Its functions change the call and put it on the dirty list; they never call the
 * owner. */

/* Sets up call->easy for the request. 0 or -ENOMEM. */
__attribute__((warn_unused_result)) int fetch_call_prepare(struct fetch_call *call,
                                                           const struct fetch_request *request);
void fetch_call_withdraw(struct fetch_call *call); /* from libcurl, or from the waiting calls */
void fetch_call_ended(struct fetch_call *call, CURLcode code); /* libcurl says so */
void fetch_call_expire(struct fetch_call *call, uint64_t now_ms);
void fetch_call_resume(struct fetch_call *call); /* unless the owner pauses it or `in` is full */
void fetch_call_clean(struct fetch_call *call);  /* takes it off the dirty list */

/* connect.c: the way to the server. */

/* Sets up call->easy for it. 0 or -ENOMEM. */
__attribute__((warn_unused_result)) int fetch_connect_prepare(struct fetch_call *call);
bool fetch_connect_has_tls(const struct fetch_call *call);
/* For a call that got no connection, appends to `why` what has kept the call from a proxy. */
void fetch_connect_advise(const struct fetch_call *call, char *why, size_t cap);
/* Writes why a call has ended with this code, and sets call->fault. */
void fetch_connect_fault(struct fetch_call *call, CURLcode code, char *why, size_t cap);

#endif
