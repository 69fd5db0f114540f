/* SPDX-License-Identifier: Apache-2.0
 * EX_WAIT: only open holds keep the call out, so it waits in a queue (reserve/wait.h).
 *
 * A waiting call keeps its connection, so it needs a *seat*. It keeps that seat through all queues
 * and counts, until it is sent or ends. Some of a worker's connections are never seats. If F seats are
 * free, a key with its children may have KEY_TIMES * F of them, and an org ORG_TIMES * F. So a lone
 * key gets 70% of the connections, and the last seats go to keys that have few.
 */
#include "edge/exchange/exchange_state.h"

#include "edge/exchange/translate.h"
#include "proto/http/request.h"

#include <sys/param.h>

/* Waiting calls leave this part of the worker's memory free in their key's share, for calls that can
 * run. */
enum { SPARE_MEMORY_PART = 32 };
/* They leave this part of the worker's connections to such calls. */
enum { SPARE_CONNECTIONS_PART = 8 };
enum { KEY_TIMES = 4, ORG_TIMES = 8 };

/* A connection that a running call uses is no free seat. */
static int64_t free_seats(const struct edge_context *ctx)
{
    const int64_t connections = ctx->config->connections;
    const int64_t seats = connections - connections / SPARE_CONNECTIONS_PART;
    const int64_t in_use = ctx->n_exchanges - ctx->n_lingering;
    return MIN(seats - ctx->n_seated, connections - in_use);
}

static bool take_seat(struct edge_exchange *x)
{
    struct http_owner *key = x->room.claim.key, *org = x->room.claim.org;
    if (x->wait.has_seat)
        return true;
    const int64_t free = free_seats(x->ctx);
    x->wait.lacked_seat = key == NULL || org == NULL || key->seated >= KEY_TIMES * free ||
                          org->seated >= ORG_TIMES * free;
    if (x->wait.lacked_seat)
        return false;
    key->seated++;
    org->seated++;
    x->ctx->n_seated++;
    x->wait.has_seat = true;
    return true;
}

void exchange_give_up_seat(struct edge_exchange *x)
{
    x->room.claim.key->seated--;
    x->room.claim.org->seated--;
    x->ctx->n_seated--;
    x->wait.has_seat = false;
}

/* A refusal for money shows that the key is valid, so the call counts in its org's share. */
static bool has_memory(struct edge_exchange *x, const struct proto_uuid *org)
{
    const struct http_memory *memory = x->ctx->memory;
    const struct http_claim *claim = &x->room.claim;
    edge_keys_accepted(x->ctx->keys, &x->request.cred, org, uv_now(x->ctx->loop));
    if (!x->is_trial)
        http_request_vouch(x->request.http, org);
    if (!exchange_move_room(x, org))
        return false;
    return !memory->scarce ||
           http_claim_fits(claim, http_claim_bytes(claim) + memory->limit / SPARE_MEMORY_PART);
}

bool exchange_queue(struct edge_exchange *x, const struct proto_result *r)
{
    const struct proto_uuid *org =
        x->error.has_budget ? &r->body.refused.org : &r->body.short_of.org;
    if (!exchange_may_queue(x) || (x->wait.queue == NULL && !has_memory(x, org)) || !take_seat(x))
        return false;
    x->wait.call = x;
    x->wait.caller = x->request.caller;
    if (!exchange_join_queue(&x->wait, x->ctx, org, r, &x->error))
        return false;
    x->refusal.topup.org = *org;
    return true;
}

/* The call keeps only the client's body, and the refusal that it gets if its time runs out. */
enum exchange_state exchange_wait(struct edge_exchange *x)
{
    const struct edge_try t = exchange_try(x);
    edge_note_drop(x->reserve.note);
    x->reserve.note = NULL;
    exchange_drop_body(x);
    exchange_count_room(x);
    x->until_ms = t.now_ms + edge_remedy_patience_ms(&t, exchange_waited_ms(&x->wait, t.now_ms));
    return EX_WAIT;
}

/* Rules, prices and bills may have changed, so a call that asks again is checked and sized again. */
enum exchange_state exchange_end_queueing(struct edge_exchange *x, enum edge_event_kind why)
{
    if (why != EDGE_ON_turn) /* A call keeps its place while it asks. */
        exchange_leave_queue(&x->wait, x->ctx);
    if (exchange_tell_of(x, why).kind != EDGE_DO_size)
        return x->error.has_credit ? EX_TOPUP : EX_DONE;
    exchange_withdraw_refusal(x);
    exchange_turns_renew(&x->turns);
    x->permit.barred = PROTO_OK;
    x->reserve.stale_until_ms = 0;
    return EX_GUARD;
}
