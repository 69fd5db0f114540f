/* SPDX-License-Identifier: Apache-2.0
 * Names a call's other models to the ledger, so that their budgets hold and count their part of the
 * call (ledger/core/budget_others.h).
 */
#include "edge/exchange/others.h"

#include <sys/param.h>

bool exchange_lists_others(const struct edge_exchange *x)
{
    const struct edge_parts *parts = &x->request.call.parts;
    return (parts->n_others > 0 || parts->has_advisor) &&
           ledger_client_level(x->ctx->ledger) >= PROTO_LEVEL_OTHERS;
}

/* A budget may name the model without the date that the provider adds. */
static struct proto_str without_date(const char *model)
{
    enum { DATE_DIGITS = 8 };
    struct proto_str name = proto_str_of(model);
    if (name.n <= DATE_DIGITS + 1)
        return name;
    const char *date = model + name.n - DATE_DIGITS;
    if ((date[-1] == '-' || date[-1] == '@') && strspn(date, "0123456789") == DATE_DIGITS)
        name.n -= DATE_DIGITS + 1;
    return name;
}

/* The ledger refuses a command whose texts have control characters, and no budget has such a name. */
void exchange_list_other(const struct edge_exchange *x, struct proto_writer *w, const char *model,
                         int64_t nanos)
{
    const struct edge_price *row = exchange_other_row(x, model);
    const struct proto_candidate other = {.model = proto_str_of(row != NULL ? row->model : model),
                                          .alias = proto_str_of(model),
                                          .price = without_date(model),
                                          .amount = nanos};
    if (proto_utf8_clean(other.alias))
        proto_candidate_put(w, &other);
}

/* `model` is "" if the provider chooses it. */
static void list_possible(const struct edge_exchange *x, struct proto_writer *w, const char *model,
                          int64_t nanos)
{
    if (*model != '\0') {
        exchange_list_other(x, w, model, nanos);
        return;
    }
    const struct edge_price *row;
    for (uint32_t i = 0; (row = edge_prices_at(x->ctx->prices, i)) != NULL; i++) {
        const char *name = exchange_choosable(x, row);
        if (name != NULL)
            exchange_list_other(x, w, name, nanos);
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

bool exchange_list_others(struct edge_exchange *x, struct edge_reserve_terms *terms,
                          struct proto_writer *w)
{
    const struct edge_parts *parts = &x->request.call.parts;
    for (unsigned i = 0; i < parts->n_others; i++) {
        const int64_t nanos = most_of(terms, i);
        list_possible(x, w, parts->others[i].model, nanos);
        if (parts->image_calls > 0) /* All image tools share these calls. */
            terms->others_amount = MAX(terms->others_amount, nanos);
        else
            terms->others_amount = exchange_sum(terms->others_amount, nanos);
    }
    if (parts->has_advisor) { /* It has no bound. */
        list_possible(x, w, parts->advisor, INT64_MAX);
        terms->others_amount = INT64_MAX;
    }
    terms->others = (struct proto_str){(const char *)w->base, (uint32_t)w->n};
    if (w->full)
        edge_error_set(&x->error, 400, "unbounded_request", "unbounded_request",
                       "The provider could choose among too many models. Name the models in "
                       "'fallbacks', and the same model in all advisors.");
    return !w->full;
}

void exchange_explain_quota(struct edge_exchange *x)
{
    const struct edge_parts *parts = &x->request.call.parts;
    if (!exchange_lists_others(x) || parts->n_others == 0 || parts->others[0].model[0] != '\0')
        return;
    edge_error_add(&x->error,
                   " A default fallback needs the budgets of all Claude models, so name the models "
                   "in 'fallbacks'.");
}
