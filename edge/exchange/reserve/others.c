/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/reserve/others.h"

#include "edge/dialect/allowed.h"
#include "edge/hold/refusal.h"
#include "edge/money/others.h"
#include "proto/message/bounds.h"

#include <sys/param.h>

/* ---- the lists of models: the ledger checks only the model of a hold ---- */

/* model "": it is not known. param: the field that names it. */
static bool may_use(const struct edge_try *t, const struct proto_identity *who, const char *model,
                    const char *param, struct edge_error *e)
{
    const struct edge_price *row = *model != '\0' ? edge_other_row(t, model) : NULL;
    const unsigned owner = edge_allowed_lacks(who, model, row != NULL ? row->model : "");
    if (owner == 0)
        return true;
    edge_refuse_unlisted(e, model, "", owner, who->team_name);
    if (*model == '\0') {
        edge_error_set(e, e->status, e->type, e->code, "The key may use only some models, so %s.",
                       strcmp(param, "tools") == 0 ? "its advisors must all name the same one"
                                                   : "'fallbacks' must name them");
        edge_allowed_tell(e, owner, who->team_name);
    }
    e->param = param;
    return false;
}

bool exchange_may_use_others(const struct edge_try *t, const struct proto_identity *who,
                             struct edge_error *e)
{
    const struct edge_parts *parts = &t->call->parts;
    for (const struct edge_other *o = parts->others; o < parts->others + parts->n_others; o++)
        if (!may_use(t, who, o->model, parts->image_calls > 0 ? "tools" : "fallbacks", e))
            return false;
    return !parts->has_advisor || may_use(t, who, parts->advisor, "tools", e);
}

/* ---- their budgets (ledger/core/budget/budget_others.h) ---- */

/* `model` is "" if the provider chooses it. */
static void list_possible(const struct edge_try *t, struct proto_writer *w, const char *model,
                          int64_t nanos)
{
    if (*model != '\0') {
        edge_other_list(t, w, model, nanos);
        return;
    }
    const struct edge_price *row;
    for (uint32_t i = 0; (row = edge_prices_at(t->prices, i)) != NULL; i++) {
        const char *name = edge_other_choosable(t, row);
        if (name != NULL)
            edge_other_list(t, w, name, nanos);
    }
}

/* What the i-th other model can cost beside any candidate. The ledger limits each part to the hold,
 * so INT64_MAX stands for all of it. */
static int64_t most_of(const struct edge_reserve_terms *terms, unsigned i)
{
    int64_t most = 0;
    for (unsigned k = 0; k < terms->n_models; k++) {
        const struct edge_bound *b = terms->models[k].bound;
        if (terms->alone >> k & 1)
            continue;
        if (!b->others_bounded)
            return INT64_MAX;
        most = MAX(most, b->other_nanos[i]);
    }
    return most;
}

bool exchange_list_others(const struct edge_try *t, struct edge_reserve_terms *terms,
                          struct proto_writer *w, struct edge_error *e)
{
    const struct edge_parts *parts = &t->call->parts;
    for (unsigned i = 0; i < parts->n_others; i++) {
        const int64_t nanos = most_of(terms, i);
        list_possible(t, w, parts->others[i].model, nanos);
        if (parts->image_calls > 0) /* All image tools share these calls. */
            terms->others_amount = MAX(terms->others_amount, nanos);
        else
            terms->others_amount = edge_sum(terms->others_amount, nanos);
    }
    if (parts->has_advisor) { /* It has no bound. */
        list_possible(t, w, parts->advisor, INT64_MAX);
        terms->others_amount = INT64_MAX;
    }
    terms->others = (struct proto_str){(const char *)w->base, (uint32_t)w->n};
    if (w->full)
        edge_error_set(e, 400, "unbounded_request", "unbounded_request",
                       "The provider could choose among too many models. Name the models in "
                       "'fallbacks', and the same model in all advisors.");
    return !w->full;
}

void exchange_explain_quota(const struct edge_try *t, struct edge_error *e)
{
    const struct edge_parts *parts = &t->call->parts;
    if (!edge_others_are_listed(t) || parts->n_others == 0 || parts->others[0].model[0] != '\0')
        return;
    edge_error_add(e,
                   " With the budgets of its fallbacks, a call can have %d. A default fallback "
                   "needs those of all Claude models, so name the models in 'fallbacks'.",
                   CORE_HOLD_COUNTERS_ALL);
}
