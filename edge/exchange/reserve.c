/* SPDX-License-Identifier: Apache-2.0
 * A call's reserve (edge/hold/reserve.h), and which state follows the ledger's answer.
 */
#include "edge/exchange/others.h"

#include "edge/dialect/hosts.h"
#include "edge/exchange/count.h"
#include "edge/exchange/fit.h"
#include "edge/exchange/lease.h"
#include "edge/exchange/output_bound.h"
#include "edge/exchange/provider_budget.h"
#include "edge/exchange/wait.h"
#include "proto/http/request.h"
#include "proto/tentative.h"

/* Tells the ledger after which refusals the call will ask again, so that those do not count. */
static void announce_repeats(struct edge_exchange *x, struct edge_reserve_terms *terms)
{
    if (!x->tentative.is_last && ledger_client_level(x->ctx->ledger) >= PROTO_LEVEL_TENTATIVE) {
        const bool counts = exchange_counts_if_refused(x);
        terms->least_amount = counts ? 1 : exchange_least_fit(x);
        terms->waits =
            counts || x->fit.lowered || exchange_may_wait(x) || exchange_holds_raised_bound(x);
    }
    terms->reroutes = exchange_may_reroute(x);
    x->tentative.reroutes = terms->reroutes;
    x->tentative.waits = terms->waits;
    x->tentative.least_amount = terms->least_amount;
}

static bool is_tentative(const struct edge_exchange *x, const struct proto_result *r)
{
    return proto_is_tentative(r, x->tentative.waits, x->tentative.least_amount);
}

enum exchange_state exchange_reserve(struct edge_exchange *x, ledger_done *on_reserved)
{
    struct edge_refusal lately;
    struct proto_uuid replaces = x->count.hold;
    if (proto_uuid_none(&replaces) && x->plan.failure != NULL)
        replaces = x->plan.failure->hold;
    if (proto_uuid_none(&replaces) && exchange_refused_lately(x, &lately)) {
        exchange_advise(x, &lately.result);
        return exchange_fit_limit(x, x->refusal) ? EX_ESTIMATE : EX_DONE;
    }
    x->price_version = edge_prices_version(x->ctx->prices);
    x->asked_us = exchange_now_us();
    struct edge_reserve_terms terms = {
        .price_version = x->price_version,
        .rules_version = exchange_guard_refuses(x) ? PROTO_RULES_ASK : x->rules_version,
        .customer = x->request.call.customer,
        .replaces = replaces,
        .leased = true,
        .tokens = exchange_tokens(x)};
    announce_repeats(x, &terms);
    exchange_name_models(x, &terms);
    uint8_t others[PROTO_OTHERS_BYTES];
    struct proto_writer list = proto_writer_over(others, sizeof others);
    if (exchange_lists_others(x) && !exchange_list_others(x, &terms, &list))
        return EX_DONE;
    if (edge_reserve_send(&x->reserve, &terms, on_reserved, x))
        return EX_RESERVE;
    edge_error_of_ledger(&x->error, LEDGER_UNAVAILABLE);
    return EX_DONE;
}

/* ---- the ledger's answer ---- */

/* Another target may have another row in the catalogue. */
static bool is_about_target(unsigned code)
{
    return code == PROTO_MODEL_NOT_ALLOWED || code == PROTO_MODEL_UNPRICED ||
           code == PROTO_UNBOUNDED_REQUEST;
}

/* An org that allows unbounded calls may use any host. Only the ledger knows that, so the edge caps
 * the hosts' prices after a refusal. Returns whether the call is to be bounded again. */
static bool cap_hosts(struct edge_exchange *x, unsigned code)
{
    if (code != PROTO_UNBOUNDED_REQUEST || !edge_hosts_lack_caps(&x->request.call, x->request.route))
        return false;
    x->plan.caps_hosts = true;
    x->error = (struct edge_error){0};
    x->refusal = PROTO_OK;
    return true;
}

static enum exchange_state refused(struct edge_exchange *x, const struct ledger_answer *a)
{
    unsigned code = a->result->code;
    bool unpriced = code == PROTO_MODEL_UNPRICED && (x->bound.flags & PROTO_RESERVE_UNPRICED) != 0;
    exchange_advise(x, a->result);
    edge_reserve_explain(&x->reserve, a, x->request.call.model, x->bound.known_as, &x->error);
    if (code == PROTO_QUOTA_EXCEEDED)
        exchange_explain_quota(x);
    if (x->error.status == 401) { /* from now on its holder causes no more work than a stranger */
        edge_keys_forget(x->ctx->keys, &x->request.cred);
        edge_rules_forget(x->view->rules, &x->request.cred);
    }
    if (x->client_gone)
        return EX_DONE;
    if (exchange_reroute(x, a->result, is_tentative(x, a->result)))
        return EX_PLAN;
    if (proto_unspent(a->result) > 0 && exchange_count_instead(x))
        return EX_ESTIMATE;
    if (exchange_drop_raised_bound(x, a->result))
        return EX_ESTIMATE;
    const bool fits = exchange_find_fit(x, a->result);
    if (!fits && exchange_join_queue(x, a->result))
        return EX_WAIT;
    if (!fits && is_tentative(x, a->result)) { /* Nothing helps, so a refusal must count. */
        x->tentative.is_last = true;
        exchange_withdraw_refusal(x);
        return EX_ESTIMATE;
    }
    if (x->error.has_credit && x->plan.failure == NULL) {
        x->short_org = a->result->body.short_of.org;
        return EX_TOPUP;
    }
    if (fits)
        return exchange_take_fit(x);
    if (exchange_fit_limit(x, code) || cap_hosts(x, code))
        return EX_ESTIMATE;
    const bool not_provisional =
        a->result->shape == PROTO_SHAPE_versions && a->result->body.versions.not_provisional;
    x->plan.not_provisional |= not_provisional;
    if (edge_reserve_may_repeat(&x->reserve, a->result, x->rules_version, uv_now(x->ctx->loop))) {
        x->stale = a->result->body.versions;
        return EX_REPRICE;
    }
    if (not_provisional) {
        x->plan.again = true;
        return EX_PLAN;
    }
    if (code == PROTO_STALE_CONFIG && exchange_guard_refuses(x)) {
        x->error = x->guard->is.error;
        return EX_DONE;
    }
    if (is_about_target(code) && exchange_leave_target(x))
        return EX_PLAN;
    /* Our copy of the prices may be out of date. */
    if ((code != PROTO_STALE_CONFIG && !unpriced) || x->repriced)
        return EX_DONE;
    x->repriced = true;
    return EX_REPRICE;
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
    x->refusal = a->result->code == PROTO_STALE_CONFIG ? PROTO_OK : a->result->code;
    x->refusal_logged = x->refusal != PROTO_OK && x->refusal != PROTO_IDEMPOTENT_REPEAT &&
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
    x->permit_ms = uv_now(x->ctx->loop);
    x->org = r->org;
    x->member = r->member;
    x->child = r->child;
    x->plan.skips.above_soft = r->above_soft;
    x->rates.n = r->rates.n;
    memcpy(x->rates.e, r->rates.e, sizeof x->rates.e);
    exchange_review_strict_limit(x);
    x->budget = (struct exchange_budget){r->budget != 0, r->limit, r->left, r->reset_us};
    x->hold.index = a->index;
    const bool taken = exchange_take_model(x, r->candidate);
    if (!x->bound.for_count)
        exchange_new_try(x);
    x->hold.first_nanos = x->bound.amount_nanos;
    x->hold.first_with_fee_nanos = r->amount;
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
    if (proto_uuid_none(&x->stale.org)) {
        x->waiter.call = on_news;
        x->waiter.arg = x;
        edge_prices_wait(x->ctx->prices, &x->waiter);
        return EX_REPRICE;
    }
    x->rules_waiter.call = on_news;
    x->rules_waiter.arg = x;
    return edge_rules_wait(x->view->rules, &x->request.cred, &x->stale, &x->rules_waiter)
               ? EX_REPRICE
               : exchange_repriced(x, true);
}

enum exchange_state exchange_repriced(struct edge_exchange *x, bool ok)
{
    const bool rules = !proto_uuid_none(&x->stale.org);
    x->stale.org = (struct proto_uuid){{0}};
    if (!ok || (!rules && edge_prices_version(x->ctx->prices) == x->price_version))
        return EX_DONE;
    memset(&x->error, 0, sizeof x->error);
    return EX_GUARD;
}
