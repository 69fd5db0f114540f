/* SPDX-License-Identifier: Apache-2.0
 * Gives a plan the notices of the commands that it stands for, and finds names that match no call.
 *
 * Most notices come from the advice (proto/admin/advice/advice.h), which asks the ledger after a
 * command. Here it runs before, and this file answers its queries. Names and prices come from admin
 * operations, which also work by --url. The budgets are those that the plan ends with.
 */
#include "tools/ctl/apply/apply.h"

#include "proto/admin/advice/advice.h"
#include "proto/admin/nouns.h"
#include "proto/admin/word_list.h"
#include "proto/rules/budget.h"
#include "proto/text/plain.h"
#include "tools/ctl/notice.h"

enum { USED_NAMES_MAX = 10000 }; /* A report by --url takes no higher `top`. */

/* ---- what the organisation has, asked for once ---- */

static yyjson_mut_val *ask_once(struct apply *a, const char *name, const struct admin_noun *noun,
                                const char *verb, yyjson_mut_val *fields)
{
    if (!yyjson_mut_obj_get(a->answers, name)) {
        yyjson_mut_val *answer = apply_ask(a, noun, verb, fields);
        tree_put(a->doc, a->answers, name, answer ? answer : yyjson_mut_null(a->doc));
    }
    return yyjson_mut_obj_get(a->answers, name);
}

/* Both return NULL if the rows are not available. */
static yyjson_mut_val *prices(struct apply *a)
{
    yyjson_mut_val *answer = ask_once(a, "prices", &admin_price, "list", yyjson_mut_obj(a->doc));
    return yyjson_mut_obj_get(answer, "prices");
}

static yyjson_mut_val *usage_by(struct apply *a, const char *scope)
{
    yyjson_mut_val *fields = yyjson_mut_obj(a->doc);
    org_set_text(a->doc, fields, "by", scope);
    org_set_text(a->doc, fields, "since", tree_print(a->doc, "%dd", ADMIN_USED_DAYS));
    yyjson_mut_obj_add_uint(a->doc, fields, "top", USED_NAMES_MAX);
    yyjson_mut_obj_add_true(a->doc, fields, "partial");
    return yyjson_mut_obj_get(ask_once(a, scope, &admin_usage, NULL, fields), "usage");
}

/* ---- names that match no call ---- */

static bool is_used(struct apply *a, const char *scope, const char *name)
{
    JSON_EACH (row, usage_by(a, scope))
        if (org_is(row, scope, name))
            return true;
    return false;
}

static bool matches_a_model(yyjson_mut_val *rows, const char *pattern)
{
    JSON_EACH (row, rows)
        if (proto_model_matches(proto_str_of(pattern), admin_text_of(row, "model")))
            return true;
    return false;
}

static bool is_several_models(struct apply *a, const char *name)
{
    return strpbrk(name, " ,;") && !matches_a_model(usage_by(a, "model"), name) &&
           !matches_a_model(prices(a), name);
}

/* Returns why no call can match the rule, or NULL. *field is then the field at fault. A name that a
 * call has had is never at fault, however odd it is. */
static const char *mismatch_of(struct apply *a, const struct org_record *r, const char **field)
{
    const char *scope = org_text(r->values, "scope"), *subject = org_text(r->values, "subject");
    *field = "subject";
    if (!r->subject && strchr(subject, '*') && strcmp(subject, "*") != 0 &&
        !is_used(a, scope, subject))
        return tree_print(a->doc,
                          "'%s' is one name, not a pattern. A * must stand alone, in straight "
                          "quotes; only the field models takes patterns",
                          subject);
    *field = "models";
    JSON_EACH (model, yyjson_mut_obj_get(r->values, "models"))
        if (is_several_models(a, yyjson_mut_get_str(model)))
            return tree_print(a->doc,
                              "no model is called '%s'. Give each model its own entry, or write * "
                              "for a space in a name",
                              org_show(a->doc, model));
    return NULL;
}

int apply_check_names(struct apply *a)
{
    static const enum org_kind ceilings[] = {ORG_BUDGET, ORG_RATE_LIMIT};
    for (size_t i = 0; i < sizeof ceilings / sizeof *ceilings; i++)
        ORG_EACH (r, &a->wanted, ceilings[i]) {
            const char *field, *cause = mismatch_of(a, r, &field);
            if (cause && apply_is_safe(a))
                return apply_refuse(a, r, field, "%s: %s", field, cause);
            if (cause)
                apply_warn(a, r, "%s: %s. Version 2 refuses this file", field, cause);
        }
    return CTL_OK;
}

/* ---- the advice ---- */

/* The ledger numbers new budgets in the order of a->wanted. */
static uint32_t budget_number(struct apply *a, const struct org_record *budget)
{
    uint32_t next = a->last_budget + 1;
    if (budget->number != 0)
        return budget->number;
    for (const struct org_record *r = a->wanted.first[ORG_BUDGET]; r != budget; r = r->next)
        if (r->number == 0)
            next++;
    return next;
}

/* Returns the row that the budget will have, as far as the advice reads it. */
static struct proto_budget_row row_of(struct apply *a, const struct org_record *budget)
{
    struct proto_budget_row row = {
        .budget = budget_number(a, budget),
        .scope = (uint8_t)org_scope(budget->values),
        .limit = org_limit(budget->values),
        .mode = PROTO_MODE_hard_block,
        .replaceable = admin_is_true(budget->values, "default"),
        .may_add = !apply_places_are_too_early(a), /* Both rules came with the same level. */
        .label = admin_text_of(budget->values, "name"),
        .soft_limit = org_dollars(budget->values, "soft_limit"),
        .downgrade_to = admin_text_of(budget->values, "downgrade_to")};
    if (org_is(budget->values, "mode", "alert_only"))
        row.mode = PROTO_MODE_alert_only;
    for (unsigned window = 1; window <= PROTO_WINDOW_LAST; window++)
        if (org_is(budget->values, "window", proto_window_name(window)))
            row.window = (uint8_t)window;
    if (!budget->subject)
        row.selector = admin_text_of(budget->values, "subject");
    else if (budget->subject->number != 0)
        row.subject = budget->subject->number;
    else
        row.subject = UINT32_MAX; /* It has no number yet, and 0 would mean each member. */
    if (budget->team) {
        row.team = budget->team->number != 0 ? budget->team->number : UINT32_MAX;
        row.team_name = admin_text_of(budget->values, "team");
    }
    JSON_EACH (model, yyjson_mut_obj_get(budget->values, "models"))
        if (row.models.n < PROTO_MAX_allowed)
            row.models.e[row.models.n++].model = admin_text(model);
    return row;
}

static void answer_with_budget(struct apply *a, struct admin_task *t, const struct org_record *put,
                               const struct org_record *r)
{
    if (apply_is_final(a, r) && org_same(r->values, put->values, "scope"))
        (void)t->on_row(t, &(union admin_row){.budgets = row_of(a, r)});
}

/* A `*` budget is compared with all budgets of its scope, and an own budget with the `*` budgets. */
static void answer_with_budgets(struct apply *a, struct admin_task *t, const struct org_record *put)
{
    if (org_is(put->values, "subject", "*")) {
        ORG_EACH (r, &a->live, ORG_BUDGET)
            answer_with_budget(a, t, put, r);
        ORG_EACH (r, &a->wanted, ORG_BUDGET)
            answer_with_budget(a, t, put, r);
        return;
    }
    const char *scope = org_text(put->values, "scope");
    for (const struct org_record *r = *apply_budgets_of(a, scope, "*"); r; r = r->sibling)
        answer_with_budget(a, t, put, r);
    for (const struct org_record *r = a->of_teams; r; r = r->next_of_team)
        answer_with_budget(a, t, put, r);
    for (const struct org_record *r = *apply_siblings(a, put); r; r = r->sibling)
        answer_with_budget(a, t, put, r);
}

/* The advice needs only the team of a member or key. */
static void answer_with_team(struct admin_task *t, const struct org_record *spender)
{
    const uint32_t team = (uint32_t)yyjson_mut_get_uint(yyjson_mut_obj_get(spender->row, "team"));
    if (t->query.head.kind == PROTO_QUERY_keys)
        (void)t->on_row(t, &(union admin_row){.keys.team = team});
    else
        (void)t->on_row(t, &(union admin_row){.members.team = team});
}

static bool answer_with_prices(struct apply *a, struct admin_task *t)
{
    JSON_EACH (price, prices(a))
        if (!t->on_row(t, &(union admin_row){.prices.model = admin_text_of(price, "model")}))
            break;
    return prices(a) != NULL;
}

static bool answer_with_usage(struct apply *a, struct admin_task *t)
{
    yyjson_mut_val *sums = usage_by(a, proto_dimension_name(t->query.usage.by));
    JSON_EACH (sum, sums) {
#define X(name) .name = admin_text_of(sum, #name),
        const union admin_row row = {
            .usage = {.other = admin_is_true(sum, "other"), PROTO_USAGE_NAMES(X)}};
#undef X
        (void)t->on_row(t, &row);
    }
    return sums != NULL;
}

static void answer(struct apply *a, struct admin_task *t, const struct org_record *r)
{
    bool is_answered = true;
    if (t->query.head.kind == PROTO_QUERY_budgets)
        answer_with_budgets(a, t, r);
    else if (t->query.head.kind == PROTO_QUERY_prices)
        is_answered = answer_with_prices(a, t);
    else if (t->query.head.kind == PROTO_QUERY_members || t->query.head.kind == PROTO_QUERY_keys)
        answer_with_team(t, r->subject);
    else
        is_answered = answer_with_usage(a, t);
    t->code = is_answered ? PROTO_OK : PROTO_USAGE_OFF;
}

/* Returns the advice's notices, one on each line. */
static const char *advice_on(struct apply *a, const struct org_record *r,
                             const struct admin_operation *op, struct proto_command *command)
{
    struct admin_task t = {.op = op,
                           .reader.doc = a->doc,
                           .out = yyjson_mut_obj(a->doc),
                           .command = command,
                           .shelf = &a->shelf};
    struct proto_budget_row budget = {0};
    if (r->kind == ORG_BUDGET) {
        budget = row_of(a, r);
        command->body.budget_put.budget = r->number;
        command->body.budget_put.invited = r->subject && r->subject->is_invited;
    }
    admin_advice_preview(&t, &budget);
    for (enum admin_task_step step; (step = admin_task_next(&t)) != ADMIN_TASK_END;)
        if (step == ADMIN_TASK_QUERY)
            answer(a, &t, r);
    admin_task_close(&t);
    return org_text(t.out, "notice");
}

/* ---- all notices of a record ---- */

static void add_lines(struct apply *a, yyjson_mut_val *notes, const char *text)
{
    for (struct proto_str rest = proto_str_of(text ? text : ""); rest.n > 0;)
        tree_add(a->doc, notes, admin_copy(a->doc, proto_plain_item(&rest, "\n")).p);
}

static bool is_bound(struct apply *a, const struct org_records *side, const char *guardrail)
{
    ORG_EACH (binding, side, ORG_BINDING)
        if (apply_is_final(a, binding) && org_is(binding->values, "guardrail", guardrail))
            return true;
    return false;
}

static bool is_member(struct apply *a, const char *address)
{
    return *apply_named(a, ORG_MEMBER, address) && strchr(address, '@');
}

static bool ends_uncapped(struct apply *a)
{
    for (const struct org_record *r = *apply_budgets_of(a, "org", ""); r; r = r->sibling)
        if (apply_is_ceiling(a, r))
            return false;
    yyjson_mut_val *org = ask_once(a, "org", &admin_org, "show", yyjson_mut_obj(a->doc));
    return org_is(org, "credit_line", "unlimited");
}

void apply_add_notices(struct apply *a, const struct org_record *r, yyjson_mut_val *notes)
{
    struct proto_command command;
    apply_add_effects(a, r, notes);
    if (r->kind == ORG_BUDGET && ends_uncapped(a))
        add_lines(a, notes, ADMIN_UNCAPPED);
    if (!r->entry)
        return;
    if (r->kind == ORG_CHANNEL) { /* The list says if nothing delivers alerts. */
        yyjson_mut_val *list =
            ask_once(a, "channels", &admin_channel, "list", yyjson_mut_obj(a->doc));
        add_lines(a, notes, org_text(list, "notice"));
        return;
    }
    const struct admin_operation *op = apply_command(a, r, &command);
    if (!op)
        return;
    if (r->kind == ORG_GUARDRAIL) {
        const struct proto_guardrail_put *put = &command.body.guardrail_put;
        const bool has_binding =
            is_bound(a, &a->wanted, r->unique_name) || is_bound(a, &a->live, r->unique_name);
        add_lines(a, notes, notice_of_guardrail(put, r->values, has_binding));
        add_lines(a, notes, admin_words_note(put->word_list));
    }
    if (r->kind == ORG_BUDGET && org_is(r->values, "scope", "user") &&
        is_member(a, org_text(r->values, "subject")))
        add_lines(a, notes, ADMIN_USER_IS_MEMBER);
    add_lines(a, notes, advice_on(a, r, op, &command));
}
