/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/preview/team_rules.h"

#include "proto/admin/budget_rules.h"
#include "proto/admin/preview/budget.h"
#include "proto/message/guardrail_chain.h"
#include "proto/text/printed.h"

#include <sys/param.h>

enum { OF_ORG, OF_TEAM, OF_KEY }; /* The places in a chain of guardrails. */

struct comparison {
    struct admin_preview *p;
    const struct preview_move *move;
    struct proto_team_row from, to; /* All zero for no team. */
};

static const struct preview_rows *rules_of(const struct comparison *c, uint8_t query_kind,
                                           uint32_t team)
{
    const struct admin_subject whose = {.scope = PROTO_SCOPE_team, .subject = team};
    return preview_about(c->p, query_kind, whose);
}

static struct admin_notice rule_ends(const struct comparison *c, const char *rule)
{
    yyjson_mut_val *subject = admin_record(c->p->doc, "team", c->from.team, c->from.name);
    admin_put_text(c->p->doc, subject, "rule", proto_str_of(rule));
    return (struct admin_notice){
        .kind = PREVIEW_RULE_ENDS, .subject = subject, .asks = !c->move->is_empty};
}

/* `rule` is the noun of its operations, and `words` name it for people. */
static void end_team_rule(const struct comparison *c, const char *rule, const char *words)
{
    const struct admin_notice effect = rule_ends(c, rule);
    if (c->move->is_empty)
        preview_effect(c->p, &effect, "The team's %s is deleted.", words);
    else
        preview_effect(c->p, &effect, "The %s of team '%.*s' no longer applies to %s.", words,
                       PREVIEW_STR(c->from.name), c->move->who);
}

/* ---- the block, and the list of models ---- */

bool preview_list_widens(struct proto_str before, struct proto_str after)
{
    if (before.n == 0 || after.n == 0)
        return before.n > 0;
    for (struct proto_str entry; proto_list_next(&after, &entry);)
        if (!proto_list_allows(before, entry, proto_str_of("")))
            return true;
    return false;
}

/* Two patterns may share a model although neither matches the other's text. */
static bool may_overlap(struct proto_str a, struct proto_str b)
{
    const struct proto_str no_price = proto_str_of("");
    return (proto_entry_is_pattern(a) && proto_entry_is_pattern(b)) ||
           proto_entry_allows(a, b, no_price) || proto_entry_allows(b, a, no_price);
}

bool preview_list_stops_key(struct proto_str list, const struct proto_key_row *key)
{
    if (list.n == 0 || key->models.n == 0)
        return false;
    for (struct proto_str entry; proto_list_next(&list, &entry);)
        for (uint32_t i = 0; i < key->models.n; i++)
            if (may_overlap(entry, key->models.e[i].model))
                return false;
    return true;
}

static void compare_access(const struct comparison *c)
{
    if (c->move->is_empty)
        return;
    if (c->from.blocked && !c->to.blocked)
        end_team_rule(c, "block", "block");
    if (preview_list_widens(c->from.models, c->to.models))
        end_team_rule(c, "models", "list of models");
    const struct admin_notice effect = {.kind = PREVIEW_ACCESS_ENDS,
                                        .subject =
                                            admin_record(c->p->doc, "team", c->to.team, c->to.name),
                                        .asks = true};
    if (c->to.blocked && !c->from.blocked)
        preview_effect(c->p, &effect, "Team '%.*s' is blocked, so all calls of %s are refused.",
                       PREVIEW_STR(c->to.name), c->move->who);
    else if (preview_list_widens(c->to.models, c->from.models))
        preview_effect(c->p, &effect, "Team '%.*s' limits %s to these models: %.*s.",
                       PREVIEW_STR(c->to.name), c->move->who, PREVIEW_STR(c->to.models));
}

/* ---- budgets ---- */

static bool is_budget_of(const struct proto_budget_row *b, uint32_t team)
{
    const bool is_teams_own = b->scope == PROTO_SCOPE_team && b->subject == team;
    return team != 0 && !b->deleted && (is_teams_own || b->team == team);
}

static void end_budget(const struct comparison *c, const struct proto_budget_row *b)
{
    const struct admin_notice effect = {.kind = PREVIEW_RULE_ENDS,
                                        .subject =
                                            admin_record(c->p->doc, "budget", b->budget, b->label),
                                        .asks = !c->move->is_empty && admin_budget_refuses(b)};
    if (c->move->is_empty)
        preview_effect(c->p, &effect, "The %s is deleted.", admin_budget_title(b).text);
    else if (proto_scope_has_record_defaults(b->scope) && b->raised > 0)
        preview_effect(c->p, &effect, "The %s no longer applies to %s, nor does its raise of $%s.",
                       admin_budget_title(b).text, c->move->who, proto_dollars(b->raised).text);
    else
        preview_effect(c->p, &effect, "The %s no longer applies to %s.", admin_budget_title(b).text,
                       c->move->who);
}

static void tell_if_used_up(const struct comparison *c, const struct proto_budget_row *b)
{
    const struct admin_notice effect = {.kind = PREVIEW_ACCESS_ENDS,
                                        .subject =
                                            admin_record(c->p->doc, "budget", b->budget, b->label),
                                        .asks = true};
    if (admin_budget_refuses(b) && b->left <= 0)
        preview_effect(c->p, &effect, "The %s is used up, so it refuses the calls of %s.",
                       admin_budget_title(b).text, c->move->who);
}

/* A member's or key's spending carries over from a default with the same window. */
static void begin_default(const struct comparison *c, const struct proto_budget_row *b,
                          const struct preview_rows *binding)
{
    int64_t carried = 0;
    PREVIEW_EACH (row, binding) {
        const struct proto_budget_row *old = &row.budgets;
        if (old->scope != b->scope)
            continue;
        if (!admin_budget_is_for_each(old) && admin_budget_replaces(old, b))
            return;
        if (admin_budget_is_for_each(old) && old->window == b->window &&
            admin_budgets_share_models(old, b))
            carried = MAX(carried, old->spent);
    }
    if (!admin_budget_refuses(b) || b->limit == PROTO_NO_LIMIT)
        return;
    const int64_t left = MAX(b->limit - carried, 0);
    const struct admin_notice effect = {.kind = PREVIEW_ALLOWANCE,
                                        .subject =
                                            admin_record(c->p->doc, "budget", b->budget, b->label),
                                        .after = admin_dollars(c->p->doc, left),
                                        .asks = left == 0};
    preview_effect(c->p, &effect, "The %s applies to %s, %s has $%s left of it%s.",
                   admin_budget_title(b).text, c->move->who,
                   b->scope == PROTO_SCOPE_key ? "which" : "who", proto_dollars(left).text,
                   left == 0 ? ", so calls are refused" : "");
}

static bool is_replaced_in(uint32_t team, const struct proto_budget_row *by_default,
                           const struct preview_rows *joined)
{
    PREVIEW_EACH (row, joined)
        if (is_budget_of(&row.budgets, team) && admin_budget_replaces(&row.budgets, by_default))
            return true;
    return false;
}

static void compare_defaults(const struct comparison *c, unsigned scope, uint32_t spender,
                             const struct preview_rows *joined)
{
    const struct preview_rows *binding = preview_binding(c->p, scope, spender);
    if (binding->code != PROTO_OK)
        return;
    PREVIEW_EACH (row, binding) {
        const struct proto_budget_row *b = &row.budgets;
        if (b->scope == scope &&
            (is_budget_of(b, c->from.team) || is_replaced_in(c->to.team, b, joined)))
            end_budget(c, b);
    }
    PREVIEW_EACH (row, joined)
        if (row.budgets.scope == scope && is_budget_of(&row.budgets, c->to.team))
            begin_default(c, &row.budgets, binding);
}

static void compare_budgets(const struct comparison *c)
{
    const struct preview_rows *left = rules_of(c, PROTO_QUERY_budgets, c->from.team);
    const struct preview_rows *joined = rules_of(c, PROTO_QUERY_budgets, c->to.team);
    const bool is_one = c->move->key != 0 || c->move->member != 0;
    PREVIEW_EACH (row, left) {
        const struct proto_budget_row *b = &row.budgets;
        if (b->scope == PROTO_SCOPE_member && is_one)
            continue; /* A shared key has no such budget, and a member's are compared below. */
        if (b->scope == PROTO_SCOPE_key && c->move->key != 0)
            continue; /* These are compared below, too. */
        if (is_budget_of(b, c->from.team))
            end_budget(c, b);
    }
    PREVIEW_EACH (row, joined)
        if (row.budgets.scope == PROTO_SCOPE_team && is_budget_of(&row.budgets, c->to.team))
            tell_if_used_up(c, &row.budgets);
    if (joined->code != PROTO_OK)
        return;
    if (c->move->member != 0)
        compare_defaults(c, PROTO_SCOPE_member, c->move->member, joined);
    if (c->move->key != 0 && (preview_has_key_default(left) || preview_has_key_default(joined)))
        compare_defaults(c, PROTO_SCOPE_key, c->move->key, joined);
}

/* ---- rate limits, the prompt and guardrails ---- */

static void compare_limits(const struct comparison *c)
{
    const struct preview_rows *limits = rules_of(c, PROTO_QUERY_limits, c->from.team);
    PREVIEW_EACH (row, limits) {
        if (row.limits.scope == PROTO_SCOPE_team && row.limits.subject == c->from.team) {
            end_team_rule(c, "limit", "rate limit");
            return;
        }
    }
}

/* Returns a row that is all zero if the subject has none. */
static struct proto_binding_row binding_of(struct admin_preview *p, uint8_t query_kind,
                                           uint8_t scope, uint32_t subject)
{
    const struct admin_subject whose = {.scope = scope, .subject = subject};
    const struct preview_rows *bindings = preview_about(p, query_kind, whose);
    PREVIEW_EACH (row, bindings)
        if (row.bindings.scope == scope && row.bindings.subject == subject)
            return row.bindings;
    return (struct proto_binding_row){0};
}

static void compare_prompts(const struct comparison *c)
{
    const uint8_t kind = PROTO_QUERY_prompts;
    const struct proto_str before = binding_of(c->p, kind, PROTO_SCOPE_team, c->from.team).text;
    if (before.n > 0 &&
        !proto_str_eq(before, binding_of(c->p, kind, PROTO_SCOPE_team, c->to.team).text))
        end_team_rule(c, "prompt", "system prompt");
}

/* Returns `row`, or NULL if the subject has no guardrail. */
static const struct proto_guardrail_row *guardrail_of(struct admin_preview *p, uint8_t scope,
                                                      uint32_t subject, union admin_row *row)
{
    const struct proto_query_head query = {
        .kind = PROTO_QUERY_guardrails,
        .name = binding_of(p, PROTO_QUERY_bindings, scope, subject).guardrail};
    if (query.name.n == 0 || !preview_row(preview_first(p, query), 0, row))
        return NULL;
    return &row->guardrails;
}

static void compare_guardrails(const struct comparison *c)
{
    union admin_row org, from, to, key;
    const struct proto_guardrail_row *before[PROTO_GUARD_LEVELS], *after[PROTO_GUARD_LEVELS];
    before[OF_ORG] = after[OF_ORG] = guardrail_of(c->p, PROTO_SCOPE_org, 0, &org);
    before[OF_KEY] = after[OF_KEY] = guardrail_of(c->p, PROTO_SCOPE_key, c->move->key, &key);
    before[OF_TEAM] = guardrail_of(c->p, PROTO_SCOPE_team, c->from.team, &from);
    after[OF_TEAM] = guardrail_of(c->p, PROTO_SCOPE_team, c->to.team, &to);
    const uint32_t ending = proto_guardrails_ending(before, after);
    if (ending == 0 || c->move->is_empty)
        return;
    char checks[PREVIEW_CHECKS_TEXT];
    struct admin_notice effect = rule_ends(c, "guardrail");
    effect.before = preview_name_checks(c->p->doc, ending, checks);
    preview_effect(c->p, &effect, "The calls of %s are no longer checked for %s.", c->move->who,
                   checks);
}

void preview_compare_teams(struct admin_preview *p, const struct preview_move *move)
{
    struct comparison c = {.p = p, .move = move};
    if (move->from == move->to || (move->from != 0 && !preview_team(p, move->from, &c.from)) ||
        (move->to != 0 && !preview_team(p, move->to, &c.to)))
        return;
    compare_access(&c);
    compare_budgets(&c);
    if (move->from != 0) {
        compare_limits(&c);
        compare_prompts(&c);
    }
    compare_guardrails(&c);
}
