/* SPDX-License-Identifier: Apache-2.0
 * The shadow's users: who is where, who may change whom, their own accounts, and what they decide
 * about their org.
 */
#include "shadow.h"
#include "shadow_children.h"
#include "shadow_leads.h"

#include <stdlib.h>

#define GIVES(type, v, field)                                                                      \
    (!(v)->given || ((v)->given >> offsetof(struct proto_##type##_nth, field) & 1))

static const struct proto_hash none;

/* ---- who is where ---- */
static uint32_t find(const struct shadow *s, const struct proto_hash *id, bool sso, unsigned *org)
{
    for (*org = 0; *org < SHADOW_ORGS; ++*org) {
        const struct shadow_people *p = &s->org[*org].people;
        for (uint32_t i = 1; i <= p->users && !s->org[*org].deleted; i++)
            if (p->user[i].role &&
                shadow_hash_eq(sso ? &p->user[i].identity : &p->user[i].person, id))
                return i;
    }
    return 0;
}

uint32_t shadow_find_person(const struct shadow *s, const struct proto_hash *id, unsigned *org)
{
    return find(s, id, false, org);
}

uint32_t shadow_find_identity(const struct shadow *s, const struct proto_hash *id, unsigned *org)
{
    return find(s, id, true, org);
}

uint32_t shadow_known_as(const struct shadow_org *o, const struct proto_hash *person)
{
    for (uint32_t i = 1; i <= o->people.users; i++)
        if (shadow_hash_eq(&o->people.user[i].person, person))
            return i;
    return 0;
}

unsigned shadow_role(const struct shadow_org *o, uint32_t user)
{
    return user <= o->people.users ? o->people.user[user].role : 0;
}

unsigned shadow_owners(const struct shadow_org *o)
{
    unsigned n = 0;
    for (uint32_t i = 1; i <= o->people.users; i++)
        n += o->people.user[i].role == PROTO_ROLE_owner;
    return n;
}

uint32_t shadow_join(struct shadow_org *o, const struct proto_hash *person, unsigned role,
                     uint32_t team)
{
    uint32_t number = shadow_known_as(o, person);
    if (!number)
        number = ++o->people.users;
    if (number == SHADOW_USERS)
        abort();
    struct shadow_user *u = &o->people.user[number];
    u->person = *person;
    u->deleted = false;
    u->role = role;
    u->team = shadow_has_team(o, team) ? team : 0;
    return number;
}

/* ---- who may change whom ---- */
/* To give this role, or to take it away. */
static unsigned may_give(const struct shadow *s, const struct shadow_sender *by, unsigned role)
{
    if (!shadow_manages(by, role))
        return PROTO_FORBIDDEN;
    return shadow_rank(role) >= 3 ? shadow_fresh(s, by) : PROTO_OK;
}

static unsigned may_set(const struct shadow *s, const struct shadow_org *o,
                        const struct shadow_sender *by, const struct proto_member_set *v)
{
    const unsigned from = shadow_role(o, v->member);
    const unsigned to = GIVES(member_set, v, role) ? v->role : from;
    if (!from)
        return PROTO_OK;
    if (!shadow_manages(by, from) || !shadow_manages(by, to))
        return PROTO_FORBIDDEN;
    const bool of_admins = to != from && (shadow_rank(from) >= 3 || shadow_rank(to) >= 3);
    return of_admins || (GIVES(member_set, v, detach_sso) && v->detach_sso) ? shadow_fresh(s, by)
                                                                            : PROTO_OK;
}

static unsigned may_revoke(const struct shadow_org *o, const struct shadow_sender *by,
                           uint32_t invite)
{
    return invite > o->people.invites || shadow_manages(by, o->people.invite[invite].role)
               ? PROTO_OK
               : PROTO_FORBIDDEN;
}

/* Erasing somebody who was removed revokes an invitation that has come since. */
static unsigned may_remove(const struct shadow *s, unsigned org, const struct shadow_sender *by,
                           const struct proto_member_remove *v)
{
    const struct shadow_org *o = &s->org[org];
    if (shadow_role(o, v->member))
        return may_give(s, by, shadow_role(o, v->member));
    if (v->member <= o->people.users && o->people.user[v->member].entry.role)
        return may_give(s, by, o->people.user[v->member].entry.role);
    if (!v->erase || v->member > o->people.users)
        return PROTO_OK;
    const uint32_t invite = shadow_invite_of(o, &o->people.user[v->member].person);
    const bool pending = shadow_invite_state(s, org, invite) == PROTO_INVITE_pending;
    return pending ? may_revoke(o, by, invite) : PROTO_OK;
}

static unsigned may_settings(const struct shadow *s, const struct shadow_org *o,
                             const struct shadow_sender *by, const struct proto_people_set *v)
{
    if (by->login && GIVES(people_set, v, key_days) && shadow_level(s) >= 8 &&
        shadow_maker_standing(s, o, by->login->maker).at_us &&
        (v->key_days ? v->key_days : 30) > (o->people.key_days ? o->people.key_days : 30))
        return PROTO_FORBIDDEN;
    if (!GIVES(people_set, v, sso_only) || v->sso_only == o->people.sso_only)
        return PROTO_OK;
    if (v->sso_only && !(by->login && by->user && by->login->method == PROTO_SIGN_IN_sso))
        return PROTO_SSO_REQUIRED;
    return shadow_fresh(s, by);
}

/* A member has only personal keys, and gives them no budget. */
static bool is_own_key(const struct shadow_org *o, uint32_t user, const struct proto_command *c)
{
    const struct proto_key_create *v = &c->body.key_create;
    if (c->head.kind == PROTO_CMD_key_create)
        return !v->window && (!v->member || v->member == user);
    const uint32_t key = c->body.key_revoke.key; /* the first field of key_rotate, too */
    return key == 0 || key > o->keys || o->key[key].user == user;
}

static unsigned may_sign_out(const struct shadow_org *o, const struct shadow_cred *cred,
                             uint32_t named)
{
    const struct shadow_key *k = &o->key[cred->key];
    if (named || cred->child || cred->stale || !k->user || !k->expires_us)
        return PROTO_FORBIDDEN;
    return k->revoked || k->given_up ? PROTO_KEY_REVOKED : PROTO_OK;
}

unsigned shadow_people_may(const struct shadow *s, unsigned org, const struct shadow_sender *by,
                           const struct proto_command *c)
{
    const struct shadow_org *o = &s->org[org];
    switch (c->head.kind) {
    case PROTO_CMD_key_create:
    case PROTO_CMD_key_revoke:
    case PROTO_CMD_key_rotate:
        if (by->key)
            return may_sign_out(o, by->key, c->body.key_revoke.key);
        return by->role != PROTO_ROLE_member || is_own_key(o, by->user, c) ? PROTO_OK
                                                                           : PROTO_FORBIDDEN;
    case PROTO_CMD_key_set:
        if (by->role != PROTO_ROLE_member)
            return PROTO_OK;
        return shadow_lead_may_set_key(o, by->user, &c->body.key_set) ? PROTO_OK : PROTO_FORBIDDEN;
    case PROTO_CMD_invite_make:
        return may_give(s, by, c->body.invite_make.role);
    case PROTO_CMD_invite_revoke:
        return may_revoke(o, by, c->body.invite_revoke.invite);
    case PROTO_CMD_member_set:
        return may_set(s, o, by, &c->body.member_set);
    case PROTO_CMD_member_remove:
        return may_remove(s, org, by, &c->body.member_remove);
    case PROTO_CMD_member_leave:
        if (c->body.member_leave.erase && shadow_has_binding_block(s, o, by->user))
            return PROTO_FORBIDDEN;
        return may_give(s, by, by->role);
    case PROTO_CMD_people_set:
        return may_settings(s, o, by, &c->body.people_set);
    case PROTO_CMD_token_create:
        return c->body.token_create.role != PROTO_ROLE_scim || shadow_manages(by, PROTO_ROLE_owner)
                   ? shadow_fresh(s, by)
                   : PROTO_FORBIDDEN;
    case PROTO_CMD_password_set:
    case PROTO_CMD_org_delete:
    case PROTO_CMD_payment_start:
    case PROTO_CMD_topup_set:
    case PROTO_CMD_plan_cancel:
        return shadow_fresh(s, by);
    default:
        return PROTO_OK;
    }
}

/* ---- members ---- */
bool shadow_is_last_owner(const struct shadow_org *o, uint32_t user)
{
    unsigned able = 0;
    for (uint32_t i = 1; i <= o->people.users; i++)
        able += shadow_role(o, i) == PROTO_ROLE_owner && !o->access.member[i].blocked;
    return shadow_role(o, user) == PROTO_ROLE_owner &&
           (o->access.member[user].blocked ? shadow_owners(o) : able) == 1;
}

void shadow_move_keys(struct shadow *s, unsigned org, uint32_t user, uint32_t team, bool all)
{
    struct shadow_org *o = &s->org[org];
    for (uint32_t i = 1; i <= o->keys; i++) {
        if (o->key[i].user != user || o->key[i].revoked || o->key[i].team == team)
            continue;
        if (!all && !o->key[i].of_sign_in)
            continue;
        shadow_rules_move(s, o, o->key[i].team, team);
        shadow_carry_to_team(s, org, PROTO_SCOPE_key, i, o->key[i].team, team);
        o->key[i].team = team;
        shadow_children_end(s, org, i);
    }
}

static unsigned set(struct shadow *s, unsigned org, const struct proto_member_set *v)
{
    struct shadow_org *o = &s->org[org];
    if (!shadow_role(o, v->member))
        return PROTO_MEMBER_UNKNOWN;
    struct shadow_user *u = &o->people.user[v->member];
    const uint32_t team = GIVES(member_set, v, team) ? v->team : u->team;
    const unsigned role = GIVES(member_set, v, role) ? v->role : u->role;
    if (team != u->team && !shadow_has_team(o, team))
        return PROTO_TEAM_UNKNOWN;
    if (GIVES(member_set, v, lead) && v->lead && (team == 0 || !shadow_has_team(o, team)))
        return PROTO_TEAM_UNKNOWN;
    if (role != PROTO_ROLE_owner && shadow_is_last_owner(o, v->member))
        return PROTO_LAST_OWNER;
    shadow_change_team(s, org, v->member, team);
    u->role = role;
    if (GIVES(member_set, v, lead))
        u->lead = v->lead;
    if (GIVES(member_set, v, finance))
        u->finance = v->finance;
    if (v->move_keys)
        shadow_move_keys(s, org, v->member, shadow_has_team(o, team) ? team : 0, true);
    if (GIVES(member_set, v, detach_sso) && v->detach_sso) {
        u->detached |= shadow_level(s) >= 8 && !proto_hash_none(&u->identity);
        u->identity = none;
        u->no_rule &= u->detached;
    }
    if (GIVES(member_set, v, sign_out) && v->sign_out)
        shadow_sign_out(s, org, v->member, NULL);
    return PROTO_OK;
}

/* Nothing of this comes back when the person does. */
void shadow_end_access(struct shadow *s, unsigned org, uint32_t user)
{
    struct shadow_org *o = &s->org[org];
    struct shadow_user *u = &o->people.user[user];
    for (uint32_t i = 1; i <= o->keys; i++)
        if (o->key[i].user == user && !o->key[i].revoked)
            shadow_key_revoke(s, org, i);
    for (uint32_t i = 1; i <= o->people.invites; i++)
        o->people.invite[i].orphan |= o->people.invite[i].maker == user;
    for (struct shadow_login *l = s->login; l < s->login + s->logins; l++)
        l->orphan |= l->org == org && l->maker == user;
    shadow_sign_out(s, org, user, NULL);
    const bool was_member = u->role != 0;
    shadow_lead_raises_end(s, org, user);
    u->role = 0;
    u->lead = u->finance = false;
    if (was_member)
        shadow_maker_leaves(s, org, user);
    u->identity = u->password = none;
    u->no_rule = false;
}

static void delete_budgets(struct shadow *s, unsigned org, uint32_t user)
{
    struct shadow_org *o = &s->org[org];
    struct proto_result unused;
    for (uint32_t i = 1; i <= o->budgets; i++)
        if (o->budget[i].scope == PROTO_SCOPE_member && o->budget[i].subject == user)
            shadow_budget_delete(s, org, i, &unused);
}

void shadow_take_all(struct shadow *s, unsigned org, uint32_t user)
{
    shadow_end_access(s, org, user);
    delete_budgets(s, org, user);
    s->org[org].people.user[user].team = 0;
}

static unsigned remove_user(struct shadow *s, unsigned org, uint32_t user, bool erase)
{
    struct shadow_org *o = &s->org[org];
    struct shadow_user *u = &o->people.user[user <= o->people.users ? user : 0];
    const bool listed = u->role || shadow_scim_state(s, o, user);
    if (!listed && (!erase || proto_hash_none(&u->person)))
        return PROTO_MEMBER_UNKNOWN;
    if (shadow_is_last_owner(o, user) && !o->deleted)
        return PROTO_LAST_OWNER;
    if (listed)
        shadow_take_all(s, org, user);
    shadow_scim_removed(&u->entry, erase);
    if (erase) {
        shadow_invite_end(s, org, shadow_invite_of(o, &u->person), PROTO_INVITE_revoked);
        delete_budgets(s, org, user);
        u->person = none;
    }
    return PROTO_OK;
}

static unsigned make_link(struct shadow *s, unsigned org, const struct proto_member_link *v)
{
    if (s->org[org].deleted)
        return PROTO_ORG_DELETED;
    if (!shadow_role(&s->org[org], v->member))
        return PROTO_MEMBER_UNKNOWN;
    if (shadow_secret_taken(s, &v->secret))
        return PROTO_KEY_EXISTS;
    shadow_link_add(s, org, v->member, PROTO_SIGN_IN_operator, &v->secret, v->ttl_s * MINUTE / 60);
    return PROTO_OK;
}

/* ---- the own account ---- */
static unsigned set_password(struct shadow *s, const struct shadow_sender *by,
                             const struct proto_password_set *v)
{
    struct shadow_user *u = &s->org[by->org].people.user[by->user];
    if (shadow_vault(s, by, &v->vault) != PROTO_OK)
        return shadow_vault(s, by, &v->vault);
    if (!proto_hash_none(&v->proof) && shadow_needs_sso(&s->org[by->org], by->user))
        return PROTO_SSO_REQUIRED;
    u->password = v->proof;
    shadow_attempt(s, &u->person)->failures = 0;
    shadow_sign_out(s, by->org, by->user, by->login);
    return PROTO_OK;
}

static unsigned end_sessions(struct shadow *s, const struct shadow_sender *by, uint32_t serial)
{
    if (!serial) {
        shadow_sign_out(s, by->org, by->user, by->login);
        return PROTO_OK;
    }
    struct shadow_login *l = shadow_session_find(s, by->org, by->user, serial, NULL);
    if (l)
        l->revoked = true;
    return l ? PROTO_OK : PROTO_NOT_FOUND;
}

/* ---- the org ---- */
static unsigned set_settings(const struct shadow *s, struct shadow_people *p,
                             const struct proto_people_set *v)
{
    if (GIVES(people_set, v, key_days))
        shadow_set_key_days(s, p, v->key_days);
    if (GIVES(people_set, v, sso_only))
        shadow_switch_sso_only(s, p, v->sso_only);
    if (GIVES(people_set, v, title))
        memcpy(p->title, shadow_name_of(v->title).s, sizeof p->title);
    p->invite_days = GIVES(people_set, v, invite_days) ? v->invite_days : p->invite_days;
    p->key_days = GIVES(people_set, v, key_days) ? v->key_days : p->key_days;
    p->sso_only = GIVES(people_set, v, sso_only) ? v->sso_only : p->sso_only;
    if (v->given != 0 && GIVES(people_set, v, budget_mails))
        p->budget_mails = v->budget_mails;
    if (v->given != 0 && GIVES(people_set, v, members_see))
        p->see_own = v->members_see == PROTO_SIGHT_own;
    return PROTO_OK;
}

static unsigned delete_org(struct shadow *s, unsigned org, struct proto_str name)
{
    struct shadow_org *o = &s->org[org];
    if (o->deleted)
        return PROTO_ORG_DELETED;
    if (!shadow_name_is(&o->name, name) &&
        (name.n == 0 || !proto_str_eq(name, proto_str_of(o->people.title))))
        return PROTO_NAME_DIFFERS;
    o->deleted = o->paused = true;
    shadow_topup_turn(s, org, 0);
    return PROTO_OK;
}

static unsigned run(struct shadow *s, unsigned org, const struct shadow_sender *by,
                    const struct proto_command *c)
{
    switch (c->head.kind) {
    case PROTO_CMD_member_set:
        return set(s, org, &c->body.member_set);
    case PROTO_CMD_member_remove:
        return remove_user(s, org, c->body.member_remove.member, c->body.member_remove.erase);
    case PROTO_CMD_member_leave:
        return remove_user(s, org, by->user, c->body.member_leave.erase);
    case PROTO_CMD_member_link:
        return make_link(s, org, &c->body.member_link);
    case PROTO_CMD_account_set:
        return shadow_vault(s, by, &c->body.account_set.vault);
    case PROTO_CMD_password_set:
        return set_password(s, by, &c->body.password_set);
    case PROTO_CMD_sessions_end:
        return end_sessions(s, by, c->body.sessions_end.session);
    case PROTO_CMD_people_set:
        return set_settings(s, &s->org[org].people, &c->body.people_set);
    default:
        return delete_org(s, org, c->body.org_delete.name);
    }
}

void shadow_users(struct shadow *s, unsigned org, const struct shadow_sender *by,
                  const struct proto_command *c, struct proto_result *r)
{
    shadow_code(r, run(s, org, by, c));
}

/* The values that these streams get wrong on purpose. */
bool shadow_people_malformed(const struct proto_command *c)
{
    const struct proto_invite_make *invite = &c->body.invite_make;
    const struct proto_member_set *member = &c->body.member_set;
    const struct proto_sso_use *sso = &c->body.sso_use;
    switch (c->head.kind) {
    case PROTO_CMD_invite_make:
        return !shadow_rank(invite->role) || invite->ttl_s > 30 * 86400;
    case PROTO_CMD_member_set:
        return !member->given || (GIVES(member_set, member, role) && !shadow_rank(member->role));
    case PROTO_CMD_people_set:
        return c->body.people_set.invite_days > 30 || c->body.people_set.key_days > 3650 ||
               c->body.people_set.members_see == 2 || c->body.people_set.members_see > 3;
    case PROTO_CMD_password_use:
        return proto_hash_none(&c->body.password_use.proof);
    case PROTO_CMD_scim_put:
        return c->body.scim_put.turn > PROTO_SCIM_DEACTIVATE;
    case PROTO_CMD_sso_use:
        return sso->role &&
               (!sso->role_rules || !shadow_rank(sso->role) || sso->role == PROTO_ROLE_owner);
    default:
        return false;
    }
}
