/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/nouns.h"

#include "proto/rules/budget.h"
#include "proto/rules/forecast.h"

#include <stdio.h>

#define WHICH(message, member) ADMIN(message, "budget", member, BUDGET, "the budget", .must = true)

static const struct admin_field row[] = {
    ADMIN_COLUMN(budget_row, budget, NUMBER),
    ADMIN_DETAIL(budget_row, generation, NUMBER),
    ADMIN(budget_row, "scope", scope, NAMED, NULL, .name_of = proto_scope_name),
    ADMIN_DETAIL(budget_row, subject, NUMBER),
    ADMIN_DETAIL(budget_row, selector, TEXT),
    ADMIN_COLUMN(budget_row, name, TEXT),
    ADMIN(budget_row, "window", window, NAMED, NULL, .name_of = proto_window_name),
    ADMIN_COLUMN(budget_row, limit, MONEY),
    ADMIN_DETAIL(budget_row, soft_limit, MONEY),
    ADMIN_COLUMN(budget_row, raised, MONEY),
    ADMIN_COLUMN(budget_row, spent, MONEY),
    ADMIN_COLUMN(budget_row, held, MONEY),
    ADMIN_COLUMN(budget_row, left, MONEY),
    ADMIN(budget_row, "window_start", window_start_us, TIME, NULL, .detail = true),
    ADMIN(budget_row, "reset", reset_us, TIME, NULL),
    ADMIN(budget_row, "mode", mode, NAMED, NULL, .name_of = proto_mode_name),
    ADMIN_DETAIL(budget_row, downgrade_to, TEXT),
    ADMIN_DETAIL(budget_row, rpm, NUMBER),
    ADMIN_DETAIL(budget_row, status, NUMBER),
    ADMIN(budget_row, "alert_at", alerts, NUMBERS, NULL, .detail = true),
    ADMIN_COLUMN(budget_row, label, TEXT),
    ADMIN_DETAIL(budget_row, shared, SWITCH),
    ADMIN_COLUMN(budget_row, deleted, SWITCH),
    ADMIN_DETAIL(budget_row, key_revoked, SWITCH),
    ADMIN_SPARSE(budget_row, models, MODELS),
    ADMIN(budget_row, "member", member, NUMBER, NULL, .detail = true, .sparse = true),
    ADMIN(budget_row, "email", address, SEALED, NULL, .sparse = true),
    ADMIN_SPARSE(budget_row, forecast, MONEY),
    ADMIN(budget_row, "outlook", outlook, NAMED, NULL, .sparse = true,
          .name_of = proto_outlook_name),
    ADMIN(budget_row, "runs_out", runs_out_us, TIME, NULL, .sparse = true),
    ADMIN(budget_row, "forecast_from", forecast_from_us, TIME, NULL, .detail = true,
          .sparse = true),
    ADMIN(budget_row, "counts_since", counts_since_us, TIME, NULL, .detail = true, .sparse = true),
    ADMIN_DETAIL(budget_row, forecast_alert, SWITCH),
    ADMIN_SPARSE(budget_row, set_aside, MONEY),
    ADMIN_SPARSE(budget_row, written_off, MONEY),
    ADMIN(budget_row, "team", team, NUMBER, NULL, .detail = true, .sparse = true),
    ADMIN_SPARSE(budget_row, team_name, TEXT),
    ADMIN(budget_row, "default", replaceable, SWITCH, NULL, .detail = true, .sparse = true),
    ADMIN(budget_row, "key", key, NUMBER, NULL, .detail = true, .sparse = true),
    {0}};
static const struct admin_field list[] = {
    ADMIN(
        query_head, "member", of, MEMBER,
        "only the member budgets that apply to this member (or 'me'), with that member's counters"),
    ADMIN_LABEL_FILTER("budgets"),
    ADMIN_ASIDE("at_risk", FLAG,
                "only budgets that are refusing calls, are exhausted, or are forecast to run out"),
    {0}};
static const struct admin_field members[] = {
    ADMIN_ASK("team", team, TEAM, "only the members of this team"), {0}};

static bool keeps(yyjson_mut_val *request, yyjson_mut_val *budget)
{
    yyjson_mut_val *outlook = yyjson_mut_obj_get(budget, "outlook");
    if (!admin_has_label(request, budget))
        return false;
    return !yyjson_mut_get_bool(yyjson_mut_obj_get(request, "at_risk")) ||
           yyjson_mut_equals_str(outlook, proto_outlook_name(PROTO_OUTLOOK_at_risk)) ||
           yyjson_mut_equals_str(outlook, proto_outlook_name(PROTO_OUTLOOK_used_up));
}

#define WHOSE                                                                                      \
    ADMIN_ASIDE("member", MEMBER,                                                                  \
                "select a member instead of a name, if the budget is a member default")

/* The ledger takes the number of a member or key as the name. A customer's name can look like an
 * address or a label, too. So the budget's scope decides what `name` is. */
static bool read_whose(struct admin_reader *r, uint32_t budget, struct proto_str *name)
{
    const bool of_member = admin_member(r, "member") != NULL;
    struct admin_field f = {.name = of_member ? "member" : "name", .kind = ADMIN_MEMBER};
    struct proto_budget_row b;
    uint32_t spender = 0;
    char number[16];
    if (of_member && name->n > 0)
        return admin_refuse(r, "member", " contradicts the name");
    if (of_member && !admin_read_member(r, &f, &spender))
        return false;
    if (!r->find || (!of_member && name->n == 0))
        return true;
    if (!r->budget(r->ctx, budget, &b))
        return false;
    const bool is_address = b.scope == PROTO_SCOPE_member && name->n > 0 &&
                            memchr(name->p, '@', name->n);
    if (!of_member && b.scope == PROTO_SCOPE_key && b.subject == 0)
        f.kind = ADMIN_KEY;
    else if (!of_member && !is_address)
        return true;
    else if (b.scope != PROTO_SCOPE_member || b.subject != 0)
        return admin_refuse(r, f.name,
                            " is only for a budget of the scope member with the subject *");
    if (!of_member && !admin_read_member(r, &f, &spender))
        return false;
    (void)snprintf(number, sizeof number, "%u", (unsigned)spender);
    return admin_keep(r, number, strlen(number), name);
}

static bool complete_show(struct admin_reader *r, void *body)
{
    struct proto_query_head *q = body;
    return read_whose(r, q->of, &q->name);
}

static bool complete_raise(struct admin_reader *r, void *body)
{
    struct proto_budget_raise *v = body;
    return read_whose(r, v->budget, &v->name);
}

static const struct admin_field show[] = {
    WHICH(query_head, of),
    ADMIN(query_head, "name", name, TEXT,
          "the name or key to show, if the budget has a counter for each", .min = 1),
    WHOSE,
    {0}};

static const struct admin_field raise[] = {
    WHICH(budget_raise, budget),
    ADMIN(budget_raise, "by", amount, MONEY,
          "the amount to add to the limit; replaces any earlier raise, and 0 removes it",
          .must = true),
    ADMIN(budget_raise, "name", name, TEXT,
          "the name or key to raise the limit for, if the budget has a counter for each", .min = 1),
    WHOSE,
    ADMIN_REASON(budget_raise),
    {0}};

static const struct admin_field delete[] = {
    WHICH(budget_delete, budget), ADMIN_REASON(budget_delete), {0}};

static const struct admin_operation operations[] = {
    {"put", "Creates or updates a budget.", ADMIN_CHANGE(budget_put), .fields = admin_budget_put,
     .complete = admin_budget_complete,
     .notes = "A new budget needs a template, or a scope and a limit. It is added to the existing "
              "budgets, and counts what was already spent in its window. If a budget has the same "
              "label, subject, window, models and mode, that one is updated. To change any budget, "
              "pass --budget with the name or number from 'budget list'.",
     .example = "--scope team --subject research --limit 200"},
    {"list", "Lists budgets, with the spending and forecast for the current window.",
     .query = PROTO_QUERY_budgets, .fields = list, .keeps = keeps, .row = row, .rows = "budgets",
     .notes = "'budget show' also displays the soft limit, the downgrade model and the alert "
              "thresholds. --at-risk also lists individual names under budgets with subject *, "
              "except in CSV and NDJSON. See docs/guides/reports.md."},
    {"members", "Lists each member's spending and remaining member budgets.",
     .query = PROTO_QUERY_member_budgets, .fields = members, .row = row, .rows = "budgets"},
    {"show", "Shows how much is left in a budget, or for one name in a budget with subject *.",
     .query = PROTO_QUERY_budget, .fields = show, .complete = complete_show, .row = row,
     .example = "--budget '#4' --name customer-17"},
    {"raise", "Raises a budget's limit for the current window.", .command = PROTO_CMD_budget_raise,
     .fields = raise, .complete = complete_raise,
     .notes = "The normal limit applies again in the next window. If the window is absolute, the "
              "raise does not expire. A team lead can raise the budgets of team members, within "
              "the team budget.",
     .example = "--budget '#3' --by 50 --reason release"},
    {"delete", "Deletes a budget.", .command = PROTO_CMD_budget_delete, .fields = delete,
     .example = "--budget '#3'"},
    {0}};
const struct admin_noun admin_budget = {"budget", "Manages spending limits.", operations};
