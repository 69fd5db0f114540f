/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/threshold.h"

#include "ledger/core/alert.h"
#include "ledger/core/budget/budget_check.h"
#include "ledger/core/budget/budget_mail.h"
#include "ledger/core/budget/budget_spender.h"
#include "ledger/core/budget/budget_model.h"
#include "ledger/core/budget/budget_raise.h"
#include "ledger/core/budget/forecast.h"
#include "ledger/core/calendar.h"
#include "ledger/core/key_owner.h"
#include "ledger/core/name.h"

/* ---- levels ---- */
/* The least amount that is so many percent of the limit. */
static int64_t amount_of(unsigned percent, int64_t limit)
{
    int64_t amount = limit / 100 * percent + (limit % 100 * percent + 99) / 100;
    return amount > 0 ? amount : 1;
}

/* In percent, rounded down; at most 100. */
static unsigned level_of(int64_t spent, int64_t limit)
{
    unsigned low = 0, high = 100;
    while (low < high) {
        unsigned middle = (low + high + 1) / 2;
        if (spent >= amount_of(middle, limit))
            low = middle;
        else
            high = middle - 1;
    }
    return low;
}

/* The soft limit as a percentage, rounded down, but at least 1; 0: there is none. */
static unsigned soft_of(const struct core_budget *b)
{
    unsigned percent = b->soft_limit == 0 ? 0 : level_of(b->soft_limit, b->limit);
    return percent == 0 && b->soft_limit > 0 ? 1 : percent;
}

/* The i-th threshold, for i up to alerts_n; 0: there is none. */
static unsigned threshold(const struct core_budget *b, unsigned i)
{
    return i < b->alerts_n ? b->alerts[i] : soft_of(b);
}

/* The highest threshold that the level has reached. */
static unsigned highest(const struct core_budget *b, unsigned level)
{
    unsigned found = 0;
    for (unsigned i = 0; i <= b->alerts_n; i++)
        if (threshold(b, i) <= level && threshold(b, i) > found)
            found = threshold(b, i);
    return found;
}

/* The lowest one above `told`; 0: there is none. */
static unsigned next(const struct core_budget *b, unsigned told)
{
    unsigned found = 0;
    for (unsigned i = 0; i <= b->alerts_n; i++)
        if (threshold(b, i) > told && (found == 0 || threshold(b, i) < found))
            found = threshold(b, i);
    return found;
}

/* Notes the level in the counter. Returns the percentage that must be told; 0: none. */
static unsigned note(const struct core_budget *b, struct core_counter *c, bool refused)
{
    unsigned level = level_of(c->spent, b->limit);
    if (level < CORE_REFUSED_FROM - CORE_REARM)
        c->refused = 0;
    if (!c->refused && c->told > level + CORE_REARM)
        c->told = (uint8_t)(level + CORE_REARM);
    if (refused && level >= CORE_REFUSED_FROM && level < 100)
        c->refused = 1;
    if (c->refused)
        level = 100;
    const unsigned reached = highest(b, level);
    const bool due = reached > c->told;
    if (due)
        c->told = (uint8_t)(c->refused ? 100 : reached);
    const unsigned then = next(b, c->told);
    c->alert_at = then == 0 ? INT64_MAX : amount_of(then, b->limit);
    c->revision = b->revision;
    return due ? c->told : 0;
}

/* ---- the alert ---- */
/* Whose money it is. */
static struct proto_str name_of(struct core_machine *m, const struct proto_uuid *org_id,
                                const struct core_budget *b, const struct core_counter_ref *ref)
{
    if (proto_scope_is_numbered(b->scope))
        return core_name_of(m, org_id, b->scope, core_budget_subject(b, ref), core_str("", 0));
    if (!b->wildcard)
        return core_str(b->selector, b->selector_n);
    const struct core_name *name = core_name_get(m, org_id, &ref->instance);
    return name ? core_str(name->text, name->text_n) : core_str("", 0); /* the shared counter */
}

static struct core_alert alert_of(struct core_machine *m, const struct proto_uuid *org_id,
                                  const struct core_org *org, const struct core_budget *b,
                                  const struct core_counter_ref *ref, const struct core_counter *c)
{
    const int64_t end_us = core_budget_window(m, org, b).end_us;
    const struct proto_str name = name_of(m, org_id, b, ref);
    struct core_alert a = {.kind = PROTO_ALERT_budget,
                           .budget = b->number,
                           .scope = b->scope,
                           .subject = core_budget_subject(b, ref),
                           .window = b->window,
                           .reset_us = end_us == INT64_MAX ? 0 : end_us,
                           .refused = c->refused,
                           .spent = c->spent,
                           .limit = b->limit,
                           .label_n = b->label_n,
                           .name_n = (uint8_t)name.n};
    memcpy(a.label, b->label, b->label_n);
    memcpy(a.name, name.p, name.n);
    return a;
}

/* f: NULL, or it is an alert about this forecast. */
static void write_alert(struct core_machine *m, const struct proto_uuid *org_id,
                        struct core_org *org, const struct core_budget *b,
                        const struct core_counter_ref *ref, const struct core_counter *c,
                        unsigned percent, const struct proto_forecast *f)
{
    struct core_alert a = alert_of(m, org_id, org, b, ref, c);
    a.percent = (uint8_t)percent;
    if (f != NULL) {
        a.kind = PROTO_ALERT_forecast;
        a.forecast = f->amount;
        a.runs_out_us = f->runs_out_us;
    }
    (void)core_alert_write(m, org_id, org, &a, 0);
}

/* ---- the member's own mails ---- */
static bool may_mail(struct core_machine *m, const struct proto_uuid *org_id,
                     const struct core_budget *b, const struct core_counter_ref *ref)
{
    if (b->scope == PROTO_SCOPE_member)
        return core_machine_level(m) >= PROTO_LEVEL_ATTENTION;
    return core_budget_key_owner(m, org_id, b, ref) != 0;
}

static struct core_alert as_mail(struct core_alert a, bool refused)
{
    a.kind = PROTO_ALERT_own_budget;
    a.percent = (uint8_t)level_of(a.spent, a.limit);
    a.refused = refused;
    return a;
}

/* This does not depend on budget_mails, so that turning it on takes effect at once. */
static void await_mail(const struct core_budget *b, struct core_counter *c)
{
    const int64_t amount = amount_of(CORE_MAIL_PERCENT, b->limit);
    if (c->spent < amount && amount < c->alert_at)
        c->alert_at = amount;
}

/* A refusal that ends with the running calls is not worth a mail. */
static void mail_refusal(struct core_machine *m, struct core_command *x,
                         const struct core_budget *b, const struct core_counter_ref *ref,
                         struct core_counter *c)
{
    const struct core_alert a = as_mail(alert_of(m, &x->org_id, x->org, b, ref, c), true);
    if (x->r->code != PROTO_BUDGET_IN_FLIGHT &&
        core_budget_mail_is_due(m, &x->org_id, x->org, c, &a) && !core_trial_ends(x))
        core_budget_mail(m, &x->org_id, x->org, c, &a);
}

/* ---- looking at a counter ---- */
/* The budget of the counter, with the limits as they are raised there. Its limit is what 100 % is: a
 * throttle may have only the soft one. False: the budget does not count there any more, or is
 * replaced, or the counter is a pool. */
static bool budget_of(struct core_machine *m, const struct proto_uuid *org_id,
                      const struct core_org *org, const struct core_counter_ref *ref,
                      const struct core_counter *c, struct core_budget *b)
{
    const struct core_budget *found = core_get_numbered(m, CORE_TABLE_budget, org_id, ref->budget);
    if (!found || found->deleted || found->generation != ref->generation || core_is_pool(ref) ||
        core_budget_window(m, org, found).start_us != ref->start_us)
        return false;
    if (core_budget_is_for_each_spender(found) && core_machine_level(m) >= PROTO_LEVEL_DEFAULTS &&
        core_budget_is_replaced(m, org_id, found, core_budget_subject(found, ref)))
        return false;
    *b = *found;
    if (b->limit == PROTO_NO_LIMIT)
        b->limit = b->soft_limit;
    b->limit = core_add_capped(b->limit, core_counter_raised(b, c));
    if (b->soft_limit > 0)
        b->soft_limit = core_add_capped(b->soft_limit, core_counter_raised(b, c));
    return true;
}

bool core_threshold_describe(struct core_machine *m, const struct core_command *x,
                             const struct core_budget_match *match, struct core_alert *a)
{
    static const struct core_counter unused;
    const struct core_counter *c = match->counter ? match->counter : &unused;
    struct core_budget b;
    if (!match->budget || !budget_of(m, &x->org_id, x->org, &match->ref, c, &b))
        return false;
    *a = as_mail(alert_of(m, &x->org_id, x->org, &b, &match->ref, c), false);
    return true;
}

static bool is_watched(const struct core_budget *b, const struct core_counter *c)
{
    return b->forecast_alert && !c->forecast_told;
}

static void look_ahead(struct core_machine *m, const struct proto_uuid *org_id,
                       struct core_org *org, const struct core_budget *b,
                       const struct core_counter_ref *ref, struct core_counter *c)
{
    const struct proto_span window = core_budget_window(m, org, b);
    struct proto_spending spending = core_spending(m, b, &window, c->spent, b->limit);
    spending.guesses = core_machine_level(m) < PROTO_LEVEL_NO_GUESS;
    spending.damped = core_machine_level(m) < PROTO_LEVEL_REFUSING;
    const struct proto_forecast f = proto_forecast_of(&spending);
    if (f.outlook != PROTO_OUTLOOK_at_risk) {
        c->alert_at = 1; /* a forecast changes with the time, so no amount can stand for it */
        return;
    }
    c->forecast_told = 1;
    write_alert(m, org_id, org, b, ref, c, level_of(c->spent, b->limit), &f);
}

void core_threshold_look(struct core_machine *m, const struct proto_uuid *org_id,
                         const struct core_counter_ref *ref, struct core_counter *c)
{
    struct core_org *org = core_org_get(m, org_id);
    struct core_budget b;
    core_touch(m, c);
    if (!org ||
        !budget_of(
            m, org_id, org, ref, c,
            &b)) { /* nobody needs to hear of it. The next reserve, if there is one, looks again */
        c->alert_at = INT64_MAX;
        c->revision = 0;
        return;
    }
    unsigned due = note(&b, c, false);
    if (due != 0)
        write_alert(m, org_id, org, &b, ref, c, due, NULL);
    if (is_watched(&b, c))
        look_ahead(m, org_id, org, &b, ref, c);
    if (may_mail(m, org_id, &b, ref)) {
        const struct core_alert a = as_mail(alert_of(m, org_id, org, &b, ref, c), false);
        core_budget_mail(m, org_id, org, c, &a);
        await_mail(&b, c);
    }
}

void core_threshold_refused(struct core_machine *m, struct core_command *x,
                            const struct core_counter_ref *ref, struct core_counter *c)
{
    struct core_budget b;
    if (!budget_of(m, &x->org_id, x->org, ref, c, &b))
        return;
    if (may_mail(m, &x->org_id, &b, ref) && !x->org->refusal_mail)
        mail_refusal(m, x, &b, ref, c);
    struct core_counter noted = *c;
    const unsigned due = note(&b, &noted, true);
    if (due == 0 || core_trial_ends(x))
        return;
    *c = noted;
    if (may_mail(m, &x->org_id, &b, ref))
        await_mail(&b, c);
    if (is_watched(&b, c))
        c->alert_at = 1;
    core_touch(m, c);
    write_alert(m, &x->org_id, x->org, &b, ref, c, due, NULL);
}
