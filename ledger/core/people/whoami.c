/* SPDX-License-Identifier: Apache-2.0
 * The query `whoami`: whose credential it is.
 */
#include "ledger/core/access.h"
#include "ledger/core/key_block.h"
#include "ledger/core/login.h"
#include "ledger/core/page.h"
#include "ledger/core/people/invitation.h"
#include "ledger/core/people/standing.h"
#include "ledger/core/people/user.h"

static void add_standing(struct page *p, struct core_standing s, struct proto_identity *v)
{
    v->stop = s.stop;
    v->stops_us = core_standing_date(p->m, s);
    v->stops_soon = s.soon;
}

static void login_identity(struct page *p, struct proto_identity *v)
{
    const struct core_login *login = p->who.login;
    const struct core_token *t =
        core_get_numbered(p->m, CORE_TABLE_token, &login->org, login->token);
    int64_t end_us = core_time_of_day(p->m, login->until_us);
    if (t && t->expires_us != 0 && t->expires_us < end_us)
        end_us = t->expires_us;
    if (t) {
        v->label = core_str(t->label, t->label_n);
        add_standing(p, core_token_standing(p->m, &login->org, login->token, t), v);
    }
    v->expires_us = end_us == INT64_MAX ? 0 : end_us;
}

static void add_team(struct page *p, uint32_t team, struct proto_identity *v)
{
    v->team = core_team_if_live(p->m, &p->who.org, team);
    v->team_name = core_machine_name(p->m, &p->who.org, PROTO_SCOPE_team, v->team);
}

static void user_identity(struct page *p, const struct core_user *u, struct proto_identity *v)
{
    add_team(p, u->team, v);
    v->member = p->who.user;
    v->address = core_address_of(p->m, &p->who.org, &u->person);
    v->name = core_str((const char *)u->name, u->name_n);
    v->method = p->who.login->method;
    v->password = !proto_hash_none(&u->password);
    v->sso = u->sso;
    v->lead = p->who.leads != 0;
    v->finance = p->who.rights & PROTO_RIGHT_books;
    v->sees = (uint8_t)core_sight_kind(p->sight);
    add_standing(p, core_user_standing(p->m, &p->who.org, u), v);
}

static void invite_identity(struct page *p, struct proto_identity *v)
{
    const uint32_t number = p->who.login->serial;
    const struct core_invite *invite = core_invite_get(p->m, &p->who.org, number);
    if (!invite)
        return;
    v->invite = (uint8_t)core_invite_state(p->m, &p->who.org, number);
    v->expires_us = core_time_of_day(p->m, invite->until_us);
    v->sso_only = v->sso_only && !invite->by_operator;
    if (v->invite != PROTO_INVITE_pending)
        return;
    add_team(p, invite->team, v);
    v->address = core_address_of(p->m, &p->who.org, &invite->person);
}

static void people_identity(struct page *p, struct proto_identity *v)
{
    const struct core_login *login = p->who.login;
    const struct core_user *u = core_user_get(p->m, &login->org, login->user);
    v->rights = proto_login_rights(v->rights);
    v->sso_only = core_people_get(p->m, &login->org)->sso_only;
    if (login->kind == CORE_LOGIN_SESSION && login->token == 0)
        v->fresh_us = core_time_of_day(p->m, login->made_us + CORE_FRESH_US);
    if (u)
        user_identity(p, u, v);
    else if (login->kind == CORE_LOGIN_INVITE)
        invite_identity(p, v);
}

/* The edge tells the caller why a personal key is stopped. */
static void personal_identity(struct page *p, struct proto_identity *v)
{
    const struct core_apikey *key =
        core_get_numbered(p->m, CORE_TABLE_key, &p->who.org, p->who.key);
    const struct core_user *u = key ? core_user_get(p->m, &p->who.org, key->user) : NULL;
    if (!u || p->who.child || (p->code != PROTO_OK && p->code != PROTO_KEY_STOPPED))
        return;
    v->member = key->user;
    v->maker_left = core_maker_left(p->m, &p->who.org, p->who.maker);
    v->address = core_address_of(p->m, &p->who.org, &u->person);
    add_standing(p, core_key_standing(p->m, &p->who.org, u, key), v);
}

/* A child key may be in untrusted hands, so it learns nothing about its root's member. */
static void child_identity(struct page *p, const struct core_org *org,
                           const struct core_apikey *root, struct proto_identity *v)
{
    struct core_child *c = p->who.child;
    struct core_path path;
    const int64_t end_us = core_time_of_day(p->m, c->end_us);
    v->child = c->number;
    v->label = core_child_text(c, CORE_CHILD_LABEL);
    if (v->expires_us == 0 || end_us < v->expires_us)
        v->expires_us = end_us;
    (void)core_child_path(p->m, &p->who.org, c, &path);
    v->member = root->user; /* The member's list of models applies. */
    core_lists_tell(p->m, org, &path, v);
    v->member = 0;
}

/* KEY_EXPIRED would send the member to a sign-in, which a binding block forbids. */
static bool block_outlasts_key(struct page *p)
{
    if (p->code != PROTO_KEY_EXPIRED)
        return false;
    const struct core_apikey *key =
        core_get_numbered(p->m, CORE_TABLE_key, &p->who.org, p->who.key);
    return key && core_key_block_binds(p->m, key);
}

static bool whoami_row(struct page *p)
{
    struct proto_identity v = {.operator= p->who.role == PROTO_ROLE_operator,
                               .role = (uint8_t)p->who.role,
                               .rights = p->who.rights,
                               .gives = (uint8_t)core_authority_gives(&p->who),
                               .org = p->who.org};
    const struct core_org *org = core_org_get(p->m, &p->who.org);
    v.org_name = v.label = core_str("", 0);
    if (p->who.login) {
        login_identity(p, &v);
        people_identity(p, &v);
    }
    if (p->who.role == PROTO_ROLE_key) {
        const struct core_apikey *key = core_authority_key(p->m, &p->who, &p->code);
        if (block_outlasts_key(p))
            p->code = PROTO_KEY_BLOCKED;
        if (org && org->paused == CORE_ORG_DELETED)
            p->code = PROTO_KEY_REVOKED;
        personal_identity(p, &v);
        if (!key ||
            p->code !=
                PROTO_OK) /* revoked or expired: with the org the edge can still end the key's holds */
            RETURN_ROW(p, identity, &v)
        add_team(p, key->team, &v);
        v.key = p->who.key;
        v.label = core_str(key->label, key->label_n);
        v.expires_us = key->expires_us;
        core_authority_models(key, &v.models.n, v.models.e);
        if (org && p->who.child)
            child_identity(p, org, key, &v);
    }
    if (org) {
        v.org_name = core_str(org->name, org->name_n);
        v.paused = org->paused;
        v.title = core_people_title(p->m, &p->who.org);
    }
    if (org && !p->who.child && core_lists_any(org) &&
        (v.rights & (PROTO_RIGHT_call | PROTO_RIGHT_read)))
        core_lists_tell(p->m, org, &(struct core_path){0}, &v);
    RETURN_LONG_ROW(p, identity, &v)
}

static void read_whoami(struct page *p)
{
    (void)whoami_row(p);
}

const struct core_reader core_read_whoami = {.rows = read_whoami};
