/* SPDX-License-Identifier: Apache-2.0
 * The edge's HTTP client, the fetcher, spreads its outgoing requests (calls) over lanes. A lane is
 * one libcurl multi handle on a uv_loop, with the handle's connections. This header is private to
 * edge/fetch.
 *
 * libcurl walks through all connections of a multi handle when a call begins, and again when the
 * call ends. With 10,000 open streams that takes milliseconds. So a lane has at most
 * FETCH_LANE_CALLS calls, and a fetcher has as many lanes as it needs. A call takes the first lane
 * with room, so that keep-alive connections are reused and the last lanes become empty.
 *
 * A TLS handshake takes milliseconds of the loop, and a server may answer hundreds at once. So in
 * each turn of the loop, all lanes share a slice of FETCH_CONNECTING_MS for new connections. When it
 * is used up, their sockets wait for the next turn. Complete connections never wait.
 */
#ifndef HOLDFAST_EDGE_FETCH_LANE_H
#define HOLDFAST_EDGE_FETCH_LANE_H

#include "edge/fetch/fetch.h"
#include "edge/fetch/sockets.h"

enum {
    FETCH_LANE_CALLS = 64,
    /* Every lane except the first is closed when it has had no calls for this long. */
    FETCH_LANE_IDLE_MS = 60000,
    FETCH_CONNECTING_MS = 10,
};

struct fetch_lanes;

struct fetch_lane {
    struct fetch_lane *next;
    struct fetch_lanes *lanes;
    CURLM *multi;
    struct fetch_sockets sockets;
    uv_timer_t timer; /* This timer implements libcurl's timeouts. */
    LIST_HEAD(, fetch_call) calls;
    unsigned n_calls;
    /* This is the time at which a call last left this lane (fetch_lane_leave). */
    uint64_t left_ms;
};

struct fetch_lanes {
    uv_loop_t *loop;
    /* If all lanes together have more connections than this, idle ones are closed. */
    unsigned connections;
    void (*on_ended)(struct fetch_call *call, CURLcode code);
    /* This is called after libcurl has handled a socket or timer event. */
    void (*on_worked)(void *arg);
    void *arg;
    struct fetch_lane *first;
    /* The used part of the slice. The owner must set it to 0 in the next turn. */
    uint64_t connecting_ns;
};

static inline bool fetch_lanes_may_connect(const struct fetch_lanes *lanes)
{
    return lanes->connecting_ns < FETCH_CONNECTING_MS * UINT64_C(1000000);
}

/* Assigns the call to a lane with room, and sets call->lane. Returns 0 or -ENOMEM. */
__attribute__((warn_unused_result)) int fetch_lane_enter(struct fetch_lanes *lanes,
                                                         struct fetch_call *call);
/* Takes the call out of its lane. The call must already be removed from the multi handle. */
void fetch_lane_leave(struct fetch_call *call);
/* Lets libcurl do its pending work now, such as starting a call. on_worked is not called. */
void fetch_lane_run(struct fetch_lane *lane);
/* Lets libcurl read once for a call that gathers. Returns whether there is more to read.
 * on_worked is not called. */
bool fetch_lane_read(const struct fetch_call *call);
/* Closes at most one lane that has been empty for FETCH_LANE_IDLE_MS. */
void fetch_lanes_sweep(struct fetch_lanes *lanes);
void fetch_lanes_close(struct fetch_lanes *lanes); /* Closes all lanes. They must have no calls. */

#endif
