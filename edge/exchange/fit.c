/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/fit.h"
#include "edge/exchange/output_bound.h"
#include "proto/tentative.h"

/* Only Responses ends a stream at its bound in a way that agents do not take for success. */
static bool lowers_bound(const struct edge_exchange *x)
{
    char text[EXCHANGE_NUMBER_TEXT];
    const struct edge_call *call = &x->request.call;
    if (call->lifted_output != 0)
        return false;
    const bool is_gemini = call->dialect->action != NULL; /* OpenRouter does not serve that API. */
    if (exchange_is_unstoppable(x) && !is_gemini)
        return call->bounds_output && !call->amends.no_bound;
    if (exchange_own_bound(x, text) == NULL)
        return false;
    return !call->stream || call->dialect->schema == EDGE_SCHEMA_RESPONSES;
}

/* Returns the fewest tokens of output that the call may hold, or 0 if its hold must stay. */
static int64_t least_tokens(const struct edge_exchange *x)
{
    if (x->bound.for_count || x->fit.in_a_row >= EXCHANGE_FITS_MAX)
        return 0;
    if (lowers_bound(x)) {
        const bool is_later_turn = x->request.call.stream && x->bound.billed.known > 0;
        return is_later_turn ? EXCHANGE_FITTED_TURN_LEAST : EXCHANGE_FITTED_LEAST;
    }
    if (exchange_may_grow(x) && (x->bound.flags & ~(uint32_t)PROTO_RESERVE_GROWS) == 0)
        return exchange_least_piece(x);
    return 0;
}

static int64_t affordable_tokens(const struct edge_exchange *x, int64_t nanos)
{
    if (lowers_bound(x))
        return exchange_affordable_output(x, nanos);
    return exchange_affordable_cover(x, nanos);
}

int64_t exchange_least_fit(const struct edge_exchange *x)
{
    const int64_t least = least_tokens(x);
    if (least == 0 || x->bound.cover.tokens <= least)
        return 0;
    return edge_cover_nanos(&x->bound.cover, least);
}

static bool may_fit(const struct edge_exchange *x, const struct proto_result *r)
{
    const unsigned code = r->code;
    if (least_tokens(x) == 0 || (!x->error.has_budget && !x->error.has_credit))
        return false;
    const bool in_flight = code == PROTO_BUDGET_IN_FLIGHT || code == PROTO_CREDIT_IN_FLIGHT;
    if (in_flight && !proto_only_holds_refuse(r)) /* The money is set aside for child keys. */
        return true;
    /* Other calls can take some of the money before the lower bound reaches the ledger. */
    return x->fit.lowered || code == PROTO_BUDGET_EXCEEDED ||
           code == PROTO_REQUEST_EXCEEDS_BUDGET || code == PROTO_INSUFFICIENT_CREDIT;
}

bool exchange_find_fit(struct edge_exchange *x, const struct proto_result *r)
{
    if (!may_fit(x, r))
        return false;
    const int64_t least = least_tokens(x);
    int64_t tokens = affordable_tokens(x, exchange_money_left(x, r));
    if (tokens < least) /* With the next figure, only open holds keep the call out. */
        tokens = affordable_tokens(x, (int64_t)proto_unspent(r));
    if (tokens < least || tokens >= x->bound.max_output)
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
    if (lowers_bound(x))
        x->plan.fitted_output = x->fit.tokens;
    else
        x->fit.piece = x->fit.tokens;
    x->fit.tokens = 0;
    x->fit.lowered = true;
    x->fit.in_a_row++;
    exchange_withdraw_refusal(x);
    return EX_ESTIMATE;
}
