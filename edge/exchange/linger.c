/* SPDX-License-Identifier: Apache-2.0
 * Calls that go on without their client, so that the provider can report what they cost.
 * edge/money/read_on.h decides how far a stream is read.
 */
#include "edge/exchange/linger.h"

#include "edge/exchange/answer.h"
#include "edge/exchange/exchange_state.h"
#include "edge/exchange/forward.h"
#include "edge/exchange/retry.h"
#include "edge/exchange/translate.h"
#include "proto/http/discard.h"

enum {
    LINGERING_MAX = 1000, /* calls of one worker; any more are closed */
    SCARCE = 500,         /* from here on a key with many such calls gets no more */
};

/* Returns whether the client has left a stream that is not worth reading any further. */
static bool has_read_enough(struct edge_exchange *x)
{
    if (!x->request.call.stream || !edge_end_is_deserted(x->reply.end))
        return false;
    const struct edge_try t = exchange_try(x);
    const struct edge_answer a = exchange_shown(x);
    return !edge_reads_on(&t, &a, &x->reply.reading);
}

/* One key cannot take all places: it leaves as many free as it has. */
static bool has_place(const struct edge_exchange *x)
{
    unsigned n = x->ctx->n_lingering;
    const struct edge_exchange *other;
    if (n < SCARCE)
        return true;
    TAILQ_FOREACH(other, &x->ctx->exchanges, entry)
    {
        n += exchange_lingers(other) && exchange_caller(other) == exchange_caller(x);
    }
    return n < LINGERING_MAX;
}

/* The call has no client from now on. It takes a place until it ends. */
static void linger(struct edge_exchange *x, enum edge_client_end how)
{
    x->ctx->n_lingering++;
    edge_end_note(&x->reply.end, (struct edge_end){.client = how});
}

/* Completes the client's request now, which also frees its body: that was sent. */
static void part(struct edge_exchange *x)
{
    const bool expects_report = !x->request.call.stream && edge_end_is_deserted(x->reply.end);
    if (!expects_report)
        (void)exchange_count_late(x);
    x->finish = x->reply.began ? FINISH_BROKEN : FINISH_ERROR;
    x->hold.pending = x->plan.may_be_billed = true;
    exchange_answer(x);
    x->hold.pending = false;
    x->client_gone = true;
}

void exchange_blame_client(struct edge_exchange *x)
{
    edge_error_set(&x->error, 502, "provider_error", "provider_stopped", "The client has left.");
}

/* Once the answer arrives, the work is done, and its report is better than an estimate. */
static bool can_cancel(const struct edge_exchange *x)
{
    const struct edge_call *call = &x->request.call;
    const struct edge_try t = exchange_try(x);
    const bool works = x->state == EX_FORWARD || x->reply.mode == RELAY_UNSURE;
    return works && !call->stream && call->bounds_output &&
           t.route->provider->kind->stops_at_close && !edge_try_goes_on(&t);
}

enum exchange_state exchange_left(struct edge_exchange *x)
{
    if (exchange_lingers(x) || x->reply.meter.done)
        return x->state;
    const bool may_linger = fetch_was_sent(x->reply.fetch) && !can_cancel(x) && has_place(x);
    const struct edge_try t = exchange_try(x);
    const struct edge_answer a = exchange_shown(x);
    x->reply.reading = edge_reading_begin(&t, &a);
    linger(x, EDGE_CLIENT_LEFT);
    if (can_cancel(x))
        exchange_note_close(x, EDGE_PROVIDER_CANCELLED);
    if (!may_linger || has_read_enough(x))
        return exchange_stop(x);
    exchange_blame_client(x);
    if (fetch_body_sent(x->reply.fetch))
        part(x);
    return x->state;
}

enum exchange_state exchange_shut_down(struct edge_exchange *x)
{
    exchange_blame_shutdown(x);
    if (can_cancel(x))
        exchange_note_close(x, EDGE_PROVIDER_CANCELLED);
    /* What waits for a moderator is lost. But a complete stream must not end well without it. */
    if (!x->reply.meter.done || x->client_gone)
        x->reply.review.due = false;
    return exchange_stop(x);
}

/* The client gets x->error now; the provider's answer is read on. */
static enum exchange_state dismiss(struct edge_exchange *x)
{
    bool fails = x->state == EX_RELAY && x->reply.mode == RELAY_ERROR;
    if (fails || x->reply.meter.done || !fetch_body_sent(x->reply.fetch) || !has_place(x))
        return exchange_stop(x);
    linger(x, EDGE_CLIENT_DISMISSED);
    part(x);
    return x->state;
}

/* The provider has missed a deadline. */
static enum exchange_state late(struct edge_exchange *x)
{
    exchange_blame_timeout(x);
    if (!exchange_try_is_late(x))
        return dismiss(x);
    if (x->reply.output.awaits_head) /* Such a provider has not begun, so its time is no output. */
        exchange_note_close(x, EDGE_PROVIDER_ABANDONED);
    return exchange_stop(x);
}

/* The key was revoked, or its organisation paused. A provider bills a whole answer anyway. */
static enum exchange_state bar(struct edge_exchange *x)
{
    const struct edge_try t = exchange_try(x);
    const struct proto_result r = {.code = (uint16_t)x->permit.barred};
    edge_error_of_result(&x->error, &r, x->permit.index);
    x->error.stop = x->permit.stop;
    /* A key's holder can revoke its child keys, and must not get a free answer that way. */
    const bool reads_on = x->permit.barred == PROTO_KEY_REVOKED && edge_try_is_unstoppable(&t) &&
                          !t.route->provider->bills_all; /* There a cut pays for all. */
    if (x->request.call.stream && !reads_on)
        return exchange_cut(x);
    return dismiss(x);
}

enum exchange_state exchange_watch(struct edge_exchange *x)
{
    if (uv_now(x->ctx->loop) >= x->reply.head_due_ms)
        exchange_open_stream(x);
    exchange_keep_stream(x);
    if (base_buf_len(&x->forwarded) > 0 && fetch_body_sent(x->reply.fetch) &&
        !exchange_wants_late_count(x)) {
        http_discard(x->ctx->loop, x->ctx->memory, &x->forwarded);
        exchange_drop_body(x); /* another try writes its own */
        x->reply.body_dropped = true;
    }
    if (!exchange_lingers(x) && x->permit.barred != PROTO_OK && !x->reply.meter.done)
        return bar(x);
    exchange_watch_headers(x);
    if (!exchange_lingers(x) && x->reply.fetch->timed_out)
        return late(x);
    if (has_read_enough(x))
        return exchange_stop(x);
    if (!exchange_lingers(x))
        exchange_ask_permit(x);
    const enum exchange_state next = exchange_keep_deadline(x);
    return next != x->state ? next : exchange_grow(x);
}
