/* SPDX-License-Identifier: Apache-2.0
 * `budget list --at-risk`: adds a row for each name that is at risk under a budget with the subject `*`.
 *
 * The ledger cannot list the counters of such a budget. So the usage store tells which names have spent
 * most in the window, and the ledger is asked for the counter of each.
 */
#include "proto/admin/advice_state.h"

#include "proto/budget.h"

#include <stdlib.h>

enum stage { BEGINS, BUDGETS, NAMES, COUNTER };

struct each {
    uint32_t budget;
    uint8_t scope;
    int64_t since_us;
};

struct name {
    struct proto_str text;
    uint32_t member;
};

struct advice_risk {
    struct each budget[ADMIN_RISK_BUDGETS];
    struct name name[ADMIN_RISK_NAMES];
    unsigned budgets, at_budget; /* at_budget: the one whose names these are */
    unsigned names, at_name;
    unsigned found; /* of these names */
};

static const struct each *present(const struct admin_advice *a)
{
    return &a->risk->budget[a->risk->at_budget];
}

/* ---- answers ---- */

static bool keep_budget(struct admin_advice *a, const union admin_row *row)
{
    const struct proto_budget_row *b = &row->budgets;
    struct advice_risk *r = a->risk;
    if (b->deleted || !advice_is_star(b->selector) || b->window == PROTO_WINDOW_absolute)
        return true;
    if (r->budgets == ADMIN_RISK_BUDGETS) {
        advice_say(a, a->out, "names were looked at only under the first %d budgets for each name",
                   ADMIN_RISK_BUDGETS);
        return false;
    }
    r->budget[r->budgets++] = (struct each){b->budget, b->scope, b->window_start_us};
    return true;
}

static bool keep_name(struct admin_advice *a, const union admin_row *any)
{
    const struct proto_usage_row *row = &any->usage;
    struct advice_risk *r = a->risk;
    struct name n = {.member = row->member};
    if (a->question.usage.by != PROTO_BY_member) {
        n = (struct name){.text = admin_name_in_sum(row, a->question.usage.by)};
        n.text = present(a)->scope == PROTO_SCOPE_model ? advice_plain_model(n.text) : n.text;
    }
    const bool is_remainder = row->other || proto_str_eq(n.text, proto_str_of(ADVICE_FOLDED));
    const bool is_nameless = n.text.n == 0 && n.member == 0;
    if (is_remainder || is_nameless || row->spent <= 0)
        return true;
    for (unsigned i = 0; n.text.n > 0 && i < r->names; i++)
        if (proto_str_eq(r->name[i].text, n.text))
            return true;
    r->name[r->names++] = (struct name){admin_copy(a->doc, n.text), n.member};
    return r->names < ADMIN_RISK_NAMES;
}

static bool add_counter(struct admin_advice *a, const union admin_row *row)
{
    if (row->budget.budget != present(a)->budget)
        return true;
    yyjson_mut_val *object = yyjson_mut_obj(a->doc);
    (void)admin_write_row(a->doc, object, a->op, &a->task->asked, row, a->task->reader.vault);
    if (admin_keeps(a->op, a->task->reader.object, object)) {
        yyjson_mut_arr_append(yyjson_mut_obj_get(a->out, a->op->rows), object);
        a->risk->found++;
    }
    return false;
}

/* ---- questions ---- */

/* One more than is needed: calls without a name have a row, too. */
static bool ask_for_names(struct admin_advice *a)
{
    const struct each *b = present(a);
    const uint8_t by =
        b->scope == PROTO_SCOPE_member ? PROTO_BY_member : advice_dimension(b->scope);
    a->risk->names = a->risk->at_name = a->risk->found = 0;
    a->stage = NAMES;
    return advice_ask(a,
                      &(struct proto_query){.head.kind = PROTO_QUERY_usage,
                                            .usage = {.since_us = b->since_us,
                                                      .by = by,
                                                      .top = ADMIN_RISK_NAMES + 1,
                                                      .partial = true}},
                      keep_name);
}

/* The list of a member's budgets leaves out a default that an own budget replaces. */
static bool ask_for_counter(struct admin_advice *a)
{
    const struct name *n = &a->risk->name[a->risk->at_name++];
    const struct proto_query q = {
        .head = {.kind = n->member ? PROTO_QUERY_budgets : PROTO_QUERY_budget,
                 .of = n->member ? n->member : present(a)->budget,
                 .name = n->text}};
    a->stage = COUNTER;
    return advice_ask(a, &q, add_counter);
}

/* ---- the part ---- */

static bool begin(struct admin_advice *a)
{
    const struct proto_query_head *q = &a->task->asked.head;
    if (a->op->query != PROTO_QUERY_budgets || q->of != 0 || q->after != 0 ||
        !admin_is_true(a->task->reader.object, "at_risk"))
        return true;
    if (a->level < PROTO_LEVEL_BILLING)
        advice_say(a, a->out,
                   "the cluster is below feature level 6: a node before 0.6.0 has no forecasts, so "
                   "the list may lack budgets");
    a->risk = calloc(1, sizeof *a->risk);
    if (!a->risk) {
        advice_say(a, a->out, "budgets for each name are left out: out of memory");
        return true;
    }
    a->stage = BUDGETS;
    return advice_ask(a, &(struct proto_query){.head.kind = PROTO_QUERY_budgets}, keep_budget);
}

bool advice_risk(struct admin_advice *a)
{
    struct advice_risk *r = a->risk;
    if (a->stage == BEGINS)
        return begin(a);
    if (a->code != PROTO_OK) {
        advice_say(a, a->out, "more names may be at risk under the budgets for each name: %s",
                   advice_cause(a->code));
        return true;
    }
    if (r->at_name < r->names)
        return ask_for_counter(a);
    if (r->found == ADMIN_RISK_NAMES)
        advice_say(a, a->out,
                   "more names may be at risk under budget %u: only the %d that spent most were "
                   "looked at",
                   (unsigned)present(a)->budget, ADMIN_RISK_NAMES);
    if (a->stage != BUDGETS)
        r->at_budget++;
    return r->at_budget == r->budgets || ask_for_names(a);
}
