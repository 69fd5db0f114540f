/* SPDX-License-Identifier: Apache-2.0
 * The end of the hold. SETTLE charges what the provider reported, or an estimate from what went by.
 * RELEASE charges nothing. A settlement (settlement.h) brings the command to the ledger and goes on
 * when this exchange has ended. The client waits for the decision, but at most settle_wait: after
 * that its answer says that the settlement is pending.
 */
#include "edge/exchange/exchange_state.h"

#include "edge/exchange/learn.h"
#include "edge/exchange/report.h"
#include "proto/base/log.h"
#include "proto/message/release_reason.h"
#include "proto/rules/money.h"

#include <sys/param.h>

/* The hold has served for a count, is too small, or has old prices. A new reserve replaces it. */
static bool is_replaced(const struct edge_exchange *x)
{
    return x->money.state == EDGE_IS_replacing;
}

/* The reserve that replaces a hold may be refused for money. So the call returns its places in the
 * rate limits, and that reserve takes new ones. A call keeps its places if a provider has seen it,
 * or if its client has left: otherwise nothing would bound the counts of calls that are cancelled. */
static bool returns_places(const struct edge_exchange *x)
{
    return is_replaced(x) && x->plan.tries == 0 && !x->client_gone &&
           ledger_client_level(x->ctx->ledger) >= PROTO_LEVEL_RATE_PLACES;
}

/* If the next reserve is refused, the client gets no receipt for this hold. */
static void forget_hold(struct edge_exchange *x)
{
    x->hold = (struct exchange_hold){0};
    if (x->plan.failure != NULL) {
        x->hold = x->failed_hold;
        x->plan.charged_nanos -= x->hold.charged_nanos;
    }
    if (x->plan.tries == 0)
        x->org = (struct proto_uuid){{0}};
    x->reserve.stale_until_ms = 0;
}

static enum exchange_state report_decision(struct edge_exchange *x)
{
    const bool was_replaced = is_replaced(x);
    const struct edge_event event = {
        .kind = EDGE_ON_decided,
        .decided = {.is_ok = x->hold.decided && x->hold.code == PROTO_OK,
                    .has_other_try = x->plan.failure != NULL}};
    const enum edge_action_kind action = exchange_tell(x, &event).kind;
    if (action != EDGE_DO_answer)
        x->replaces = x->reserve.id;
    if (action == EDGE_DO_replan) {
        forget_hold(x);
        return exchange_state_for(x, action);
    }
    if (action == EDGE_DO_retry && uv_now(x->ctx->loop) >= x->plan.repeat_at_ms)
        return EX_PLAN;
    if (was_replaced && x->client_gone)
        exchange_blame_client(x);
    else if (was_replaced && x->error.status == 0)
        exchange_blame_ledger(x, LEDGER_UNAVAILABLE);
    return EX_DELAY;
}

static enum exchange_state done(struct edge_exchange *x)
{
    struct edge_metrics *m = x->ctx->metrics;
    if (x->hold.pending)
        edge_metrics_hold(m, EDGE_HOLD_PENDING);
    else
        metrics_histogram_add(&m->settle, exchange_now_us() - x->asked_us);
    edge_metrics_add(&m->charged_nanos, (uint64_t)x->hold.charged_nanos);
    exchange_trace_try(x);
    return report_decision(x);
}

/* After a count or an amendment, no response waits. The call's next hold needs this decision. */
static int64_t patience_ms(const struct edge_exchange *x)
{
    const struct edge_config *config = x->ctx->config;
    if (x->plan.again || is_replaced(x))
        return MAX(config->settle_wait_ms, config->reserve_timeout_ms);
    return config->settle_wait_ms;
}

static enum exchange_state start(struct edge_exchange *x, struct edge_settlement_request *r,
                                 edge_settlement_done *on_settled)
{
    exchange_counter_close(&x->counter);
    r->command.head.org = x->org;
    x->until_ms = uv_now(x->ctx->loop) + (uint64_t)patience_ms(x);
    x->hold.open = false; /* the settlement has it now */
    exchange_end_lease(&x->lease);
    x->asked_us = exchange_now_us();
    exchange_report_ending(x, &r->command, x->asked_us);
    x->hold.settlement = edge_reserve_end(&x->reserve, r, on_settled, x);
    if (x->hold.settlement != NULL)
        return x->state;
    x->hold.pending = true;
    return done(x);
}

/* ---- the charge ---- */

static enum edge_hold_event event_of(enum edge_charge_reason reason)
{
    if (reason == EDGE_CHARGED_report)
        return EDGE_HOLD_SETTLED_USAGE;
    if (reason == EDGE_CHARGED_provider_cost)
        return EDGE_HOLD_SETTLED_PROVIDER;
    return EDGE_HOLD_SETTLED_ESTIMATE;
}

enum exchange_state exchange_settle(struct edge_exchange *x, edge_settlement_done *on_settled)
{
#define X(name) #name,
    static const char *const names[] = {EDGE_CHARGE_REASONS(X)};
#undef X
    struct edge_settlement_request r = {.command.head.kind = PROTO_CMD_settle};
    uint8_t others[PROTO_OTHERS_BYTES];
    struct proto_writer list = proto_writer_over(others, sizeof others);
    const enum edge_charge_reason reason = exchange_cost(x, &r.command.body.settle, &list);
    x->hold.charged_for = names[reason];
    if (reason == EDGE_CHARGED_nothing)
        return exchange_release(x, on_settled);
    edge_metrics_hold(x->ctx->metrics, event_of(reason));
    exchange_learn(x, &r.command.body.settle);
    return start(x, &r, on_settled);
}

/* ---- no charge ---- */

enum exchange_state exchange_release(struct edge_exchange *x, edge_settlement_done *on_settled)
{
    struct edge_settlement_request r = {.command.head.kind = PROTO_CMD_release};
    r.command.body.release =
        (struct proto_release){.hold = x->reserve.id, .token = x->reserve.token};
    if (x->money.bound.for_count && is_replaced(x))
        r.command.body.release.reason = PROTO_RELEASE_COUNT;
    if (returns_places(x))
        r.command.body.release.reason |= PROTO_RELEASE_UNSENT;
    edge_metrics_hold(x->ctx->metrics, EDGE_HOLD_RELEASED);
    return start(x, &r, on_settled);
}

/* ---- the ledger's decision ---- */

/* The provider billed more than what was held: it adds more to a prompt than input_overhead_tokens
 * says, or counts tokens otherwise. The ledger has charged as much as the org's overrun_limit
 * allows. */
static void note_overrun(const struct edge_exchange *x, const struct proto_result *r)
{
    char hold[PROTO_UUID_TEXT];
    int64_t cost_nanos = r->shape == PROTO_SHAPE_settled ? r->body.settled.cost : 0;
    proto_uuid_print(&x->reserve.id, hold);
    edge_metrics_overrun(x->ctx->metrics, x->request.route);
    base_log_seldom(BASE_LOG_WARN, "overrun", x->request.route->model,
                    BASE_S("provider", x->request.route->provider->name), BASE_S("hold", hold),
                    BASE_I("held_nanos", x->money.bound.amount_nanos), BASE_I("cost_nanos", cost_nanos),
                    NULL);
}

static void note_refused_cost(const struct edge_exchange *x)
{
    char org[PROTO_UUID_TEXT];
    proto_uuid_print(&x->org, org);
    base_log_seldom(BASE_LOG_WARN, "provider_cost_refused", x->request.route->provider->name,
                    BASE_S("org", org),
                    BASE_S("hint", "its prices were charged. To charge the provider's own cost: "
                                   "holdfastctl org set --allow-provider-cost yes"),
                    NULL);
}

/* With the fee, without what the operator bears. */
static int64_t charged_of(const struct proto_settled *s)
{
    int64_t sum, cost = s->cost - s->written_off;
    return proto_add(cost, s->fee, &sum) ? sum : cost;
}

enum exchange_state exchange_settled(struct edge_exchange *x, const struct edge_settled *settled)
{
    const struct proto_result *r = settled->result;
    x->hold.settlement = NULL;
    if (r == NULL) { /* the edge ends */
        x->hold.pending = true;
        return done(x);
    }
    x->hold.decided = true;
    x->hold.code = r->code;
    x->hold.index = settled->index;
    x->hold.ordinal = settled->ordinal;
    x->hold.chain = settled->chain;
    if ((r->flags & PROTO_FLAG_OVERRUN) != 0)
        note_overrun(x, r);
    if ((r->flags & PROTO_FLAG_COST_REFUSED) != 0)
        note_refused_cost(x);
    if (r->shape == PROTO_SHAPE_settled)
        x->hold.charged_nanos = charged_of(&r->body.settled);
    exchange_count_unspent(x);
    return done(x);
}

enum exchange_state exchange_settle_late(struct edge_exchange *x)
{
    edge_settlement_forget(x->hold.settlement);
    x->hold.settlement = NULL;
    x->hold.pending = true;
    return done(x);
}
