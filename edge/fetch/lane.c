/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/fetch/lane.h"

#include "edge/fetch/ahead.h"

#include <errno.h>
#include <stdlib.h>

static void act(struct fetch_lane *lane, curl_socket_t fd, int flags)
{
    CURLMsg *message;
    int n;
    fetch_sockets_act(&lane->sockets, lane->multi, fd, flags);
    while ((message = curl_multi_info_read(lane->multi, &n)) != NULL) {
        struct fetch_call *call = NULL;
        if (message->msg != CURLMSG_DONE)
            continue;
        curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, (char **)&call);
        if (call != NULL)
            lane->lanes->on_ended(call, message->data.result);
    }
}

void fetch_lane_run(struct fetch_lane *lane)
{
    act(lane, CURL_SOCKET_TIMEOUT, 0);
}

static void on_event(void *arg, curl_socket_t fd, int flags)
{
    struct fetch_lane *lane = arg;
    act(lane, fd, flags);
    lane->lanes->on_worked(lane->lanes->arg);
}

/* The poller reports a socket that is left alone here again in the next turn. */
static void on_connecting(void *arg, curl_socket_t fd, int flags)
{
    struct fetch_lane *lane = arg;
    struct fetch_lanes *lanes = lane->lanes;
    if (!fetch_lanes_may_connect(lanes))
        return;
    const uint64_t begun_ns = uv_hrtime();
    act(lane, fd, flags);
    lanes->connecting_ns += uv_hrtime() - begun_ns;
    lanes->on_worked(lanes->arg);
}

static void on_timer(uv_timer_t *timer)
{
    on_event(timer->data, CURL_SOCKET_TIMEOUT, 0);
}

static int set_timer(CURLM *multi, long timeout_ms, void *arg)
{
    struct fetch_lane *lane = arg;
    (void)multi;
    if (timeout_ms < 0)
        uv_timer_stop(&lane->timer);
    else
        uv_timer_start(&lane->timer, on_timer, (uint64_t)timeout_ms, 0);
    return 0;
}

static bool is_in_use(void *arg, uint64_t link)
{
    const struct fetch_lane *lane = arg;
    const struct fetch_call *call;
    LIST_FOREACH(call, &lane->calls, in_lane)
    if (call->added && call->link == link)
        return true;
    return false;
}

bool fetch_lane_read(const struct fetch_call *call)
{
    struct fetch_lane *lane = call->lane;
    struct fetch_sockets *s = &lane->sockets;
    const curl_socket_t fd = fetch_sockets_gathering(s, call->link);
    if (!call->added || fd == CURL_SOCKET_BAD)
        return false;
    if (base_buf_len(&call->in) < FETCH_IN_HIGH) /* Reading ahead delays a pause. */
        s->ahead = (struct fetch_ahead){.link = call->link, .tls = fetch_ahead_begin(call->easy)};
    for (unsigned i = 0; i < FETCH_AHEAD_RECORDS; i++) {
        act(lane, fd, CURL_CSELECT_IN);
        if (!fetch_ahead_stop(s->ahead.tls) || call->paused)
            break;
        if (!call->added && !is_in_use(lane, s->ahead.link)) {
            fetch_sockets_retire(s, fd); /* The server's goodbye has followed its answer. */
            break;
        }
    }
    const bool may_have_more = !call->paused && fetch_ahead_may_hide(s->ahead.tls);
    s->ahead = (struct fetch_ahead){0};
    return call->added && (may_have_more || fetch_sockets_has_unread(s, call->link));
}

/* ---- life ---- */

/* NULL: no memory. */
static struct fetch_lane *lane_new(struct fetch_lanes *lanes)
{
    struct fetch_lane *lane = calloc(1, sizeof *lane);
    if (lane == NULL)
        return NULL;
    lane->multi = curl_multi_init();
    if (lane->multi == NULL) {
        free(lane);
        return NULL;
    }
    lane->lanes = lanes;
    lane->sockets = (struct fetch_sockets){.loop = lanes->loop,
                                           .on_event = on_event,
                                           .on_connecting = on_connecting,
                                           .is_in_use = is_in_use,
                                           .arg = lane};
    fetch_sockets_init(&lane->sockets, lane->multi);
    uv_timer_init(lanes->loop, &lane->timer);
    lane->timer.data = lane;
    curl_multi_setopt(lane->multi, CURLMOPT_TIMERFUNCTION, set_timer);
    curl_multi_setopt(lane->multi, CURLMOPT_TIMERDATA, lane);
    /* An HTTP/2 connection carries one call at a time. On a shared one, libcurl keeps up to 32 MB for
     * each paused call, and a server's routine GOAWAY refuses requests that have already left. */
    curl_multi_setopt(lane->multi, CURLMOPT_PIPELINING, (long)CURLPIPE_NOTHING);
    return lane;
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

static void close_lane(struct fetch_lane **place)
{
    struct fetch_lane *lane = *place;
    *place = lane->next;
    curl_multi_cleanup(lane->multi); /* closes the kept connections */
    fetch_sockets_close(&lane->sockets);
    uv_close((uv_handle_t *)&lane->timer, on_closed);
}

void fetch_lanes_sweep(struct fetch_lanes *lanes)
{
    if (lanes->first == NULL)
        return;
    for (struct fetch_lane **place = &lanes->first->next; *place != NULL; place = &(*place)->next) {
        if ((*place)->n_calls == 0 &&
            uv_now(lanes->loop) - (*place)->left_ms >= FETCH_LANE_IDLE_MS) {
            close_lane(place);
            return;
        }
    }
}

void fetch_lanes_close(struct fetch_lanes *lanes)
{
    while (lanes->first != NULL)
        close_lane(&lanes->first);
}

/* ---- calls ---- */

int fetch_lane_enter(struct fetch_lanes *lanes, struct fetch_call *call)
{
    struct fetch_lane *lane = NULL, **end = &lanes->first;
    long room = lanes->connections; /* less the sockets of the other lanes */
    for (; *end != NULL; end = &(*end)->next) {
        if (lane == NULL && (*end)->n_calls < FETCH_LANE_CALLS)
            lane = *end;
        else
            room -= (*end)->sockets.n;
    }
    if (lane == NULL)
        lane = *end = lane_new(lanes);
    if (lane == NULL)
        return -ENOMEM;
    curl_multi_setopt(lane->multi, CURLMOPT_MAXCONNECTS, room > 0 ? room : 1L);
    LIST_INSERT_HEAD(&lane->calls, call, in_lane);
    lane->n_calls++;
    call->lane = lane;
    return 0;
}

void fetch_lane_leave(struct fetch_call *call)
{
    struct fetch_lane *lane = call->lane;
    if (lane == NULL)
        return;
    LIST_REMOVE(call, in_lane);
    lane->n_calls--;
    lane->left_ms = uv_now(lane->lanes->loop);
}
