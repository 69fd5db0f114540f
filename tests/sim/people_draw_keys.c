/* SPDX-License-Identifier: Apache-2.0
 * Random commands about personal keys, budgets of members, and budgets for some models.
 */
#include "tests/sim/people_parts.h"

#include <stdio.h>

void draw_new_key(const struct draw *x, struct proto_str *public, struct proto_hash *secret)
{
    static char text[16];
    const uint32_t n = draw_new_number(x);
    (void)snprintf(text, sizeof text, "0000k%u", (unsigned)n);
    *public = proto_str_of(text);
    *secret = secret_of(n);
}

struct proto_str draw_sign_in_label(struct proto_str public)
{
    static char text[16];
    (void)snprintf(text, sizeof text, "sign-in-%.6s", public.p + public.n - 6);
    return proto_str_of(text);
}

#define RUN_LABEL "run-7f3a91c2e05b"

static uint32_t user_of_killed_run(const struct draw *x)
{
    for (const struct shadow_key *k = x->o->key + 1; k <= x->o->key + x->o->keys; k++)
        if (k->user != 0 && !k->revoked && strcmp(k->label.s, RUN_LABEL) == 0 &&
            k->expires_us <= shadow_now(x->s))
            return k->user;
    return 0;
}

/* A series of keys fills a user's quota. The key of a killed run must then make room. */
static void draw_series(const struct draw *x, struct proto_key_create *v)
{
    const uint32_t user = user_of_killed_run(x);
    draw_repeat(x, user != 0 ? 3 : 40, 21);
    if (user == 0 || x->d->again == 0)
        return;
    x->c->head.cred = secret_of(secret_number(&x->s->operator_hash));
    v->member = user;
    v->personal = true;
    v->team = 0;
}

void draw_key_create(const struct draw *x)
{
    struct proto_key_create *v = &x->c->body.key_create;
    const struct shadow_login *l = rare(x, 4) ? NULL : draw_send_by(x, RANKS(2, 4));
    draw_new_key(x, &v->public, &v->secret);
    v->member = !l || rare(x, 3) ? draw_any_user(x) : 0;
    v->personal = !rare(x, 4);
    v->team = rare(x, 5) ? draw_any_team(x) : 0;
    v->label = proto_str_of("cap");
    if (!rare(x, 4)) /* It can sign out, and does not expire within a stream. */
        v->expires_us = shadow_now(x->s) + MINUTE * 60 * 24 * 3650;
    if (rare(x, 8)) {
        v->window = PROTO_WINDOW_daily;
        v->budget = x->d->scale * below(x, 20);
        if (rare(x, 2)) { /* of a run that was killed */
            v->label = proto_str_of(RUN_LABEL);
            v->window = PROTO_WINDOW_absolute;
            v->expires_us = shadow_now(x->s) + MINUTE;
        }
    } else if (x->d->longest > 21) {
        draw_series(x, v);
    }
    if (v->window == 0 && x->o->keys % 3 == 0)
        v->label = draw_sign_in_label(v->public);
}

uint32_t people_key(struct people_dice *d, unsigned org)
{
    const struct shadow_org *o = &d->s->org[org];
    uint32_t found = 0;
    for (uint32_t i = o->keys; i > 0 && (!found || d->below(3) != 0); i--)
        if (o->key[i].user && (!o->key[i].revoked || d->below(4) == 0))
            found = i;
    return found;
}

/* The sender is one of the org's secrets, mostly of a personal key that expires. */
static void draw_sign_out(const struct draw *x)
{
    const bool any = rare(x, 3);
    for (unsigned i = x->s->creds; i-- > 0;) {
        const struct shadow_cred *cred = &x->s->cred[i];
        const struct shadow_key *k = &x->s->org[cred->org].key[cred->key];
        const bool may = k->user && k->expires_us && !k->revoked;
        if (cred->org == x->org && (any || may) && !rare(x, 3)) {
            x->c->head.cred = secret_of(secret_number(&cred->hash));
            x->c->body.key_revoke.key = rare(x, 8) ? cred->key : 0;
            return;
        }
    }
}

void draw_key_revoke(const struct draw *x)
{
    if (shadow_level(x->s) >= 16 && !rare(x, 3)) {
        draw_sign_out(x);
        return;
    }
    draw_send_by(x, RANKS(2, 3));
    x->c->body.key_revoke.key = people_key(x->d, x->org);
}

void draw_key_rotate(const struct draw *x)
{
    draw_send_by(x, RANKS(2, 3));
    x->c->body.key_rotate.key = people_key(x->d, x->org);
    draw_new_key(x, &x->c->body.key_rotate.public, &x->c->body.key_rotate.secret);
}

/* Most often a user who makes calls. */
static uint32_t any_spender(const struct draw *x)
{
    const uint32_t user = x->o->key[people_key(x->d, x->org)].user;
    return user && !rare(x, 5) ? user : draw_any_user(x);
}

/* Makes `v` a team's default that takes over what a member has spent under the org's. */
static void take_over_default(const struct draw *x, struct proto_budget_put *v)
{
    for (const struct shadow_counter *c = x->s->counter; c < x->s->counter + x->s->counters; c++) {
        if (c->org != x->org || c->instance.s[0] != *SHADOW_MEMBER || c->spent == 0)
            continue;
        const struct shadow_budget *b = &x->o->budget[c->budget];
        const uint32_t user = shadow_member_named(proto_str_of(c->instance.s + 1));
        if (!b->live || b->team || user > x->o->people.users || !x->o->people.user[user].team)
            continue;
        v->subject = 0;
        v->selector = proto_str_of("*");
        v->team = x->o->people.user[user].team;
        v->window = (uint8_t)b->window;
        v->models.n = b->models.n;
        for (uint32_t i = 0; i < v->models.n; i++)
            v->models.e[i].model = proto_str_of(b->models.pattern[i]);
    }
}

void people_budget(struct people_dice *d, unsigned org, struct proto_budget_put *v)
{
    static const char *const patterns[] = {"model-a", "*-b", "f*t", "m*l-*"};
    const struct draw x = {.d = d, .s = d->s, .o = &d->s->org[org], .org = org};
    const bool of_members = !rare(&x, 4);
    if (of_members) {
        v->scope = PROTO_SCOPE_member;
        v->subject = rare(&x, 2) ? any_spender(&x) : 0;
        v->selector = proto_str_of(v->subject ? "" : "*");
    }
    if (shadow_level(d->s) >= 15 && of_members && rare(&x, v->subject ? 20 : 2)) {
        v->team = rare(&x, 5) ? draw_any_team(&x) : x.o->people.user[any_spender(&x)].team;
        if (v->given)
            v->given |= 1u << offsetof(struct proto_budget_put_nth, team);
    }
    v->models.n = !of_members || rare(&x, 4) ? 1 + below(&x, 2) * below(&x, 3) : 0;
    for (uint32_t i = 0; i < v->models.n; i++)
        v->models.e[i].model = proto_str_of(patterns[below(&x, rare(&x, 2) ? 1 : 4)]);
    if (shadow_level(d->s) >= 15 && of_members && !v->budget && rare(&x, 2))
        take_over_default(&x, v);
    if (v->given)
        v->given |= below(&x, 2) << offsetof(struct proto_budget_put_nth, models) |
                    (of_members && rare(&x, 2) ? 7 : 0); /* scope, subject and selector */
}

/* One of the latest budgets of members; 0: there is none. */
static uint32_t member_budget(const struct draw *x)
{
    uint32_t found = 0;
    for (uint32_t i = x->o->budgets; i > 0 && (!found || rare(x, 2)); i--)
        if (x->o->budget[i].live && x->o->budget[i].scope == PROTO_SCOPE_member)
            found = i;
    return found;
}

void draw_budget_put(const struct draw *x)
{
    struct proto_budget_put *v = &x->c->body.budget_put;
    draw_send_by_admin(x);
    *v = (struct proto_budget_put){.scope = PROTO_SCOPE_org,
                                   .label = proto_str_of("cap"),
                                   .alerts = proto_str_of("\x32\x50\x64")};
    v->window = rare(x, 4) ? PROTO_WINDOW_daily : PROTO_WINDOW_absolute;
    v->limit = x->d->scale * (2 + below(x, 30));
    v->mode = rare(x, 5) ? PROTO_MODE_alert_only : PROTO_MODE_hard_block;
    v->override = !rare(x, 5);
    if (rare(x, 4)) {
        v->mode = PROTO_MODE_throttle;
        v->soft_limit = v->limit / 16 + 1;
        v->rpm = 1;
    }
    v->budget = rare(x, 4) ? member_budget(x) : 0;
    v->given = v->budget ? 1 << offsetof(struct proto_budget_put_nth, limit) : 0;
    people_budget(x->d, x->org, v);
    const uint32_t invites = x->o->people.invites;
    v->invited = shadow_level(x->s) >= 11 && !v->budget && v->subject && invites > 0 && rare(x, 2);
    if (v->invited)
        v->subject = rare(x, 3) ? 1 + below(x, invites + 1) : invites;
}

void draw_budget_delete(const struct draw *x)
{
    x->c->body.budget_delete.budget = member_budget(x);
}

void draw_budget_raise(const struct draw *x)
{
    static char name[16];
    struct proto_budget_raise *v = &x->c->body.budget_raise;
    (void)snprintf(name, sizeof name, "%u", (unsigned)any_spender(x));
    v->budget = member_budget(x);
    v->name = proto_str_of(x->o->budget[v->budget].subject ? "" : name);
    v->amount = x->d->scale * below(x, 10);
}
