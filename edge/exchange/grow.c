/* SPDX-License-Identifier: Apache-2.0
 * Sends the extends that the machine asks for, one at a time, and reports their answers.
 */
#include "edge/exchange/exchange_state.h"

#include "edge/exchange/counting.h"
#include "edge/exchange/reply/shortened.h"
#include "edge/exchange/reserve/advice.h"

enum {
    TRY_MS = 10000,
    FIRST_TRY_MS = 5000, /* for a request that has grown */
    LAST_TRY_MS = 1000,  /* the client waits for that one */
};

void exchange_blame_silence(struct edge_exchange *x)
{
    exchange_fail(x, 503, "ledger_unavailable", "ledger_unavailable",
                  "The ledger cannot be reached, so no more money can be held for this call.");
}

static bool send_extend(struct edge_exchange *x)
{
    unsigned try_ms = LAST_TRY_MS;
    if (x->state == EX_MODERATE)
        try_ms = FIRST_TRY_MS;
    else if (x->state != EX_SETTLE)
        try_ms = TRY_MS;
    if (exchange_extend_send(&x->extend, &x->reserve, x->money.held.command, try_ms))
        return true;
    if (x->state == EX_MODERATE)
        exchange_blame_silence(x);
    return false;
}

static void send_shrink(struct edge_exchange *x)
{
    if (exchange_extend_send(&x->extend, &x->reserve, x->money.held.command, TRY_MS))
        exchange_extend_forget(&x->extend);
    exchange_count_held(x, x->money.bound.amount_nanos);
}

enum edge_action_kind exchange_start_action(struct edge_exchange *x, struct edge_action action)
{
    if (action.shrinks)
        send_shrink(x);
    if (action.counts && !exchange_count_late(x)) {
        const struct edge_action next = exchange_tell_of(x, EDGE_ON_counted);
        if (next.kind != EDGE_DO_go_on)
            action = next;
    }
    while (action.kind == EDGE_DO_extend && !send_extend(x))
        action = exchange_tell_of(x, EDGE_ON_unable);
    return action.kind;
}

/* ---- the ledger's answer ---- */

static void explain_refusal(struct edge_exchange *x, const struct ledger_answer *a)
{
    const struct edge_try t = exchange_try(x);
    const struct edge_config *config = x->ctx->config;
    struct edge_error error;
    edge_error_of_result(&error, a->result, a->index);
    exchange_advise_extend(&t, &x->money.held, x->state == EX_RELAY, a->result, &error);
    x->refusal.topup.org = x->org;
    /* Only the exact shape changes how a running stream ends. */
    if (config->nm_exact || (config->nm_budget_errors && x->state == EX_MODERATE))
        edge_error_as_nm(&error, x->request.agent, config->nm_exact);
    (void)exchange_record_error(x, &error);
}

/* `r` is NULL if the ledger has not answered. In EX_SETTLE, x->error tells how the stream has ended. */
static void explain(struct edge_exchange *x, const struct ledger_answer *a,
                    const struct proto_result *r)
{
    const bool is_refused = r != NULL && r->code != PROTO_OK;
    if (x->state == EX_SETTLE && !(exchange_ends_for_money(x) && is_refused))
        return;
    if (is_refused)
        explain_refusal(x, a);
    else if (r == NULL)
        exchange_blame_silence(x);
    else
        exchange_forget_error(x);
}

enum edge_action_kind exchange_extended(struct edge_exchange *x, const struct ledger_answer *a)
{
    const struct proto_result *r = a->outcome == LEDGER_ANSWERED ? a->result : NULL;
    const bool good = r != NULL && r->code == PROTO_OK;
    edge_metrics_hold(x->ctx->metrics, good ? EDGE_HOLD_EXTENDED : EDGE_HOLD_NOT_EXTENDED);
    if (good && x->money.held.whole_nanos > 0 && x->ctx->n_queued > 0)
        exchange_alert_queues(x->ctx, &x->org, x->request.caller);
    if (good)
        exchange_lease_renewed(&x->lease, x->money.held.extension.asked_ms);
    explain(x, a, r);
    const struct edge_action action =
        exchange_tell(x, &(struct edge_event){.kind = EDGE_ON_extended, .extended = r});
    if (good)
        exchange_count_held(x, x->money.bound.amount_nanos);
    return exchange_start_action(x, action);
}
