/* SPDX-License-Identifier: Apache-2.0
 * Drives libcurl by the loop's events, and tells the owners of the calls that have news. This is
 * the only file that calls an owner; it never does so from inside libcurl.
 */
#include "edge/fetch/fetch_state.h"

#include "proto/base/check.h"

#include <errno.h>
#include <stdlib.h>

/* ---- telling the owners ---- */

static void tell(struct fetcher *f, struct fetch_call *call)
{
    fetch_call_clean(call);
    f->telling = call;
    call->on_progress(call->arg, call);
    if (f->telling == call) /* it was not freed */
        fetch_call_resume(call);
    f->telling = NULL;
}

static void pump(struct fetcher *f)
{
    struct fetch_call *call;
    if (f->pumping)
        return;
    f->pumping = true;
    while ((call = TAILQ_FIRST(&f->dirty)) != NULL)
        tell(f, call);
    f->pumping = false;
}

/* ---- the loop's events ---- */

static void on_sweep(uv_timer_t *timer)
{
    struct fetcher *f = timer->data;
    struct fetch_call *call;
    uint64_t now_ms = uv_now(f->loop);
    TAILQ_FOREACH(call, &f->all, all)
    fetch_call_expire(call, now_ms);
    pump(f);
    fetch_lanes_sweep(&f->lanes);
}

static bool add(struct fetch_call *call)
{
    return call->added = curl_multi_add_handle(call->lane->multi, call->easy) == CURLM_OK;
}

/* Waiting calls get what is left of the slice for connecting (lane.h). So handshakes that have
 * begun go first, and their connect_timeout_ms does not run out behind a thousand others. */
static void on_turn(uv_idle_t *turn)
{
    struct fetcher *f = turn->data;
    struct fetch_call *call;
    while (fetch_lanes_may_connect(&f->lanes) && (call = TAILQ_FIRST(&f->waiting)) != NULL) {
        const uint64_t begun_ns = uv_hrtime();
        fetch_call_withdraw(call);
        if (!add(call))
            fetch_call_ended(call, CURLE_OUT_OF_MEMORY);
        fetch_lane_run(call->lane);
        if (!call->is_reusing)
            f->lanes.connecting_ns += uv_hrtime() - begun_ns;
    }
    f->lanes.connecting_ns = 0;
    if (TAILQ_EMPTY(&f->waiting))
        uv_idle_stop(turn);
    pump(f);
}

static void on_worked(void *arg)
{
    struct fetcher *f = arg;
    if (f->lanes.connecting_ns > 0)
        uv_idle_start(&f->turn, on_turn);
    pump(f);
}

/* ---- calls ---- */

static bool begin(struct fetcher *f, struct fetch_call *call)
{
    if (!fetch_connect_has_tls(call))
        return add(call);
    call->is_waiting = true;
    TAILQ_INSERT_TAIL(&f->waiting, call, waiting);
    uv_idle_start(&f->turn, on_turn);
    return true;
}

int fetch_start(struct fetcher *f, const struct fetch_request *request, fetch_progress *on_progress,
                void *arg, struct fetch_call **out)
{
    struct fetch_call *call = calloc(1, sizeof *call);
    if (call == NULL)
        return -ENOMEM;
    call->fetcher = f;
    call->server = request->server;
    call->on_progress = on_progress;
    call->on_sending = request->on_sending;
    call->arg = arg;
    call->whole = request->whole;
    base_buf_init(&call->in, 0); /* bounded by pausing */
    base_buf_init(&call->head, FETCH_HEAD_MAX);
    call->body_len = request->body_len;
    call->started_ms = call->quiet_since_ms = uv_now(f->loop);
    TAILQ_INSERT_TAIL(&f->all, call, all);
    call->easy = f->pooled > 0 ? f->pool[--f->pooled] : curl_easy_init();
    if (call->easy == NULL || fetch_lane_enter(&f->lanes, call) < 0 ||
        fetch_call_prepare(call, request) < 0 || !begin(f, call)) {
        fetch_free(call);
        return -ENOMEM;
    }
    *out = call;
    return 0;
}

void fetch_free(struct fetch_call *call)
{
    if (call == NULL)
        return;
    struct fetcher *f = call->fetcher;
    if (f->telling == call)
        f->telling = NULL;
    fetch_call_withdraw(call);
    fetch_lane_leave(call);
    if (call->easy != NULL && f->pooled < FETCH_POOL_MAX) {
        curl_easy_reset(call->easy); /* forgets body and callbacks, keeps connections */
        f->pool[f->pooled++] = call->easy;
    } else if (call->easy != NULL) {
        curl_easy_cleanup(call->easy);
    }
    curl_slist_free_all(call->fields);
    fetch_call_clean(call);
    TAILQ_REMOVE(&f->all, call, all);
    base_buf_close(&call->in);
    base_buf_close(&call->head);
    free(call);
}

void fetch_pause(struct fetch_call *call, bool paused)
{
    struct fetcher *f = call->fetcher;
    call->pause_asked = paused;
    if (paused)
        return;
    fetch_call_resume(call);
    pump(f);
}

/* ---- life ---- */

int fetch_new(struct fetcher **out, uv_loop_t *loop, unsigned connections)
{
    struct fetcher *f = calloc(1, sizeof *f);
    if (f == NULL)
        return -ENOMEM;
    f->loop = loop;
    f->lanes = (struct fetch_lanes){.loop = loop,
                                    .connections = connections,
                                    .on_ended = fetch_call_ended,
                                    .on_worked = on_worked,
                                    .arg = f};
    TAILQ_INIT(&f->all);
    TAILQ_INIT(&f->dirty);
    TAILQ_INIT(&f->waiting);
    uv_idle_init(loop, &f->turn);
    uv_timer_init(loop, &f->sweep);
    f->turn.data = f->sweep.data = f;
    uv_timer_start(&f->sweep, on_sweep, FETCH_SWEEP_MS, FETCH_SWEEP_MS);
    *out = f;
    return 0;
}

static void on_handle_closed(uv_handle_t *handle)
{
    struct fetcher *f = handle->data;
    if (++f->handles_closed < 2)
        return;
    if (f->on_closed != NULL)
        f->on_closed(f->closed_arg);
    free(f);
}

void fetch_close(struct fetcher *f, void (*on_closed)(void *arg), void *arg)
{
    CHECK(TAILQ_EMPTY(&f->all));
    f->on_closed = on_closed;
    f->closed_arg = arg;
    while (f->pooled > 0)
        curl_easy_cleanup(f->pool[--f->pooled]);
    fetch_lanes_close(&f->lanes);
    uv_close((uv_handle_t *)&f->turn, on_handle_closed);
    uv_close((uv_handle_t *)&f->sweep, on_handle_closed);
}
