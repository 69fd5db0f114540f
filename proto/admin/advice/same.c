/* SPDX-License-Identifier: Apache-2.0
 * Tells if other records have the name of a new one, or another budget has its subject.
 */
#include "proto/admin/advice/state.h"

#include "proto/admin/preview/hook.h"
#include "proto/message/hint.h"
#include "proto/rules/window.h"

#include <stdio.h>

struct proto_str admin_given_name(const struct proto_command *c, enum admin_kind *kind)
{
#define NAMES(command, member, is)                                                                 \
    case PROTO_CMD_##command:                                                                      \
        *kind = ADMIN_##is;                                                                        \
        return proto_name_trim(c->body.command.member)
    switch (c->head.kind) {
        NAMES(org_create, name, UUID);
        NAMES(team_create, name, TEAM);
        NAMES(team_set, name, TEAM);
        NAMES(key_create, label, KEY);
        NAMES(key_set, label, KEY);
        NAMES(budget_put, label, BUDGET);
        NAMES(channel_put, label, CHANNEL);
        NAMES(token_create, label, TOKEN);
    default:
        return proto_str_of("");
    }
#undef NAMES
}

/* A budget that only alerts is no ceiling. With `override`, the sender expects lower limits. */
static bool sets_ceiling(const struct admin_advice *a)
{
    const struct proto_budget_put *put = &a->command.body.budget_put;
    if (a->budget.scope == 0 || a->op->command != PROTO_CMD_budget_put ||
        a->budget.mode == PROTO_MODE_alert_only)
        return false;
    return put->budget == 0 ||
           (!put->override &&
            proto_is_given(put->given, offsetof(struct proto_budget_put_nth, limit)));
}

static void note_sibling(struct admin_advice *a, const struct proto_budget_row *b)
{
    if (a->sibling.budget == 0 && a->command.body.budget_put.budget == 0)
        a->sibling = (struct advice_sibling){b->budget, b->limit, admin_budget_title(b)};
    const bool binds = b->limit < a->budget.limit &&
                       proto_window_rank(b->window) >= proto_window_rank(a->budget.window);
    if (binds && (a->binding.budget == 0 || b->limit < a->binding.limit))
        a->binding = (struct advice_sibling){b->budget, b->limit, admin_budget_title(b)};
}

static bool see_sibling(struct admin_advice *a, const union admin_row *row)
{
    const struct proto_budget_row *b = &row->budgets, *made = &a->budget;
    if (b->deleted || b->mode == PROTO_MODE_alert_only || b->budget == made->budget)
        return true;
    const bool same_subject = b->scope == made->scope && b->subject == made->subject &&
                              b->team == made->team && proto_str_eq(b->selector, made->selector);
    if (same_subject && advice_same_models(b, made))
        note_sibling(a, b);
    return true;
}

/* Somebody who raises a limit may forget to name the budget, and wonder why calls are still refused. */
static void tell_siblings(struct admin_advice *a)
{
    const struct proto_str no_name = proto_str_of("");
    if (a->binding.budget != 0 && a->budget.limit != PROTO_NO_LIMIT) {
        const struct admin_notice effect = {
            .kind = PREVIEW_CANNOT_WORK,
            .subject = admin_record(a->doc, "budget", a->binding.budget, no_name),
            .remedy = {"Delete that budget", "budget/delete",
                       admin_record(a->doc, "budget", a->binding.budget, no_name)}};
        advice_effect(a, &effect,
                      "The %s still binds the same calls, so this limit is never reached.",
                      a->binding.title.text);
    } else if (a->sibling.budget != 0) {
        char command[sizeof "; to change it: 'budget put --budget \"#4294967295\"'"];
        (void)snprintf(command, sizeof command,
                       "; to change it: 'budget put --budget " ADMIN_NUMBER_WORD "'",
                       (unsigned)a->sibling.budget);
        advice_tell(a, a->out, &(struct admin_notice){.kind = ADMIN_NOTE, .for_command = command},
                    "the %s limits the same calls, and they must fit both", a->sibling.title.text);
    }
}

bool advice_siblings(struct admin_advice *a)
{
    if (!sets_ceiling(a))
        return true;
    if (a->stage++ == 0)
        return advice_ask_related(a, see_sibling);
    tell_siblings(a);
    return true;
}

/* ---- names ---- */

enum { BEGINS, FIRST_NAMES, NAMES, OWNER };

/* A label's index gives fewer rows than this, unless the ledger ignores the hint (hint.h). */
enum { FIRST_ROWS_MAX = 2 * ADMIN_SAME_COUNTED };

static bool count_name(struct admin_advice *a, const union admin_row *row)
{
    enum admin_kind kind = ADMIN_BUDGET;
    const struct proto_str name = admin_given_name(&a->command, &kind);
    if (proto_str_eq(proto_name_trim(admin_lookup_name(kind, row)), name))
        a->same_name++;
    return a->same_name < ADMIN_SAME_COUNTED;
}

static bool count_first_name(struct admin_advice *a, const union admin_row *row)
{
    return count_name(a, row) && ++a->first_rows < FIRST_ROWS_MAX;
}

/* The label of a personal key is only for its member. */
static bool see_owner(struct admin_advice *a, const union admin_row *row)
{
    if (row->keys.key == a->number && row->keys.member != 0)
        a->same_name = 0;
    return false;
}

static bool ask_for_names(struct admin_advice *a, const struct admin_lookup *l)
{
    struct proto_query query = {.head = admin_lookup_query(l)};
    if (query.head.label.n > 0 && a->stage == BEGINS) {
        query.head.rows = FIRST_ROWS_MAX;
        a->stage = FIRST_NAMES;
        return advice_ask(a, &query, count_first_name);
    }
    if (a->number > ADMIN_SAME_RECORDS)
        query.head.after = a->number - ADMIN_SAME_RECORDS - 1;
    a->same_name = 0;
    a->stage = NAMES;
    return advice_ask(a, &query, count_name);
}

bool advice_same(struct admin_advice *a)
{
    enum admin_kind kind = ADMIN_BUDGET;
    struct admin_lookup l;
    const struct proto_str name = admin_given_name(&a->command, &kind);
    if (name.n == 0)
        return true;
    (void)admin_lookup_begin(&l, kind, name);
    if (a->stage == BEGINS || (a->stage == FIRST_NAMES && a->first_rows == FIRST_ROWS_MAX))
        return ask_for_names(a, &l);
    if (a->same_name <= 1)
        return true;
    if (a->stage != OWNER && kind == ADMIN_KEY) {
        const struct proto_query key = {.head = proto_query_numbered(l.query, a->number)};
        a->stage = OWNER;
        return advice_ask(a, &key, see_owner);
    }
    advice_tell(a, a->out, &(struct admin_notice){.kind = "same_name"},
                "%s%u %ss have this name now: use the %s instead",
                a->same_name == ADMIN_SAME_COUNTED ? "at least " : "", a->same_name, l.what,
                kind == ADMIN_UUID ? "UUID" : "number");
    return true;
}
