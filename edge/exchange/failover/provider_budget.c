/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/failover/provider_budget.h"

#include "edge/exchange/exchange_state.h"
#include "proto/message/tentative.h"

static bool may_go_back(const struct edge_exchange *x)
{
    return x->plan.way_back.exists && !x->plan.ended && !x->client_gone;
}

/* Lets the plan choose the skipped target again. */
static void go_back(struct exchange_plan *plan)
{
    plan->n_passed--;
    plan->passed[plan->way_back.place] = plan->passed[plan->n_passed];
    plan->way_back = (struct exchange_way_back){0};
}

bool exchange_may_reroute(const struct edge_exchange *x)
{
    return exchange_has_other_target(x) ||
           (may_go_back(x) && x->plan.way_back.prospect != EXCHANGE_FITS_NEVER);
}

static struct exchange_way_back judge(const struct edge_exchange *x, const struct proto_result *r,
                                      bool may_fit)
{
    struct exchange_way_back here = {.exists = true, .place = x->plan.n_passed};
    if (may_fit || x->money.remedy.tokens > 0) {
        here.prospect = EXCHANGE_MAY_FIT;
        here.merit = (int64_t)proto_unspent(r);
    } else if (r->shape == PROTO_SHAPE_limited && r->code != PROTO_REQUEST_EXCEEDS_LIMIT) {
        here.prospect = EXCHANGE_FITS_LATER;
        here.merit = -r->body.limited.wait_us;
    }
    return here;
}

static bool is_better(const struct exchange_way_back *a, const struct exchange_way_back *b)
{
    if (a->prospect != b->prospect)
        return a->prospect > b->prospect;
    return a->merit > b->merit;
}

bool exchange_reroute(struct edge_exchange *x, const struct proto_result *r, bool may_fit)
{
    struct exchange_plan *plan = &x->plan;
    const struct exchange_way_back here = judge(x, r, may_fit);
    const bool is_best = !plan->way_back.exists || is_better(&here, &plan->way_back);
    const bool is_last = !exchange_has_other_target(x);
    if (is_best && is_last)
        return false;
    if (is_best)
        plan->way_back = here;
    else if (is_last)
        go_back(plan);
    if (r->shape != PROTO_SHAPE_limited || !r->body.limited.narrowed)
        plan->over_budget = x->request.route->provider;
    x->refusal.code = PROTO_OK; /* The ledger has not counted this as a refused call. */
    x->refusal.logged = false;
    return true;
}

bool exchange_leave_target(struct edge_exchange *x)
{
    if (exchange_has_other_target(x))
        return true;
    if (!may_go_back(x))
        return false;
    go_back(&x->plan);
    return true;
}
