/* SPDX-License-Identifier: Apache-2.0
 * budget_raise: a higher limit until the window ends, so that nobody has to lower it again (F13).
 * The raise stands in the window's counter. So calls that began under it may end under it.
 * A team's lead may send it, too, within the rules of lead_raise.h.
 */
#include "ledger/core/budget/budget_raise.h"

#include "ledger/core/budget/budget_check.h"
#include "ledger/core/budget/budget_mail.h"
#include "ledger/core/budget/budget_spender.h"
#include "ledger/core/budget/lead_raise.h"
#include "ledger/core/handler.h"
#include "ledger/core/people/user.h"
#include "ledger/core/refusal_mail.h"

#include <sys/param.h>

static enum proto_code raise_check(const struct proto_command *c)
{
    return c->body.budget_raise.amount >= 0 ? PROTO_OK : PROTO_AMOUNT_INVALID;
}

static void print_raise(struct proto_text *t, const struct core_budget_match *match)
{
    if (match->budget->scope == PROTO_SCOPE_member) { /* first, so that audit.c finds the address */
        proto_text_put(t, "member=");
        proto_text_uint(t, core_budget_subject(match->budget, &match->ref));
        proto_text_put(t, " ");
    }
    proto_text_put(t, "budget=");
    proto_text_uint(t, match->ref.budget);
    if (match->budget->scope == PROTO_SCOPE_key && match->budget->wildcard) {
        proto_text_put(t, " key=");
        proto_text_uint(t, core_budget_subject(match->budget, &match->ref));
    }
    if (match->instance.n > 0) {
        proto_text_put(t, " name=");
        proto_text_json(t, match->instance);
    }
    proto_text_put(t, " limit=");
    proto_text_money(t, core_budget_limit(match));
    if (match->window.end_us != INT64_MAX) {
        proto_text_put(t, " until=");
        proto_text_time(t, match->window.end_us);
    }
}

static bool is_by_lead(const struct core_command *x)
{
    return !(x->who.rights & PROTO_RIGHT_manage);
}

static int64_t raised_by_admin(const struct core_budget_match *match)
{
    const int64_t raised = core_counter_raised(match->budget, match->counter);
    return raised > 0 ? raised - match->counter->raised_by_lead : 0;
}

static enum proto_code check_subject(struct core_machine *m, const struct core_command *x,
                                     const struct core_budget *b)
{
    const struct proto_str name = x->c->body.budget_raise.name;
    if ((b->wildcard != 0) != (name.n > 0))
        return PROTO_MALFORMED;
    const uint32_t spender = b->wildcard ? core_spender_named(b->scope, name) : b->subject;
    if (is_by_lead(x))
        return core_lead_raise_check(m, &x->org_id, x->who.leads, b, spender);
    if (!core_budget_is_for_each_spender(b) ||
        core_spender_get(m, &x->org_id, b->scope, spender).is_live)
        return PROTO_OK;
    if (b->scope == PROTO_SCOPE_member)
        return PROTO_MEMBER_UNKNOWN;
    return spender != 0 && spender <= x->org->keys ? PROTO_KEY_REVOKED : PROTO_KEY_UNKNOWN;
}

static void raise_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_budget_raise *c = &x->c->body.budget_raise;
    struct core_budget *b = core_get_numbered(m, CORE_TABLE_budget, &x->org_id, c->budget);
    struct core_budget_match match;
    x->reason = c->reason;
    if (!b || b->deleted) {
        core_answer(x, PROTO_BUDGET_UNKNOWN);
        return;
    }
    const enum proto_code code = check_subject(m, x, b);
    if (code != PROTO_OK) {
        core_answer(x, code);
        return;
    }
    core_budget_find(m, &x->org_id, x->org, b, c->name, &match);
    if (core_budget_is_shared(&match.ref)) { /* it would be raised for strangers, too */
        core_answer(x, PROTO_QUOTA_EXCEEDED);
        return;
    }
    const int64_t by_lead = is_by_lead(x) ? c->amount - raised_by_admin(&match) : 0;
    if (by_lead < 0) {
        core_answer(x, PROTO_RAISED_BY_ADMIN);
        return;
    }
    print_raise(&x->before, &match);
    struct core_counter *counter = core_budget_use(m, &x->org_id, &match);
    const bool is_higher = c->amount > core_counter_raised(b, counter);
    if (is_by_lead(x) && is_higher)
        core_budget_mail_rearm(counter);
    counter->raised = c->amount;
    counter->raised_by_lead = by_lead;
    counter->raise_round = b->raise_round;
    counter->revision = 0; /* the next reserve finds what 100 % is now (threshold.h) */
    if (is_higher)
        core_mail_raise(m, x, &match);
    print_raise(&x->after, &match);
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_budget_raise = {.check = raise_check, .run = raise_run};

/* ---- edits ---- */

static void absorb(struct core_machine *m, const struct core_command *x, struct core_budget *old,
                   int64_t increase)
{
    struct core_budget_match match;
    core_budget_find(m, &x->org_id, x->org, old, core_str("", 0), &match);
    struct core_counter *c = match.counter;
    if (core_counter_raised(old, c) == 0)
        return;
    c->raised -= MIN(increase, c->raised);
    c->raised_by_lead = MIN(c->raised_by_lead, c->raised); /* An admin's part is absorbed first. */
    core_touch(m, c);
}

void core_budget_edit_raises(struct core_machine *m, const struct core_command *x,
                             struct core_budget *old, struct core_budget *b)
{
    if (core_machine_level(m) < PROTO_LEVEL_TYPED_LIMIT)
        return;
    int64_t increase = b->limit - old->limit;
    if (b->limit == PROTO_NO_LIMIT && old->limit == PROTO_NO_LIMIT)
        increase = b->soft_limit - old->soft_limit;
    if (increase < 0 || b->window != old->window)
        b->raise_round++;
    else if (increase > 0 && !b->wildcard)
        absorb(m, x, old, increase);
}
