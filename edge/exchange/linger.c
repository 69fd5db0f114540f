/* SPDX-License-Identifier: Apache-2.0
 * Calls that go on without their client. A provider bills what it has made, whoever still listens,
 * and tells the sum only at the end of its answer. An estimate in its place is too high. But reading
 * on raises the bill. So the edge reads on until that has cost as much as the estimate would have
 * overcharged. Then it closes the call. It also reads on where an estimate would be a guess.
 * With the provider's count, an estimate is near the cost of a cache miss, so it reads far less.
 */
#include "edge/exchange/count.h"

#include "edge/exchange/deadline.h"
#include "edge/exchange/others.h"
#include "edge/exchange/output_bound.h"
#include "proto/http/discard.h"

#include <sys/param.h>

enum {
    LINGERING_MAX = 1000, /* calls of one worker; any more are closed */
    SCARCE = 500,         /* from here on a key with many such calls gets no more */
    LINGER_MS = 60000,    /* a stream that works unseen, or whose rest costs at most linger_cost */
    COUNTED_PART = 8,     /* Reading on may cost this part of a counted input. */
};

/* Google's early report is as good as a count. */
static bool is_counted(const struct edge_exchange *x)
{
    const bool at_google = x->upstream->action != NULL &&
                           (x->request.route->provider->counters & EDGE_COUNTS_GEMINI) != 0;
    return exchange_counted(x) > 0 || (at_google && exchange_may_count(x) && !exchange_lacks_input(x));
}

/* Sets how far a stream is read. The overcharge for output is used up as the estimate grows: while a
 * route is new, that is much faster than the bill. False: not at all. */
static bool plan_reading(struct edge_exchange *x)
{
    const uint64_t now_ms = uv_now(x->ctx->loop);
    const struct edge_cover *cover = &x->bound.cover;
    const struct edge_output *o = &x->reply.output;
    const int64_t input = exchange_input_overcharge(x);
    if (cover->most_nanos == cover->input_nanos && (input == 0 || !x->request.call.bounds_output))
        return false; /* nothing would be overcharged */
    /* Many of OpenRouter's hosts also bill the whole answer, whoever still listens. */
    if (x->request.route->provider->bills_all || exchange_has_open_cost(x))
        return true;
    const int64_t likely = edge_output_likely(o, now_ms), at_most = edge_output_at_most(o, now_ms);
    const int64_t rest_nanos =
        cover->most_nanos - edge_cover_nanos(cover, edge_output_tokens(o, now_ms));
    const int64_t cheap_nanos = x->ctx->config->linger_cost_nanos;
    const bool is_cheap = cheap_nanos > 0 && rest_nanos <= cheap_nanos;
    if (is_counted(x) && !is_cheap) {
        const int64_t more = MIN(input, exchange_counted_as_output(x) / COUNTED_PART);
        x->reply.read_until.ms = now_ms;
        x->reply.read_until.likely = 0;
        x->reply.read_until.at_most = more > 0 ? at_most + more : 0;
        return true;
    }
    const bool waits =
        x->reply.meter.usage.begun_tools > 0 || /* the tools' input would be a guess */
        edge_output_is_hidden(o, now_ms) || is_cheap;
    x->reply.read_until.ms = now_ms + (waits ? LINGER_MS : 0);
    x->reply.read_until.likely = likely + input;
    x->reply.read_until.at_most = at_most + input + (at_most - likely);
    return true;
}

void exchange_review_reading(struct edge_exchange *x)
{
    if (x->reply.lingers && x->reply.read_until.ms != 0 && exchange_counted(x) > 0)
        (void)plan_reading(x);
}

/* If the whole output costs less than the overcharge, the stream is read to its end. */
static bool has_read_enough(const struct edge_exchange *x)
{
    const struct exchange_reply *r = &x->reply;
    const uint64_t now_ms = uv_now(x->ctx->loop);
    return r->read_until.ms != 0 && now_ms >= r->read_until.ms && !r->meter.done &&
           r->read_until.likely < x->bound.cover.most &&
           edge_output_likely(&r->output, now_ms) >= r->read_until.likely &&
           edge_output_at_most(&r->output, now_ms) >= r->read_until.at_most;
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
        n += other->reply.lingers && exchange_caller(other) == exchange_caller(x);
    }
    return n < LINGERING_MAX;
}

/* False: too many do already. */
static bool linger(struct edge_exchange *x)
{
    if (!has_place(x))
        return false;
    x->ctx->n_lingering++;
    x->reply.lingers = true;
    return true;
}

/* Completes the client's request now, which also frees its body: that was sent. */
static void part(struct edge_exchange *x)
{
    if (x->request.call.stream || !x->reply.deserted) /* Otherwise a report is likely to come. */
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
    const struct edge_provider *provider = x->request.route->provider;
    const bool works = x->state == EX_FORWARD || x->reply.mode == RELAY_UNSURE;
    return works && !call->stream && call->bounds_output && provider->kind->stops_at_close &&
           !provider->bills_all;
}

enum exchange_state exchange_left(struct edge_exchange *x)
{
    if (x->reply.lingers || x->reply.meter.done)
        return x->state;
    x->reply.deserted = true;
    x->reply.cancelled = can_cancel(x);
    if (x->reply.cancelled || !fetch_was_sent(x->reply.fetch) ||
        (x->request.call.stream && !plan_reading(x)) || !linger(x))
        return exchange_stop(x);
    exchange_blame_client(x);
    if (fetch_body_sent(x->reply.fetch))
        part(x);
    return x->state;
}

enum exchange_state exchange_shut_down(struct edge_exchange *x)
{
    exchange_blame_shutdown(x);
    x->reply.cancelled = can_cancel(x);
    /* What waits for a moderator is lost. But a complete stream must not end well without it. */
    if (!x->reply.meter.done || x->client_gone)
        x->reply.review.due = false;
    return exchange_stop(x);
}

/* The client gets x->error now; the provider's answer is read on. */
static enum exchange_state dismiss(struct edge_exchange *x)
{
    bool fails = x->state == EX_RELAY && x->reply.mode == RELAY_ERROR;
    if (fails || x->reply.meter.done || !fetch_body_sent(x->reply.fetch) || !linger(x))
        return exchange_stop(x);
    part(x);
    return x->state;
}

/* The provider has missed a deadline. */
static enum exchange_state late(struct edge_exchange *x)
{
    exchange_blame_timeout(x);
    return exchange_try_is_late(x) ? exchange_stop(x) : dismiss(x);
}

/* The key was revoked, or its organisation paused. A provider bills a whole answer anyway. */
static enum exchange_state bar(struct edge_exchange *x)
{
    const struct proto_result r = {.code = (uint16_t)x->barred};
    edge_error_of_result(&x->error, &r, x->barred_index);
    x->error.stop = x->barred_stop;
    /* A key's holder can revoke its child keys, and must not get a free answer that way. */
    const bool reads_on = x->barred == PROTO_KEY_REVOKED && exchange_is_unstoppable(x);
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
    if (!x->reply.lingers && x->barred != PROTO_OK && !x->reply.meter.done)
        return bar(x);
    exchange_watch_headers(x);
    if (!x->reply.lingers && x->reply.fetch->timed_out)
        return late(x);
    if (has_read_enough(x))
        return exchange_stop(x);
    if (!x->reply.lingers)
        exchange_ask_permit(x);
    const enum exchange_state next = exchange_keep_deadline(x);
    return next != x->state ? next : exchange_grow(x);
}
