/* SPDX-License-Identifier: Apache-2.0
 * A call's reserve (edge/hold/reserve.h), and which state follows the ledger's answer.
 */
#include "edge/exchange/reserve.h"

#include "edge/exchange/exchange_state.h"
#include "edge/exchange/failover/provider_budget.h"
#include "edge/exchange/linger.h"
#include "edge/exchange/reserve/others.h"
#include "edge/exchange/retry.h"
#include "edge/exchange/stored.h"
#include "edge/exchange/translate.h"
#include "edge/money/others.h"
#include "proto/base/log.h"
#include "proto/http/request.h"
#include "proto/message/tentative.h"

static bool is_tentative(const struct edge_exchange *x, const struct proto_result *r)
{
    return proto_is_tentative(r, x->refusal.announced.waits, x->refusal.announced.least_amount);
}

/* ---- a refusal ---- */

/* Tightens the call's constraints, and sizes it again. */
static enum exchange_state ask_again(struct edge_exchange *x, struct edge_remedy m)
{
    edge_remedy_take(&x->constraints, m);
    exchange_withdraw_refusal(x);
    return EX_ESTIMATE;
}

static enum exchange_state wait_for_rules(struct edge_exchange *x, const struct proto_result *r)
{
    if (!edge_reserve_may_repeat(&x->reserve, r, x->rules_version, uv_now(x->ctx->loop)))
        return EX_RESERVE;
    if (r->body.versions.not_provisional)
        edge_remedy_take(&x->constraints, (struct edge_remedy){.kind = EDGE_REMEDY_unpriced});
    x->refusal.stale = r->body.versions;
    return EX_REPRICE;
}

/* Returns EX_RESERVE if the call has used up what this remedy needs. */
static enum exchange_state apply(struct edge_exchange *x, const struct edge_try *t,
                                 const struct edge_denial *d, struct edge_remedy m)
{
    const struct proto_result *r = d->result;
    switch (m.kind) {
    case EDGE_REMEDY_other_provider:
        return exchange_reroute(x, r, is_tentative(x, r)) ? EX_PLAN : EX_RESERVE;
    case EDGE_REMEDY_wait:
        return exchange_join_queue(x, r) ? EX_WAIT : EX_RESERVE;
    case EDGE_REMEDY_top_up:
        x->refusal.short_org = r->body.short_of.org;
        x->refusal.after_topup = edge_remedy(t, d, m.kind + 1);
        return EX_TOPUP;
    case EDGE_REMEDY_strict_limit:
        exchange_note_strict_limit(x);
        return ask_again(x, m);
    case EDGE_REMEDY_bound_search:
        exchange_note_need_of_bounds(x);
        return ask_again(x, m);
    case EDGE_REMEDY_new_rules:
        return wait_for_rules(x, r);
    case EDGE_REMEDY_unpriced:
        edge_remedy_take(&x->constraints, m);
        x->plan.again = true;
        return EX_PLAN;
    case EDGE_REMEDY_guardrail:
        x->error = x->guard->is.error;
        return EX_DONE;
    case EDGE_REMEDY_other_target:
        return exchange_leave_target(x) ? EX_PLAN : EX_RESERVE;
    case EDGE_REMEDY_new_prices:
        edge_remedy_take(&x->constraints, m);
        return EX_REPRICE;
    case EDGE_REMEDY_none:
        return EX_DONE;
    default:
        return ask_again(x, m);
    }
}

/* x->error tells the refusal `r`. Follows the first remedy from `from` on that the call can use. */
static enum exchange_state remedy(struct edge_exchange *x, const struct proto_result *r,
                                  enum edge_remedy_kind from)
{
#define X(name) #name,
    static const char *const names[] = {EDGE_REMEDIES(X)};
#undef X
    const struct edge_try t = exchange_try(x);
    const struct edge_denial d = {.result = r,
                                  .error = &x->error,
                                  .announced = x->refusal.announced,
                                  .raised = x->estimate.raised,
                                  .failed_before = x->plan.failure != NULL,
                                  .guard_refuses = exchange_guard_refuses(x)};
    struct edge_remedy m = edge_remedy(&t, &d, from);
    enum exchange_state next;
    while ((next = apply(x, &t, &d, m)) == EX_RESERVE)
        m = edge_remedy(&t, &d, m.kind + 1);
    base_log(BASE_LOG_DEBUG, "remedy", BASE_S("key", x->request.public_part),
             BASE_S("refusal", proto_code_name(r->code)), BASE_S("remedy", names[m.kind]), NULL);
    return next;
}

enum exchange_state exchange_topped_up(struct edge_exchange *x)
{
    const struct edge_remedy m = x->refusal.after_topup;
    const bool tops_up =
        x->error.topup.state != NULL && strcmp(x->error.topup.state, "pending") == 0;
    x->refusal.after_topup.tokens = 0;
    if (m.tokens == 0 || tops_up || x->client_gone)
        return EX_DONE;
    return ask_again(x, m);
}

static enum exchange_state refused(struct edge_exchange *x, const struct ledger_answer *a)
{
    exchange_advise(x, a->result);
    edge_reserve_explain(&x->reserve, a, x->request.call.model, x->bound.known_as, &x->error);
    if (a->result->code == PROTO_QUOTA_EXCEEDED)
        exchange_explain_quota(x);
    if (x->error.status == 401) { /* from now on its holder causes no more work than a stranger */
        edge_keys_forget(x->ctx->keys, &x->request.cred);
        edge_rules_forget(x->view->rules, &x->request.cred);
    }
    return x->client_gone ? EX_DONE : remedy(x, a->result, EDGE_REMEDY_FIRST);
}

/* ---- the reserve, and its hold ---- */

enum exchange_state exchange_reserve(struct edge_exchange *x, ledger_done *on_reserved)
{
    struct edge_refusal lately;
    struct proto_uuid replaces = x->count.hold;
    if (proto_uuid_none(&replaces) && x->plan.failure != NULL)
        replaces = x->plan.failure->hold;
    if (proto_uuid_none(&replaces) && exchange_refused_lately(x, &lately)) {
        exchange_advise(x, &lately.result);
        return remedy(x, &lately.result, EDGE_REMEDY_strict_limit);
    }
    const struct edge_try t = exchange_try(x);
    struct edge_repeats *repeats = &x->refusal.announced;
    *repeats = edge_remedy_announce(&t, exchange_may_wait(x));
    repeats->reroutes = exchange_may_reroute(x);
    x->price_version = edge_prices_version(x->ctx->prices);
    x->asked_us = exchange_now_us();
    struct edge_reserve_terms terms = {
        .price_version = x->price_version,
        .rules_version = exchange_guard_refuses(x) ? PROTO_RULES_ASK : x->rules_version,
        .customer = x->request.call.customer,
        .replaces = replaces,
        .leased = true,
        .waits = repeats->waits,
        .least_amount = repeats->least_amount,
        .reroutes = repeats->reroutes,
        .tokens = exchange_tokens(x)};
    exchange_name_models(x, &terms);
    uint8_t others[PROTO_OTHERS_BYTES];
    struct proto_writer list = proto_writer_over(others, sizeof others);
    if (edge_others_are_listed(&t) && !exchange_list_others(x, &terms, &list))
        return EX_DONE;
    if (edge_reserve_send(&x->reserve, &terms, on_reserved, x))
        return EX_RESERVE;
    edge_error_of_ledger(&x->error, LEDGER_UNAVAILABLE);
    return EX_DONE;
}

/* The body for a cheaper model, and what needs the organisation that the ledger has named. */
static bool prepare(struct edge_exchange *x, struct edge_scanner *scanner)
{
    struct edge_call *call = &x->request.call;
    (void)scanner;
    const bool downgraded = x->hold.downgraded_from[0] != '\0';
    if ((downgraded || call->diagnoses) && !edge_call_reopen(call, &x->error))
        return false;
    call->owns_diagnosed = call->diagnoses && exchange_owns_diagnosed(x);
    bool ok = true;
    if (downgraded || call->owns_diagnosed)
        ok = exchange_with_parameters(x, exchange_write_body);
    ok = ok && exchange_owns_previous(x);
    edge_call_close(call);
    return ok;
}

static enum exchange_state prepared(struct edge_exchange *x, bool ok)
{
    if (x->client_gone)
        exchange_blame_client(x);
    if (x->client_gone || !ok)
        return EX_RELEASE;
    return x->guard != NULL ? EX_MODERATE : exchange_cleared(x);
}

enum exchange_state exchange_reserved(struct edge_exchange *x, const struct ledger_answer *a)
{
    metrics_histogram_add(&x->ctx->metrics->reserve, exchange_now_us() - x->asked_us);
    const bool held = edge_reserve_answered(&x->reserve, a, &x->error);
    if (a->outcome != LEDGER_ANSWERED || a->result == NULL)
        return EX_DONE;
    exchange_note_limits(x, a);
    x->refusal.code = a->result->code == PROTO_STALE_CONFIG ? PROTO_OK : a->result->code;
    x->refusal.logged = x->refusal.code != PROTO_OK && x->refusal.code != PROTO_IDEMPOTENT_REPEAT &&
                        a->index != 0 && !is_tentative(x, a->result);
    if (!held)
        return refused(x, a);
    const struct proto_reserved *r = &a->result->body.reserved;
    edge_keys_accepted(x->ctx->keys, &x->request.cred, &r->org, uv_now(x->ctx->loop));
    if (!x->is_trial)
        http_request_vouch(x->request.http);
    if (r->stops_us != 0)
        edge_key_tell_stop(x->ctx->config, x->request.http, r->stops_us);
    exchange_new_hold(x);
    if (r->leased)
        exchange_begin_lease(x);
    x->permit.asked_ms = uv_now(x->ctx->loop);
    x->org = r->org;
    x->member = r->member;
    x->child = r->child;
    x->plan.skips.above_soft = r->above_soft;
    x->limits.n_rates = r->rates.n;
    memcpy(x->limits.rates, r->rates.e, sizeof x->limits.rates);
    exchange_review_strict_limit(x);
    x->limits.budget = (struct exchange_budget){r->budget != 0, r->limit, r->left, r->reset_us};
    x->limits.binding = x->limits.budget;
    if (r->wider != 0)
        x->limits.binding =
            (struct exchange_budget){true, r->wider_limit, r->wider_left, r->wider_reset_us};
    x->limits.window = r->window;
    x->hold.index = a->index;
    const bool taken = exchange_take_model(x, r->candidate);
    x->hold.first_nanos = x->bound.amount_nanos;
    x->hold.grant = (struct edge_grant){r->amount, r->most};
    const struct edge_try t = exchange_try(x);
    edge_hold_granted(&t, &x->hold.grant, &x->bound);
    if (!x->bound.for_count)
        exchange_new_try(x);
    exchange_count_held(x, x->bound.amount_nanos);
    if (r->price_version != x->price_version)
        edge_prices_refresh(x->ctx->prices);
    if (!taken || x->client_gone || !exchange_move_room(x, &r->org))
        return prepared(x, false);
    const bool reads_body =
        r->candidate != 0 || x->request.call.kept_item[0] != '\0' || x->request.call.diagnoses;
    return exchange_aside(x, reads_body ? exchange_call_bytes(x) : 0, prepare, prepared);
}

/* ---- newer prices or rules ---- */

/* x->error holds the refusal, which the client gets if there are none. */
enum exchange_state exchange_reprice(struct edge_exchange *x, void (*on_news)(void *arg, bool ok))
{
    if (proto_uuid_none(&x->refusal.stale.org)) {
        x->refusal.prices_waiter.call = on_news;
        x->refusal.prices_waiter.arg = x;
        edge_prices_wait(x->ctx->prices, &x->refusal.prices_waiter);
        return EX_REPRICE;
    }
    x->refusal.rules_waiter.call = on_news;
    x->refusal.rules_waiter.arg = x;
    return edge_rules_wait(x->view->rules, &x->request.cred, &x->refusal.stale,
                           &x->refusal.rules_waiter)
               ? EX_REPRICE
               : exchange_repriced(x, true);
}

enum exchange_state exchange_repriced(struct edge_exchange *x, bool ok)
{
    const bool rules = !proto_uuid_none(&x->refusal.stale.org);
    x->refusal.stale.org = (struct proto_uuid){{0}};
    if (!ok || (!rules && edge_prices_version(x->ctx->prices) == x->price_version))
        return EX_DONE;
    memset(&x->error, 0, sizeof x->error);
    return EX_GUARD;
}
