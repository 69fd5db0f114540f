/* SPDX-License-Identifier: Apache-2.0
 * A call's reserve (edge/hold/reserve.h), and which state follows the ledger's answer.
 */
#include "edge/exchange/reserve.h"

#include "edge/exchange/exchange_state.h"
#include "edge/exchange/failover/provider_budget.h"
#include "edge/exchange/reserve/advice.h"
#include "edge/exchange/reserve/others.h"
#include "edge/exchange/reserve/strict_limit.h"
#include "edge/exchange/retry.h"
#include "edge/exchange/stored.h"
#include "edge/exchange/stored_size.h"
#include "edge/exchange/translate.h"
#include "edge/money/others.h"
#include "edge/money/tokens.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/http/request.h"
#include "proto/message/bounds.h"
#include "proto/message/tentative.h"

static bool is_tentative(const struct edge_exchange *x, const struct proto_result *r)
{
    return proto_is_tentative(r, x->money.announced.waits, x->money.announced.least_amount);
}

/* Returns whether the ledger's reports show this refusal. */
static bool is_counted(const struct edge_exchange *x, const struct proto_result *r)
{
    return !is_tentative(x, r) && !(x->money.announced.reroutes && proto_provider_is_full(r));
}

/* ---- a refusal ---- */

/* The machine has tightened the call's constraints, so the call is sized again. */
static enum exchange_state ask_again(struct edge_exchange *x)
{
    exchange_withdraw_refusal(x);
    return EX_ESTIMATE;
}

static enum exchange_state wait_for_rules(struct edge_exchange *x, const struct proto_result *r)
{
    if (!edge_reserve_may_repeat(&x->reserve, r, x->rules_version, uv_now(x->ctx->loop)))
        return EX_RESERVE;
    x->refusal.stale = r->body.versions;
    return EX_REPRICE;
}

/* Returns EX_RESERVE if the call has used up what this action needs. */
static enum exchange_state apply(struct edge_exchange *x, const struct proto_result *r,
                                 enum edge_action_kind action)
{
    const enum edge_remedy_kind remedy = x->money.remedy.kind;
    switch (action) {
    case EDGE_DO_reroute:
        return exchange_reroute(x, r, is_tentative(x, r)) ? EX_PLAN : EX_RESERVE;
    case EDGE_DO_wait:
        return exchange_queue(x, r) ? EX_WAIT : EX_RESERVE;
    case EDGE_DO_reload:
        return wait_for_rules(x, r);
    case EDGE_DO_leave:
        return exchange_leave_target(x) ? EX_PLAN : EX_RESERVE;
    case EDGE_DO_top_up:
        x->refusal.topup.org = r->body.short_of.org;
        return EX_TOPUP;
    case EDGE_DO_size:
        if (remedy == EDGE_REMEDY_strict_limit)
            exchange_note_strict_limit(x->ctx, &x->request, &x->error.limit);
        if (remedy == EDGE_REMEDY_bound_search)
            exchange_note_need_of_bounds(x->ctx, &x->request);
        return ask_again(x);
    default:
        if (remedy == EDGE_REMEDY_guardrail)
            (void)exchange_record_error(x, &x->guard->is.error);
        return exchange_state_for(x, action);
    }
}

/* Returns whether a limit has refused that might admit less input. A throttle goes by the hold. */
static bool is_limited_by_size(const struct proto_result *r)
{
    if (r->shape != PROTO_SHAPE_limited || r->body.limited.needed == UINT32_MAX)
        return false;
    return r->code == PROTO_LIMIT_TOKENS || r->code == PROTO_REQUEST_EXCEEDS_LIMIT ||
           r->body.limited.budget != 0;
}

/* Returns whether the call must ask again, after the lookup that went out with its reserve. A
 * refusal that the edge repeats from memory always comes before the lookup's answer. */
static bool lacked_notes(const struct edge_exchange *x, const struct proto_result *r)
{
    if (!x->turns.is_tentative)
        return false;
    if (proto_only_holds_refuse(r) && x->estimate.n_options > 0)
        return true; /* The notes of the cheaper models are yet to be fetched. */
    if (is_limited_by_size(r) || proto_only_holds_refuse(r))
        return x->turns.query != NULL || exchange_turns_new_bill(x) != NULL;
    return is_tentative(x, r);
}

/* Returns whether the refusal has judged a call at the closed gate, which must then ask again. */
static bool judge_count(struct edge_exchange *x, const struct proto_result *r)
{
    if (is_limited_by_size(r))
        return exchange_hopes_for_count(x);
    if (!exchange_awaits_judgement(&x->count_gate) || !is_tentative(x, r))
        return false;
    exchange_judge_count(x, r);
    return true;
}

/* x->error tells the refusal `r`. Follows the first remedy that the call can use. */
static enum exchange_state remedy(struct edge_exchange *x, const struct proto_result *r)
{
#define X(name) #name,
    static const char *const names[] = {EDGE_REMEDIES(X)};
#undef X
    const bool judges = judge_count(x, r);
    const struct edge_denial denial = {.result = r,
                                       .error = &x->error,
                                       .failed_before = x->plan.failure != NULL,
                                       .guard_refuses = exchange_guard_refuses(x),
                                       .lacked_notes = judges || lacked_notes(x, r)};
    x->turns.is_tentative = false;
    x->turns.was_refused = true;
    edge_call_close(&x->request.call);
    struct edge_event event = {.kind = EDGE_ON_refused, .denial = &denial};
    enum exchange_state next;
    while ((next = apply(x, r, exchange_tell(x, &event).kind)) == EX_RESERVE)
        event.kind = EDGE_ON_unable;
    base_log(BASE_LOG_DEBUG, "remedy", BASE_S("key", x->request.public_part),
             BASE_S("refusal", proto_code_name(r->code)),
             BASE_S("remedy", names[x->money.remedy.kind]), NULL);
    return next;
}

enum exchange_state exchange_topped_up(struct edge_exchange *x, const struct proto_topup_row *row)
{
    struct edge_error error = x->error;
    edge_error_add_topup(&error, row, edge_config_dashboard(x->ctx->config), base_wall_us());
    (void)exchange_record_error(x, &error);
    const struct edge_event event = {
        .kind = EDGE_ON_topup,
        .topup_is_pending = error.topup.state != NULL && strcmp(error.topup.state, "pending") == 0};
    return exchange_tell(x, &event).kind == EDGE_DO_size ? ask_again(x) : EX_DONE;
}

enum exchange_state exchange_topup(struct edge_exchange *x)
{
    struct proto_topup_row row;
    if (exchange_topup_ask(&x->refusal.topup, x->ctx, &x->request.cred, &row))
        return EX_TOPUP;
    return exchange_topped_up(x, &row);
}

static void advise(const struct edge_exchange *x, const struct proto_result *r,
                   struct edge_error *error)
{
    const struct edge_try t = exchange_try(x);
    const struct exchange_refused call = {.t = &t,
                                          .request = &x->request,
                                          .error = error,
                                          .raised = x->money.raised,
                                          .holds_window_for_id = exchange_holds_window_for_id(x),
                                          .lacked_seat = x->wait.lacked_seat,
                                          .lacked_count = x->count_gate.is_closed};
    exchange_advise(&call, r);
}

static enum exchange_state refused(struct edge_exchange *x, const struct ledger_answer *a,
                                   struct edge_error *error)
{
    const struct edge_try t = exchange_try(x);
    advise(x, a->result, error);
    edge_reserve_explain(&x->reserve, a, t.call->model, t.bound->known_as, error);
    if (a->result->code == PROTO_QUOTA_EXCEEDED)
        exchange_explain_quota(&t, error);
    if (a->result->code == PROTO_QUOTA_EXCEEDED && a->result->shape == PROTO_SHAPE_empty)
        edge_error_add(error,
                       " At most %d rate limits for models or providers can apply to a call.",
                       CORE_HOLD_TARGET_LIMITS);
    (void)exchange_record_error(x, error);
    if (x->error.status == 401) { /* from now on its holder causes no more work than a stranger */
        edge_keys_forget(x->ctx->keys, &x->request.cred);
        edge_rules_forget(x->view->rules, &x->request.cred);
    }
    return x->client_gone ? EX_DONE : remedy(x, a->result);
}

static enum exchange_state refused_again(struct edge_exchange *x, const struct edge_refusal *lately)
{
    struct edge_error error;
    edge_error_of_result(&error, &lately->result, lately->index);
    advise(x, &lately->result, &error);
    (void)exchange_record_error(x, &error);
    x->refusal.code = lately->result.code;
    return remedy(x, &lately->result);
}

/* ---- the reserve, and its hold ---- */

enum exchange_state exchange_reserve(struct edge_exchange *x, ledger_done *on_reserved)
{
    const struct edge_try t = exchange_try(x);
    const struct edge_repeats *repeats = &x->money.announced;
    struct edge_refusal lately;
    if (proto_uuid_none(&x->replaces) && exchange_refused_lately(x, &lately))
        return refused_again(x, &lately);
    x->price_version = edge_prices_version(x->ctx->prices);
    x->asked_us = exchange_now_us();
    struct edge_reserve_terms terms = {
        .price_version = x->price_version,
        .rules_version = exchange_guard_refuses(x) ? PROTO_RULES_ASK : x->rules_version,
        .customer = x->request.call.customer,
        .replaces = x->replaces,
        .leased = true,
        .waits = repeats->waits,
        .least_amount = repeats->least_amount,
        .reroutes = repeats->reroutes,
        .tokens = edge_tokens(&t, x->money.raised)};
    exchange_name_models(x, &terms);
    uint8_t others[PROTO_OTHERS_BYTES];
    struct proto_writer list = proto_writer_over(others, sizeof others);
    struct edge_error error;
    if (edge_others_are_listed(&t) && !exchange_list_others(&t, &terms, &list, &error)) {
        (void)exchange_record_error(x, &error);
        return EX_DONE;
    }
    if (edge_reserve_send(&x->reserve, &terms, on_reserved, x))
        return EX_RESERVE;
    exchange_blame_ledger(x, LEDGER_UNAVAILABLE);
    return EX_DONE;
}

/* Returns whether a note that came after the translation adds a cache mark. The hold covers that,
 * because all input is held at the price of a cache write. */
static bool lacks_mark(const struct edge_exchange *x)
{
    return x->marks.needs_precedent && x->turns.precedent != EDGE_PRECEDENT_NONE;
}

/* The body for a cheaper model or with a further mark, and what needs the organisation that the
 * ledger has named. */
static bool prepare(struct edge_exchange *x, struct edge_scanner *scanner)
{
    struct edge_call *call = &x->request.call;
    (void)scanner;
    const bool is_outdated = x->hold.downgraded_from[0] != '\0' || lacks_mark(x);
    if ((is_outdated || call->diagnoses) && !exchange_open_call(x))
        return false;
    call->owns_diagnosed = call->diagnoses && exchange_owns_diagnosed(x);
    bool ok = true;
    if (is_outdated || call->owns_diagnosed)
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
        return exchange_give_up(x);
    return x->guard != NULL ? EX_MODERATE : exchange_cleared(x);
}

static enum exchange_state start_preparing(struct edge_exchange *x, bool ok)
{
    (void)ok;
    const bool reads_body = x->hold.downgraded_from[0] != '\0' || lacks_mark(x) ||
                            x->request.call.kept_item[0] != '\0' || x->request.call.diagnoses;
    return exchange_aside(x, reads_body ? exchange_call_bytes(x) : 0, prepare, prepared);
}

/* The hold is replaced if the cheaper model's note makes it smaller. */
static enum exchange_state take_cheaper_notes(struct edge_exchange *x, bool ok)
{
    if (exchange_narrow_bound(x) > 0)
        x->money.held.grant.excess = EDGE_EXCESS_DOWNGRADED;
    return start_preparing(x, ok);
}

/* Takes the answer to a lookup. Returns what that tells about the hold. */
static enum edge_excess take_notes(struct edge_exchange *x, const struct proto_reserved *r)
{
    if (!x->turns.is_tentative)
        return EDGE_EXCESS_NONE;
    const int64_t needless_nanos = exchange_narrow_bound(x);
    x->turns.is_tentative = false;
    edge_call_close(&x->request.call);
    if (needless_nanos <= 0)
        return EDGE_EXCESS_NONE;
    return r->candidate != 0 ? EDGE_EXCESS_DOWNGRADED : EDGE_EXCESS_HELD;
}

enum exchange_state exchange_reserved(struct edge_exchange *x, const struct ledger_answer *a)
{
    metrics_histogram_add(&x->ctx->metrics->reserve, exchange_now_us() - x->asked_us);
    struct edge_error error;
    const bool held = edge_reserve_answered(&x->reserve, a, &error);
    if (a->outcome != LEDGER_ANSWERED || a->result == NULL) {
        (void)exchange_record_error(x, &error);
        return EX_DONE;
    }
    if (!lacked_notes(x, a->result)) /* The edge would repeat the refusal for the smaller hold. */
        exchange_note_limits(x, a);
    if (x->money.bound.billed.is_shared)
        exchange_turns_note_room(x, a->result);
    x->refusal.code = a->result->code == PROTO_STALE_CONFIG ? PROTO_OK : a->result->code;
    x->refusal.logged = x->refusal.code != PROTO_OK && x->refusal.code != PROTO_IDEMPOTENT_REPEAT &&
                        a->index != 0 && is_counted(x, a->result);
    if (!held)
        return refused(x, a, &error);
    const struct proto_reserved *r = &a->result->body.reserved;
    edge_keys_accepted(x->ctx->keys, &x->request.cred, &r->org, uv_now(x->ctx->loop));
    if (!x->is_trial)
        http_request_vouch(x->request.http, &r->org);
    if (r->stops_us != 0)
        edge_key_tell_stop(x->ctx->config, x->request.http, r->stops_us);
    exchange_new_hold(x);
    const bool lacked_count = r->candidate != 0 && exchange_hopes_for_count(x);
    x->count_gate.is_closed = false;
    if (r->leased)
        exchange_begin_lease(&x->lease, uv_now(x->ctx->loop));
    x->permit.asked_ms = uv_now(x->ctx->loop);
    x->org = r->org;
    x->member = r->member;
    x->child = r->child;
    x->plan.skips.above_soft = r->above_soft;
    x->limits.n_rates = r->rates.n;
    memcpy(x->limits.rates, r->rates.e, sizeof x->limits.rates);
    if (x->money.constraints.strict)
        exchange_review_strict_limit(x->ctx, &x->request, r);
    x->limits.budget = (struct exchange_budget){r->budget != 0, r->limit, r->left, r->reset_us};
    x->limits.binding = x->limits.budget;
    if (r->wider != 0)
        x->limits.binding =
            (struct exchange_budget){true, r->wider_limit, r->wider_left, r->wider_reset_us};
    x->limits.window = r->window;
    x->hold.index = a->index;
    struct edge_grant grant = {r->amount, r->most, r->without_fee, take_notes(x, r)};
    if (lacked_count)
        grant.excess = EDGE_EXCESS_DOWNGRADED;
    const bool taken = exchange_take_model(x, r->candidate);
    /* The cheaper model has notes of its own. */
    if (r->candidate != 0 && grant.excess == EDGE_EXCESS_NONE)
        (void)exchange_turns_look_up(x);
    x->hold.granted_nanos = r->amount;
    (void)exchange_tell(x, &(struct edge_event){.kind = EDGE_ON_granted, .granted = grant});
    if (!x->money.bound.for_count)
        exchange_new_try(x);
    exchange_count_held(x, x->money.bound.amount_nanos);
    if (r->price_version != x->price_version)
        edge_prices_refresh(x->ctx->prices);
    if (!taken || x->client_gone || !exchange_move_room(x, &r->org))
        return prepared(x, false);
    return r->candidate != 0 ? exchange_turns_wait(x, take_cheaper_notes)
                             : start_preparing(x, true);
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
    exchange_forget_error(x);
    return EX_GUARD;
}
