/* SPDX-License-Identifier: Apache-2.0
 * Reports what happens to a running call, and does what the machine says. A call may go on without its
 * client, so that the provider can report what it costs (edge/money/read_on.h).
 */
#include "edge/exchange/linger.h"

#include "edge/exchange/answer.h"
#include "edge/exchange/exchange_state.h"
#include "edge/exchange/forward.h"
#include "edge/exchange/parting.h"
#include "edge/exchange/retry.h"
#include "edge/exchange/translate.h"
#include "proto/http/discard.h"

static bool blames_ledger(const struct edge_error *error)
{
    return error->code != NULL && strcmp(error->code, "ledger_unavailable") == 0;
}

/* Reports an event of the running call, and does what follows. */
static enum exchange_state report_and_act(struct edge_exchange *x, const struct edge_event *event)
{
    const bool had_client = !exchange_lingers(x);
    if (had_client)
        (void)exchange_narrow_bound(x);
    const enum edge_action_kind action = exchange_start_action(x, exchange_tell(x, event));
    if (had_client && exchange_lingers(x)) {
        x->ctx->n_lingering++; /* It takes a place until it ends. */
        exchange_turns_report_claim(x);
    }
    if (action == EDGE_DO_stop)
        return exchange_stop(x);
    if (action == EDGE_DO_cut && x->error.status == 0)
        exchange_blame_silence(x);
    if (action == EDGE_DO_cut && !exchange_reads_past_cut(x, false)) {
        x->reply.lacked_ledger = blames_ledger(&x->error);
        return exchange_cut(x);
    }
    if (action == EDGE_DO_read_on && event->kind == EDGE_ON_left)
        exchange_blame_client(x);
    if (action == EDGE_DO_read_on && fetch_body_sent(x->reply.fetch))
        exchange_part(x, FINISH_BROKEN);
    return x->state;
}

enum exchange_state exchange_left(struct edge_exchange *x)
{
    const bool has_place = exchange_lingers(x) || exchange_has_place(x);
    const bool may_read_on = fetch_was_sent(x->reply.fetch) && has_place;
    x->reply.lacked_place = !has_place;
    const struct edge_event event = {.kind = EDGE_ON_left, .parting.may_read_on = may_read_on};
    return report_and_act(x, &event);
}

enum exchange_state exchange_shut_down(struct edge_exchange *x)
{
    exchange_blame_shutdown(x);
    /* What waits for a moderator is lost. But a complete stream must not end well without it. */
    if (!x->reply.meter.done || x->client_gone)
        x->reply.review.due = false;
    return exchange_stop(x);
}

/* The client gets x->error now; the provider's answer may be read on. */
static enum exchange_state dismiss(struct edge_exchange *x, enum edge_event_kind kind)
{
    const bool has_place = exchange_has_place(x);
    const bool is_revoked = x->permit.barred == PROTO_KEY_REVOKED;
    const struct edge_event event = {
        .kind = kind,
        .parting = {.may_read_on = fetch_body_sent(x->reply.fetch) && has_place,
                    .is_revoked = is_revoked}};
    x->reply.lacked_place = is_revoked && !has_place;
    return report_and_act(x, &event);
}

/* The provider has missed a deadline. */
static enum exchange_state late(struct edge_exchange *x)
{
    exchange_blame_timeout(x);
    if (!exchange_try_is_late(x))
        return dismiss(x, EDGE_ON_dismissed);
    if (x->reply.output.awaits_head) /* Such a provider has not begun, so its time is no output. */
        return exchange_stop_for(x, EDGE_PROVIDER_ABANDONED);
    return exchange_stop(x);
}

/* The key was revoked, or its organisation paused. */
static enum exchange_state bar(struct edge_exchange *x)
{
    const struct proto_result r = {.code = (uint16_t)x->permit.barred};
    struct edge_error error;
    edge_error_of_result(&error, &r, x->permit.index);
    error.stop = x->permit.stop;
    (void)exchange_record_error(x, &error);
    return dismiss(x, EDGE_ON_barred);
}

/* Nobody waits for this call, and its provider seems dead. So it must not hold money for an hour. */
static bool is_abandoned(const struct edge_exchange *x, const struct fetch_server *server)
{
    return exchange_lingers(x) &&
           fetch_silent_ms(x->reply.fetch) >= server->request_timeout_ms + FETCH_LATE_MS;
}

static enum exchange_state keep_deadline(struct edge_exchange *x)
{
    const struct fetch_server *server = &x->request.route->provider->server;
    struct edge_error error;
    if (server->patient.request_ms <= server->request_timeout_ms)
        return x->state; /* The first deadline outlasts the call. */
    if (is_abandoned(x, server)) {
        x->reply.fetch->timed_out = true;
        return exchange_stop_for(x, EDGE_PROVIDER_ABANDONED);
    }
    if (x->hold.deadline.at_ms == 0)
        exchange_begin_deadline(&x->hold.deadline, &x->lease,
                                x->hold.held_ms + (uint64_t)server->request_timeout_ms);
    if (exchange_keep_deadline(&x->hold.deadline, &x->reserve, uv_now(x->ctx->loop), &error))
        return x->state;
    x->reply.lacked_ledger = blames_ledger(&error);
    (void)exchange_record_error(x, &error);
    return exchange_stop(x);
}

/* Returns whether the forwarded body must stay, because a count may need it. */
static bool may_be_counted(const struct edge_exchange *x)
{
    if (!exchange_may_count_late(x))
        return false;
    const struct edge_try t = exchange_try(x);
    const struct edge_answer a = exchange_shown(x);
    return edge_count_is_wanted(&t, &a);
}

enum exchange_state exchange_watch(struct edge_exchange *x)
{
    if (uv_now(x->ctx->loop) >= x->reply.head_due_ms)
        exchange_open_stream(x);
    exchange_keep_stream(x);
    if (base_buf_len(&x->forwarded) > 0 && fetch_body_sent(x->reply.fetch) && !may_be_counted(x)) {
        http_discard(x->ctx->loop, x->ctx->memory, &x->forwarded);
        exchange_drop_body(x); /* another try writes its own */
        x->reply.body_dropped = true;
    }
    if (!exchange_lingers(x) && x->permit.barred != PROTO_OK && !x->reply.meter.done)
        return bar(x);
    exchange_watch_headers(x);
    if (!exchange_lingers(x) && x->reply.fetch->timed_out)
        return late(x);
    if (!exchange_lingers(x))
        exchange_ask_permit(x);
    const enum exchange_state next = keep_deadline(x);
    if (next != x->state)
        return next;
    return report_and_act(x, &(struct edge_event){.kind = EDGE_ON_time});
}
