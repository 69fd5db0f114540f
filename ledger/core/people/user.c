/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/people/user.h"

/* ---- the org ---- */
static void people_key(struct core_key *k, const struct proto_uuid *org)
{
    core_key_bytes(k, CORE_TABLE_people, org->b, sizeof org->b);
}

const struct core_people *core_people_get(struct core_machine *m, const struct proto_uuid *org)
{
    static const struct core_people none;
    struct core_key k;
    people_key(&k, org);
    const struct core_people *people = core_get(m, &k);
    return people ? people : &none;
}

struct core_people *core_people_change(struct core_machine *m, const struct proto_uuid *org)
{
    struct core_key k;
    people_key(&k, org);
    return core_get_to_change(m, &k, sizeof(struct core_people));
}

struct proto_str core_people_title(struct core_machine *m, const struct proto_uuid *org)
{
    const struct core_people *people = core_people_get(m, org);
    const struct core_org *o = core_org_get(m, org);
    return people->title_n > 0 || !o ? core_str(people->title, people->title_n)
                                     : core_str(o->name, o->name_n);
}

bool core_org_is_deleted(struct core_machine *m, const struct proto_uuid *org)
{
    const struct core_org *o = core_org_get(m, org);
    return o && o->paused == CORE_ORG_DELETED;
}

uint32_t core_team_if_live(struct core_machine *m, const struct proto_uuid *org, uint32_t team)
{
    const struct core_team *t = team != 0 ? core_get_numbered(m, CORE_TABLE_team, org, team) : NULL;
    return t && !t->deleted ? team : 0;
}

/* ---- finding people ---- */
const struct core_user_ref *core_user_ref_get(struct core_machine *m, enum core_table table,
                                              const struct proto_hash *id)
{
    struct core_key k;
    core_key_bytes(&k, table, id->b, sizeof id->b);
    return core_get(m, &k);
}

static void put_ref(struct core_machine *m, enum core_table table, const struct proto_hash *id,
                    const struct proto_uuid *org, uint32_t number)
{
    struct core_key k;
    core_key_bytes(&k, table, id->b, sizeof id->b);
    struct core_user_ref *ref = core_get_to_change(m, &k, sizeof *ref);
    ref->org = *org;
    ref->user = number;
}

struct core_user *core_user_find(struct core_machine *m, enum core_table table,
                                 const struct proto_hash *id, struct core_user_ref *ref)
{
    const struct core_user_ref *found = core_user_ref_get(m, table, id);
    struct core_user *u = found ? core_user_live(m, &found->org, found->user) : NULL;
    if (!u || core_org_is_deleted(m, &found->org) ||
        memcmp(table == CORE_TABLE_person ? &u->person : &u->identity, id, sizeof *id) != 0)
        return NULL;
    *ref = *found;
    return u;
}

struct core_address *core_address_get(struct core_machine *m, const struct proto_uuid *org,
                                      const struct proto_hash *person)
{
    struct core_key k;
    core_key_org_bytes(&k, CORE_TABLE_address, org, person->b, sizeof person->b);
    return core_get(m, &k);
}

struct core_address *core_address_put(struct core_machine *m, const struct proto_uuid *org,
                                      const struct proto_hash *person, struct proto_str sealed)
{
    struct core_key k;
    core_key_org_bytes(&k, CORE_TABLE_address, org, person->b, sizeof person->b);
    struct core_address *a = core_get_to_change(m, &k, sizeof *a);
    if (a->sealed_n == 0) {
        a->sealed_n = (uint16_t)sealed.n;
        memcpy(a->sealed, sealed.p, sealed.n);
    }
    return a;
}

struct proto_str core_address_of(struct core_machine *m, const struct proto_uuid *org,
                                 const struct proto_hash *person)
{
    const struct core_address *a = core_address_get(m, org, person);
    return a ? core_str((const char *)a->sealed, a->sealed_n) : core_str("", 0);
}

struct proto_str core_user_address(struct core_machine *m, const struct proto_uuid *org,
                                   uint32_t number)
{
    const struct core_user *u = core_user_get(m, org, number);
    return u ? core_address_of(m, org, &u->person) : core_str("", 0);
}

uint32_t core_machine_keys(struct core_machine *m, const struct proto_uuid *org)
{
    const struct core_org *o = core_org_get(m, org);
    return o ? o->keys : 0;
}

uint32_t core_machine_key_user(struct core_machine *m, const struct proto_uuid *org, uint32_t key)
{
    const struct core_apikey *k = key != 0 ? core_get_numbered(m, CORE_TABLE_key, org, key) : NULL;
    return k ? k->user : 0;
}

struct proto_str core_machine_key_public(struct core_machine *m, const struct proto_uuid *org,
                                         uint32_t key)
{
    const struct core_apikey *k = key != 0 ? core_get_numbered(m, CORE_TABLE_key, org, key) : NULL;
    return k ? core_str(k->public, k->public_n) : core_str("", 0);
}

struct proto_str core_machine_address(struct core_machine *m, const struct proto_uuid *org,
                                      uint32_t user)
{
    return core_user_address(m, org, user);
}

/* ---- what a user may use ---- */
uint32_t core_user_leads(struct core_machine *m, const struct proto_uuid *org,
                         const struct core_user *u)
{
    if (!u->lead || u->blocked || u->role == PROTO_ROLE_viewer)
        return 0;
    return core_team_if_live(m, org, u->team);
}

bool core_user_needs_sso(struct core_machine *m, const struct proto_uuid *org,
                         const struct core_user *u)
{
    return u->sso || core_people_get(m, org)->sso_only;
}

/* ---- changes ---- */
bool core_user_has_room(struct core_machine *m, const struct proto_uuid *org)
{
    const struct core_people *people = core_people_get(m, org);
    return people->live_users < CORE_USERS_MAX && people->users < CORE_USER_NUMBER_MAX;
}

uint32_t core_user_join(struct core_machine *m, const struct proto_uuid *org,
                        const struct proto_hash *person, unsigned role, uint32_t team)
{
    struct core_people *people = core_people_change(m, org);
    struct core_address *address = core_address_put(m, org, person, core_str("", 0));
    const struct core_org *o = core_org_get(m, org);
    struct core_key k;
    if (address->user == 0)
        address->user = ++people->users;
    core_key_org_number(&k, CORE_TABLE_user, org, address->user);
    struct core_user *u = core_get_to_change(m, &k, sizeof *u);
    u->person = *person;
    u->scim_deleted = 0;
    u->team = core_team_if_live(m, org, team);
    u->joined_us = core_now_us(m);
    u->tokens_before = o ? o->tokens : 0;
    u->invites_before = people->invites;
    core_user_seen(m, u);
    core_user_set_role(m, org, u, role);
    put_ref(m, CORE_TABLE_person, person, org, address->user);
    return address->user;
}

bool core_person_credit(struct core_machine *m, const struct proto_hash *person)
{
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_person, person->b, sizeof person->b);
    struct core_user_ref *ref = core_get_to_change(m, &k, sizeof *ref);
    const bool first = !ref->credited;
    ref->credited = 1;
    return first;
}

void core_user_set_lead(struct core_machine *m, const struct proto_uuid *org, struct core_user *u,
                        bool lead)
{
    if (!u->lead && !lead)
        return;
    u->lead = lead;
    core_touch(m, u);
    struct core_team *team = core_get_numbered(m, CORE_TABLE_team, org, u->team);
    if (!team)
        return;
    team->has_lead = 0;
    for (uint32_t i = core_people_get(m, org)->users; i > 0 && !team->has_lead; i--) {
        const struct core_user *other = core_user_get(m, org, i);
        team->has_lead = other && core_user_leads(m, org, other) == u->team;
    }
    core_touch(m, team);
}

void core_user_set_role(struct core_machine *m, const struct proto_uuid *org, struct core_user *u,
                        unsigned role)
{
    struct core_people *people = core_people_change(m, org);
    people->live_users += (uint32_t)((role != 0) - (u->role != 0));
    people->owners += (uint32_t)((role == PROTO_ROLE_owner) - (u->role == PROTO_ROLE_owner));
    u->role = (uint8_t)role;
    if (role == 0)
        u->finance = 0;
    core_user_set_lead(m, org, u, u->lead && role != 0);
    core_touch(m, u);
}

/* The record of an identity that is taken away stays. It shows sso.c who was removed. */
void core_user_set_identity(struct core_machine *m, const struct proto_uuid *org, uint32_t number,
                            struct core_user *u, const struct proto_hash *identity)
{
    core_people_change(m, org)->sso_users += (uint32_t)((identity != NULL) - u->sso);
    u->sso = identity != NULL;
    u->no_rule = 0;
    u->identity = identity ? *identity : (struct proto_hash){{0}};
    core_touch(m, u);
    if (identity)
        put_ref(m, CORE_TABLE_identity, identity, org, number);
}

void core_user_detach(struct core_machine *m, const struct proto_uuid *org, uint32_t number,
                      struct core_user *u)
{
    const uint8_t no_rule = u->no_rule;
    if (!u->sso)
        return;
    core_user_set_identity(m, org, number, u, NULL);
    if (m->group.level >= PROTO_LEVEL_LEAVERS) {
        u->detached = 1;
        u->no_rule = no_rule;
    }
}

void core_user_seen(struct core_machine *m, struct core_user *u)
{
    if (m->group.level < PROTO_LEVEL_LEAVERS)
        return;
    if (u->detached)
        u->no_rule = u->detached = 0;
    u->seen_us = m->at.clock_us;
    core_touch(m, u);
}

void core_user_set_name(struct core_machine *m, struct core_user *u, struct proto_str sealed)
{
    memset(u->name, 0, sizeof u->name);
    memcpy(u->name, sealed.p, sealed.n);
    u->name_n = (uint8_t)sealed.n;
    core_touch(m, u);
}

void core_user_sign_out(struct core_machine *m, struct core_user *u, uint32_t kept)
{
    for (unsigned i = 0; i < CORE_USER_SESSIONS; i++)
        if (u->session[i].serial != kept)
            memset(&u->session[i], 0, sizeof u->session[i]);
    memset(u->link, 0, sizeof u->link);
    core_touch(m, u);
}

void core_user_print(struct proto_text *t, uint32_t number, const struct core_user *u)
{
    proto_text_put(t, "member=");
    proto_text_uint(t, number);
    proto_text_put(t, " role=");
    proto_text_put(t, proto_role_name(u->role));
    proto_text_put(t, " team=");
    proto_text_uint(t, u->team);
    proto_text_put(t, u->sso ? " sso" : "");
    proto_text_put(t, u->blocked ? " blocked" : "");
    proto_text_put(t, u->lead ? " lead" : "");
    proto_text_put(t, u->finance ? " finance" : "");
}
