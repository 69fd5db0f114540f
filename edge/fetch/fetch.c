/* SPDX-License-Identifier: Apache-2.0
 * Drives libcurl by the loop's events, and tells the owners of the calls that have news. This is
 * the only file that calls an owner; it never does so from inside libcurl.
 */
#include "edge/fetch/fetch_state.h"

#include "proto/base/check.h"

#include <errno.h>
#include <stdlib.h>

/* ---- telling the owners ---- */

static void take_ends(struct fetcher *f)
{
    CURLMsg *message;
    int left;
    while ((message = curl_multi_info_read(f->multi, &left)) != NULL) {
        struct fetch_call *call = NULL;
        if (message->msg != CURLMSG_DONE)
            continue;
        CURLcode code = message->data.result; /* gone after remove_handle */
        curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, (char **)&call);
        if (call != NULL)
            fetch_call_ended(call, code);
    }
}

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
    take_ends(f);
    while ((call = TAILQ_FIRST(&f->dirty)) != NULL) {
        tell(f, call);
        take_ends(f);
    }
    f->pumping = false;
}

/* ---- the loop's events ---- */

static void on_event(void *arg, curl_socket_t fd, int flags)
{
    struct fetcher *f = arg;
    int running;
    curl_multi_socket_action(f->multi, fd, flags, &running);
    pump(f);
}

static void on_timer(uv_timer_t *timer)
{
    on_event(timer->data, CURL_SOCKET_TIMEOUT, 0);
}

static int set_timer(CURLM *multi, long timeout_ms, void *arg)
{
    struct fetcher *f = arg;
    (void)multi;
    if (timeout_ms < 0)
        uv_timer_stop(&f->timer);
    else
        uv_timer_start(&f->timer, on_timer, (uint64_t)timeout_ms, 0);
    return 0;
}

static void on_sweep(uv_timer_t *timer)
{
    struct fetcher *f = timer->data;
    struct fetch_call *call;
    uint64_t now_ms = uv_now(f->loop);
    TAILQ_FOREACH(call, &f->all, all)
    fetch_call_expire(call, now_ms);
    pump(f);
}

static bool add(struct fetcher *f, struct fetch_call *call)
{
    return call->added = curl_multi_add_handle(f->multi, call->easy) == CURLM_OK;
}

/* A handshake takes milliseconds of the loop. If a thousand began at once, the loop would serve
 * nobody else for seconds, and their connect_timeout_ms would run out together. */
static void on_turn(uv_idle_t *turn)
{
    struct fetcher *f = turn->data;
    struct fetch_call *call;
    int running, connects = 0;
    while (connects < FETCH_CONNECTS_MAX && (call = TAILQ_FIRST(&f->waiting)) != NULL) {
        fetch_call_withdraw(call);
        if (!add(f, call))
            fetch_call_ended(call, CURLE_OUT_OF_MEMORY);
        curl_multi_socket_action(f->multi, CURL_SOCKET_TIMEOUT, 0, &running);
        connects += !call->is_reusing;
    }
    if (TAILQ_EMPTY(&f->waiting))
        uv_idle_stop(turn);
    pump(f);
}

static bool is_in_use(void *arg, uint64_t link)
{
    const struct fetcher *f = arg;
    const struct fetch_call *call;
    TAILQ_FOREACH(call, &f->all, all)
    if (call->added && call->link == link)
        return true;
    return false;
}

/* ---- calls ---- */

static bool begin(struct fetcher *f, struct fetch_call *call)
{
    if (!fetch_connect_has_tls(call->server))
        return add(f, call);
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
    if (call->easy == NULL || fetch_call_prepare(call, request) < 0 || !begin(f, call)) {
        fetch_free(call);
        return -ENOMEM;
    }
    *out = call;
    return 0;
}

void fetch_free(struct fetch_call *call)
{
    struct fetcher *f = call->fetcher;
    if (f->telling == call)
        f->telling = NULL;
    fetch_call_withdraw(call);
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
    f->multi = curl_multi_init();
    if (f->multi == NULL) {
        free(f);
        return -ENOMEM;
    }
    f->loop = loop;
    f->sockets = (struct fetch_sockets){
        .loop = loop, .on_event = on_event, .is_in_use = is_in_use, .arg = f};
    fetch_sockets_init(&f->sockets, f->multi);
    TAILQ_INIT(&f->all);
    TAILQ_INIT(&f->dirty);
    TAILQ_INIT(&f->waiting);
    uv_idle_init(loop, &f->turn);
    uv_timer_init(loop, &f->timer);
    uv_timer_init(loop, &f->sweep);
    f->turn.data = f->timer.data = f->sweep.data = f;
    uv_timer_start(&f->sweep, on_sweep, FETCH_SWEEP_MS, FETCH_SWEEP_MS);
    curl_multi_setopt(f->multi, CURLMOPT_TIMERFUNCTION, set_timer);
    curl_multi_setopt(f->multi, CURLMOPT_TIMERDATA, f);
    curl_multi_setopt(f->multi, CURLMOPT_MAXCONNECTS, (long)connections);
    /* An HTTP/2 connection carries one call at a time. On a shared one, libcurl keeps up to 32 MB for
     * each paused call, and a server's routine GOAWAY refuses requests that have already left. */
    curl_multi_setopt(f->multi, CURLMOPT_PIPELINING, (long)CURLPIPE_NOTHING);
    *out = f;
    return 0;
}

static void on_handle_closed(uv_handle_t *handle)
{
    struct fetcher *f = handle->data;
    if (++f->handles_closed < 3)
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
    curl_multi_cleanup(f->multi); /* closes the kept connections */
    fetch_sockets_close(&f->sockets);
    fetch_trust_free(f->trust);
    uv_close((uv_handle_t *)&f->turn, on_handle_closed);
    uv_close((uv_handle_t *)&f->timer, on_handle_closed);
    uv_close((uv_handle_t *)&f->sweep, on_handle_closed);
}
