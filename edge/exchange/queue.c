/* SPDX-License-Identifier: Apache-2.0
 * EX_WAIT: only open holds keep the call out, so it waits in a queue (reserve/wait.h).
 */
#include "edge/exchange/exchange_state.h"

#include "edge/exchange/translate.h"
#include "proto/http/request.h"

/* Waiting calls leave this part of the worker's memory free in their key's share, for calls that can
 * run. */
enum { SPARE_MEMORY_PART = 32 };

/* A refusal for money shows that the key is valid, so the call counts in its org's share. */
static bool has_memory(struct edge_exchange *x, const struct proto_uuid *org)
{
    const struct http_memory *memory = x->ctx->memory;
    const struct http_claim *claim = &x->room.claim;
    edge_keys_accepted(x->ctx->keys, &x->request.cred, org, uv_now(x->ctx->loop));
    if (!x->is_trial)
        http_request_vouch(x->request.http);
    if (!exchange_move_room(x, org))
        return false;
    return !memory->scarce ||
           http_claim_fits(claim, http_claim_bytes(claim) + memory->limit / SPARE_MEMORY_PART);
}

bool exchange_queue(struct edge_exchange *x, const struct proto_result *r)
{
    const struct proto_uuid *org =
        x->error.has_budget ? &r->body.refused.org : &r->body.short_of.org;
    if (!exchange_may_queue(x) || (x->wait.queue == NULL && !has_memory(x, org)))
        return false;
    x->wait.call = x;
    x->wait.caller = x->request.caller;
    if (!exchange_join_queue(&x->wait, x->ctx, org, r, &x->error))
        return false;
    x->refusal.topup.org = *org;
    return true;
}

/* Sets the end of the wait, and returns whether that is in the future. */
static bool set_deadline(struct edge_exchange *x)
{
    const struct edge_try t = exchange_try(x);
    const uint64_t rest_ms = edge_remedy_patience_ms(&t, exchange_waited(&x->wait, t.now_ms));
    x->until_ms = t.now_ms + rest_ms;
    return rest_ms > 0;
}

/* The call keeps only the client's body, and the refusal that it gets if its time runs out. */
enum exchange_state exchange_wait(struct edge_exchange *x)
{
    edge_note_drop(x->reserve.note);
    x->reserve.note = NULL;
    exchange_drop_body(x);
    exchange_count_room(x);
    (void)set_deadline(x);
    return EX_WAIT;
}

/* Rules, prices and bills may have changed, so a call that asks again is checked and sized again. */
enum exchange_state exchange_end_queueing(struct edge_exchange *x, enum edge_event_kind why)
{
    if (why == EDGE_ON_time && set_deadline(x)) /* A hold has ended meanwhile. */
        return EX_WAIT;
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
