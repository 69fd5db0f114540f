/* SPDX-License-Identifier: Apache-2.0
 * After `budget put` for members, keys or names: the defaults that the budget replaces or is added to, the
 * budgets that replace it, and `*` budgets that keep a narrower one from reaching its limit.
 */
#include "proto/admin/advice/state.h"

#include "proto/admin/preview/hook.h"
#include "proto/message/hint.h"
#include "proto/rules/budget_default.h"
#include "proto/text/printed.h"

#include <stdlib.h>

enum stage { BEGINS, SPENDER, BUDGETS };

static bool note_team(struct admin_advice *a, const union admin_row *row)
{
    a->defaults.team = a->budget.scope == PROTO_SCOPE_key ? row->keys.team : row->members.team;
    return false;
}

/* Returns whether the budget, before the change, has replaced this default. */
static bool has_replaced(const struct admin_advice *a, const struct proto_budget_row *by_default)
{
    return a->former.budget != 0 && admin_budgets_share_subject(&a->former, &a->budget) &&
           admin_budget_replaces(&a->former, by_default);
}

/* ---- `*` budgets that are no defaults ---- */

/* Returns whether the `*` budget `each` refuses the calls of b below the limit of b. */
static bool caps(const struct proto_budget_row *each, const struct proto_budget_row *b)
{
    return admin_budget_is_narrower(b, each) && admin_budget_refuses(each) &&
           each->limit < b->limit && b->limit != PROTO_NO_LIMIT &&
           admin_budget_covers_models(each, b);
}

static bool has_new_limit(const struct admin_advice *a)
{
    return a->former.budget == 0 || a->former.limit != a->budget.limit ||
           a->former.replaceable != a->budget.replaceable;
}

static struct admin_remedy make_default(struct admin_advice *a, uint32_t number)
{
    if (number == 0)
        return (struct admin_remedy){0};
    yyjson_mut_val *body = admin_record(a->doc, "budget", number, proto_str_of(""));
    yyjson_mut_obj_add_true(a->doc, body, "default");
    return (struct admin_remedy){"Make it a default", "budget/put", body};
}

static void tell_capped(struct admin_advice *a, const struct proto_budget_row *each)
{
    struct admin_notice effect = {.kind = PREVIEW_CANNOT_WORK,
                                  .asks = has_new_limit(a) && admin_budget_refuses(&a->budget),
                                  .subject =
                                      admin_record(a->doc, "budget", each->budget, each->label)};
    const char *why = "it is no default";
    if (a->budget.mode == PROTO_MODE_alert_only)
        why = "a budget that only alerts does not replace it";
    else if (!admin_budgets_are_alike(&a->budget, each))
        why = "only a budget for the same models can replace it";
    else
        effect.remedy = make_default(a, each->budget);
    advice_effect(a, &effect, "The %s still applies, because %s.", admin_budget_title(each).text,
                  why);
}

static void tell_capping(struct admin_advice *a)
{
    const unsigned n = a->defaults.capped;
    const struct admin_notice effect = {.kind = PREVIEW_CANNOT_WORK,
                                        .asks = has_new_limit(a),
                                        .remedy = make_default(a, a->budget.budget)};
    advice_effect(a, &effect,
                  "%u narrower %s more than this one, which still applies, because it is no "
                  "default.",
                  n, n == 1 ? "budget allows" : "budgets allow");
}

/* ---- budgets that replace this one ---- */

static void note_narrower(struct admin_advice *a, const struct proto_budget_row *b)
{
    if (!admin_budget_replaces(b, &a->budget))
        return;
    if (a->former.budget != 0 && admin_budget_refines(b, &a->former) &&
        !admin_budget_replaces(b, &a->former)) {
        if (proto_window_rank(b->window) < proto_window_rank(a->budget.window))
            return; /* It stays added, however low the default is now. */
        a->defaults.freed++;
    }
    if (!admin_budget_is_for_each(b))
        a->defaults.replacing++;
    else
        advice_say(a, a->out, "the %s replaces this default", admin_budget_title(b).text);
}

static void tell_narrower(struct admin_advice *a)
{
    const struct advice_defaults *d = &a->defaults;
    const char *scope = proto_scope_name(a->budget.scope);
    if (d->freed > 0)
        advice_effect(a, &(struct admin_notice){.kind = PREVIEW_RULE_ENDS, .asks = true},
                      "%u narrower %s no longer shorter than this default, and so %s it.", d->freed,
                      d->freed == 1 ? "budget is" : "budgets are",
                      d->freed == 1 ? "replaces" : "replace");
    if (d->replacing > 0)
        advice_say(a, a->out,
                   "this default does not bind %s %s whose own budget replaces it: %u %s",
                   proto_scope_is_numbered(a->budget.scope) ? "a" : "any", scope, d->replacing,
                   d->replacing == 1 ? "budget does" : "budgets do");
}

/* ---- the defaults that this budget refines ---- */

/* Keeps a row that is alike a->budget, and so has the same models. Returns false if too many are kept. */
static bool keep(struct admin_advice *a, const struct proto_budget_row *b)
{
    struct proto_budget_row copy = a->budget;
    copy.budget = b->budget;
    copy.subject = b->subject;
    copy.selector = admin_copy(a->doc, b->selector);
    copy.team = b->team;
    copy.team_name = admin_copy(a->doc, b->team_name);
    copy.label = admin_copy(a->doc, b->label);
    copy.window = b->window;
    copy.limit = b->limit;
    copy.soft_limit = b->soft_limit;
    copy.replaceable = b->replaceable;
    copy.may_add = b->may_add;
    copy.stays_added = b->stays_added;
    return base_buf_add(&a->defaults.related, &copy, sizeof copy) == 0;
}

static const struct proto_budget_row *related_at(const struct admin_advice *a, size_t i)
{
    const struct proto_budget_row *all = (const void *)a->defaults.related.base;
    return i < base_buf_len(&a->defaults.related) / sizeof *all ? &all[i] : NULL;
}

/* Returns whether another budget replaces the default anyway. A name can call with any team's keys. */
static bool is_replaced_anyway(const struct admin_advice *a,
                               const struct proto_budget_row *by_default)
{
    const struct proto_budget_row *b;
    for (size_t i = 0; (b = related_at(a, i)) != NULL; i++)
        if (admin_budget_replaces(b, by_default) &&
            (proto_scope_is_numbered(b->scope) || admin_budgets_share_subject(b, &a->budget)))
            return true;
    return false;
}

/* Returns the request for a second budget of this subject, with the default's window and limit. */
static struct admin_remedy keep_default(struct admin_advice *a,
                                        const struct proto_budget_row *by_default)
{
    const struct proto_budget_row *b = &a->budget;
    if (a->command.body.budget_put.invited || b->subject == UINT32_MAX || b->team == UINT32_MAX)
        return (struct admin_remedy){0}; /* The subject has no number yet. */
    yyjson_mut_val *body = yyjson_mut_obj(a->doc);
    yyjson_mut_obj_add_str(a->doc, body, "scope", proto_scope_name(b->scope));
    if (b->subject != 0)
        yyjson_mut_obj_add_uint(a->doc, body, "subject", b->subject);
    else
        admin_put_text(a->doc, body, "subject", b->selector);
    if (b->team != 0)
        yyjson_mut_obj_add_uint(a->doc, body, "team", b->team);
    if (b->replaceable)
        yyjson_mut_obj_add_true(a->doc, body, "default");
    yyjson_mut_obj_add_str(a->doc, body, "window", proto_window_name(by_default->window));
    admin_put(a->doc, body, "limit", admin_dollars(a->doc, by_default->limit));
    yyjson_mut_val *models =
        b->models.n > 0 ? yyjson_mut_obj_add_arr(a->doc, body, "models") : NULL;
    for (uint32_t i = 0; i < b->models.n; i++)
        yyjson_mut_arr_add_strncpy(a->doc, models, b->models.e[i].model.p, b->models.e[i].model.n);
    return (struct admin_remedy){"Keep that limit", "budget/put", body};
}

static void tell_replaced(struct admin_advice *a, const struct proto_budget_row *by_default,
                          struct admin_notice effect)
{
    const struct proto_budget_row *b = &a->budget;
    const char *whom = admin_budget_is_for_each(b) ? "team" : proto_scope_name(b->scope);
    effect.kind = PREVIEW_RULE_ENDS;
    if (b->window == by_default->window || !admin_budget_refuses(by_default)) {
        advice_effect(a, &effect, "For this %s it replaces the default, the %s.", whom,
                      admin_budget_title(by_default).text);
        return;
    }
    const bool paces =
        proto_budget_paces(b->window, b->limit, by_default->window, by_default->limit);
    effect.asks = proto_window_rank(b->window) < proto_window_rank(by_default->window);
    effect.remedy = keep_default(a, by_default);
    advice_effect(a, &effect, "For this %s it replaces the default, the %s. No %s limit is left%s.",
                  whom, admin_budget_title(by_default).text, proto_window_name(by_default->window),
                  paces ? ", because this budget is older than the cluster's upgrade" : "");
}

static void tell_wider(struct admin_advice *a, const struct proto_budget_row *by_default)
{
    const bool replaces = admin_budget_replaces(&a->budget, by_default);
    const bool has_refined = a->former.budget != 0 &&
                             admin_budget_refines(&a->former, by_default) &&
                             admin_budgets_share_subject(&a->former, &a->budget);
    if (is_replaced_anyway(a, by_default) ||
        (has_refined && has_replaced(a, by_default) == replaces &&
         a->former.window == a->budget.window))
        return;
    struct admin_notice effect = {
        .kind = PREVIEW_ALLOWANCE,
        .subject = admin_record(a->doc, "budget", by_default->budget, by_default->label)};
    if (replaces)
        tell_replaced(a, by_default, effect);
    else
        advice_effect(a, &effect, "It is added to the default, the %s. Calls must fit both.",
                      admin_budget_title(by_default).text);
}

/* ---- the part ---- */

static bool compare(struct admin_advice *a, const union admin_row *row)
{
    const struct proto_budget_row *b = &row->budgets, *put = &a->budget;
    if (b->deleted || b->scope != put->scope || b->budget == put->budget)
        return true;
    const bool is_alike = admin_budgets_are_alike(b, put);
    if (proto_scope_is_named(b->scope) && caps(b, put) && !(b->replaceable && is_alike))
        tell_capped(a, b);
    else if (proto_scope_is_named(b->scope) && caps(put, b) && !put->replaceable && is_alike)
        a->defaults.capped++;
    note_narrower(a, b);
    const bool is_of_other_team =
        proto_scope_is_numbered(b->scope) && b->team != 0 && b->team != a->defaults.team;
    if ((admin_budget_refines(put, b) && !is_of_other_team) ||
        (is_alike && admin_budgets_share_subject(put, b)))
        return keep(a, b);
    return true;
}

bool advice_defaults(struct admin_advice *a)
{
    const struct proto_budget_put *put = &a->command.body.budget_put;
    if (a->op->command != PROTO_CMD_budget_put || !proto_scope_has_defaults(a->budget.scope))
        return true;
    /* In a dry run, the subject of an invited person's budget is the invitation's number. */
    if (a->stage == BEGINS && a->budget.subject != 0 && !(put->invited && a->task->dry_run)) {
        struct proto_query spender = {
            .head = {.kind = PROTO_QUERY_members, .of = a->budget.subject}};
        if (a->budget.scope == PROTO_SCOPE_key)
            spender.head = proto_query_numbered(PROTO_QUERY_keys, a->budget.subject);
        a->stage = SPENDER;
        return advice_ask(a, &spender, note_team);
    }
    if (a->stage != BUDGETS) {
        a->stage = BUDGETS;
        base_buf_init(&a->defaults.related, ADMIN_RELATED_MAX * sizeof a->budget);
        return advice_ask_related(a, compare);
    }
    const struct proto_budget_row *b;
    for (size_t i = 0; a->code == PROTO_OK && (b = related_at(a, i)) != NULL; i++)
        if (admin_budget_refines(&a->budget, b))
            tell_wider(a, b);
    tell_narrower(a);
    if (a->defaults.capped > 0)
        tell_capping(a);
    if (put->invited)
        advice_say(a, a->out, "this person is invited, and has this budget from the first call on");
    if (a->budget.scope == PROTO_SCOPE_member && put->budget == 0)
        advice_say(a, a->out,
                   "it counts calls with personal keys only; shared keys are not limited by it");
    return true;
}
