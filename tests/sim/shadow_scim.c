/* SPDX-License-Identifier: Apache-2.0
 * The shadow's SCIM, as docs/guides/scim.md states it. These streams never use up the changes of an hour.
 */
#include "shadow.h"

#include "proto/base/bytes.h"

#include <stdlib.h>

/* ---- tokens ---- */
static int64_t last_end(const struct shadow_scim *scim)
{
    int64_t us = 0;
    for (unsigned i = 0; i < scim->tokens; i++)
        us = scim->token[i].end_us > us ? scim->token[i].end_us : us;
    return us;
}

bool shadow_scim_token_add(struct shadow *s, struct shadow_org *o, int64_t expires_us)
{
    struct shadow_scim *scim = &o->people.scim;
    unsigned working = 0;
    for (unsigned i = 0; i < scim->tokens; i++)
        working += scim->token[i].end_us > s->clock_us;
    if (working == 4)
        return false;
    if (scim->tokens == SHADOW_SCIM_TOKENS)
        abort();
    if (s->clock_us - last_end(scim) >= 7 * DAY)
        scim->began_us = s->clock_us;
    const int64_t end_us = expires_us ? shadow_on_clock(s, expires_us) : INT64_MAX;
    scim->token[scim->tokens].number = o->tokens + 1;
    scim->token[scim->tokens++].end_us = end_us < s->clock_us ? s->clock_us : end_us;
    s->site.unchecked = true;
    return true;
}

void shadow_scim_token_end(struct shadow *s, struct shadow_org *o, uint32_t token)
{
    struct shadow_scim *scim = &o->people.scim;
    for (unsigned i = 0; i < scim->tokens; i++)
        if (scim->token[i].number == token)
            scim->token[i].end_us = shadow_least(scim->token[i].end_us, s->clock_us);
    s->site.unchecked = true;
}

void shadow_scim_follow_makers(struct shadow *s, unsigned org)
{
    struct shadow_org *o = &s->org[org];
    const struct shadow_scim *scim = &o->people.scim;
    for (unsigned i = 0; i < scim->tokens; i++) {
        for (struct shadow_login *l = s->login; l < s->login + s->logins; l++) {
            if (l->org != org || l->token != scim->token[i].number ||
                scim->token[i].end_us <= s->clock_us || !shadow_maker_standing(s, o, l->maker).stop)
                continue;
            l->revoked = true;
            shadow_scim_token_end(s, o, l->token);
            shadow_seen.scim_token_follows_maker++;
        }
    }
}

/* ---- what an entry means ---- */
int64_t shadow_scim_until(const struct shadow_people *p, uint32_t user)
{
    const struct shadow_user *u = &p->user[user];
    const struct shadow_entry *e = &u->entry;
    if (!e->listed || e->inactive ||
        (e->told_us < p->scim.began_us && u->seen_us < p->scim.began_us))
        return 0;
    return shadow_least(last_end(&p->scim), e->refused_us ? e->refused_us : INT64_MAX);
}

unsigned shadow_scim_state(const struct shadow *s, const struct shadow_org *o, uint32_t user)
{
    const struct shadow_entry *e = &o->people.user[user <= o->people.users ? user : 0].entry;
    if (shadow_role(o, user))
        return s->clock_us < shadow_scim_until(&o->people, user) ? PROTO_SCIM_managed : 0;
    if (!e->listed || e->removed)
        return 0;
    return e->inactive ? PROTO_SCIM_deactivated : PROTO_SCIM_provisioned;
}

static uint32_t found_by(const struct shadow_org *o, unsigned which, const struct proto_hash *id)
{
    for (uint32_t i = 1; i <= o->people.users; i++)
        if (o->people.user[i].entry.found_by[which] &&
            shadow_hash_eq(&o->people.user[i].entry.id[which], id))
            return i;
    return 0;
}

static uint32_t with_address(const struct shadow_org *o, const struct proto_hash *person)
{
    return proto_hash_none(person) ? 0 : shadow_known_as(o, person);
}

uint32_t shadow_scim_user(const struct shadow_org *o, const struct proto_hash *person)
{
    const uint32_t own = with_address(o, person);
    return o->people.user[own].entry.listed ? own : found_by(o, SHADOW_EMAIL, person);
}

uint32_t shadow_scim_awaits(const struct shadow *s, const struct shadow_org *o,
                            const struct proto_sso_use *v)
{
    const uint32_t user = shadow_scim_user(o, &v->person), own = with_address(o, &v->person);
    const bool has_token = last_end(&o->people.scim) > s->clock_us;
    if (shadow_scim_state(s, o, user) != PROTO_SCIM_provisioned || !(has_token || v->role_rules))
        return 0;
    return own == user || (!own && !o->people.user[user].sessions) ? user : 0;
}

static void forget_membership(struct shadow_entry *e)
{
    e->role = 0;
    e->no_rule = false;
    e->identity = (struct proto_hash){{0}};
}

void shadow_scim_removed(struct shadow_entry *e, bool erased)
{
    e->removed = e->listed;
    forget_membership(e);
    if (erased)
        *e = (struct shadow_entry){0};
}

/* ---- commands ---- */
static bool refuses_last_owner(struct shadow *s, struct shadow_org *o, uint32_t user)
{
    struct shadow_entry *e = &o->people.user[user].entry;
    if (!shadow_is_last_owner(o, user))
        return false;
    if (e->listed && !e->inactive && !e->refused_us)
        e->refused_us = s->clock_us;
    return true;
}

static void revoke_invitations(struct shadow *s, unsigned org, const struct shadow_user *u)
{
    const struct shadow_org *o = &s->org[org];
    const struct shadow_entry *e = &u->entry;
    const struct proto_hash *all[] = {&u->person, &e->id[SHADOW_EMAIL], &e->alias[0], &e->alias[1]};
    for (unsigned i = 0; i < 4; i++) {
        const struct shadow_user *holder = &o->people.user[with_address(o, all[i])];
        if (shadow_level(s) < 10 || holder == u || !holder->entry.listed)
            shadow_invite_end(s, org, shadow_invite_of(o, all[i]), PROTO_INVITE_revoked);
    }
}

static bool is_unmanaged(const struct shadow_org *o, const struct proto_hash *person)
{
    const uint32_t user = with_address(o, person);
    return shadow_role(o, user) && !o->people.user[user].entry.listed;
}

static bool keeps_access(const struct shadow_org *o, const struct shadow_entry *e)
{
    return is_unmanaged(o, &e->id[SHADOW_EMAIL]) || is_unmanaged(o, &e->alias[0]) ||
           is_unmanaged(o, &e->alias[1]);
}

/* Removes the members who have joined under the entry's userName. */
static void end_duplicates(struct shadow *s, unsigned org, struct shadow_entry *e,
                           const struct proto_hash *old_alias, bool ends)
{
    struct shadow_org *o = &s->org[org];
    if (e->listed && proto_hash_none(&e->alias[0]))
        e->alias[0] = *old_alias;
    for (unsigned i = 0; i < 2 && ends; i++) {
        const uint32_t user = with_address(o, &e->alias[i]);
        if (!is_unmanaged(o, &e->alias[i]) || shadow_is_last_owner(o, user))
            continue;
        shadow_take_all(s, org, user);
        o->people.user[user].deleted = true;
        shadow_seen.scim_ends_duplicate++;
    }
}

static void rename_entry(const struct shadow *s, const struct shadow_org *o, struct shadow_entry *e,
                         const struct proto_hash *alias)
{
    const uint32_t invite = shadow_invite_of(o, &e->alias[0]);
    if (shadow_level(s) < 10 || shadow_hash_eq(&e->alias[0], alias))
        return;
    if (is_unmanaged(o, &e->alias[0]) ||
        (invite && o->people.invite[invite].until_us > s->clock_us))
        e->alias[1] = e->alias[0];
    e->alias[0] = *alias;
}

/* A freed address is replaced by the user's number, filled up with 0xff. */
bool shadow_is_freed(const struct proto_hash *person)
{
    return base_get_be(person->b + 4, 8) == UINT64_MAX;
}

/* Returns the user who has the address, and keeps it if the command succeeds. */
static uint32_t keeper(const struct shadow *s, const struct shadow_org *o,
                       const struct proto_scim_put *v, const struct proto_hash *person)
{
    const uint32_t user = with_address(o, person);
    const struct shadow_user *u = &o->people.user[user];
    const struct shadow_entry *e = &u->entry;
    if (shadow_level(s) < 10 || u->role || shadow_is_freed(&u->person) || user == v->member ||
        !v->profile.n || (v->member && v->turn == PROTO_SCIM_DEACTIVATE))
        return user;
    if (!e->listed)
        return u->deleted ? 0 : user;
    const bool by_name = shadow_hash_eq(&e->alias[0], person) ||
                         shadow_hash_eq(&e->id[SHADOW_USER_NAME], &v->user_name);
    const bool by_email = shadow_hash_eq(&e->id[SHADOW_EMAIL], person);
    return by_name || (by_email && (v->member || !e->inactive)) ? user : 0;
}

static void free_addresses(struct shadow *s, unsigned org, const struct proto_scim_put *v)
{
    struct shadow_org *o = &s->org[org];
    const struct proto_hash *all[] = {&v->person, &v->alias, &v->email};
    for (unsigned i = 0; i < 3; i++) {
        const uint32_t user = with_address(o, all[i]);
        struct shadow_user *u = &o->people.user[user];
        if (user == keeper(s, o, v, all[i]))
            continue;
        if (u->entry.listed)
            shadow_invite_end(s, org, shadow_invite_of(o, all[i]), PROTO_INVITE_revoked);
        memset(&u->person, 0xff, sizeof u->person);
        base_put_be(u->person.b, user, sizeof user);
        shadow_seen.scim_frees_address++;
    }
}

static void set_ids(struct shadow_org *o, struct shadow_entry *e, const struct proto_scim_put *v)
{
    const struct proto_hash id[] = {v->user_name, v->external_id, v->email};
    for (unsigned i = 0; i < SHADOW_SCIM_IDS; i++) {
        if (shadow_hash_eq(&e->id[i], &id[i]))
            continue;
        o->people.user[found_by(o, i, &id[i])].entry.found_by[i] = false;
        e->id[i] = id[i];
        e->found_by[i] = !proto_hash_none(&id[i]);
    }
}

static void deactivate(struct shadow *s, unsigned org, uint32_t user)
{
    struct shadow_user *u = &s->org[org].people.user[user];
    u->entry.inactive = true;
    u->entry.removed = false;
    if (!u->role)
        return;
    u->entry.role = shadow_rank(u->role) > 3 ? PROTO_ROLE_admin : u->role;
    u->entry.identity = u->identity;
    u->entry.no_rule = u->no_rule && !proto_hash_none(&u->identity);
    shadow_seen.scim_ends_keys += shadow_personal_keys(&s->org[org], user) > 0;
    shadow_end_access(s, org, user);
}

static void reactivate(struct shadow *s, unsigned org, uint32_t user)
{
    struct shadow_user *u = &s->org[org].people.user[user];
    struct shadow_entry *e = &u->entry;
    unsigned home;
    const bool taken =
        shadow_is_freed(&u->person) || shadow_find_person(s, &u->person, &home) ||
        (!proto_hash_none(&e->identity) && shadow_find_identity(s, &e->identity, &home));
    shadow_seen.scim_cannot_restore += e->role && taken;
    if (e->role && !taken) {
        shadow_join(&s->org[org], &u->person, e->role, u->team);
        shadow_user_seen(s, u);
        u->identity = e->identity;
        u->no_rule = e->no_rule;
        if (!proto_hash_none(&u->identity))
            shadow_identity_used(&s->site, &u->identity, org, user);
        shadow_seen.scim_restores++;
    }
    e->inactive = e->removed = false;
    forget_membership(e);
}

static uint32_t subject(const struct shadow *s, const struct shadow_org *o,
                        const struct proto_scim_put *v)
{
    const uint32_t own = keeper(s, o, v, &v->person), alias = with_address(o, &v->alias);
    if (v->member)
        return v->member <= o->people.users ? v->member : 0;
    return !shadow_role(o, own) && shadow_role(o, alias) ? alias : own;
}

static bool takes_address(const struct shadow *s, const struct shadow_org *o, uint32_t user,
                          const struct proto_scim_put *v)
{
    const struct shadow_entry *e = &o->people.user[user].entry;
    const bool same_name = e->listed && shadow_hash_eq(&e->id[SHADOW_USER_NAME], &v->user_name);
    const uint32_t holder[] = {
        same_name ? 0 : keeper(s, o, v, &v->alias),
        shadow_hash_eq(&e->id[SHADOW_EMAIL], &v->email) ? 0 : keeper(s, o, v, &v->email)};
    for (unsigned i = 0; i < 2; i++)
        if (holder[i] != user &&
            (shadow_role(o, holder[i]) || o->people.user[holder[i]].entry.listed))
            return true;
    return false;
}

static unsigned put(struct shadow *s, unsigned org, const struct shadow_sender *by,
                    const struct proto_scim_put *v, uint32_t *user)
{
    struct shadow_org *o = &s->org[org];
    const uint32_t holder = found_by(o, SHADOW_USER_NAME, &v->user_name);
    const bool off = v->turn == PROTO_SCIM_DEACTIVATE, on = v->turn == PROTO_SCIM_ACTIVATE;
    *user = subject(s, o, v);
    const bool listed = o->people.user[*user].entry.listed, taken = holder && holder != *user;
    if (shadow_vault(s, by, &v->vault) != PROTO_OK)
        return shadow_vault(s, by, &v->vault);
    if (v->member ? !listed && !shadow_role(o, *user) : listed)
        return v->member ? PROTO_MEMBER_UNKNOWN : PROTO_ALREADY_MEMBER;
    if (taken && !(off && v->member))
        return PROTO_IDENTITY_TAKEN;
    const bool clashes = takes_address(s, o, *user, v);
    if (clashes && !(off && v->member))
        return PROTO_ALREADY_MEMBER;
    end_duplicates(s, org, &o->people.user[*user].entry, &v->old_alias, off);
    if (off && refuses_last_owner(s, o, *user))
        return PROTO_LAST_OWNER;
    free_addresses(s, org, v);
    if (!*user)
        *user = shadow_join(o, &v->person, 0, 0);
    struct shadow_entry *e = &o->people.user[*user].entry;
    e->listed = true;
    if (v->profile.n > 0 && !taken && !takes_address(s, o, *user, v)) {
        set_ids(o, e, v);
        rename_entry(s, o, e, &v->alias);
    }
    if (off)
        deactivate(s, org, *user);
    else if (on && e->inactive)
        reactivate(s, org, *user);
    e->refused_us = on || off ? 0 : e->refused_us;
    e->told_us = s->clock_us;
    if (e->inactive && !e->removed)
        revoke_invitations(s, org, &o->people.user[*user]);
    if (off && !is_unmanaged(o, &e->alias[1]))
        e->alias[1] = (struct proto_hash){{0}};
    const bool stays =
        is_unmanaged(o, &v->alias) || is_unmanaged(o, &v->email) || keeps_access(o, e);
    return off && stays ? PROTO_ALREADY_MEMBER : PROTO_OK;
}

static unsigned delete_user(struct shadow *s, unsigned org, const struct proto_scim_delete *v)
{
    const uint32_t user = v->member;
    struct shadow_org *o = &s->org[org];
    struct shadow_user *u = &o->people.user[user <= o->people.users ? user : 0];
    if (!u->role && !u->entry.listed)
        return PROTO_MEMBER_UNKNOWN;
    end_duplicates(s, org, &u->entry, &v->old_alias, true);
    if (refuses_last_owner(s, o, user))
        return PROTO_LAST_OWNER;
    if (keeps_access(o, &u->entry)) {
        deactivate(s, org, user);
        u->entry.refused_us = 0;
        revoke_invitations(s, org, u);
        return PROTO_ALREADY_MEMBER;
    }
    shadow_take_all(s, org, user);
    revoke_invitations(s, org, u);
    shadow_scim_removed(&u->entry, true);
    u->deleted = shadow_level(s) >= 10;
    return PROTO_OK;
}

void shadow_scim(struct shadow *s, unsigned org, const struct shadow_sender *by,
                 const struct proto_command *c, struct proto_result *r)
{
    uint32_t user = 0;
    const bool puts = c->head.kind == PROTO_CMD_scim_put;
    shadow_code(r, puts ? put(s, org, by, &c->body.scim_put, &user)
                        : delete_user(s, org, &c->body.scim_delete));
    if (puts && r->code == PROTO_OK)
        shadow_created(r, user);
}
