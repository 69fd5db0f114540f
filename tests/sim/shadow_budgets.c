/* SPDX-License-Identifier: Apache-2.0
 * The shadow's commands that write budgets. shadow_rules.c applies them to calls.
 */
#include "shadow.h"
#include "shadow_added.h"
#include "shadow_leads.h"

#include "proto/message/recount.h"

#include <stdlib.h>

static unsigned rank_of(unsigned window)
{
    return window == PROTO_WINDOW_absolute ? 99 : window;
}

static bool parent_of(const struct shadow_org *o, const struct shadow_budget *p,
                      const struct shadow_budget *c)
{
    if (p->mode == PROTO_MODE_alert_only || p->limit == PROTO_NO_LIMIT || p->models.n > 0 ||
        c->limit == PROTO_NO_LIMIT || rank_of(p->window) < rank_of(c->window))
        return false;
    if (p->scope == PROTO_SCOPE_org)
        return c->scope != PROTO_SCOPE_org;
    return p->scope == PROTO_SCOPE_team && c->scope == PROTO_SCOPE_key &&
           o->key[c->subject].team == p->subject;
}

static bool same_thing(const struct shadow_budget *a, const struct shadow_budget *b)
{
    return a->scope == b->scope && a->subject == b->subject && a->team == b->team &&
           strcmp(a->selector.s, b->selector.s) == 0;
}

static unsigned in_the_way(const struct shadow_org *o, uint32_t number,
                           const struct shadow_budget *b, bool narrowed)
{
    for (uint32_t i = 1; i <= o->budgets; i++) {
        const struct shadow_budget *p = &o->budget[i];
        if (i == number || !p->live)
            continue;
        if ((p->limit < b->limit && parent_of(o, p, b)) ||
            (narrowed && !p->freed && p->limit > b->limit && parent_of(o, b, p)))
            return i;
    }
    return 0;
}

static unsigned put_refused(const struct shadow_org *o, uint32_t number,
                            const struct shadow_budget *b, bool same)
{
    unsigned siblings = 0;
    if (b->scope == PROTO_SCOPE_team && (b->subject == 0 || b->subject > o->teams))
        return PROTO_TEAM_UNKNOWN;
    if (b->scope == PROTO_SCOPE_key && b->subject > o->keys)
        return PROTO_KEY_UNKNOWN;
    for (uint32_t i = 1; i <= o->budgets; i++)
        siblings += i != number && o->budget[i].live && same_thing(&o->budget[i], b);
    return !same && siblings >= 8 ? PROTO_QUOTA_EXCEEDED : PROTO_OK;
}

/* The models that budgets downgrade to, each once; with `b` in the place of the budget `number`. */
static unsigned downgrades(const struct shadow_org *o, uint32_t number,
                           const struct shadow_budget *b, const struct shadow_name *name[])
{
    unsigned n = 0;
    for (uint32_t i = 1; i <= o->budgets || i == number; i++) {
        const struct shadow_budget *at = i == number ? b : &o->budget[i];
        unsigned k = 0;
        while (k < n && strcmp(name[k]->s, at->downgrade.s) != 0)
            k++;
        if (at->live && !at->freed && at->downgrade.s[0] && k == n)
            name[n++] = &at->downgrade;
    }
    return n;
}

/* How many names there are then. *changed: they are others than now. */
static unsigned change_names(const struct shadow_org *o, uint32_t number,
                             const struct shadow_budget *b, bool *changed)
{
    const struct shadow_name *before[SHADOW_BUDGETS], *after[SHADOW_BUDGETS];
    unsigned n = downgrades(o, 0, NULL, before), m = downgrades(o, number, b, after), same = 0;
    for (unsigned i = 0; i < n; i++)
        for (unsigned k = 0; k < m; k++)
            same += strcmp(before[i]->s, after[k]->s) == 0;
    *changed = same != n || same != m;
    return m;
}

/* The budget's window is another one from now on: the counters of the present window are moved
 * into it, with all that they hold. Those of windows that are over must not be found in it. */
static void move_counters(struct shadow *s, unsigned org, uint32_t number)
{
    const struct shadow_budget *b = &s->org[org].budget[number];
    int64_t start_us, end_us;
    shadow_window(&s->org[org], b->window, shadow_now(s), &start_us, &end_us);
    for (unsigned i = 0; i < s->counters; i++) {
        struct shadow_counter *c = &s->counter[i];
        if (c->org != org || c->budget != number || c->generation != b->generation)
            continue;
        bool present = c->start_us != NEVER && c->end_us > shadow_now(s);
        c->start_us = present ? start_us : NEVER;
        c->end_us = present ? end_us : c->end_us;
    }
    shadow_streaks_move(s, org, number, (struct proto_span){start_us, end_us});
}

void shadow_calendar(struct shadow *s, unsigned org, const int64_t *start_us)
{
    struct shadow_org *o = &s->org[org];
    for (unsigned i = PROTO_WINDOW_daily; i <= PROTO_WINDOW_LAST; i++) {
        shadow_window(o, i, shadow_now(s), &o->kept[i].start_us, &o->kept[i].until_us);
        o->kept[i].start_us = start_us[i];
    }
    for (uint32_t i = 1; i <= s->org[org].budgets; i++)
        if (s->org[org].budget[i].live && s->org[org].budget[i].window >= PROTO_WINDOW_daily)
            move_counters(s, org, i);
}

/* A budget with one counter keeps it for all of a longer window. One with a counter for each name
 * forgets the names that are not seen for a month. */
static void remember(struct shadow *s, unsigned org, uint32_t number)
{
    const struct shadow_budget *b = &s->org[org].budget[number];
    for (unsigned i = 0; i < s->counters && !shadow_wild(b); i++) {
        struct shadow_counter *c = &s->counter[i];
        if (c->org == org && c->budget == number && c->generation == b->generation &&
            c->start_us != NEVER && !shadow_forgotten(s, c))
            c->used_us = shadow_on_clock(s, c->end_us);
    }
}

static bool is_free(const struct shadow *s, const struct shadow_org *o,
                    const struct shadow_budget *b)
{
    return shadow_level(s) >= 2 && b->scope == PROTO_SCOPE_key && b->subject <= o->keys &&
           o->key[b->subject].revoked;
}

void shadow_free_revoked(struct shadow *s, unsigned org)
{
    struct shadow_org *o = &s->org[org];
    const struct shadow_name *name[SHADOW_BUDGETS];
    const unsigned before = downgrades(o, 0, NULL, name);
    for (uint32_t i = 1; i <= o->budgets; i++)
        o->budget[i].freed = is_free(s, o, &o->budget[i]);
    o->rules_version += before - downgrades(o, 0, NULL, name);
}

static unsigned counted_refused(const struct shadow_budget *b, const struct proto_budget_put *c)
{
    struct proto_reader r = proto_reader_over(c->counted.p, c->counted.n);
    for (struct proto_counted v; r.p < r.end;) {
        struct proto_recount bounds = {0};
        if (!proto_counted_get(&r, &v) || shadow_wild(b) == (v.name.n == 0))
            return PROTO_MALFORMED;
        if (c->recount ? !proto_recount_get(&r, &bounds) : v.written_off != 0)
            return PROTO_MALFORMED;
        if (v.amount < 0 || v.written_off < 0 || bounds.explained < 0 || bounds.room < 0)
            return PROTO_AMOUNT_INVALID;
    }
    return PROTO_OK;
}

static void count(struct shadow *s, unsigned org, uint32_t number, const struct proto_budget_put *c)
{
    struct proto_reader r = proto_reader_over(c->counted.p, c->counted.n);
    struct shadow_budget *b = &s->org[org].budget[number];
    int64_t start_us, end_us;
    shadow_window(&s->org[org], b->window, shadow_now(s), &start_us, &end_us);
    if (c->counted.n == 0 || start_us > c->counted_since_us)
        return;
    b->since_us = shadow_least(b->since_us, s->org[org].created_us);
    if (shadow_level(s) >= 21 && b->moved_us)
        b->recounted_us = start_us > s->org[org].created_us ? start_us : s->org[org].created_us;
    for (struct proto_counted v; r.p < r.end && proto_counted_get(&r, &v);) {
        struct proto_recount bounds = {0};
        if (c->recount && !proto_recount_get(&r, &bounds))
            abort();
        const struct shadow_line l = shadow_line(s, org, number, v.name);
        const int64_t charged = shadow_capped(
            (__int128)l.ahead + (l.counter ? l.counter->spent - l.counter->written_off : 0));
        const bool adds = c->recount && c->counted_since_us > start_us;
        const bool sets = c->recount && !adds && l.counter && !l.ahead;
        if (adds)
            v.amount = shadow_capped((__int128)v.amount + charged);
        if (sets && charged > bounds.explained)
            v.amount = shadow_capped((__int128)v.amount +
                                     shadow_least(charged - bounds.explained, bounds.room));
        if ((charged >= v.amount && !sets) || strcmp(l.instance.s, SHADOW_SHARED) == 0)
            continue;
        struct shadow_counter *counter = l.counter ? l.counter : shadow_counter_make(s, org, &l);
        counter->used_us = shadow_on_clock(s, l.end_us);
        if (sets)
            counter->written_off = v.written_off;
        shadow_seen.recount_lowers += charged > v.amount;
        counter->spent = shadow_capped((__int128)counter->written_off + v.amount - l.ahead);
        shadow_name_use(s, counter, !l.counter);
        if (v.amount > charged)
            shadow_name_charge(s, counter);
        if (!shadow_wild(l.budget) || counter->open > 0)
            shadow_look(s, counter);
    }
}

static int by_text(const void *a, const void *b)
{
    return strcmp(a, b);
}

struct shadow_patterns shadow_patterns_of(uint32_t n, const struct proto_allowed *models)
{
    struct shadow_patterns p = {0};
    for (uint32_t i = 0; i < n; i++) {
        const struct shadow_name name = shadow_name_of(models[i].model);
        unsigned k = 0;
        while (k < p.n && strcmp(p.pattern[k], name.s) != 0)
            k++;
        memcpy(p.pattern[k], name.s, sizeof p.pattern[k]);
        p.n += k == p.n;
    }
    qsort(p.pattern, p.n, sizeof *p.pattern, by_text);
    return p;
}

#define GIVES(field) (c->given >> offsetof(struct proto_budget_put_nth, field) & 1)

/* These streams give no other fields, and scope, subject and selector only together. */
static struct shadow_budget merged(struct shadow_budget b, const struct shadow_budget *new,
                                   const struct proto_budget_put *c)
{
    b.generation = 1;
    b.window = GIVES(window) ? new->window : b.window;
    b.limit = GIVES(limit) ? new->limit : b.limit;
    b.status = GIVES(status) ? new->status : b.status;
    b.models = GIVES(models) ? new->models : b.models;
    b.forecast_alert = GIVES(forecast_alert) ? new->forecast_alert : b.forecast_alert;
    b.team = GIVES(team) ? new->team : b.team;
    b.replaceable = GIVES(replaceable) ? new->replaceable : b.replaceable;
    if (GIVES(scope)) {
        b.scope = new->scope;
        b.subject = new->subject;
        b.selector = new->selector;
    }
    return b;
}

/* For forecasts. old: NULL: the budget counts from zero. */
static void note_times(const struct shadow *s, unsigned org, const struct shadow_budget *old,
                       struct shadow_budget *b)
{
    const bool moved = old && old->window != b->window;
    b->since_us = old ? old->since_us : shadow_level(s) >= 6 ? shadow_now(s) : 0;
    b->moved_us = moved ? shadow_now(s) : old ? old->moved_us : 0;
    b->moved_start_us = old ? shadow_budget_start(s, org, old) : 0;
    b->recounted_us = old && !moved ? old->recounted_us : 0;
}

/* The budget keeps its subject, and is about to get the values of b. */
static void edit_raises(struct shadow *s, unsigned org, uint32_t number, struct shadow_budget *b)
{
    const struct shadow_budget *old = &s->org[org].budget[number];
    const bool only_soft = old->limit == PROTO_NO_LIMIT && b->limit == PROTO_NO_LIMIT;
    const int64_t from = only_soft ? old->soft : old->limit, to = only_soft ? b->soft : b->limit;
    if (to < from || old->window != b->window) {
        b->raises_ended++;
        for (struct shadow_counter *c = s->counter; c < s->counter + s->counters; c++) {
            if (c->org != org || c->budget != number)
                continue;
            shadow_seen.edit_ends_raise += c->raised > 0;
            c->raised = c->raised_by_admin = 0;
        }
        return;
    }
    if (shadow_wild(b))
        return;
    struct shadow_counter *c = shadow_line(s, org, number, proto_str_of("")).counter;
    if (!c)
        return;
    shadow_seen.edit_absorbs_raise += c->raised > 0 && to > from;
    c->raised -= shadow_least(c->raised, to - from);
    c->raised_by_admin -= shadow_least(c->raised_by_admin, to - from);
}

static bool takes_budgets(const struct shadow *s, unsigned org, uint32_t user)
{
    const struct shadow_org *o = &s->org[org];
    if (user == 0 || shadow_role(o, user))
        return true;
    return shadow_level(s) >= 12 && user <= o->people.users &&
           shadow_invite_state(s, org, shadow_invite_of(o, &o->people.user[user].person)) ==
               PROTO_INVITE_pending;
}

/* Clears `team` and `replaceable` if b cannot have them. Returns false if the command sets them. */
static bool fit_to_scope(const struct shadow *s, const struct shadow_budget *old,
                         const struct proto_budget_put *c, struct shadow_budget *b)
{
    const unsigned named = 1u << PROTO_SCOPE_customer | 1u << PROTO_SCOPE_user |
                           1u << PROTO_SCOPE_agent | 1u << PROTO_SCOPE_env |
                           1u << PROTO_SCOPE_session;
    const bool gives_team = c->budget && c->given ? GIVES(team) : c->team != 0;
    if (shadow_level(s) >= 20 && shadow_wild(b) && (named >> b->scope & 1)) {
        if (old && shadow_is_of_spenders(old) && !gives_team)
            b->team = 0;
        return true;
    }
    b->replaceable = false;
    if (shadow_is_of_spenders(b) && !b->subject) {
        if (old && shadow_is_of_spenders(old) && old->scope != b->scope && !gives_team)
            b->team = 0;
        return !c->replaceable;
    }
    b->team = 0;
    return !c->replaceable && !c->team;
}

static void put_for_subject(struct shadow *s, unsigned org, const struct proto_budget_put *c,
                            struct proto_result *r)
{
    struct shadow_org *o = &s->org[org];
    struct shadow_budget b = {.live = true,
                              .generation = 1,
                              .of_run = proto_str_eq(c->label, proto_str_of("run-7f3a91c2e05b")),
                              .subject = c->subject,
                              .team = c->team,
                              .replaceable = c->replaceable,
                              .selector = shadow_name_of(c->selector),
                              .limit = c->limit,
                              .soft = c->soft_limit,
                              .scope = c->scope,
                              .window = c->window,
                              .mode = c->mode,
                              .downgrade = shadow_name_of(c->downgrade_to),
                              .rpm = c->rpm,
                              .status = c->status ? c->status : 402,
                              .alerts = c->alerts.n,
                              .models = shadow_patterns_of(c->models.n, c->models.e),
                              .forecast_alert = c->forecast_alert};
    bool renamed;
    memcpy(b.alert_at, c->alerts.p, c->alerts.n);
    uint32_t number = c->budget ? c->budget : o->budgets + 1;
    struct shadow_budget *old = NULL;
    if (c->budget) {
        old = &o->budget[c->budget < SHADOW_BUDGETS ? c->budget : 0];
        if (!old->live || c->budget > o->budgets) {
            shadow_code(r, PROTO_BUDGET_UNKNOWN);
            return;
        }
    }
    if (old && !c->given && b.models.n == 0) /* its sender may know no models */
        b.models = old->models;
    if (old && !c->given && !c->team)
        b.team = old->team;
    if (old && !c->given) {
        b.forecast_alert |= old->forecast_alert;
        b.replaceable |= old->replaceable;
    }
    if (old && c->given) {
        b = merged(*old, &b, c);
        if (b.soft > b.limit || (b.limit == PROTO_NO_LIMIT && b.mode != PROTO_MODE_throttle) ||
            (b.scope == PROTO_SCOPE_member && shadow_level(s) < 5) ||
            (b.scope == PROTO_SCOPE_key && shadow_wild(&b) && shadow_level(s) < 21)) {
            shadow_code(r, PROTO_MALFORMED);
            return;
        }
    }
    if (!old || (!c->given && !shadow_name_is(&old->selector, c->selector)))
        b.selector = shadow_name_of(shadow_trim(s, c->selector));
    if (!fit_to_scope(s, old, c, &b)) {
        shadow_code(r, PROTO_MALFORMED);
        return;
    }
    if (counted_refused(&b, c) != PROTO_OK) {
        shadow_code(r, counted_refused(&b, c));
        return;
    }
    b.freed = is_free(s, o, &b);
    bool same = old && same_thing(old, &b) && old->window == b.window;
    unsigned code = put_refused(o, number, &b, same);
    if (b.scope == PROTO_SCOPE_member && !c->invited && !takes_budgets(s, org, b.subject))
        code = PROTO_MEMBER_UNKNOWN;
    if (!shadow_has_team(o, b.team))
        code = PROTO_TEAM_UNKNOWN;
    if (change_names(o, number, &b, &renamed) > 3 && code == PROTO_OK)
        code = PROTO_QUOTA_EXCEEDED;
    if (code != PROTO_OK) {
        shadow_code(r, code);
        return;
    }
    bool ceiling = b.mode != PROTO_MODE_alert_only && b.limit != PROTO_NO_LIMIT;
    bool narrowed = ceiling && (!same || b.limit < old->limit ||
                                old->mode == PROTO_MODE_alert_only || old->models.n > 0);
    unsigned way = in_the_way(o, number, &b, narrowed);
    if (way && !c->override) {
        *r = (struct proto_result){.code = PROTO_LIMIT_EXCEEDS_PARENT, .shape = PROTO_SHAPE_parent};
        r->body.parent = (struct proto_parent){way, o->budget[way].limit};
        return;
    }
    bool moved = old && same_thing(old, &b) && !same;
    s->same_calls = same && shadow_level(s) >= 21 && (b.replaceable || !old->replaceable) &&
                    memcmp(&old->models, &b.models, sizeof b.models) == 0;
    note_times(s, org, same || moved ? old : NULL, &b);
    b.may_add = same ? old->may_add : shadow_level(s) >= 21;
    b.stays_added = same && b.limit <= old->limit ? old->stays_added : 0;
    if (old) {
        if (!c->recount)
            shadow_carry(s, org, number, false);
        if (same || moved)
            shadow_keep_added(o, old, &b);
        b.raises_ended = old->raises_ended;
        if ((same || moved) && shadow_level(s) >= 21)
            edit_raises(s, org, number, &b);
        b.generation = old->generation + (same || moved ? 0 : 1);
    } else if (++o->budgets == SHADOW_BUDGETS) {
        abort();
    }
    const struct shadow_budget was = o->budget[number];
    o->budget[number] = b;
    for (unsigned i = 0; i < s->counters; i++)
        s->counter[i].current &= s->counter[i].org != org || s->counter[i].budget != number;
    if (moved) {
        move_counters(s, org, number);
        remember(s, org, number);
    }
    if (!c->recount && !(same && shadow_has_carried(s, &was, &b)))
        shadow_carry(s, org, number, true);
    shadow_lead_raises_review(s, org, &was, &b);
    count(s, org, number, c);
    o->rules_version += renamed;
    *r = (struct proto_result){.code = PROTO_OK, .shape = PROTO_SHAPE_created};
    r->flags = way ? PROTO_FLAG_OVERRIDE : 0;
    r->body.created.number = number;
}

void shadow_budget_put(struct shadow *s, unsigned org, const struct proto_budget_put *c,
                       struct proto_result *r)
{
    struct shadow_org *o = &s->org[org];
    if (!c->invited) {
        put_for_subject(s, org, c, r);
        return;
    }
    if (c->subject > o->people.invites ||
        shadow_invite_state(s, org, c->subject) != PROTO_INVITE_pending) {
        shadow_code(r, PROTO_MEMBER_UNKNOWN);
        return;
    }
    const struct proto_hash *person = &o->people.invite[c->subject].person;
    const uint32_t known = shadow_known_as(o, person);
    struct proto_budget_put put = *c;
    put.subject = known ? known : o->people.users + 1;
    put_for_subject(s, org, &put, r);
    if (r->code == PROTO_OK && !known)
        (void)shadow_join(o, person, 0, 0);
}

void shadow_budget_raise(struct shadow *s, unsigned org, const struct shadow_sender *by,
                         const struct proto_budget_raise *c, struct proto_result *r)
{
    struct shadow_org *o = &s->org[org];
    if (c->budget == 0 || c->budget > o->budgets || !o->budget[c->budget].live) {
        shadow_code(r, PROTO_BUDGET_UNKNOWN);
        return;
    }
    struct shadow_line l = shadow_line(s, org, c->budget, c->name);
    bool shared = strcmp(l.instance.s, SHADOW_SHARED) == 0;
    shadow_code(r, shadow_wild(l.budget) != (c->name.n > 0) ? PROTO_MALFORMED
                   : shared                                 ? PROTO_QUOTA_EXCEEDED
                                                            : PROTO_OK);
    const bool by_lead = by->role == PROTO_ROLE_member;
    if (by_lead && r->code != PROTO_MALFORMED) {
        const uint32_t user = c->name.n > 0 ? shadow_member_named(c->name) : l.budget->subject;
        shadow_code(r, shadow_lead_raise_code(o, shadow_leads(o, by->user), l.budget, user));
    }
    if (by_lead && r->code == PROTO_OK && l.counter && c->amount < l.counter->raised_by_admin)
        shadow_code(r, PROTO_RAISED_BY_ADMIN);
    if (r->code == PROTO_OK && shadow_wild(l.budget) && l.budget->scope == PROTO_SCOPE_member &&
        !shadow_role(o, shadow_member_named(c->name)))
        shadow_code(r, PROTO_MEMBER_UNKNOWN);
    if (r->code == PROTO_OK && shadow_wild(l.budget) && l.budget->scope == PROTO_SCOPE_key) {
        const uint32_t key = shadow_member_named(c->name);
        if (key == 0 || key > o->keys)
            shadow_code(r, PROTO_KEY_UNKNOWN);
        else if (o->key[key].revoked)
            shadow_code(r, PROTO_KEY_REVOKED);
    }
    if (r->code != PROTO_OK)
        return;
    struct shadow_counter *counter = l.counter ? l.counter : shadow_counter_make(s, org, &l);
    counter->used_us = shadow_on_clock(s, l.end_us);
    const bool is_higher = c->amount > counter->raised;
    if (by_lead && is_higher)
        counter->mailed &= ~1U; /* The lowest bit stands for a refusal. */
    counter->raised = c->amount;
    if (!by_lead)
        counter->raised_by_admin = c->amount;
    counter->current = false;
    shadow_name_use(s, counter, !l.counter);
    l.counter = counter;
    if (is_higher)
        shadow_mail_raise(s, org, &l, by->user);
}

void shadow_budget_delete(struct shadow *s, unsigned org, uint32_t number, struct proto_result *r)
{
    struct shadow_org *o = &s->org[org];
    if (number == 0 || number > o->budgets || !o->budget[number].live) {
        shadow_code(r, PROTO_BUDGET_UNKNOWN);
        return;
    }
    static const struct shadow_budget none;
    bool renamed;
    (void)change_names(o, number, &none, &renamed);
    o->rules_version += renamed;
    shadow_carry(s, org, number, false);
    o->budget[number].live = false;
    shadow_lead_raises_review(s, org, &o->budget[number], &o->budget[number]);
    shadow_code(r, PROTO_OK);
}
