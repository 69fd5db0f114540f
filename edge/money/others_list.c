/* SPDX-License-Identifier: Apache-2.0
 * Names a call's other models to the ledger, so that their budgets hold and count their part of the
 * call (ledger/core/budget_others.h).
 */
#include "edge/money/others.h"

bool edge_others_are_listed(const struct edge_try *t)
{
    const struct edge_parts *parts = &t->call->parts;
    return (parts->n_others > 0 || parts->has_advisor) && t->level >= PROTO_LEVEL_OTHERS;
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
void edge_other_list(const struct edge_try *t, struct proto_writer *w, const char *model,
                     int64_t nanos)
{
    const struct edge_price *row = edge_other_row(t, model);
    const struct proto_candidate other = {.model = proto_str_of(row != NULL ? row->model : model),
                                          .alias = proto_str_of(model),
                                          .price = without_date(model),
                                          .amount = nanos};
    if (proto_utf8_clean(other.alias))
        proto_candidate_put(w, &other);
}
