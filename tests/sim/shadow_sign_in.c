/* SPDX-License-Identifier: Apache-2.0
 * The shadow's ways in for strangers: mailed links, passwords, SSO and signing up. And the vault.
 */
#include "shadow.h"

#include <stdio.h>
#include <stdlib.h>

unsigned shadow_vault(const struct shadow *s, const struct shadow_sender *by,
                      const struct proto_hash *vault)
{
    if (!proto_hash_none(&s->site.vault))
        return shadow_hash_eq(&s->site.vault, vault) ? PROTO_OK : PROTO_VAULT_DIFFERS;
    return by->org == SHADOW_ORGS ? PROTO_OK : PROTO_VAULT_UNSET;
}

bool shadow_needs_sso(const struct shadow_org *o, uint32_t user)
{
    return o->people.sso_only || !proto_hash_none(&o->people.user[user].identity);
}

struct shadow_attempt *shadow_attempt(struct shadow *s, const struct proto_hash *person)
{
    struct shadow_attempt *a = s->site.attempt;
    while (a < s->site.attempt + s->site.attempts && memcmp(a->id, person->b, sizeof a->id) != 0)
        a++;
    if (a == s->site.attempt + SHADOW_ATTEMPTS)
        abort();
    s->site.attempts += a == s->site.attempt + s->site.attempts;
    memcpy(a->id, person->b, sizeof a->id);
    return a;
}

/* ---- link and password ---- */
static void ask_link(struct shadow *s, const struct proto_link_ask *v, struct proto_result *r)
{
    unsigned org;
    const uint32_t user = shadow_find_person(s, &v->person, &org);
    int64_t *mailed_us =
        user ? &s->org[org].people.user[user].mailed_us : &shadow_attempt(s, &v->person)->mailed_us;
    shadow_code(r, shadow_secret_taken(s, &v->secret)      ? PROTO_KEY_EXISTS
                   : !user && !v->sign_up                  ? PROTO_NOT_FOUND
                   : s->clock_us - *mailed_us < 5 * MINUTE ? PROTO_LIMIT_REQUESTS
                                                           : PROTO_OK);
    if (r->code != PROTO_OK)
        return;
    *mailed_us = s->clock_us;
    shadow_created(r, !user                                  ? PROTO_LETTER_SIGN_UP
                      : shadow_needs_sso(&s->org[org], user) ? PROTO_LETTER_USE_SSO
                                                             : PROTO_LETTER_LINK);
    if (r->body.created.number == PROTO_LETTER_LINK)
        shadow_link_add(s, org, user, PROTO_SIGN_IN_mail, &v->secret, 20 * MINUTE);
}

static int64_t block_us(unsigned failures)
{
    int64_t us = failures < 5 ? 0 : MINUTE / 2;
    for (unsigned i = 5; i < failures; i++)
        us = shadow_least(2 * us, 15 * MINUTE);
    return us;
}

static void use_password(struct shadow *s, const struct proto_password_use *v,
                         struct proto_result *r)
{
    unsigned org;
    const uint32_t user = shadow_find_person(s, &v->person, &org);
    struct shadow_attempt *a = shadow_attempt(s, &v->person);
    const int64_t wait_us = a->failed_us + block_us(a->failures) - s->clock_us;
    if (shadow_secret_taken(s, &v->secret)) {
        shadow_code(r, PROTO_KEY_EXISTS);
    } else if (wait_us > 0) {
        *r = (struct proto_result){.code = PROTO_SIGN_IN_BLOCKED, .shape = PROTO_SHAPE_limited};
        r->body.limited = (struct proto_limited){
            .instance = proto_str_of(""), .limit = 5, .needed = 1, .wait_us = wait_us};
    } else if (!user || !shadow_hash_eq(&s->org[org].people.user[user].password, &v->proof)) {
        a->failures = s->clock_us - a->failed_us >= DAY ? 1 : a->failures + 1;
        a->failed_us = s->clock_us;
        shadow_code(r, PROTO_SIGN_IN_FAILED);
    } else if (shadow_needs_sso(&s->org[org], user)) {
        shadow_code(r, PROTO_SSO_REQUIRED);
    } else {
        a->failures = 0;
        s->about = org;
        shadow_session_add(s, org, user, PROTO_SIGN_IN_password, &v->secret, r);
    }
}

/* ---- SSO ---- */
/* Where the identity has signed in last; SHADOW_ORGS: nowhere. */
static unsigned *last_org(struct shadow_site *site, const struct proto_hash *identity)
{
    for (uint32_t i = 0; i < site->identities; i++)
        if (shadow_hash_eq(&site->identity[i].id, identity))
            return &site->identity[i].org;
    if (site->identities == SHADOW_IDENTITIES)
        abort();
    site->identity[site->identities].id = *identity;
    site->identity[site->identities].org = SHADOW_ORGS;
    return &site->identity[site->identities++].org;
}

void shadow_identity_used(struct shadow_site *site, const struct proto_hash *identity, unsigned org,
                          uint32_t user)
{
    *last_org(site, identity) = org;
    for (uint32_t i = 0; i < site->identities; i++)
        if (shadow_hash_eq(&site->identity[i].id, identity))
            site->identity[i].user = user;
}

static bool is_deactivated(const struct shadow *s, unsigned org, const struct proto_sso_use *v)
{
    const struct shadow_org *o = &s->org[org];
    for (uint32_t i = 0; i < s->site.identities; i++)
        if (s->site.identity[i].org == org &&
            shadow_hash_eq(&s->site.identity[i].id, &v->identity) &&
            shadow_hash_eq(&o->people.user[s->site.identity[i].user].entry.identity, &v->identity))
            return true;
    return shadow_scim_state(s, o, shadow_scim_user(o, &v->person)) == PROTO_SCIM_deactivated;
}

/* *user: who has the identity, or 0; afterwards: who signs in. */
static unsigned attach(struct shadow *s, unsigned org, const struct proto_hash *cred,
                       uint32_t *user)
{
    const struct shadow_sender to = shadow_sender_of(s, cred);
    if (!to.login)
        return PROTO_NOT_FRESH;
    const uint32_t invite = to.login->invite;
    if (to.org != org || (!invite && !to.login->serial))
        return PROTO_FORBIDDEN;
    if (*user && *user != to.user)
        return PROTO_IDENTITY_TAKEN;
    const unsigned code =
        invite ? shadow_invite_refusal(s, org, invite, true) : shadow_fresh(s, &to);
    if (code == PROTO_OK)
        *user = invite ? shadow_invite_accept(s, org, invite) : to.user;
    return code;
}

static unsigned let_in(struct shadow *s, unsigned org, const struct proto_sso_use *v,
                       uint32_t *user)
{
    struct shadow_org *o = &s->org[org];
    const uint32_t invite = shadow_invite_of(o, &v->person);
    unsigned home;
    if (proto_hash_none(&v->person))
        return PROTO_NOT_INVITED;
    if (shadow_find_person(s, &v->person, &home))
        return home == org ? PROTO_ALREADY_MEMBER : PROTO_HAS_ORG;
    if (shadow_invite_state(s, org, invite) == PROTO_INVITE_pending) {
        *user = shadow_invite_accept(s, org, invite);
        return PROTO_OK;
    }
    const uint32_t awaited = shadow_scim_awaits(s, o, v);
    if (awaited) {
        shadow_seen.scim_admits++;
        shadow_seen.scim_moves_address += !shadow_known_as(o, &v->person);
        o->people.user[awaited].person = v->person;
    } else if (!v->role_rules || shadow_known_as(o, &v->person) ||
               *last_org(&s->site, &v->identity) == org) {
        return PROTO_NOT_INVITED;
    }
    shadow_invite_end(s, org, invite, PROTO_INVITE_replaced);
    *user = shadow_join(o, &v->person, v->role ? v->role : PROTO_ROLE_member, v->team);
    return PROTO_OK;
}

static unsigned find_by_sso(struct shadow *s, unsigned org, const struct proto_sso_use *v,
                            uint32_t *user)
{
    unsigned home;
    *user = shadow_find_identity(s, &v->identity, &home);
    if (s->org[org].deleted)
        return PROTO_ORG_DELETED;
    if (*user && home != org)
        return PROTO_HAS_ORG;
    if (!*user && is_deactivated(s, org, v))
        return PROTO_DEACTIVATED;
    if (v->role_rules && !v->role) {
        if (*user) {
            s->org[org].people.user[*user].no_rule = true;
            shadow_sign_out(s, org, *user, NULL);
        }
        return PROTO_SSO_NO_RULE;
    }
    if (!shadow_has_team(&s->org[org], v->team))
        return PROTO_TEAM_UNKNOWN;
    if (shadow_secret_taken(s, &v->secret))
        return PROTO_KEY_EXISTS;
    if (!proto_hash_none(&v->attach))
        return attach(s, org, &v->attach, user);
    return *user ? PROTO_OK : let_in(s, org, v, user);
}

static void use_sso(struct shadow *s, unsigned org, const struct proto_sso_use *v,
                    struct proto_result *r)
{
    uint32_t user;
    shadow_code(r, find_by_sso(s, org, v, &user));
    if (r->code != PROTO_OK)
        return;
    struct shadow_user *u = &s->org[org].people.user[user];
    s->site.vault = v->vault;
    shadow_identity_used(&s->site, &v->identity, org, user);
    u->identity = v->identity;
    u->no_rule = false;
    u->sso_us = s->clock_us;
    u->idled = false;
    u->role = v->role_rules && u->role != PROTO_ROLE_owner ? v->role : u->role;
    if (v->team_rules)
        shadow_change_team(s, org, user, v->team);
    shadow_session_add(s, org, user, PROTO_SIGN_IN_sso, &v->secret, r);
}

/* ---- signing up ---- */
static void found(struct shadow *s, unsigned org, const struct proto_org_found *v,
                  struct proto_result *r)
{
    struct shadow_site *site = &s->site;
    struct shadow_org *o = &s->org[org];
    const int64_t today = site->sign_ups_day == s->clock_us / DAY ? site->sign_ups : 0;
    unsigned home;
    shadow_code(r, o->there                                   ? PROTO_ORG_EXISTS
                   : shadow_find_person(s, &v->person, &home) ? PROTO_HAS_ORG
                   : shadow_secret_taken(s, &v->secret)       ? PROTO_KEY_EXISTS
                   : today >= v->most_a_day                   ? PROTO_QUOTA_EXCEEDED
                                                              : PROTO_OK);
    if (r->code != PROTO_OK)
        return;
    site->vault = v->vault;
    site->sign_ups = today + 1;
    site->sign_ups_day = s->clock_us / DAY;
    (void)snprintf(o->name.s, sizeof o->name.s, "org-%u", (unsigned)shadow_org_add(s, org));
    memcpy(o->people.title, shadow_name_of(v->title).s, sizeof o->people.title);
    o->people.signed_up = true;
    shadow_sign_up_credit(s, org, &v->person);
    shadow_session_add(s, org, shadow_join(o, &v->person, PROTO_ROLE_owner, 0),
                       PROTO_SIGN_IN_sign_up, &v->secret, r);
}

void shadow_sign_in(struct shadow *s, unsigned org, const struct shadow_sender *by,
                    const struct proto_command *c, struct proto_result *r)
{
    const struct proto_hash *vault = &c->body.vault_check.vault; /* the first field of all */
    if (c->head.kind != PROTO_CMD_vault_replace)
        shadow_code(r, shadow_vault(s, by, vault));
    if (r->code != PROTO_OK)
        return;
    if (c->head.kind == PROTO_CMD_link_ask)
        ask_link(s, &c->body.link_ask, r);
    else if (c->head.kind == PROTO_CMD_password_use)
        use_password(s, &c->body.password_use, r);
    else if (c->head.kind == PROTO_CMD_sso_use)
        use_sso(s, org, &c->body.sso_use, r);
    else if (c->head.kind == PROTO_CMD_org_found)
        found(s, org, &c->body.org_found, r);
    else
        s->site.vault = *vault;
}
