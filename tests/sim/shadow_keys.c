/* SPDX-License-Identifier: Apache-2.0
 * The shadow's keys and teams.
 */
#include "shadow.h"
#include "shadow_children.h"
#include "shadow_leads.h"

#include <stdlib.h>

bool shadow_has_team(const struct shadow_org *o, uint32_t team)
{
    return team == 0 || (team <= o->teams && o->team[team].s[0]);
}

static uint32_t team_of(const struct shadow_org *o, uint32_t user)
{
    return shadow_has_team(o, o->people.user[user].team) ? o->people.user[user].team : 0;
}

unsigned shadow_personal_keys(const struct shadow_org *o, uint32_t user)
{
    unsigned n = 0;
    for (uint32_t i = 1; i <= o->keys; i++)
        n += o->key[i].user == user && !o->key[i].revoked;
    return n;
}

unsigned shadow_key_stop(const struct shadow *s, const struct shadow_org *o, uint32_t key)
{
    const struct shadow_key *k = &o->key[key];
    if (o->access.team[k->team].blocked)
        return PROTO_KEY_STOP_team_blocked;
    const unsigned stop = shadow_user_standing(s, o, k->user).stop;
    return stop || k->team == team_of(o, k->user) ? stop : PROTO_KEY_STOP_team;
}

bool shadow_secret_has_ended(const struct shadow *s, const struct shadow_cred *who)
{
    return who->stale && (shadow_now(s) >= who->works_until_us ||
                          (who->last_us && shadow_now(s) >= who->last_us));
}

unsigned shadow_key_state(const struct shadow *s, unsigned org, uint32_t key,
                          const struct shadow_cred *who)
{
    const struct shadow_org *o = &s->org[org];
    const struct shadow_key *k = &o->key[key];
    if ((who && shadow_secret_has_ended(s, who)) || k->revoked || o->deleted)
        return PROTO_KEY_REVOKED;
    if (k->expires_us && shadow_now(s) >= k->expires_us)
        return PROTO_KEY_EXPIRED;
    if (k->blocked || o->access.team[k->team].blocked || o->access.member[k->user].blocked)
        return PROTO_KEY_BLOCKED;
    if (k->user && shadow_key_stop(s, o, key))
        return PROTO_KEY_STOPPED;
    return who ? shadow_child_state(s, who->child) : PROTO_OK;
}

bool shadow_maker_left(const struct shadow *s, const struct shadow_cred *who)
{
    return shadow_maker_standing(s, &s->org[who->org], who->maker).stop != 0;
}

void shadow_key_revoke(struct shadow *s, unsigned org, uint32_t key)
{
    s->org[org].key[key].revoked = true;
    s->org[org].key[key].binding = (struct shadow_binding){0};
    shadow_free_revoked(s, org);
    shadow_children_end(s, org, key);
}

struct shadow_cred *shadow_cred_find(struct shadow *s, const struct proto_hash *hash)
{
    for (unsigned i = 0; i < s->creds; i++)
        if (shadow_hash_eq(&s->cred[i].hash, hash))
            return &s->cred[i];
    struct shadow_child *child = shadow_child_of_secret(s, hash);
    return child && s->clock_us <= child->end_us + DAY ? &child->cred : NULL;
}

static void add_cred(struct shadow *s, unsigned org, uint32_t key, const struct proto_hash *hash,
                     const struct shadow_sender *by)
{
    const uint32_t user = s->org[org].key[key].user;
    const uint32_t person = by->user ? by->user : by->login ? by->login->maker : 0;
    const uint32_t maker = user && user != person && shadow_level(s) >= 8 ? person : 0;
    s->org[org].key[key].maker = user ? 0 : person;
    if (s->creds == SHADOW_CREDS)
        abort();
    s->cred[s->creds++] =
        (struct shadow_cred){.hash = *hash, .org = org, .key = key, .maker = maker};
}

static bool has_expired(const struct shadow *s, const struct shadow_key *k)
{
    return k->expires_us && shadow_now(s) >= k->expires_us;
}

void shadow_maker_leaves(struct shadow *s, unsigned org, uint32_t user)
{
    const struct shadow_org *o = &s->org[org];
    bool any = false;
    for (const struct shadow_key *k = o->key + 1; k <= o->key + o->keys; k++)
        any |= k->maker == user && !k->revoked && !has_expired(s, k);
    if (!any || shadow_level(s) < 10)
        return;
    shadow_seen.maker_told++;
    shadow_alert_owners(s, &(struct shadow_alert){.org = org,
                                                  .kind = PROTO_ALERT_maker_left,
                                                  .scope = PROTO_SCOPE_member,
                                                  .subject = user});
}

static bool is_sign_in(const struct proto_key_create *v)
{
    return v->label.n >= 8 && memcmp(v->label.p, "sign-in-", 8) == 0 && v->public.n >= 6 &&
           memcmp(v->label.p + v->label.n - 6, v->public.p + v->public.n - 6, 6) == 0;
}

static bool block_binds(const struct shadow *s, const struct shadow_key *k)
{
    const bool bars_sign_in = k->of_sign_in && (k->new_block || shadow_level(s) == 18);
    return shadow_level(s) >= 18 && k->user && k->blocked && (k->lead_blocked || bars_sign_in);
}

bool shadow_has_binding_block(const struct shadow *s, const struct shadow_org *o, uint32_t user)
{
    for (const struct shadow_key *k = o->key + 1; k <= o->key + o->keys; k++)
        if (k->user == user && !k->revoked && block_binds(s, k))
            return true;
    return false;
}

static bool is_barred(const struct shadow *s, const struct shadow_org *o, uint32_t user,
                      const struct shadow_sender *by, const struct proto_key_create *v)
{
    for (const struct shadow_key *k = o->key + 1; k <= o->key + o->keys; k++)
        if (k->user == user && !k->revoked && block_binds(s, k) &&
            (is_sign_in(v) || (k->lead_blocked && by->role == PROTO_ROLE_member)))
            return true;
    return false;
}

static void set_block(struct shadow_key *k, bool blocked, bool by_lead)
{
    if (blocked != k->blocked)
        k->lead_blocked = k->lead_may_lift = blocked && by_lead;
    k->lead_may_lift &= by_lead;
    k->blocked = blocked;
}

static bool is_run_label(const char *label)
{
    return strlen(label) == 16 && strncmp(label, "run-", 4) == 0 &&
           strspn(label + 4, "0123456789abcdef") == 12;
}

/* These streams fill no other quota than that of a user's personal keys. */
static void end_runs(struct shadow *s, unsigned org, uint32_t user)
{
    const struct shadow_org *o = &s->org[org];
    if (shadow_level(s) < 10 || !user || shadow_personal_keys(o, user) < 20)
        return;
    for (const struct shadow_budget *b = o->budget + 1; b <= o->budget + o->budgets; b++) {
        if (!b->live || b->scope != PROTO_SCOPE_key || b->window != PROTO_WINDOW_absolute ||
            b->limit == PROTO_NO_LIMIT)
            continue;
        const struct shadow_key *k = &o->key[b->subject];
        if (!k->revoked && has_expired(s, k) && is_run_label(k->label.s) && !block_binds(s, k)) {
            shadow_key_revoke(s, org, b->subject);
            shadow_seen.run_ended++;
        }
    }
}

static unsigned may_have_key(const struct shadow_org *o, uint32_t user, uint32_t team)
{
    if (!shadow_role(o, user))
        return PROTO_MEMBER_UNKNOWN;
    if (shadow_role(o, user) == PROTO_ROLE_viewer || (team && team != team_of(o, user)))
        return PROTO_FORBIDDEN;
    return shadow_personal_keys(o, user) < 20 ? PROTO_OK : PROTO_QUOTA_EXCEEDED;
}

static void key_create(struct shadow *s, unsigned org, const struct shadow_sender *by,
                       const struct proto_key_create *v, struct proto_result *r)
{
    struct shadow_org *o = &s->org[org];
    const bool personal = v->personal || v->member || by->role == PROTO_ROLE_member;
    const uint32_t user = v->member ? v->member : personal ? by->user : 0;
    end_runs(s, org, v->member ? v->member : by->user);
    shadow_code(r, !shadow_has_team(o, v->team) ? PROTO_TEAM_UNKNOWN
                   : personal                   ? may_have_key(o, user, v->team)
                                                : PROTO_OK);
    if (r->code != PROTO_TEAM_UNKNOWN && is_barred(s, o, user, by, v))
        shadow_code(r, PROTO_FORBIDDEN);
    if (r->code == PROTO_OK && shadow_secret_taken(s, &v->secret))
        shadow_code(r, PROTO_KEY_EXISTS); /* public parts follow the secret in these streams */
    if (r->code != PROTO_OK)
        return;
    if (o->keys + 1 == SHADOW_KEYS)
        abort();
    o->key[++o->keys] = (struct shadow_key){.team = user ? team_of(o, user) : v->team,
                                            .user = user,
                                            .blocked = v->blocked,
                                            .of_sign_in = user && is_sign_in(v),
                                            .only = shadow_only_entry(v->models.n, v->models.e),
                                            .expires_us = v->expires_us,
                                            .env = shadow_name_of(v->env),
                                            .customer = shadow_name_of(shadow_trim(s, v->customer)),
                                            .label = shadow_name_of(v->label)};
    if (shadow_level(s) >= 11 && !v->no_children)
        o->key[o->keys].daily_cuts = v->children ? v->children : 100000;
    const struct proto_budget_put budget = {.scope = PROTO_SCOPE_key,
                                            .subject = o->keys,
                                            .window = v->window,
                                            .label = v->label,
                                            .limit = v->budget,
                                            .mode = PROTO_MODE_hard_block,
                                            .selector = {"", 0},
                                            .downgrade_to = {"", 0},
                                            .alerts = {(const char[]){50, 80, 100}, 3}};
    if (v->window)
        shadow_budget_put(s, org, &budget, r);
    if (r->code != PROTO_OK) {
        o->keys--;
        return;
    }
    add_cred(s, org, o->keys, &v->secret, by);
    shadow_created(r, o->keys);
}

static void replace_secrets(struct shadow *s, unsigned org, uint32_t key, int64_t overlap_us)
{
    const bool shares = shadow_level(s) >= 21 && overlap_us > 0;
    const int64_t until_us = overlap_us > 0 ? shadow_now(s) + overlap_us : NEVER;
    for (struct shadow_cred *old = s->cred; old < s->cred + s->creds; old++) {
        if (old->org != org || old->key != key)
            continue;
        const bool goes_on = shares && old->stale && shadow_now(s) < old->works_until_us;
        shadow_seen.overlap_shared += goes_on;
        if (shares && !old->stale)
            old->last_us = (shadow_now(s) / MINUTE + 1) * MINUTE + 30 * DAY;
        if (goes_on && old->last_us == 0) /* It was replaced below level 21. */
            old->last_us = (old->works_until_us / MINUTE + 1) * MINUTE;
        old->works_until_us = !old->stale || goes_on ? until_us : NEVER;
        old->stale = true;
    }
}

static void key_change(struct shadow *s, unsigned org, const struct shadow_sender *by,
                       const struct proto_command *c, struct proto_result *r)
{
    struct shadow_org *o = &s->org[org];
    bool rotate = c->head.kind == PROTO_CMD_key_rotate;
    uint32_t n = rotate ? c->body.key_rotate.key : c->body.key_revoke.key;
    if (by->key) {
        n = by->key->key;
        shadow_seen.signed_out++;
    }
    if (n == 0 || n > o->keys) {
        shadow_code(r, PROTO_KEY_UNKNOWN);
    } else if (o->key[n].revoked || (rotate && o->key[n].given_up)) {
        shadow_code(r, PROTO_KEY_REVOKED);
    } else if (!rotate && (by->key || by->role == PROTO_ROLE_member) &&
               block_binds(s, &o->key[n])) {
        o->key[n].given_up = true;
        shadow_code(r, PROTO_OK);
    } else if (!rotate) {
        shadow_key_revoke(s, org, n);
        shadow_code(r, PROTO_OK);
    } else if (shadow_secret_taken(s, &c->body.key_rotate.secret)) {
        shadow_code(r, PROTO_KEY_EXISTS);
    } else {
        const int64_t overlap_us = c->body.key_rotate.overlap_s * MINUTE / 60;
        replace_secrets(s, org, n, overlap_us);
        o->key[n].of_sign_in &= shadow_level(s) >= 18;
        o->key[n].new_block |= shadow_level(s) == 18;
        shadow_children_rotate(s, org, n, overlap_us);
        add_cred(s, org, n, &c->body.key_rotate.secret, by);
        shadow_created(r, n);
    }
}

static void key_set(struct shadow *s, unsigned org, const struct shadow_sender *by,
                    const struct proto_key_set *c, struct proto_result *r)
{
    struct shadow_org *o = &s->org[org];
    const bool exists = c->key > 0 && c->key <= o->keys;
    struct shadow_key *k = &o->key[exists ? c->key : 0];
    shadow_code(r, !exists ? PROTO_KEY_UNKNOWN : k->revoked ? PROTO_KEY_REVOKED : PROTO_OK);
    const uint32_t later = shadow_level(s) < 7 ? 0 : c->given;
    const bool moves = later >> offsetof(struct proto_key_set_nth, team) & 1 && c->team != k->team;
    if (r->code == PROTO_OK && moves && (k->user || !shadow_has_team(o, c->team)))
        shadow_code(r, k->user ? PROTO_FORBIDDEN : PROTO_TEAM_UNKNOWN);
    if (r->code != PROTO_OK)
        return;
    if (moves) {
        shadow_rules_move(s, o, k->team, c->team);
        shadow_carry_to_team(s, org, PROTO_SCOPE_key, c->key, k->team, c->team);
        k->team = c->team;
        shadow_children_end(s, org, c->key);
    }
    if (shadow_level(s) >= 11 && c->given >> offsetof(struct proto_key_set_nth, children) & 1)
        shadow_children_allow(s, k, c->children);
    k->new_block |= shadow_level(s) == 18 || (shadow_level(s) > 18 && !k->blocked);
    if (later >> offsetof(struct proto_key_set_nth, blocked) & 1)
        set_block(k, c->blocked, by->role == PROTO_ROLE_member);
    if (c->given == 0 || c->given & 2) {
        k->label = shadow_name_of(c->label);
        k->of_sign_in &= shadow_level(s) >= 18;
    }
    if (c->given == 0 || c->given & 4)
        k->env = shadow_name_of(c->env);
    if (c->given >> offsetof(struct proto_key_set_nth, customer) & 1)
        k->customer = shadow_name_of(shadow_trim(s, c->customer));
    if (c->given == 0 || c->given & 8)
        k->expires_us = c->expires_us;
    if (c->given == 0 || c->given & 16)
        k->only = shadow_only_entry(c->models.n, c->models.e);
    if (k->given_up && !k->blocked)
        shadow_key_revoke(s, org, c->key);
}

/* These streams delete no team that has limits, rules, or other budgets than defaults. */
static unsigned team_delete(struct shadow_org *o, uint32_t team, uint32_t heir)
{
    if (team == 0 || !shadow_has_team(o, team) || heir == team || !shadow_has_team(o, heir))
        return PROTO_TEAM_UNKNOWN;
    for (uint32_t i = 1; i <= o->keys; i++)
        if (o->key[i].team == team && !o->key[i].revoked)
            return PROTO_TEAM_NOT_EMPTY;
    o->team[team].s[0] = '\0';
    for (uint32_t i = 1; heir != 0 && i <= o->people.invites; i++) {
        struct shadow_invite *invite = &o->people.invite[i];
        if (invite->team == team && invite->end == 0) {
            invite->team = heir;
            invite->lead = false;
        }
    }
    return PROTO_OK;
}

void shadow_keys(struct shadow *s, unsigned org, const struct shadow_sender *by,
                 const struct proto_command *c, struct proto_result *r)
{
    struct shadow_org *o = &s->org[org];
    switch (c->head.kind) {
    case PROTO_CMD_team_create:
        shadow_created(r, ++o->teams);
        if (o->teams == SHADOW_TEAMS)
            abort();
        o->team[o->teams] = shadow_name_of(c->body.team_create.name);
        break;
    case PROTO_CMD_team_set:
        shadow_code(r, c->body.team_set.team && shadow_has_team(o, c->body.team_set.team)
                           ? PROTO_OK
                           : PROTO_TEAM_UNKNOWN);
        break;
    case PROTO_CMD_team_delete:
        shadow_code(r, team_delete(o, c->body.team_delete.team, c->body.team_delete.heir));
        for (uint32_t i = 1; r->code == PROTO_OK && i <= o->budgets; i++)
            if (o->budget[i].live && o->budget[i].team == c->body.team_delete.team)
                shadow_budget_delete(s, org, i, r);
        break;
    case PROTO_CMD_key_create:
        key_create(s, org, by, &c->body.key_create, r);
        break;
    case PROTO_CMD_key_set:
        key_set(s, org, by, &c->body.key_set, r);
        break;
    default:
        key_change(s, org, by, c, r);
    }
}
