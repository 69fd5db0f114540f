/* SPDX-License-Identifier: Apache-2.0
 * Private to edge/fetch: one of libcurl's multi handles on a uv_loop, with its connections.
 *
 * libcurl walks through all connections of a multi handle when a call begins, and again when it ends.
 * With 10,000 open streams that takes milliseconds. So a lane has at most FETCH_LANE_CALLS calls, and
 * a fetcher has as many lanes as it needs. A call takes the first lane with room, so that kept
 * connections are found again and the last lanes become empty.
 */
#ifndef HOLDFAST_EDGE_FETCH_LANE_H
#define HOLDFAST_EDGE_FETCH_LANE_H

#include "edge/fetch/fetch.h"
#include "edge/fetch/sockets.h"

enum {
    FETCH_LANE_CALLS = 64,
    FETCH_LANE_IDLE_MS = 60000, /* an empty lane is closed after that, but for the first one */
};

struct fetch_lanes;

struct fetch_lane {
    struct fetch_lane *next;
    struct fetch_lanes *lanes;
    CURLM *multi;
    struct fetch_sockets sockets;
    uv_timer_t timer; /* libcurl's */
    LIST_HEAD(, fetch_call) calls;
    unsigned n_calls;
    uint64_t left_ms; /* when a call has last left it */
};

struct fetch_lanes {
    uv_loop_t *loop;
    unsigned connections; /* of all lanes; beyond that, idle ones are closed */
    void (*on_ended)(struct fetch_call *call, CURLcode code);
    void (*on_worked)(void *arg); /* after an event of the loop */
    void *arg;
    struct fetch_lane *first;
};

/* Sets call->lane. 0 or -ENOMEM. */
__attribute__((warn_unused_result)) int fetch_lane_enter(struct fetch_lanes *lanes,
                                                         struct fetch_call *call);
void fetch_lane_leave(struct fetch_call *call); /* libcurl no longer has it */
/* Lets libcurl do what is due now, such as to begin a call. on_worked does not follow. */
void fetch_lane_run(struct fetch_lane *lane);
/* Closes one lane that has been empty for long. */
void fetch_lanes_sweep(struct fetch_lanes *lanes);
void fetch_lanes_close(struct fetch_lanes *lanes); /* all are empty */

#endif
