/* SPDX-License-Identifier: Apache-2.0
 * What the ledger is told about a call only for its reports (F40).
 */
#include "edge/exchange/report.h"

#include "edge/exchange/exchange_state.h"
#include "edge/exchange/failover/failure.h"
#include "edge/exchange/reply/request_id.h"
#include "edge/exchange/reply/shortened.h"
#include "edge/mirror/unpriced.h"

enum { CLIENT_LEFT = 499 }; /* above it the fault is ours, mostly a ledger that is away */

/* The provider's, unless the answer did not reach its end. It is no failure of the provider if we
 * have ended the call because its client has left. */
static uint16_t status_of(const struct edge_exchange *x)
{
    if (x->reply.at_bound && x->finish == FINISH_ANSWER)
        return exchange_shortened_status(x);
    if (x->reply.error_status != 0 && x->finish == FINISH_ANSWER)
        return (uint16_t)x->reply.error_status;
    if (x->finish == FINISH_STREAM && x->reply.meter.failed) /* Its status came before its error. */
        return 502;
    if (x->reply.status >= 400 ||
        (x->reply.status > 0 && (x->finish == FINISH_ANSWER || x->finish == FINISH_STREAM)))
        return (uint16_t)x->reply.status;
    if (edge_end_is_deserted(x->money.end) && edge_end_is_closed(x->money.end))
        return CLIENT_LEFT;
    return x->error.status >= 400 ? (uint16_t)x->error.status : 502;
}

/* Rounded up: 0 means that it is not known. */
static uint32_t ms_until(const struct edge_exchange *x, uint64_t us)
{
    return us >= x->reply.sent_us ? (uint32_t)((us - x->reply.sent_us) / 1000 + 1) : 0;
}

void exchange_report_ending(struct edge_exchange *x, struct proto_command *c, uint64_t now_us)
{
    struct proto_settle *s = &c->body.settle;
    struct proto_release *r = &c->body.release;
    const bool settles = c->head.kind == PROTO_CMD_settle;
    if (x->reply.sent_us == 0)
        return;
    if (x->reply.ended_us != 0)
        now_us = x->reply.ended_us;
    const uint16_t status = status_of(x);
    if (status >= 400 || x->reply.failure != 0 || base_buf_len(&x->plan.failed_tries) > 0)
        exchange_report_tries(x, c, status);
    *(settles ? &s->status : &r->status) = status;
    *(settles ? &s->took_ms : &r->took_ms) = ms_until(x, now_us);
    *(settles ? &s->first_ms : &r->first_ms) = ms_until(x, x->reply.first_byte_us);
    *(settles ? &s->provider : &r->provider) = proto_str_of(x->request.route->provider->name);
    *(settles ? &s->request : &r->request) = exchange_request_hash(x);
    exchange_trace_ending(x, c, now_us);
    x->reply.sent_us = 0;
}

static bool has_code(const struct edge_error *e, const char *code)
{
    return e->code != NULL && strcmp(e->code, code) == 0;
}

struct proto_uuid exchange_report_refusal(struct edge_exchange *x)
{
    static const struct proto_uuid none;
    const struct edge_request *r = &x->request;
    const struct edge_error *e = &x->error;
    const bool blocked = e->ceiling == EDGE_CEILING_guardrail;
    const bool lacks_token = has_code(e, "provider_token_missing");
    if (x->refusal.code == PROTO_MODEL_UNPRICED && has_code(e, "model_unpriced"))
        edge_unpriced_count(r->call.model);
    if (x->plan.tries > 0 || x->refusal.logged || e->status == 401 ||
        (e->status >= CLIENT_LEFT && !lacks_token))
        return x->refusal.logged || !proto_uuid_none(&x->org) ? x->reserve.id : none;
    /* Strangers must not cause commands. */
    if (!blocked && x->refusal.code == PROTO_OK &&
        !edge_keys_knows(x->ctx->keys, &r->cred, uv_now(x->ctx->loop)))
        return none;
    struct proto_tally call = edge_refusal_tally(r, e);
    call.code = x->refusal.code;
    call.model = proto_str_of(x->money.bound.known_as);
    if (has_code(e, "model_not_found") || has_code(e, "dialect_not_served"))
        call.model = proto_str_of(r->asked);
    if (lacks_token) {
        call.model = proto_str_of(r->call.model);
        call.cause.n = 1;
        call.cause.e->label = exchange_tokenless_provider(x);
    }
    return edge_tallies_count(&x->ctx->tallies, &r->cred, r->caller, &call);
}
