/* SPDX-License-Identifier: Apache-2.0
 * The shadow's defaults, its budgets of members, of keys and for some models, and what a reserve's
 * answer says is left. Patterns are matched by the C library.
 */
#include "shadow.h"
#include "shadow_added.h"
#include "shadow_leads.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>

static bool matches(const char *pattern, struct proto_str model)
{
    const struct shadow_name name = shadow_name_of(model);
    for (const char *p = name.s; p && *p; p = strchr(p, '/') ? strchr(p, '/') + 1 : NULL)
        if (fnmatch(pattern, p, 0) == 0)
            return true;
    return false;
}

bool shadow_counts_model(const struct shadow *s, const struct shadow_budget *b,
                         const struct proto_candidate *model)
{
    const struct proto_str names[] = {model->model, model->alias, model->price};
    for (unsigned i = 0; i < b->models.n; i++)
        for (unsigned k = 0; k < 3; k++)
            if (matches(b->models.pattern[i], names[k]) ||
                matches(b->models.pattern[i], shadow_unrouted(s, names[k])) ||
                matches(b->models.pattern[i], shadow_undated(s, names[k])))
                return true;
    return b->models.n == 0;
}

static bool is_default(const struct shadow_budget *b)
{
    return b->live && shadow_is_of_spenders(b) && !b->subject;
}

static uint32_t spenders(const struct shadow_org *o, const struct shadow_budget *b)
{
    return b->scope == PROTO_SCOPE_key ? o->keys : o->people.users;
}

static uint32_t team_of(const struct shadow_org *o, const struct shadow_budget *b, uint32_t spender)
{
    if (spender > spenders(o, b))
        return 0;
    return b->scope == PROTO_SCOPE_key ? o->key[spender].team : o->people.user[spender].team;
}

static bool are_alike(const struct shadow_budget *a, const struct shadow_budget *b)
{
    return (a->mode == PROTO_MODE_alert_only) == (b->mode == PROTO_MODE_alert_only) &&
           memcmp(&a->models, &b->models, sizeof b->models) == 0;
}

/* One member or name comes before a team's, and these before all. */
static unsigned precedence(const struct shadow_budget *b)
{
    return shadow_wild(b) ? b->team != 0 : 2;
}

static bool is_added(const struct shadow_budget *own, const struct shadow_budget *b)
{
    const bool is_shorter = own->window != PROTO_WINDOW_absolute &&
                            (b->window == PROTO_WINDOW_absolute || own->window < b->window);
    const bool stays = own->stays_added >> b->window & 1;
    return (own->may_add || own->scope == PROTO_SCOPE_key) && is_shorter &&
           (stays || own->limit < b->limit);
}

static bool replaces(const struct shadow_budget *own, const struct shadow_budget *b)
{
    if (!own->live || own->scope != b->scope || precedence(own) <= precedence(b) ||
        !are_alike(own, b))
        return false;
    shadow_seen.cap_added_to_default += is_added(own, b);
    return !is_added(own, b);
}

bool shadow_gives_way(const struct shadow_budget *b, const struct shadow_budget *own)
{
    return b->replaceable && replaces(own, b);
}

static bool is_for(const struct shadow_org *o, const struct shadow_budget *b, uint32_t user)
{
    if (b->subject)
        return b->subject == user;
    return !b->team || b->team == team_of(o, b, user);
}

bool shadow_counts_member(const struct shadow_org *o, const struct shadow_budget *b, uint32_t user)
{
    for (uint32_t i = 1; i <= o->budgets && is_default(b); i++)
        if (replaces(&o->budget[i], b) && is_for(o, &o->budget[i], user))
            return false;
    return user && (is_default(b) || b->subject) && is_for(o, b, user);
}

void shadow_keep_added(struct shadow_org *o, const struct shadow_budget *b,
                       const struct shadow_budget *edited)
{
    if (!is_default(b) && !b->replaceable)
        return;
    for (struct shadow_budget *own = o->budget + 1; own <= o->budget + o->budgets; own++) {
        const bool refines = own->live && !own->freed && own->scope == b->scope &&
                             precedence(own) > precedence(b) && are_alike(own, b);
        if (refines && is_added(own, b) && own->limit >= edited->limit &&
            (!own->subject || shadow_counts_member(o, b, own->subject)))
            own->stays_added |= 1U << edited->window;
    }
}

bool shadow_is_replaced(const struct shadow *s, const struct shadow_org *o,
                        const struct shadow_budget *b, uint32_t user)
{
    return shadow_level(s) >= 10 && user && is_default(b) && !shadow_counts_member(o, b, user);
}

void shadow_mark_replaced(const struct shadow *s, struct shadow_line *line, unsigned n)
{
    for (struct shadow_line *l = line; l < line + n && shadow_level(s) >= 10; l++)
        for (const struct shadow_line *own = line; own < line + n; own++)
            if (l->budget && own->budget && !own->of_others &&
                (is_default(l->budget) || l->budget->replaceable))
                l->replaced |= replaces(own->budget, l->budget);
}

uint32_t shadow_member_named(struct proto_str name)
{
    const struct shadow_name text = shadow_name_of(name);
    return strspn(text.s, "0123456789") == name.n ? (uint32_t)strtoul(text.s, NULL, 10) : 0;
}

/* The budget `to` goes on with what the user has spent under `from`, if that is more. */
static bool carry(struct shadow *s, unsigned org, uint32_t user, uint32_t from, uint32_t to)
{
    const struct shadow_budget *b = s->org[org].budget;
    char name[16];
    (void)snprintf(name, sizeof name, "%u", (unsigned)user);
    if (b[from].window != b[to].window || !are_alike(&b[from], &b[to]))
        return false;
    const struct shadow_line old = shadow_line(s, org, from, proto_str_of(name));
    const struct shadow_line l = shadow_line(s, org, to, proto_str_of(name));
    if (shadow_spent(&old) <= shadow_spent(&l))
        return false;
    struct shadow_counter *c = l.counter ? l.counter : shadow_counter_make(s, org, &l);
    c->used_us = shadow_on_clock(s, l.end_us);
    c->spent = shadow_spent(&old) - l.ahead;
    c->current = false;
    shadow_seen.team_default_carried += b[to].team != 0;
    shadow_seen.key_spending_carried += b[to].scope == PROTO_SCOPE_key;
    return true;
}

/* Carries between a budget and the defaults of a team, or of the org for team 0. */
static void carry_defaults(struct shadow *s, unsigned org, uint32_t user, uint32_t team,
                           uint32_t number, bool to_it)
{
    struct shadow_budget *b = s->org[org].budget;
    for (uint32_t i = 1; i <= s->org[org].budgets; i++) {
        if (!is_default(&b[i]) || b[i].scope != b[number].scope || b[i].team != team)
            continue;
        if (!to_it)
            (void)carry(s, org, user, number, i);
        else if (carry(s, org, user, i, number))
            b[number].since_us = shadow_least(b[number].since_us, b[i].since_us);
    }
}

void shadow_carry(struct shadow *s, unsigned org, uint32_t own, bool to_own)
{
    const struct shadow_org *o = &s->org[org];
    const struct shadow_budget *b = &o->budget[own];
    if (!b->live || !shadow_is_of_spenders(b))
        return;
    for (uint32_t spender = 1; b->team && to_own && spender <= spenders(o, b); spender++)
        if (team_of(o, b, spender) == b->team &&
            !(b->scope == PROTO_SCOPE_key && o->key[spender].revoked))
            carry_defaults(s, org, spender, 0, own, true);
    if (!b->subject)
        return;
    carry_defaults(s, org, b->subject, 0, own, to_own);
    if (team_of(o, b, b->subject))
        carry_defaults(s, org, b->subject, team_of(o, b, b->subject), own, to_own);
}

bool shadow_has_carried(const struct shadow *s, const struct shadow_budget *was,
                        const struct shadow_budget *b)
{
    return shadow_level(s) >= 21 && b->team && are_alike(was, b);
}

void shadow_carry_to_team(struct shadow *s, unsigned org, unsigned scope, uint32_t spender,
                          uint32_t former, uint32_t team)
{
    const struct shadow_org *o = &s->org[org];
    for (uint32_t i = 1; team && team != former && i <= o->budgets; i++) {
        if (!is_default(&o->budget[i]) || o->budget[i].scope != scope || o->budget[i].team != team)
            continue;
        carry_defaults(s, org, spender, 0, i, true);
        if (former)
            carry_defaults(s, org, spender, former, i, true);
    }
}

void shadow_change_team(struct shadow *s, unsigned org, uint32_t user, uint32_t team)
{
    struct shadow_org *o = &s->org[org];
    const uint32_t former = o->people.user[user].team;
    if (team != former)
        shadow_lead_raises_end(s, org, user);
    o->people.user[user].team = team;
    if (team != former)
        o->people.user[user].lead = false;
    if (team != former && shadow_level(s) >= 18)
        shadow_move_keys(s, org, user, team, false);
    shadow_carry_to_team(s, org, PROTO_SCOPE_member, user, former, team);
}

void shadow_left(const struct shadow_line *line, unsigned n, struct proto_reserved *r)
{
    const struct shadow_line *least = NULL;
    for (const struct shadow_line *l = line; l < line + n; l++) {
        const struct shadow_budget *b = l->budget;
        if ((b->scope == PROTO_SCOPE_key || b->scope == PROTO_SCOPE_member) &&
            b->mode != PROTO_MODE_alert_only && b->limit != PROTO_NO_LIMIT && !l->replaced &&
            shadow_tighter(l, least))
            least = l;
    }
    if (!least)
        return;
    r->budget = least->number;
    r->limit = shadow_capped((__int128)least->budget->limit +
                             (least->counter ? least->counter->raised : 0));
    struct shadow_line whole = *least;
    whole.of_others = false;
    r->left = shadow_room(&whole, 1);
    r->reset_us = least->end_us == INT64_MAX ? 0 : least->end_us;
}
