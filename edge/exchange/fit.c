/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/fit.h"
#include "proto/tentative.h"

static bool may_lower(const struct edge_exchange *x)
{
    char text[EXCHANGE_NUMBER_TEXT];
    const struct edge_call *call = &x->request.call;
    if (x->bound.for_count)
        return false;
    if (call->stream || call->lifted_output != 0 || exchange_own_bound(x, text) == NULL)
        return false;
    return x->fit.in_a_row < EXCHANGE_FITS_MAX;
}

int64_t exchange_least_fit(const struct edge_exchange *x)
{
    if (x->bound.cover.most <= EXCHANGE_FITTED_LEAST || !may_lower(x))
        return 0;
    return edge_cover_nanos(&x->bound.cover, EXCHANGE_FITTED_LEAST);
}

static bool may_fit(const struct edge_exchange *x, unsigned code)
{
    if (!may_lower(x) || (!x->error.has_budget && !x->error.has_credit))
        return false;
    /* Other calls can take some of the money before the lower bound reaches the ledger. */
    return x->fit.lowered || code == PROTO_BUDGET_EXCEEDED ||
           code == PROTO_REQUEST_EXCEEDS_BUDGET || code == PROTO_INSUFFICIENT_CREDIT;
}

bool exchange_find_fit(struct edge_exchange *x, const struct proto_result *r)
{
    if (!may_fit(x, r->code))
        return false;
    int64_t tokens = exchange_affordable_output(x, exchange_money_left(x, r));
    if (tokens < EXCHANGE_FITTED_LEAST) /* With this bound, only open holds keep the call out. */
        tokens = exchange_affordable_output(x, (int64_t)proto_unspent(r));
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
