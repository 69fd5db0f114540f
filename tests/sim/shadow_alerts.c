/* SPDX-License-Identifier: Apache-2.0
 * The shadow's alerts: which percentages of a budget were told, one by one.
 */
#include "shadow.h"
#include "shadow_leads.h"

#include "ledger/core/account.h"
#include "ledger/core/alert.h"
#include "proto/rules/alert.h"

#include <stdio.h>
#include <stdlib.h>

static unsigned percent_of(int64_t spent, int64_t whole)
{
    __int128 percent = whole ? (__int128)spent * 100 / whole : spent ? 100 : 0;
    return percent > 100 ? 100 : (unsigned)percent;
}

static int64_t raised(int64_t limit, const struct shadow_counter *c)
{
    return limit > INT64_MAX - c->raised ? INT64_MAX : limit + c->raised;
}

static struct shadow_thresholds thresholds(const struct shadow_budget *b,
                                           const struct shadow_counter *c)
{
    const int64_t soft = b->soft ? raised(b->soft, c) : 0;
    struct shadow_thresholds t = {.whole = b->limit == PROTO_NO_LIMIT ? soft : raised(b->limit, c)};
    for (unsigned i = 0; i < b->alerts; i++)
        t.at[t.n++] = b->alert_at[i];
    if (soft)
        t.at[t.n++] = percent_of(soft, t.whole) ? percent_of(soft, t.whole) : 1;
    return t;
}

/* The highest threshold at or below the level that was not told; 0: none. */
static unsigned untold(const struct shadow_thresholds *t, const bool told[101], unsigned level)
{
    unsigned highest = 0;
    for (unsigned i = 0; i < t->n; i++)
        if (t->at[i] <= level && t->at[i] > highest && !told[t->at[i]])
            highest = t->at[i];
    return highest;
}

/* Below level 21, all alerts of an org have one limit. */
static bool org_admits(struct shadow *s, const struct shadow_alert *a)
{
    struct shadow_org *o = &s->org[a->org];
    const int64_t today = shadow_now(s) / DAY;
    const bool is_extra = shadow_level(s) >= 14 &&
                          (a->kind == PROTO_ALERT_trouble || a->kind == PROTO_ALERT_trouble_ended);
    if (o->alerts_day != today)
        o->alerts_today = o->extra_alerts_today = 0;
    o->alerts_day = today;
    if (is_extra ? o->alerts_today + o->extra_alerts_today >= 2000 : o->alerts_today == 1000)
        return false;
    if (is_extra)
        o->extra_alerts_today++;
    else
        o->alerts_today++;
    return true;
}

bool shadow_alert_write(struct shadow *s, const struct shadow_alert *a, uint32_t only)
{
    struct shadow_org *o = &s->org[a->org];
    if (shadow_level(s) >= 21 ? !shadow_share_admits(s, a) : !org_admits(s, a))
        return false;
    if (s->alerts == SHADOW_ALERTS)
        abort();
    o->alerts++;
    s->alert[s->alerts++] = *a;
    s->first_changes |= s->ordinal == 0;
    const struct shadow_item to_member = {
        .org = a->org, .fresh = s->alerts, .owner = shadow_budget_person(s, a), .for_member = true};
    const bool is_mail = a->kind == PROTO_ALERT_own_budget || a->kind == PROTO_ALERT_refusal;
    if (a->kind == PROTO_ALERT_raised || (is_mail && to_member.owner && o->people.budget_mails)) {
        shadow_item_add(s, to_member);
        shadow_seen.key_owner_told += a->scope == PROTO_SCOPE_key;
    } else if (!is_mail) {
        shadow_send(s, s->alerts - 1, only);
    }
    shadow_mail_leads(s, a);
    return true;
}

void shadow_alert_owners(struct shadow *s, const struct shadow_alert *a)
{
    const struct shadow_org *o = &s->org[a->org];
    unsigned told = 0;
    const bool for_admins = a->kind == PROTO_ALERT_maker_left;
    if (o->deleted || !shadow_alert_write(s, a, 0))
        return;
    for (uint32_t i = 1; i <= o->people.users; i++)
        if (shadow_rank(shadow_role(o, i)) >= (for_admins ? 3 : 4) && told++ < 16)
            shadow_item_add(
                s, (struct shadow_item){
                       .org = a->org, .fresh = s->alerts, .owner = i, .for_admins = for_admins});
    shadow_seen.owner_mailed += told;
}

static struct shadow_name whose(const struct shadow *s, const struct shadow_counter *c)
{
    const struct shadow_org *o = &s->org[c->org];
    const struct shadow_budget *b = &o->budget[c->budget];
    if (b->scope == PROTO_SCOPE_team)
        return o->team[b->subject];
    if (b->scope == PROTO_SCOPE_key)
        return shadow_name_of(proto_str_of(shadow_budget_name(o, b, &c->instance)));
    if (strcmp(c->instance.s, SHADOW_SHARED) == 0 || b->scope == PROTO_SCOPE_member ||
        shadow_name_is_forgotten(s, c))
        return (struct shadow_name){{0}};
    return c->instance.s[0] ? c->instance : b->selector;
}

/* NULL: the counter counts for no budget any more, or for a window that is over. */
static const struct shadow_budget *budget_of(const struct shadow *s, const struct shadow_counter *c,
                                             int64_t *end_us)
{
    const struct shadow_org *o = &s->org[c->org];
    const struct shadow_budget *b = &o->budget[c->budget];
    int64_t start_us;
    shadow_window(o, b->window, shadow_now(s), &start_us, end_us);
    if (c->instance.s[0] == *SHADOW_POOL)
        return NULL;
    if (b->generation == c->generation &&
        shadow_is_replaced(s, o, b, shadow_subject(b, &c->instance)))
        return NULL;
    return b->live && b->generation == c->generation && c->start_us == start_us ? b : NULL;
}

bool shadow_alert_of(const struct shadow *s, unsigned org, const struct shadow_line *l,
                     struct shadow_alert *a)
{
    if (!l->budget)
        return false;
    const struct shadow_counter unused = {.org = org,
                                          .budget = l->number,
                                          .generation = l->budget->generation,
                                          .instance = l->instance,
                                          .start_us = l->start_us};
    const struct shadow_counter *c = l->counter ? l->counter : &unused;
    int64_t end_us;
    const struct shadow_budget *b = budget_of(s, c, &end_us);
    if (!b)
        return false;
    *a = (struct shadow_alert){.org = org,
                               .scope = b->scope,
                               .window = b->window,
                               .budget = c->budget,
                               .subject = shadow_subject(b, &c->instance),
                               .name = whose(s, c),
                               .reset_us = end_us == INT64_MAX ? 0 : end_us,
                               .spent = c->spent,
                               .limit = thresholds(b, c).whole};
    a->percent = percent_of(a->spent, a->limit);
    if (!l->counter && shadow_wild(b) && !shadow_is_of_spenders(b) &&
        strcmp(l->instance.s, SHADOW_SHARED) != 0)
        a->name = l->instance;
    return true;
}

static bool has_mails(const struct shadow *s, const struct shadow_counter *c,
                      const struct shadow_budget *b)
{
    const struct shadow_org *o = &s->org[c->org];
    const uint32_t key = shadow_subject(b, &c->instance);
    if (b->scope == PROTO_SCOPE_key)
        return shadow_level(s) >= 19 && key <= o->keys && o->key[key].user &&
               !shadow_is_run_budget(o, b);
    return b->scope == PROTO_SCOPE_member;
}

static void look(struct shadow *s, struct shadow_counter *c, bool refused)
{
    int64_t end_us;
    const struct shadow_budget *b = budget_of(s, c, &end_us);
    c->watched = b && b->forecast_alert && !c->foretold;
    c->current = b != NULL;
    c->awaits_mail = false;
    if (!b) {
        c->known = (struct shadow_thresholds){0};
        return;
    }
    const struct shadow_thresholds t = thresholds(b, c);
    unsigned level = percent_of(c->spent, t.whole);
    for (unsigned i = level + 6; i <= 100 && !(c->refused && level >= 85); i++)
        c->told[i] = false;
    c->refused = (c->refused && level >= 85) || (refused && level >= 90 && level < 100);
    const unsigned reached = untold(&t, c->told, c->refused ? 100 : level);
    c->known = t;
    c->awaits_mail = has_mails(s, c, b) && shadow_level(s) >= 11 && level < 80;
    if (!reached && !c->watched)
        return;
    struct shadow_alert a = {.org = c->org,
                             .kind = PROTO_ALERT_budget,
                             .scope = b->scope,
                             .window = b->window,
                             .percent = c->refused ? 100 : reached,
                             .budget = c->budget,
                             .subject = shadow_subject(b, &c->instance),
                             .name = whose(s, c),
                             .reset_us = end_us == INT64_MAX ? 0 : end_us,
                             .spent = c->spent,
                             .limit = t.whole,
                             .refused = c->refused};
    for (unsigned i = 0; i <= a.percent && reached; i++)
        c->told[i] = true;
    if (reached)
        (void)shadow_alert_write(s, &a, 0);
    if (refused || !c->watched || !shadow_at_risk(s, b, &a))
        return;
    shadow_seen.forecast_told++;
    c->foretold = true;
    c->watched = false;
    a.kind = PROTO_ALERT_forecast;
    a.percent = level;
    (void)shadow_alert_write(s, &a, 0);
}

static void mail_member(struct shadow *s, struct shadow_counter *c, bool refused)
{
    int64_t end_us;
    const struct shadow_org *o = &s->org[c->org];
    const struct shadow_budget *b = budget_of(s, c, &end_us);
    if (!b || !has_mails(s, c, b))
        return;
    const int64_t whole = thresholds(b, c).whole;
    const struct shadow_alert a = {.org = c->org,
                                   .kind = PROTO_ALERT_own_budget,
                                   .scope = b->scope,
                                   .window = b->window,
                                   .percent = percent_of(c->spent, whole),
                                   .budget = c->budget,
                                   .subject = shadow_subject(b, &c->instance),
                                   .name = whose(s, c),
                                   .reset_us = end_us == INT64_MAX ? 0 : end_us,
                                   .spent = c->spent,
                                   .limit = whole,
                                   .refused = refused};
    const unsigned step = (a.percent >= 80 ? 2U : 0U) + refused;
    if (!refused && c->mailed >= 2 && a.percent < 75)
        c->mailed = 0;
    const bool has_lead = b->scope == PROTO_SCOPE_member && shadow_has_lead(o, a.subject);
    if (step <= c->mailed || (!o->people.budget_mails && !has_lead) ||
        ((refused || shadow_level(s) < 21) && shadow_mails_are_full(s, c->org, b->scope)))
        return;
    c->mailed = step;
    (void)shadow_alert_write(s, &a, 0);
    shadow_seen.member_warned += !refused;
    shadow_seen.member_told_of_refusal += refused;
}

void shadow_look(struct shadow *s, struct shadow_counter *c)
{
    look(s, c, false);
    mail_member(s, c, false);
}

void shadow_look_again(struct shadow *s, struct shadow_counter *c)
{
    const unsigned level = percent_of(c->spent, c->known.whole);
    if (c->spent > 0 &&
        (c->watched || (c->awaits_mail && level >= 80) || untold(&c->known, c->told, level)))
        shadow_look(s, c);
}

void shadow_look_admitted(struct shadow *s, struct shadow_counter *c)
{
    if (!c->current) {
        shadow_look(s, c);
        return;
    }
    shadow_look_again(s, c);
    const bool awaits_mail = c->awaits_mail;
    /* A counter that a change of the time has emptied waits for its next spending. */
    if (c->spent > 0 || c->known.whole > 0)
        look(s, c, false);
    c->awaits_mail = awaits_mail;
}

void shadow_look_refused(struct shadow *s, unsigned org, const struct shadow_line *line, unsigned n,
                         const struct proto_result *r)
{
    for (unsigned i = 0; i < n && r->shape == PROTO_SHAPE_refused; i++) {
        struct shadow_counter *c = line[i].counter;
        if (line[i].number != r->body.refused.budget)
            continue;
        if (line[i].of_others != r->body.refused.of_others ||
            (line[i].of_others && r->body.refused.shared != (*line[i].named == *SHADOW_SHARED)) ||
            (line[i].of_others && !r->body.refused.shared &&
             !proto_str_eq(proto_str_of(line[i].named), r->body.refused.instance)))
            continue; /* another model's counter in the same budget */
        if (r->code != PROTO_BUDGET_IN_FLIGHT)
            shadow_mail_refusal(s, org, &line[i]);
        if (!c)
            continue;
        if (r->code != PROTO_BUDGET_IN_FLIGHT && !s->org[org].refusal_mail)
            mail_member(s, c, true);
        const struct shadow_counter before = *c;
        const unsigned alerts = s->alerts;
        look(s, c, true);
        if (s->alerts == alerts) /* a refusal without an alert changes nothing */
            *c = before;
    }
}

void shadow_look_at_balance(struct shadow *s, unsigned org)
{
    struct shadow_org *o = &s->org[org];
    const int64_t balance = shadow_means(o) + o->account[CORE_HELD];
    if (o->poor)
        o->poor = balance < (__int128)o->low_balance + o->low_balance / 10;
    else if (balance < o->low_balance) {
        o->poor = true;
        (void)shadow_alert_write(s,
                                 &(struct shadow_alert){.org = org,
                                                        .kind = PROTO_ALERT_low_balance,
                                                        .spent = balance,
                                                        .limit = o->low_balance},
                                 0);
    }
    shadow_debt_note(s, o);
    shadow_topup_look(s, org);
}

/* ---- the comparison ---- */
static bool same(const struct shadow_alert *a, const struct core_alert *v)
{
    return a->kind == v->kind && a->scope == v->scope && a->window == v->window &&
           a->percent == v->percent && a->budget == v->budget && a->subject == v->subject &&
           shadow_name_is(&a->name, core_str(v->name, v->name_n)) && a->reset_us == v->reset_us &&
           a->spent == v->spent && a->limit == v->limit && a->refused == v->refused &&
           a->forecast == v->forecast && a->runs_out_us == v->runs_out_us;
}

/* One step may reach thresholds of several budgets; their alerts are written in any order. */
const char *shadow_alerts_differ(struct shadow *s, struct core_machine *m)
{
    static char text[200];
    uint32_t next[SHADOW_ORGS];
    bool found[SHADOW_ALERTS] = {false};
    for (unsigned org = 0; org < SHADOW_ORGS; org++) {
        const struct proto_uuid id = shadow_org_id(org);
        const struct core_org *o = s->org[org].there ? core_org_get(m, &id) : NULL;
        next[org] = s->org[org].alerts;
        if (o && o->alerts != next[org]) {
            snprintf(text, sizeof text, "org %u has %u alerts, the shadow has %u", org,
                     (unsigned)o->alerts, (unsigned)next[org]);
            return text;
        }
    }
    for (unsigned i = 0; i < s->alerts; i++) {
        const unsigned org = s->alert[i].org;
        const struct proto_uuid id = shadow_org_id(org);
        const uint32_t number = next[org]--;
        const struct core_alert *v = core_alert_get(m, &id, number);
        unsigned k = s->alerts; /* both from the last one on, so that equal ones keep their order */
        while (k > 0 &&
               (found[k - 1] || !v || s->alert[k - 1].org != org || !same(&s->alert[k - 1], v)))
            k--;
        if (k == 0) {
            snprintf(text, sizeof text,
                     "org %u: the shadow has no such alert: kind %u, budget %u, %u %%, spent %lld "
                     "of %lld",
                     org, v ? v->kind : 0U, v ? (unsigned)v->budget : 0,
                     v ? (unsigned)v->percent : 0, v ? (long long)v->spent : 0,
                     v ? (long long)v->limit : 0);
            return text;
        }
        found[k - 1] = true;
        s->alert[k - 1].number = number;
    }
    return NULL;
}
