/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/reserve/deadline.h"

#include "edge/exchange/exchange_state.h"

#include <stdlib.h>

enum {
    RENEW_MS = 120000, /* The deadline is moved when it is this near. */
    TERM_MS = 180000,  /* It is then this far away. */
    STOP_MS = 30000,   /* The call is stopped when the deadline is this near. */
    TRY_MS = 10000,    /* for the ledger's answer, and between two tries */
};

/* An extend without an amount. It outlives the exchange if the ledger answers late. */
struct exchange_renewal {
    struct edge_exchange *x; /* NULL: the call has ended. */
};

static const struct fetch_server *server_of(const struct edge_exchange *x)
{
    return &x->request.route->provider->server;
}

static void on_renewed(void *arg, const struct ledger_answer *a)
{
    struct exchange_renewal *renewal = arg;
    struct edge_exchange *x = renewal->x;
    free(renewal);
    if (x == NULL)
        return;
    struct exchange_deadline *d = &x->hold.deadline;
    d->renewal = NULL;
    if (a->outcome != LEDGER_ANSWERED || a->result == NULL)
        return;
    if (a->result->code == PROTO_OK) {
        d->at_ms = d->asked_ms + TERM_MS;
        exchange_lease_renewed(x, d->asked_ms);
    } else if (!exchange_refusal_may_pass(a->result->code)) {
        d->refusal = a->result->code;
    }
}

static void renew(struct edge_exchange *x)
{
    struct exchange_renewal *renewal = malloc(sizeof *renewal);
    x->hold.deadline.asked_ms = uv_now(x->ctx->loop);
    if (renewal == NULL)
        return;
    renewal->x = x;
    struct proto_command command = exchange_extend_command(x);
    command.body.extend.ttl_us = TERM_MS * INT64_C(1000);
    if (ledger_client_submit(x->ctx->ledger, &command, TRY_MS, true, on_renewed, renewal) == 0)
        x->hold.deadline.renewal = renewal;
    else
        free(renewal);
}

void exchange_forget_renewal(struct edge_exchange *x)
{
    if (x->hold.deadline.renewal != NULL)
        x->hold.deadline.renewal->x = NULL;
    x->hold.deadline.renewal = NULL;
}

static enum exchange_state stop_at_deadline(struct edge_exchange *x)
{
    if (x->hold.deadline.refusal != PROTO_OK)
        edge_error_of_code(&x->error, x->hold.deadline.refusal);
    else
        edge_error_set(&x->error, 503, "ledger_unavailable", "ledger_unavailable",
                       "The ledger cannot be reached, so this call's hold cannot last longer.");
    return exchange_stop(x);
}

/* Nobody waits for this call, and its provider seems dead. So it must not hold money for an hour. */
static bool is_abandoned(const struct edge_exchange *x)
{
    return exchange_lingers(x) &&
           fetch_silent_ms(x->reply.fetch) >= server_of(x)->request_timeout_ms + FETCH_LATE_MS;
}

static enum exchange_state abandon(struct edge_exchange *x)
{
    x->reply.fetch->timed_out = true;
    exchange_note_close(x, EDGE_PROVIDER_ABANDONED);
    return exchange_stop(x);
}

enum exchange_state exchange_keep_deadline(struct edge_exchange *x)
{
    const struct fetch_server *server = server_of(x);
    struct exchange_deadline *d = &x->hold.deadline;
    const uint64_t now_ms = uv_now(x->ctx->loop);
    if (server->patient.request_ms <= server->request_timeout_ms)
        return x->state; /* The first deadline outlasts the call. */
    if (d->at_ms == 0)
        d->at_ms = x->hold.held_ms + (uint64_t)server->request_timeout_ms + EDGE_HOLD_MARGIN_MS;
    if (is_abandoned(x))
        return abandon(x);
    if (now_ms + STOP_MS >= d->at_ms)
        return stop_at_deadline(x);
    const bool due = now_ms + RENEW_MS >= d->at_ms && now_ms - d->asked_ms >= TRY_MS;
    if (due && d->renewal == NULL && d->refusal == PROTO_OK)
        renew(x);
    return x->state;
}
