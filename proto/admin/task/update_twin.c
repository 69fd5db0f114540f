/* SPDX-License-Identifier: Apache-2.0
 * Several `budget put` at once can all find no budget, and make one each. So each searches
 * again afterwards. The oldest budget stays. Every other request deletes its own, and changes that
 * one, as if it had come later. The subject has a ceiling throughout.
 */
#include "proto/admin/task/update.h"

/* Only equal labels count, so that all requests agree on the oldest. */
static bool find_older_duplicate(struct admin_task *t, const union admin_row *row)
{
    const struct proto_budget_put *put = &t->command->body.budget_put;
    const struct proto_budget_row *b = &row->budgets;
    if (b->budget >= t->update->made.body.created.number)
        return false;
    const enum update_fit fit = update_fit_of_budget(t, b, put);
    const bool is_twin =
        fit == UPDATE_BY_NAME || (fit == UPDATE_BY_SUBJECT && put->label.n == 0 && b->label.n == 0);
    if (is_twin)
        update_note(t, row, b->budget, fit);
    return !is_twin;
}

static void after_deletion(struct admin_task *t, const struct proto_result *result)
{
    (void)result;
    update_decide(t);
}

static void after_search(struct admin_task *t)
{
    struct admin_update *u = t->update;
    t->takes_failures = false;
    if (u->hits == 0) {
        u->on_made(t, &u->made);
        return;
    }
    t->command->head.kind = PROTO_CMD_budget_delete;
    t->command->body.budget_delete = (struct proto_budget_delete){
        .budget = u->made.body.created.number,
        .reason = proto_str_of("another request has made this budget at the same time")};
    update_derive_id(t, PROTO_CMD_budget_delete);
    admin_task_send(t, after_deletion);
}

static void search_again(struct admin_task *t)
{
    t->takes_failures = true; /* The budget is made, even if the search fails. */
    update_search(t, update_budget_query(t), find_older_duplicate, after_search);
}

/* The task's caller adds the receipt only while `takes_failures` is not set. */
static void after_making(struct admin_task *t, const struct proto_result *result)
{
    t->update->made = *result;
    t->then = search_again;
}

void admin_update_send(struct admin_task *t, admin_on_result *on_result)
{
    const struct proto_command *c = t->command;
    if (t->update && c->head.kind == PROTO_CMD_budget_put && c->body.budget_put.budget == 0) {
        t->update->on_made = on_result;
        on_result = after_making;
    }
    admin_task_send(t, on_result);
}
