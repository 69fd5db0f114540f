/* SPDX-License-Identifier: Apache-2.0
 * The effects of `budget put`, `budget raise` and `budget delete` on what may be spent. Those that
 * need the usage store, and those of `budget put` on defaults, come from the advice (advice/count.c
 * and defaults.c). The advice runs after the command, so they do not delay a new limit.
 */
#include "proto/admin/preview/budget.h"

#include "proto/admin/advice/advice.h"
#include "proto/admin/binding.h"
#include "proto/admin/budget_rules.h"
#include "proto/text/printed.h"

#include <stdio.h>

static bool is_upgraded(struct admin_preview *p)
{
    union admin_row row;
    return preview_row(preview_list(p, PROTO_QUERY_orgs), 0, &row) && row.orgs.recounts;
}

static int64_t used_of(const struct proto_budget_row *b)
{
    return b->spent + b->written_off;
}

static bool is_used_up(const struct proto_budget_row *b)
{
    return admin_budget_refuses(b) && !b->key_revoked &&
           (used_of(b) >= admin_budget_total(b, b->raised) || b->refusing_since_us != 0);
}

static yyjson_mut_val *record_of(struct admin_preview *p, const struct proto_budget_row *b)
{
    return admin_record(p->doc, "budget", b->budget, b->label);
}

/* Returns the budgets with the subject of `b`, and the wider ones. For `*`, that is all budgets. */
static const struct preview_rows *related_to(struct admin_preview *p,
                                             const struct proto_budget_row *b)
{
    const struct admin_subject whose = {b->scope, b->subject, b->selector};
    return preview_about(p, PROTO_QUERY_budgets, whose);
}

const char *preview_used_up_text(const struct proto_budget_row *b)
{
    if (admin_budget_refuses(b))
        return "This limit is already spent, so calls are refused at once.";
    return "This limit is already spent.";
}

/* ---- put ---- */

static void tell_raise_left(struct admin_preview *p)
{
    const struct proto_budget_row *before = &p->before.budget, *after = &p->after.budget;
    const int64_t from = admin_budget_total(before, before->raised);
    const int64_t to = admin_budget_total(after, after->raised);
    const struct admin_notice effect = {.kind = PREVIEW_ALLOWANCE,
                                        .subject = record_of(p, before),
                                        .before = admin_dollars(p->doc, from),
                                        .after = admin_dollars(p->doc, to),
                                        .asks = to < from};
    if (after->raised == 0)
        preview_effect(p, &effect, "The raise to $%s ends, so the limit is $%s.",
                       proto_dollars(from).text, proto_dollars(to).text);
    else
        preview_effect(p, &effect, "The raise to $%s still applies%s.", proto_dollars(to).text,
                       after->window == PROTO_WINDOW_absolute ? "" : " until the window ends");
}

/* The ledger lists the counters of members, but not those of names. */
static void tell_personal_raises(struct admin_preview *p)
{
    const struct proto_budget_row *before = &p->before.budget;
    const char *scope = proto_scope_name(before->scope);
    struct admin_notice effect = {.kind = PREVIEW_ALLOWANCE, .subject = record_of(p, before)};
    unsigned raised = 0;
    if (before->scope == PROTO_SCOPE_member) {
        const struct preview_rows *counters = preview_list(p, PROTO_QUERY_member_budgets);
        PREVIEW_EACH (row, counters)
            if (row.member_budgets.budget == before->budget && row.member_budgets.raised > 0)
                raised++;
        if (raised == 0)
            return;
    }
    if (!is_upgraded(p)) {
        preview_effect(p, &effect,
                       "Raises for single %ss still apply. An edit ends them only after the "
                       "cluster's upgrade.",
                       scope);
    } else if (raised == 0) {
        preview_effect(p, &effect, "Any raises for single %ss end.", scope);
    } else {
        effect.asks = true;
        preview_effect(p, &effect, "The raise of %u %s ends.", raised,
                       raised == 1 ? "member" : "members");
    }
}

static void tell_cap_ends(struct admin_preview *p)
{
    const struct proto_budget_row *before = &p->before.budget, *after = &p->after.budget;
    const struct admin_notice effect = {
        .kind = PREVIEW_RULE_ENDS, .subject = record_of(p, before), .asks = true};
    if (!admin_budget_refuses(before))
        return;
    if (after->mode == PROTO_MODE_alert_only)
        preview_effect(p, &effect, "The %s no longer refuses calls. It only sends alerts.",
                       admin_budget_title(before).text);
    else if (!admin_budget_covers_models(after, before))
        preview_effect(p, &effect, "The %s no longer limits models that its new list lacks.",
                       admin_budget_title(before).text);
}

/* The sender has asked for a new budget that starts from zero, and gets an existing one. */
static void tell_count_stays(struct admin_preview *p)
{
    const struct proto_budget_row *b = &p->before.budget;
    const struct admin_notice effect = {
        .kind = PREVIEW_CANNOT_WORK, .subject = record_of(p, b), .asks = true};
    if (p->task->update == NULL || admin_count_wish(p->task->reader.object) != ADMIN_COUNT_NO)
        return;
    if (used_of(b) > 0 || b->fullest_spent > 0)
        preview_effect(p, &effect,
                       "The %s exists already, so it keeps its count and does not start from zero.",
                       admin_budget_title(b).text);
}

/* The advice tells of a budget that it counts. */
static void tell_used_up(struct admin_preview *p)
{
    const struct proto_budget_row *before = &p->before.budget, *after = &p->after.budget;
    const enum admin_count_wish wish = admin_count_wish(p->task->reader.object);
    const bool is_for_each = admin_budget_is_for_each(after);
    const int64_t spent = is_for_each ? before->fullest_spent : used_of(before);
    const bool was_refused =
        admin_budget_refuses(before) && spent >= admin_budget_total(before, before->raised);
    if (wish == ADMIN_COUNT_YES ||
        (wish == ADMIN_COUNT_IF_USUAL && admin_budget_is_redefined(before, after)))
        return;
    if (!admin_budget_refuses(after) || spent < admin_budget_total(after, after->raised))
        return;
    if (is_for_each && !admin_budget_ends_raises(before, after))
        return;
    /* One member or name that was refused tells nothing about the others. */
    const bool lowers_for_each = is_for_each && after->limit < before->limit;
    if (!lowers_for_each && (spent == 0 || was_refused))
        return;
    const struct admin_notice effect = {.kind = PREVIEW_ALLOWANCE,
                                        .subject = record_of(p, before),
                                        .after = admin_dollars(p->doc, 0),
                                        .asks = true};
    if (is_for_each && after->limit == 0)
        preview_effect(p, &effect, "Calls of every %s under this budget are refused at once.",
                       proto_scope_name(after->scope));
    else if (is_for_each)
        preview_effect(p, &effect,
                       "At least one %s has already spent this limit, so their calls are refused "
                       "at once.",
                       proto_scope_name(after->scope));
    else
        preview_effect(p, &effect, "%s", preview_used_up_text(after));
}

static void tell_spent_defaults(struct admin_preview *p);

void preview_budget_put(struct admin_preview *p)
{
    const struct proto_budget_row *before = &p->before.budget;
    struct proto_budget_row *after = &p->after.budget;
    const bool keeps_subject = p->existed && admin_budgets_share_subject(before, after);
    const bool may_refine = proto_scope_has_defaults(after->scope);
    const bool is_moved = !keeps_subject || before->window != after->window;
    if ((p->task->dry_run || p->existed) && may_refine && is_moved)
        after->may_add = is_upgraded(p);
    if (is_moved || after->limit > before->limit)
        after->stays_added = 0;
    if (!p->existed)
        return;
    after->raised = admin_budget_raise_left(before, after);
    if (before->raised > 0 && (after->raised != before->raised || !keeps_subject))
        tell_raise_left(p);
    if (!keeps_subject) {
        const struct admin_notice effect = {.kind = PREVIEW_RULE_ENDS,
                                            .subject = record_of(p, before)};
        preview_effect(p, &effect, "The budget no longer applies to its former subject.");
        return;
    }
    if (admin_budget_is_for_each(before) && admin_budget_ends_raises(before, after))
        tell_personal_raises(p);
    tell_cap_ends(p);
    tell_count_stays(p);
    tell_used_up(p);
    if (may_refine)
        tell_spent_defaults(p);
}

/* ---- raise ---- */

const struct preview_rows *preview_binding(struct admin_preview *p, unsigned scope,
                                           uint32_t spender)
{
    const uint8_t kind = scope == PROTO_SCOPE_key ? PROTO_QUERY_left : PROTO_QUERY_budgets;
    return preview_ask(p, &(struct proto_query){.head = {.kind = kind, .of = spender}});
}

bool preview_has_key_default(const struct preview_rows *budgets)
{
    PREVIEW_EACH (row, budgets) {
        const struct proto_budget_row *b = &row.budgets;
        if (b->scope == PROTO_SCOPE_key && admin_budget_is_for_each(b) && !b->deleted)
            return true;
    }
    return false;
}

/* Returns false, and tells why, if the raised default does not bind its subject. */
static bool check_binds(struct admin_preview *p)
{
    const struct proto_budget_row *b = &p->before.budget;
    const struct admin_notice effect = {.kind = PREVIEW_CANNOT_WORK, .asks = true};
    union admin_row own = {0};
    if (b->team != 0 && admin_budget_spender(b) != 0 && b->team != b->member_team) {
        preview_effect(p, &effect,
                       "The raise has no effect now, because the %s is not in the team '%.*s'.",
                       proto_scope_name(b->scope), PREVIEW_STR(b->team_name));
        return false;
    }
    if (b->replaced_by != 0) {
        const struct proto_query_head query = {.kind = PROTO_QUERY_budget, .of = b->replaced_by};
        (void)preview_row(preview_first(p, query), 0, &own);
    } else if (b->member != 0 && admin_budget_is_for_each(b)) { /* An older node does not tell. */
        const struct preview_rows *binding = preview_binding(p, PROTO_SCOPE_member, b->member);
        PREVIEW_EACH (row, binding)
            if (admin_budget_replaces(&row.budgets, b))
                own = row;
    }
    if (own.budget.budget == 0)
        return true;
    preview_effect(p, &effect,
                   "The raise has no effect now, because this %s has the %s instead of this "
                   "default.",
                   proto_scope_name(b->scope), admin_budget_title(&own.budget).text);
    return false;
}

static void tell_if_refusing(struct admin_preview *p, const struct proto_budget_row *other,
                             const char *owner)
{
    const struct proto_budget_row *b = &p->before.budget;
    if (other->deleted || other->budget == b->budget || !is_used_up(other) ||
        !admin_budget_covers_models(other, b))
        return;
    const struct admin_notice effect = {
        .kind = PREVIEW_CANNOT_WORK, .subject = record_of(p, other), .asks = true};
    preview_effect(p, &effect, "Calls are still refused, because %s %s has $%s left.", owner,
                   admin_budget_title(other).text, admin_left_dollars(other->left).text);
}

/* Tells of the other budgets that count all calls of the raised one, and refuse them. */
static void tell_other_refusals(struct admin_preview *p)
{
    const struct proto_budget_row *b = &p->before.budget;
    struct proto_key_row key = {0};
    if (b->scope == PROTO_SCOPE_key)
        (void)preview_key(p, admin_budget_spender(b), &key);
    const uint32_t team = key.team != 0 ? key.team : b->member_team;
    const uint32_t member = key.member != 0 ? key.member : b->member;
    if (member != 0) {
        const struct preview_rows *binding = preview_binding(p, PROTO_SCOPE_member, member);
        PREVIEW_EACH (row, binding)
            tell_if_refusing(p, &row.budgets, "the member's");
    }
    const struct admin_subject of_team = {.scope = PROTO_SCOPE_team, .subject = team};
    const struct preview_rows *wider = preview_about(p, PROTO_QUERY_budgets, of_team);
    if (key.key != 0 && preview_has_key_default(wider)) {
        const struct preview_rows *binding = preview_binding(p, PROTO_SCOPE_key, key.key);
        PREVIEW_EACH (row, binding)
            if (row.budgets.scope == PROTO_SCOPE_key && (b->key != 0 || row.budgets.key != 0))
                tell_if_refusing(p, &row.budgets, "the key's");
    }
    PREVIEW_EACH (row, wider) {
        const struct proto_budget_row *other = &row.budgets;
        if (other->scope == PROTO_SCOPE_org)
            tell_if_refusing(p, other, "the organisation's");
        else if (other->scope == PROTO_SCOPE_team && other->subject == team)
            tell_if_refusing(p, other, "the team's");
    }
    if (b->scope == PROTO_SCOPE_org || b->member != 0 || admin_budget_is_for_each(b))
        return;
    const struct preview_rows *related = related_to(p, b);
    PREVIEW_EACH (row, related)
        if (admin_budgets_share_subject(&row.budgets, b))
            tell_if_refusing(p, &row.budgets, "the");
}

void preview_budget_raise(struct admin_preview *p)
{
    const struct proto_budget_row *b = &p->before.budget;
    const int64_t amount = p->command->body.budget_raise.amount;
    const int64_t from = admin_budget_total(b, b->raised), to = admin_budget_total(b, amount);
    const bool is_spent = admin_budget_refuses(b) && used_of(b) >= to;
    if (admin_budget_is_for_each(b) && p->command->body.budget_raise.name.n == 0)
        return; /* The ledger refuses that. */
    struct admin_notice effect = {.kind = PREVIEW_ALLOWANCE,
                                  .subject = record_of(p, b),
                                  .before = admin_dollars(p->doc, from),
                                  .after = admin_dollars(p->doc, to)};
    if (is_spent && to < from && used_of(b) < from) {
        effect.asks = true;
        preview_effect(p, &effect, "The limit falls from $%s to $%s, so calls are refused at once.",
                       proto_dollars(from).text, proto_dollars(to).text);
    } else if (is_spent) {
        effect.kind = PREVIEW_CANNOT_WORK;
        effect.asks = true;
        preview_effect(p, &effect,
                       "Calls are still refused, because $%s is spent and the limit is $%s.",
                       proto_dollars(used_of(b)).text, proto_dollars(to).text);
    } else if (to < from && amount > 0) {
        preview_effect(p, &effect,
                       "This replaces the earlier raise, so the limit falls from $%s to $%s.",
                       proto_dollars(from).text, proto_dollars(to).text);
    }
    if (amount > 0 && check_binds(p) && !is_spent)
        tell_other_refusals(p);
}

/* ---- defaults that apply again, and delete ---- */

/* Returns whether a budget other than `deleted` goes on replacing the default for its subject. */
static bool stays_replaced(const struct preview_rows *all, const struct proto_budget_row *deleted,
                           const struct proto_budget_row *by_default)
{
    PREVIEW_EACH (row, all) {
        const struct proto_budget_row *b = &row.budgets;
        const bool is_of_team = b->team != 0 && b->team == deleted->member_team;
        if (b->budget != deleted->budget && admin_budget_replaces(b, by_default) &&
            (is_of_team || admin_budgets_share_subject(b, deleted)))
            return true;
    }
    return false;
}

static bool is_of_other_team(const struct proto_budget_row *other, const struct proto_budget_row *b)
{
    return proto_scope_is_numbered(other->scope) && other->team != 0 &&
           other->team != b->member_team && other->team != b->team;
}

/* Returns whether the budget's subject has used up the default. */
static bool has_spent(struct admin_preview *p, const struct proto_budget_row *by_default)
{
    const struct proto_budget_row *b = &p->before.budget;
    char number[sizeof "4294967295"];
    (void)snprintf(number, sizeof number, "%u", (unsigned)b->subject);
    const struct proto_query_head query = {.kind = PROTO_QUERY_budget,
                                           .of = by_default->budget,
                                           .name = b->subject != 0 ? proto_str_of(number)
                                                                   : b->selector};
    union admin_row counter;
    return !admin_budget_is_for_each(b) && preview_row(preview_first(p, query), 0, &counter) &&
           is_used_up(&counter.budget);
}

static void tell_default_returns(struct admin_preview *p, const struct proto_budget_row *by_default)
{
    const bool is_spent = has_spent(p, by_default);
    const struct admin_notice effect = {
        .kind = PREVIEW_ALLOWANCE, .subject = record_of(p, by_default), .asks = is_spent};
    preview_effect(p, &effect, "The default applies again, the %s.%s",
                   admin_budget_title(by_default).text,
                   is_spent ? " It is already spent, so calls are refused at once." : "");
}

/* After an edit, the budget may no longer replace a default. */
static void tell_spent_defaults(struct admin_preview *p)
{
    const struct proto_budget_row *before = &p->before.budget, *after = &p->after.budget;
    if (before->window == after->window && before->limit <= after->limit &&
        admin_budgets_are_alike(before, after))
        return;
    const struct preview_rows *all = related_to(p, before);
    PREVIEW_EACH (row, all) {
        const struct proto_budget_row *other = &row.budgets;
        const bool returns =
            admin_budget_replaces(before, other) && !admin_budget_replaces(after, other);
        if (returns && !is_of_other_team(other, before) && !stays_replaced(all, before, other) &&
            has_spent(p, other))
            tell_default_returns(p, other);
    }
}

void preview_budget_delete(struct admin_preview *p)
{
    const struct proto_budget_row *b = &p->before.budget;
    if (!proto_scope_has_defaults(b->scope))
        return;
    const struct preview_rows *all = related_to(p, b);
    bool has_successor = false;
    PREVIEW_EACH (row, all) {
        const struct proto_budget_row *other = &row.budgets;
        if (is_of_other_team(other, b))
            continue;
        if (admin_budget_replaces(b, other) && !stays_replaced(all, b, other))
            tell_default_returns(p, other);
        if (other->budget != b->budget && !other->deleted && admin_budgets_are_alike(b, other) &&
            (admin_budget_refines(b, other) || admin_budgets_share_subject(b, other)))
            has_successor = true;
    }
    if (all->code == PROTO_OK && !has_successor && admin_budget_is_for_each(b) &&
        admin_budget_refuses(b)) {
        const struct admin_notice effect = {.kind = PREVIEW_RULE_ENDS, .subject = record_of(p, b)};
        preview_effect(p, &effect, "No default is left for %ss without a budget of their own.",
                       proto_scope_name(b->scope));
    }
}
