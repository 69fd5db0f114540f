/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/fit.h"

static bool may_fit(const struct edge_exchange *x, unsigned code)
{
    char text[EXCHANGE_NUMBER_TEXT];
    const struct edge_call *call = &x->request.call;
    if (x->bound.for_count)
        return false;
    if (call->stream || call->lifted_output != 0 || exchange_own_bound(x, text) == NULL)
        return false;
    if (x->fit.in_a_row == EXCHANGE_FITS_MAX || (!x->error.has_budget && !x->error.has_credit))
        return false;
    /* Other calls can take some of the money before the lower bound reaches the ledger. */
    return x->fit.lowered || code == PROTO_BUDGET_EXCEEDED ||
           code == PROTO_REQUEST_EXCEEDS_BUDGET || code == PROTO_INSUFFICIENT_CREDIT;
}

/* Returns what would be left if the running calls cost nothing. */
static int64_t unspent_nanos(const struct edge_exchange *x, const struct proto_result *r)
{
    const struct proto_refused *budget = &x->error.budget;
    if (x->error.has_budget)
        return budget->limit - budget->spent - budget->unconfirmed;
    return exchange_money_left(x, r) + r->body.short_of.held - r->body.short_of.unconfirmed;
}

bool exchange_find_fit(struct edge_exchange *x, const struct proto_result *r)
{
    if (!may_fit(x, r->code))
        return false;
    int64_t tokens = exchange_affordable_output(x, exchange_money_left(x, r));
    if (tokens < EXCHANGE_FITTED_LEAST) /* With this bound, only open holds keep the call out. */
        tokens = exchange_affordable_output(x, unspent_nanos(x, r));
    if (tokens < EXCHANGE_FITTED_LEAST || tokens >= x->bound.max_output)
        return false;
    x->fit.tokens = tokens;
    return true;
}

enum exchange_state exchange_take_fit(struct edge_exchange *x)
{
    const bool tops_up =
        x->error.topup.state != NULL && strcmp(x->error.topup.state, "pending") == 0;
    if (x->fit.tokens == 0 || tops_up || x->client_gone)
        return EX_DONE;
    x->plan.fitted_output = x->fit.tokens;
    x->fit.tokens = 0;
    x->fit.lowered = true;
    x->fit.in_a_row++;
    exchange_withdraw_refusal(x);
    return EX_ESTIMATE;
}
