/* SPDX-License-Identifier: Apache-2.0
 * Calls that take time: streams, recordings, and answers that are late or never come. On the
 * worker's thread. Each is a struct mock_call, from its request until it is answered or its caller
 * is gone.
 */
#include "proto/http/request.h"
#include "proto/http/response.h"
#include "tools/mock/batch.h"

#include <stdlib.h>
#include <string.h>

struct mock_call {
    TAILQ_ENTRY(mock_call) link;
    struct mock_worker *worker;
    struct http_request *req;
    uv_timer_t timer;
    struct mock_ask ask;
    struct mock_answer answer;
    bool begun;
    bool paused; /* the caller reads slowly: mock_on_writable() continues */
    uint64_t event;
    uint32_t sent;         /* generated tokens, with those that are hidden */
    struct base_buf bytes; /* to be sent: an event, or a recording */
    uint32_t random;
    uint64_t due_ms; /* of the next event with a stamp; 0 before the first */
};

static void on_call_closed(uv_handle_t *handle)
{
    free(handle->data);
}

/* Its request is answered. The memory lives until the timer is closed. */
static void call_close(struct mock_call *call)
{
    TAILQ_REMOVE(&call->worker->calls, call, link);
    mock_count(&mock_stats.in_flight, -1);
    base_buf_close(&call->bytes);
    uv_close((uv_handle_t *)&call->timer, on_call_closed);
}

/* Tokens of a generated answer that exist by now. What was shown exists: an event is sent when its
 * first token is due. */
static uint64_t generated_tokens(const struct mock_call *call, bool left)
{
    const struct mock_generation *g = &call->ask.generation;
    if (g->started_ms == 0)
        return 0;
    uint64_t worked_ms = uv_now(&call->worker->loop) - g->started_ms + (left ? g->notice_ms : 0);
    uint32_t made = mock_generation_made(&call->ask, worked_ms);
    return call->sent > g->hidden && call->sent > made ? call->sent : made;
}

/* Output tokens that exist by now, or will when the provider notices that its caller left. */
static uint64_t tokens_made(const struct mock_call *call, bool left)
{
    const struct mock_ask *ask = &call->ask;
    if (ask->generation.pace)
        return ask->beside + generated_tokens(call, left);
    if (!ask->stream) /* the whole answer is made at once, and then kept for latency_ms */
        return mock_output(ask);
    uint64_t words = ask->beside + (call->event > ask->n ? call->event - ask->n : 0);
    return words < mock_output(ask) ? words : mock_output(ask);
}

static void call_cut(struct mock_call *call)
{
    mock_bill_write(call->worker, &call->answer, tokens_made(call, false), "cut");
    mock_count(&mock_stats.failed, 1);
    if (call->begun && call->ask.cut_in_order)
        http_end(call->req, NULL, 0);
    else
        http_abort(call->req);
    call_close(call);
}

static void call_end(struct mock_call *call)
{
    mock_count_completed(&call->ask);
    mock_bill_write(call->worker, &call->answer, mock_output(&call->ask), "whole");
    http_end(call->req, NULL, 0);
    call_close(call);
}

static void stream_begin(struct mock_call *call)
{
    struct http_header headers[4];
    char money[PROTO_MONEY_TEXT_MAX];
    size_t n = mock_answer_headers(call->worker, &call->answer, headers, money);
    headers[n++] = (struct http_header){"Content-Type", "text/event-stream; charset=utf-8"};
    headers[n++] = (struct http_header){"Cache-Control", "no-cache"};
    http_begin(call->req, 200, headers, n, HTTP_LENGTH_UNKNOWN, NULL);
    call->begun = true;
}

static bool is_script(const struct mock_call *call)
{
    return call->ask.script[0] != '\0';
}

/* Keeps only the first `events` events of a recording. */
static void cut_script(struct base_buf *bytes, int64_t events)
{
    const char *p = base_buf_at(bytes);
    size_t len = base_buf_len(bytes), kept = 0;
    while (events-- > 0) {
        const char *end = memmem(p + kept, len - kept, "\n\n", 2);
        if (!end)
            return;
        kept = (size_t)(end - p) + 2;
    }
    bytes->end = bytes->off + kept;
}

static size_t piece_size(struct mock_call *call)
{
    size_t left = base_buf_len(&call->bytes);
    if (!call->ask.piece)
        return left;
    call->random = call->random * 1664525U + 1013904223U;
    size_t n = 1 + (call->random >> 8) % call->ask.piece;
    return n < left ? n : left;
}

/* The next generated tokens, when they are due; the events around them are those of any stream. */
static int next_tokens(struct mock_call *call)
{
    uint32_t n = mock_generation_chunk(&call->ask.generation, call->ask.tokens - call->sent);
    call->sent += n;
    if (call->sent == call->ask.tokens)
        call->event = call->ask.tokens + 1U;
    return mock_shapes[call->ask.endpoint].chunk(&call->bytes, &call->answer, n);
}

static bool is_cut(const struct mock_call *call, int64_t event)
{
    const struct mock_ask *ask = &call->ask;
    if (ask->generation.pace && ask->cut_tokens >= 0 && event > 0)
        return call->sent >= ask->cut_tokens;
    return ask->cut_after >= 0 && ask->cut_after <= event;
}

/* Fills bytes with the next event. false: the call is closed, or hangs from now on. */
static bool next_event(struct mock_call *call)
{
    int64_t event = is_script(call) ? INT64_MAX : (int64_t)call->event;
    const struct mock_shape *shape = &mock_shapes[call->ask.endpoint];
    uint64_t events = is_script(call) ? 0 : shape->events(&call->ask);
    if (call->ask.hang_after >= 0 && call->ask.hang_after <= event)
        return false;
    if (is_cut(call, event))
        call_cut(call);
    else if (call->ask.generation.pace && call->event > 0 && call->sent < call->ask.tokens)
        return next_tokens(call) == 0;
    else if (call->event >= events)
        call_end(call);
    else if (shape->event(&call->bytes, &call->answer, call->event++) != 0)
        call_cut(call);
    else
        return true;
    return false;
}

/* Sends the next piece. false: nothing more can be sent now. */
static bool stream_step(struct mock_call *call)
{
    if (!base_buf_len(&call->bytes) && !next_event(call))
        return false;
    size_t n = piece_size(call);
    size_t queued = http_write(call->req, base_buf_at(&call->bytes), n);
    base_buf_take(&call->bytes, n);
    call->paused = queued >= HTTP_HIGH_WATER;
    return !call->paused;
}

static void on_timer(uv_timer_t *timer);

/* Until the next tokens are made. */
static uint64_t tokens_due_ms(const struct mock_call *call)
{
    const struct mock_generation *g = &call->ask.generation;
    const int64_t cut = call->ask.cut_tokens; /* may lie within the hidden tokens */
    uint64_t next = cut >= 0 && cut < call->sent ? (uint64_t)cut : call->sent + 1U;
    uint64_t due = g->started_ms + mock_generation_ms(g, next);
    uint64_t now = uv_now(&call->worker->loop);
    return call->sent < call->ask.tokens && due > now ? due - now : 0;
}

/* Events with stamps are for benchmarks, so a late timer must not lower their rate. */
static uint64_t event_due_ms(struct mock_call *call)
{
    if (!call->ask.stamp)
        return call->ask.interval_ms;
    const uint64_t now = uv_now(&call->worker->loop);
    call->due_ms = (call->due_ms != 0 ? call->due_ms : now) + call->ask.interval_ms;
    if (call->due_ms < now) /* No burst makes up for a stall. */
        call->due_ms = now;
    return call->due_ms - now;
}

static void stream_run(struct mock_call *call)
{
    bool paced = call->ask.interval_ms || call->ask.piece;
    while (stream_step(call)) {
        if (call->ask.generation.pace) {
            uv_timer_start(&call->timer, on_timer, tokens_due_ms(call), 0);
            return;
        }
        if (paced) { /* even after 0 ms, so that each piece is a write of its own */
            uv_timer_start(&call->timer, on_timer, event_due_ms(call), 0);
            return;
        }
    }
}

static void call_start(struct mock_call *call)
{
    struct mock_worker *worker = call->worker;
    struct http_request *req = call->req;
    if (call->ask.hang)
        return;
    bool fails = call->ask.status && call->ask.status != 200;
    if (!fails && call->ask.cut_after == 0) {
        call_cut(call);
    } else if (!fails && call->ask.generation.pace && call->ask.generation.started_ms == 0) {
        call->ask.generation.started_ms = uv_now(&worker->loop);
        call->sent = call->ask.generation.hidden;
        uint64_t all_ms = mock_generation_ms(&call->ask.generation, call->ask.tokens);
        uv_timer_start(&call->timer, on_timer, call->ask.stream ? 0 : all_ms, 0);
    } else if (fails || !(call->ask.stream || is_script(call))) {
        mock_answer_whole(worker, req, &call->ask);
        call_close(call);
    } else {
        stream_begin(call);
        stream_run(call);
    }
}

static void on_timer(uv_timer_t *timer)
{
    struct mock_call *call = timer->data;
    if (call->begun)
        stream_run(call);
    else
        call_start(call);
}

void mock_call_new(struct mock_worker *worker, struct http_request *req, const struct mock_ask *ask)
{
    struct mock_call *call = calloc(1, sizeof *call);
    if (!call) {
        mock_reply_error(req, 500, "no memory");
        return;
    }
    call->worker = worker;
    call->req = req;
    call->ask = *ask;
    call->random = (uint32_t)worker->sequence;
    base_buf_init(&call->bytes, 0);
    mock_answer_init(&call->answer, worker, &call->ask);
    if (is_script(call)) {
        int rv = mock_script_load(&call->bytes, worker->options->script_dir, ask->script);
        if (rv) {
            base_buf_close(&call->bytes);
            free(call);
            mock_count(&mock_stats.failed, 1);
            mock_reply_error(req, 404, "no such script");
            return;
        }
        if (call->ask.cut_after > 0 || call->ask.hang_after > 0)
            cut_script(&call->bytes,
                       call->ask.cut_after > 0 ? call->ask.cut_after : call->ask.hang_after);
    }
    uv_timer_init(&worker->loop, &call->timer);
    call->timer.data = call;
    TAILQ_INSERT_TAIL(&worker->calls, call, link);
    mock_count(&mock_stats.in_flight, 1);
    http_request_set_user(req, call);
    if (call->ask.latency_ms)
        uv_timer_start(&call->timer, on_timer, call->ask.latency_ms, 0);
    else
        call_start(call);
}

void mock_stop_hanging(struct mock_worker *worker)
{
    struct mock_call *call = TAILQ_FIRST(&worker->calls);
    while (call) {
        struct mock_call *next = TAILQ_NEXT(call, link);
        if (call->ask.hang || call->ask.hang_after >= 0)
            call_cut(call);
        call = next;
    }
}

void mock_on_client_gone(void *context, struct http_request *req)
{
    (void)context;
    if (mock_is_batch_path(http_request_path(req))) {
        mock_batch_gone(req);
        return;
    }
    struct mock_call *call = http_request_user(req);
    mock_count(&mock_stats.aborted, 1);
    if (call)
        mock_bill_write(call->worker, &call->answer, tokens_made(call, true), "left");
    http_abort(req);
    if (call)
        call_close(call);
}

void mock_on_writable(void *context, struct http_request *req)
{
    (void)context;
    if (mock_is_batch_path(http_request_path(req))) {
        mock_batch_writable(req);
        return;
    }
    struct mock_call *call = http_request_user(req);
    if (!call->paused)
        return;
    call->paused = false;
    stream_run(call);
}
