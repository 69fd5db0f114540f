/* SPDX-License-Identifier: Apache-2.0
 * What people should know about a budget that they have made or changed.
 */
#include "tools/ctl/ctl.h"

#include "proto/budget.h"
#include "proto/price.h"

#include <errno.h>
#include <stdio.h>

struct model {
    struct proto_str name;
    bool found;
};

static int model_row(struct ctl *c, struct proto_str row, void *ctx)
{
    struct model *model = ctx;
    struct proto_price p;
    struct proto_reader r = proto_reader_over(row.p, row.n);
    (void)c;
    if (!proto_price_get(&r, &p))
        return -EBADMSG;
    model->found = proto_str_eq(p.model, model->name);
    return model->found;
}

static bool has_no_price(struct ctl *c, struct proto_str name)
{
    struct model model = {.name = name};
    return name.n > 0 &&
           ctl_query(c, PROTO_QUERY_prices, NULL, 0, true, model_row, &model) == CTL_OK &&
           !model.found;
}

/* It may be the name of a route, or an error. */
static void notice_other_name(struct ctl *c, const struct proto_budget_put *b)
{
    if (b->scope == PROTO_SCOPE_model && !proto_str_eq(b->selector, proto_str_of("*")) &&
        has_no_price(c, b->selector))
        out_text(
            c, c->out, "notice",
            "the price catalogue has no model of this name: the budget limits only calls whose "
            "client names the model so");
    else if (has_no_price(c, b->downgrade_to))
        out_text(c, c->out, "notice",
                 "the price catalogue has no model as --downgrade-to names it: no call is "
                 "downgraded, unless the edges have a route of this name");
}

/* Another budget of the same subject. */
struct sibling {
    const struct proto_budget_put *put;
    uint32_t budget;
};

static int sibling_row(struct ctl *c, struct proto_str row, void *ctx)
{
    struct sibling *s = ctx;
    struct proto_budget_row b;
    struct proto_reader r = proto_reader_over(row.p, row.n);
    (void)c;
    if (!proto_budget_row_get(&r, &b))
        return -EBADMSG;
    if (b.deleted || b.budget == s->put->budget || b.scope != s->put->scope ||
        b.subject != s->put->subject || !proto_str_eq(b.selector, s->put->selector))
        return 0;
    s->budget = b.budget;
    return 1;
}

/* Somebody who raises a limit may forget --budget, and wonder why calls are still refused. */
static void notice_sibling(struct ctl *c, const struct proto_uuid *org,
                           const struct proto_budget_put *b)
{
    struct sibling s = {.put = b};
    char text[160];
    if (ctl_query(c, PROTO_QUERY_budgets, org, 0, false, sibling_row, &s) != CTL_OK ||
        s.budget == 0)
        return;
    (void)snprintf(text, sizeof text,
                   "budget %u limits the same, and calls must fit both; to change it: 'budget put "
                   "--budget %u'",
                   (unsigned)s.budget, (unsigned)s.budget);
    out_text(c, c->out, "notice", text);
}

void ctl_notice_budget(struct ctl *c, const struct proto_command *command, uint32_t number)
{
    struct proto_budget_put b = command->body.budget_put;
    const bool made = b.budget == 0;
    b.budget = number;
    notice_other_name(c, &b);
    if (made && !yyjson_mut_obj_get(c->out, "notice"))
        notice_sibling(c, &command->head.org, &b);
}
