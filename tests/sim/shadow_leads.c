/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/shadow_leads.h"

#include "proto/rules/alert.h"

static uint32_t team_of(const struct shadow_org *o, uint32_t user)
{
    return shadow_role(o, user) ? o->people.user[user].team : 0;
}

static bool leads(const struct shadow_org *o, uint32_t user, uint32_t team)
{
    return team != 0 && shadow_leads(o, user) == team;
}

bool shadow_has_lead(const struct shadow_org *o, uint32_t member)
{
    return shadow_team_has_lead(o, team_of(o, member));
}

/* ---- blocks ---- */

bool shadow_lead_may_set_key(const struct shadow_org *o, uint32_t lead,
                             const struct proto_key_set *v)
{
    if (v->key == 0 || v->key > o->keys ||
        (v->given & ~1u) != 1u << offsetof(struct proto_key_set_nth, blocked))
        return false;
    const struct shadow_key *k = &o->key[v->key];
    return leads(o, lead, k->team) && (v->blocked || !k->blocked || k->lead_may_lift);
}

/* ---- raises ---- */

static bool caps_team(const struct shadow_budget *b, uint32_t team)
{
    return b->live && b->scope == PROTO_SCOPE_team && b->subject == team && b->models.n == 0 &&
           b->mode != PROTO_MODE_alert_only && b->limit != PROTO_NO_LIMIT;
}

static unsigned cover_code(const struct shadow_org *o, uint32_t team, const struct shadow_budget *b)
{
    if (b->models.n > 0 || b->window == PROTO_WINDOW_absolute)
        return PROTO_BUDGET_FIXED;
    for (const struct shadow_budget *t = o->budget + 1; t <= o->budget + o->budgets; t++)
        if (caps_team(t, team) && (t->window == PROTO_WINDOW_absolute || t->window >= b->window))
            return PROTO_OK;
    return PROTO_TEAM_UNCAPPED;
}

unsigned shadow_lead_raise_code(const struct shadow_org *o, uint32_t team,
                                const struct shadow_budget *b, uint32_t user)
{
    if (b->scope != PROTO_SCOPE_member || team_of(o, user) != team ||
        !shadow_counts_member(o, b, user))
        return PROTO_NOT_OWN_TEAM;
    return cover_code(o, team, b);
}

bool shadow_lead_may_raise(const struct shadow_org *o, const struct shadow_budget *b, uint32_t user)
{
    return shadow_has_lead(o, user) &&
           shadow_lead_raise_code(o, team_of(o, user), b, user) == PROTO_OK;
}

/* Returns the member whom a lead has raised in this counter, or 0 if no such raise is in force. */
static uint32_t raised_member(const struct shadow *s, unsigned org, const struct shadow_counter *c)
{
    if (c->org != org || c->raised == c->raised_by_admin)
        return 0;
    const struct shadow_org *o = &s->org[org];
    const struct shadow_budget *b = &o->budget[c->budget];
    const uint32_t user = shadow_subject(b, &c->instance);
    int64_t start_us, end_us;
    shadow_window(o, b->window, shadow_now(s), &start_us, &end_us);
    if (!b->live || b->generation != c->generation || c->start_us != start_us)
        return 0;
    return !b->team || b->team == team_of(o, user) ? user : 0;
}

static void end_raise(struct shadow_counter *c)
{
    c->raised = c->raised_by_admin;
    c->current = false;
}

void shadow_lead_raises_end(struct shadow *s, unsigned org, uint32_t user)
{
    for (struct shadow_counter *c = s->counter; c < s->counter + s->counters; c++) {
        if (raised_member(s, org, c) == user && team_of(&s->org[org], user)) {
            end_raise(c);
            shadow_seen.lead_raise_ends_with_team++;
        }
    }
}

static bool concerns(const struct shadow_budget *was, const struct shadow_budget *is, uint32_t user,
                     uint32_t team)
{
    const bool differs = was->window != is->window || !was->models.n != !is->models.n;
    if (was->scope == PROTO_SCOPE_team)
        return was->subject == team && (differs || !caps_team(is, team));
    return was->scope == PROTO_SCOPE_member && differs && (!was->subject || was->subject == user) &&
           (!was->team || was->team == team);
}

void shadow_lead_raises_review(struct shadow *s, unsigned org, const struct shadow_budget *was,
                               const struct shadow_budget *is)
{
    const struct shadow_org *o = &s->org[org];
    for (struct shadow_counter *c = s->counter; c < s->counter + s->counters; c++) {
        const uint32_t user = raised_member(s, org, c), team = team_of(o, user);
        if (team && concerns(was, is, user, team) &&
            cover_code(o, team, &o->budget[c->budget]) != PROTO_OK) {
            end_raise(c);
            shadow_seen.lead_raise_loses_cover++;
        }
    }
}

/* ---- mails ---- */

uint32_t shadow_budget_person(const struct shadow *s, const struct shadow_alert *a)
{
    if (a->scope == PROTO_SCOPE_member)
        return a->subject;
    if (a->scope == PROTO_SCOPE_key && shadow_level(s) >= 19)
        return s->org[a->org].key[a->subject].user;
    return 0;
}

bool shadow_is_run_budget(const struct shadow_org *o, const struct shadow_budget *b)
{
    return b->scope == PROTO_SCOPE_key && b->window == PROTO_WINDOW_absolute &&
           strcmp(o->key[b->subject].label.s, "run-7f3a91c2e05b") == 0;
}

bool shadow_lead_gets(const struct shadow_org *o, const struct shadow_item *item)
{
    const struct shadow_key *key = &o->key[item->about_key];
    if (item->about_key)
        return !key->user && leads(o, item->owner, key->team);
    return leads(o, item->owner, item->about_team) ||
           leads(o, item->owner, team_of(o, item->about_member));
}

struct shadow_item shadow_item_about(const struct shadow_alert *a)
{
    struct shadow_item item = {.org = a->org};
    item.of_refusal =
        a->refused && (a->kind == PROTO_ALERT_own_budget || a->kind == PROTO_ALERT_refusal);
    item.for_key_owner =
        a->scope == PROTO_SCOPE_key && (item.of_refusal || a->kind == PROTO_ALERT_own_budget);
    if (a->kind == PROTO_ALERT_own_budget && a->scope == PROTO_SCOPE_member)
        item.about_member = a->subject;
    else if (a->budget && a->scope == PROTO_SCOPE_team)
        item.about_team = a->subject;
    else if (a->budget && a->scope == PROTO_SCOPE_key)
        item.about_key = a->subject;
    return item;
}

void shadow_mail_leads(struct shadow *s, const struct shadow_alert *a)
{
    const struct shadow_org *o = &s->org[a->org];
    if (o->refusal_mail && a->kind == PROTO_ALERT_budget && a->refused)
        return;
    struct shadow_item item = shadow_item_about(a);
    item.fresh = s->alerts;
    unsigned told = 0;
    for (item.owner = 1; item.owner <= o->people.users && told < 16; item.owner++) {
        item.for_member = item.owner == item.about_member;
        if (shadow_lead_gets(o, &item) && !(item.for_member && o->people.budget_mails)) {
            shadow_item_add(s, item);
            told++;
        }
    }
    if (!item.about_member)
        shadow_seen.lead_told_of_team += told;
    else
        shadow_seen.lead_told_of_member += told;
}
