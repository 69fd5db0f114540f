/* SPDX-License-Identifier: Apache-2.0
 * Reads `budget put`. Its fields depend on each other, and on the budget that is changed. That budget
 * is read only to check the request: the command names what it changes, and the ledger merges.
 */
#include "proto/admin/nouns.h"

#include "proto/admin/budget_rules.h"

#include <stdlib.h>

#define BIT(member) (1u << offsetof(struct proto_budget_put_nth, member))
#define TEMPLATE(name, window, limit, soft, mode) "|" #name

const struct admin_field admin_budget_put[] = {
    ADMIN(
        budget_put, "budget", budget, BUDGET,
        "the budget to update; omitted settings are unchanged, but a new scope requires a subject"),
    ADMIN_ASIDE("template", TEXT,
                "start from a preset, which other options override. conservative: $10 a day; "
                "growth: $100 a day, with a cheaper model from $80; enterprise: $1,000 a month",
                .words = &(PROTO_TEMPLATES(TEMPLATE))[1]),
    ADMIN(budget_put, "scope", scope, NAMED,
          "what the budget applies to (default with a template: org)", .name_of = proto_scope_name,
          .words = ADMIN_WORDS(PROTO_SCOPES)),
    ADMIN_ASIDE("subject", SUBJECT,
                "the team, key, member or name; * gives each key, member or name its own counter"),
    ADMIN(budget_put, "window", window, NAMED,
          "how often the counter resets to zero (default:\tmonthly)", .name_of = proto_window_name,
          .words = ADMIN_WORDS(PROTO_WINDOWS)),
    ADMIN(budget_put, "limit", limit, MONEY, "the spending limit per window"),
    ADMIN(budget_put, "mode", mode, NAMED,
          "the action to take when a limit is reached (default:\thard_block)",
          .name_of = proto_mode_name, .words = ADMIN_WORDS(PROTO_MODES)),
    ADMIN_ASIDE("soft_limit", MONEY,
                "the amount at which auto_downgrade and throttle start, or a percentage of the "
                "limit such as 80%. It scales with a new limit. If unset, auto_downgrade starts at "
                "the limit"),
    ADMIN(budget_put, "downgrade_to", downgrade_to, TEXT,
          "the cheaper model that auto_downgrade switches to", .min = 1),
    ADMIN(budget_put, "rpm", rpm, NUMBER,
          "calls per minute that throttle allows above the soft limit", .min = 1),
    ADMIN(budget_put, "alert_at", alerts, NUMBERS,
          "send alerts at these percentages of the limit, or 'none' (default:\t50,80,100; with "
          "subject *:\t100)"),
    ADMIN(budget_put, "status", status, NUMBER, "the HTTP status of a refusal (default:\t402)",
          .words = "402|429"),
    ADMIN(budget_put, "label", label, TEXT, "a label, which is shown in refusals"),
    ADMIN(budget_put, "override", override, FLAG,
          "allow a limit higher than that of the parent budget; recorded in the audit trail"),
    ADMIN_ASIDE("count_spent", FLAG,
                "count the spending so far in this window, also where that is not the default: for "
                "an absolute window, a second budget for the same calls, a name's budget that "
                "replaces a default, or an existing budget"),
    ADMIN_ASIDE("from_zero", FLAG, "start a new budget at zero, without the spending so far"),
    ADMIN(budget_put, "models", models, MODELS,
          "count only these models; * is a wildcard (default:\t*, all models)"),
    ADMIN(budget_put, "forecast_alert", forecast_alert, SWITCH,
          "send one alert per window if the forecast exceeds the limit (default:\tno)"),
    ADMIN(budget_put, "team", team, TEAM,
          "with subject *: apply the budget only to this team's keys or members; not for the "
          "scopes model and provider"),
    ADMIN(budget_put, "default", replaceable, SWITCH,
          "with subject *: a subject's own budget, or its team's, replaces this one; always so for "
          "keys and members, never for models and providers (default:\tno, calls must fit both)"),
    ADMIN_UPDATE("update the existing budget with this label, or else with this subject and "
                 "window, if there is one"),
    {0}};

PROTO_DEFINE_MERGE(budget_put)

static bool is_star(struct proto_str selector)
{
    return proto_str_eq(proto_name_trim(selector), proto_str_of("*"));
}

/* What the checks need of the budget before the change. */
static bool read_former(struct admin_reader *r, uint32_t number, struct proto_budget_put *b,
                        bool *was_for_each)
{
    struct proto_budget_row row = {
        .window = PROTO_WINDOW_monthly, .mode = PROTO_MODE_hard_block, .limit = PROTO_NO_LIMIT};
    if (number != 0 && !r->budget(r->ctx, number, &row))
        return false;
    *b = (struct proto_budget_put){.scope = row.scope,
                                   .window = row.window,
                                   .limit = row.limit,
                                   .soft_limit = row.soft_limit,
                                   .mode = row.mode,
                                   .downgrade_to = row.downgrade_to,
                                   .rpm = row.rpm};
    *was_for_each = is_star(row.selector);
    b->models.n = row.models.n;
    memcpy(b->models.e, row.models.e, sizeof b->models.e);
    return true;
}

static void read_template(struct admin_reader *r, struct proto_budget_put *b)
{
    const struct proto_template *t = proto_template_find(admin_text(admin_member(r, "template")));
    if (!t)
        return;
    b->scope = b->scope ? b->scope : PROTO_SCOPE_org;
    b->window = t->window;
    b->mode = t->mode;
    b->limit = t->limit;
    b->soft_limit = t->soft_limit;
    r->given |= BIT(window) | BIT(mode) | BIT(limit) | BIT(soft_limit);
}

/* The soft limit keeps its share of a new limit. A retry finds the scaled value, and sends it again. */
static void scale_soft_limit(struct admin_reader *r, int64_t former_limit,
                             struct proto_budget_put *b)
{
    if ((r->given & BIT(soft_limit)) || !(r->given & BIT(limit)) || b->soft_limit == 0)
        return;
    b->soft_limit = admin_budget_scaled(b->soft_limit, former_limit, b->limit);
    r->given |= BIT(soft_limit);
}

/* Dollars, or a part of the limit. */
static bool read_soft_limit(struct admin_reader *r, struct proto_budget_put *b)
{
    static const struct admin_field f = ADMIN(budget_put, "soft_limit", soft_limit, MONEY, NULL);
    char *end;
    const long percent = strtol(admin_text(admin_member(r, f.name)).p, &end, 10);
    if (strcmp(end, "%") != 0)
        return admin_read_member(r, &f, b);
    if (percent < 1 || percent > 100)
        return admin_refuse(r, f.name, ": expected dollars, or 1%% to 100%% of the limit");
    if (b->limit == PROTO_NO_LIMIT)
        return admin_refuse(r, f.name,
                            ": expected dollars, as there is no limit to take a part of");
    b->soft_limit = b->limit / 100 * percent + b->limit % 100 * percent / 100;
    r->given |= BIT(soft_limit);
    return true;
}

/* A subject is kept only within its scope: team 2 is not key 2. */
static bool read_subject(struct admin_reader *r, unsigned former_scope, struct proto_budget_put *b)
{
    static const struct admin_field f =
        ADMIN(budget_put, "subject", subject, SUBJECT, NULL, .min = 1);
    r->given &= ~BIT(scope);
    if (!admin_member(r, f.name) && b->scope == former_scope)
        return true;
    r->given |= BIT(scope) | BIT(subject) | BIT(selector);
    if (!admin_read_member(r, &f, b))
        return false;
    b->invited = r->found_invitee;
    return !b->invited || b->budget == 0 ||
           admin_refuse(r, f.name, ": an invited person can only get a new budget");
}

/* A new mode drops what only the former one needed. */
static void drop_former_mode(struct admin_reader *r, struct proto_budget_put *b)
{
    if (b->mode != PROTO_MODE_auto_downgrade && !(r->given & BIT(downgrade_to)))
        b->downgrade_to.n = 0;
    if (b->mode != PROTO_MODE_throttle && !(r->given & BIT(rpm)))
        b->rpm = 0;
    if (r->given & BIT(mode))
        r->given |= BIT(downgrade_to) | BIT(rpm);
}

/* What the ledger would refuse without saying why. */
static bool check_mode(struct admin_reader *r, const struct proto_budget_put *b)
{
    const bool downgrades = b->mode == PROTO_MODE_auto_downgrade;
    const bool throttles = b->mode == PROTO_MODE_throttle;
    if (downgrades != (b->downgrade_to.n > 0))
        return admin_refuse(r, "downgrade_to",
                            downgrades
                                ? " is missing: which cheaper model answers above the soft limit"
                                : " is for the mode auto_downgrade only");
    if (throttles != (b->rpm > 0))
        return admin_refuse(
            r, "rpm",
            throttles ? " is missing: how many calls a minute are allowed above the soft limit"
                      : " is for the mode throttle only");
    if (throttles && b->soft_limit == 0)
        return admin_refuse(r, "soft_limit", " is missing: throttle slows calls down above it");
    if (!throttles && b->limit == PROTO_NO_LIMIT)
        return admin_refuse(r, "limit", " is missing: only the mode throttle can do without");
    return b->soft_limit <= b->limit || admin_refuse(r, "soft_limit", " is above the limit");
}

bool admin_check_patterns(struct admin_reader *r, const char *noun, uint32_t n,
                          const struct proto_allowed *patterns)
{
    uint32_t bytes = 0;
    for (uint32_t i = 0; i < n; i++)
        bytes += 1 + patterns[i].model.n;
    return bytes <= PROTO_PATTERNS_BYTES ||
           admin_refuse(r, "models",
                        ": the list has %u bytes, and a %s takes at most %d. A pattern such as "
                        "gpt-4* stands for many names",
                        (unsigned)bytes - 1, noun, PROTO_PATTERNS_BYTES - 1);
}

/* A budget for each key or member is a default without the mark, so the mark is not sent. */
static bool read_default(struct admin_reader *r, struct proto_budget_put *b, bool was_for_each)
{
    const bool is_for_each = r->given & BIT(selector) ? is_star(b->selector) : was_for_each;
    const bool may_be_default = is_for_each && proto_scope_has_defaults(b->scope);
    if (admin_member(r, "team") && !may_be_default)
        return admin_refuse(r, "team",
                            " needs the subject *, and is not for models or providers. For what a "
                            "team spends together, use the scope team");
    if (b->replaceable && !may_be_default)
        return admin_refuse(r, "default",
                            " needs the subject *, and is not for models or providers");
    if (!may_be_default || !proto_scope_has_record_defaults(b->scope))
        return true;
    /* Released programs send `false` for members, and mean nothing by it. */
    if (b->scope == PROTO_SCOPE_key && admin_member(r, "default") && !b->replaceable)
        return admin_refuse(r, "default",
                            ": a budget for each key is always a default, which a key's own "
                            "budget replaces");
    b->replaceable = false;
    return true;
}

/* A budget that has a counter for each name may have thousands of them: it tells less. */
static struct proto_str usual_alerts(const struct proto_budget_put *b)
{
    static const char percent[] = {50, 80, 100};
    return is_star(b->selector) ? (struct proto_str){percent + 2, 1} : (struct proto_str){percent, 3};
}

bool admin_budget_complete(struct admin_reader *r, void *body)
{
    struct proto_budget_put *b = body, asked = *b;
    if (!admin_check_patterns(r, "budget", b->models.n, b->models.e))
        return false;
    if (admin_is_true(r->object, "from_zero") && admin_is_true(r->object, "count_spent"))
        return admin_refuse(r, "from_zero", " contradicts counting what was spent");
    if (!r->find && admin_member(r, "budget"))
        return true; /* a change cannot be checked without the ledger */
    asked.given = r->given | BIT(budget);
    bool was_for_each;
    if (!read_former(r, asked.budget, b, &was_for_each))
        return false;
    const unsigned former_scope = b->scope;
    const int64_t former_limit = b->limit;
    read_template(r, b);
    proto_budget_put_merge(b, &asked);
    /* With `update`, the rest is checked when the budget has been searched for. */
    const bool only_identifies = admin_is_true(r->object, "update");
    if (only_identifies && (b->scope != 0 || !admin_member(r, "subject")))
        return read_subject(r, former_scope, b);
    if (b->scope == 0)
        return admin_refuse(r, "scope",
                            " is missing: a new budget needs a template, or a scope and a limit. "
                            "To change a budget, name it%s",
                            r->options && b->label.n > 0 ? " with --budget" : "");
    if (b->budget != 0 && admin_is_true(r->object, "from_zero"))
        return admin_refuse(r, "from_zero", " is only for a new budget");
    drop_former_mode(r, b);
    if (!admin_member(r, "soft_limit"))
        scale_soft_limit(r, former_limit, b);
    if (!read_soft_limit(r, b) || !check_mode(r, b) || !read_subject(r, former_scope, b) ||
        !read_default(r, b, was_for_each))
        return false;
    if (b->budget == 0 && !(r->given & BIT(alerts)))
        b->alerts = usual_alerts(b);
    return true;
}
