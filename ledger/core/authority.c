/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/authority.h"

#include "ledger/core/child/child.h"
#include "ledger/core/login.h"
#include "ledger/core/models.h"
#include "ledger/core/operator_org.h"
#include "ledger/core/people/user.h"

static void add_flags(struct core_machine *m, const struct core_user *u, struct core_authority *who)
{
    who->leads = core_user_leads(m, &who->org, u);
    if (who->leads != 0)
        who->rights |= PROTO_RIGHT_lead | PROTO_RIGHT_export;
    if (u->finance && !u->blocked)
        who->rights |= PROTO_RIGHT_books | PROTO_RIGHT_export;
}

static struct core_authority of_login(struct core_machine *m, struct core_login *login)
{
    if (!login)
        return (struct core_authority){.role = PROTO_ROLE_none};
    const struct core_user *u = core_user_get(m, &login->org, login->user);
    struct core_authority who = {
        .role = u ? u->role : login->role, .org = login->org, .user = login->user, .login = login};
    if (u && u->blocked)
        who.role = PROTO_ROLE_viewer;
    if (login->kind != CORE_LOGIN_TOKEN && login->kind != CORE_LOGIN_SESSION)
        who.rights =
            PROTO_RIGHT_session | (login->kind == CORE_LOGIN_INVITE ? PROTO_RIGHT_identify : 0);
    else
        who.rights = u ? proto_user_rights(who.role) : proto_role_rights(who.role);
    if (u && login->kind == CORE_LOGIN_SESSION)
        add_flags(m, u, &who);
    return who;
}

static struct core_authority of_service(struct core_machine *m, uint32_t number)
{
    struct core_key k;
    core_key_number(&k, CORE_TABLE_service, number);
    const struct core_service *service = core_get(m, &k);
    if (!service)
        return (struct core_authority){.role = PROTO_ROLE_none};
    return (struct core_authority){
        .role = PROTO_ROLE_service,
        .rights = PROTO_RIGHT_identify |
                  (service->rights & PROTO_SERVICE_MAIL ? PROTO_RIGHT_deliver : 0) |
                  (service->rights & PROTO_SERVICE_PEOPLE ? PROTO_RIGHT_people : 0) |
                  (service->rights & PROTO_SERVICE_BILLING ? PROTO_RIGHT_billing : 0) |
                  (service->rights & PROTO_SERVICE_BATCHES ? PROTO_RIGHT_batches : 0) |
                  (service->rights & PROTO_SERVICE_PROVIDERS ? PROTO_RIGHT_providers : 0)};
}

static struct core_authority of_child(struct core_machine *m, const struct core_child_cred *cred)
{
    struct core_child *c = core_child_get(m, &cred->org, cred->child);
    if (!c || c->end_us + CORE_CHILD_KEEP_US < m->at.clock_us)
        return (struct core_authority){.role = PROTO_ROLE_none};
    return (struct core_authority){.role = PROTO_ROLE_key,
                                   .rights = PROTO_RIGHT_identify | PROTO_RIGHT_call,
                                   .org = cred->org,
                                   .key = c->key,
                                   .child = c};
}

/* See replace_secret in apikey.c. */
static uint32_t last_minute_of(struct core_machine *m, const struct core_cred *secret)
{
    if (secret->stale == 0)
        return 0;
    if (secret->last_minute != 0 || m->group.level < PROTO_LEVEL_OVERLAPS)
        return secret->last_minute;
    const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &secret->org, secret->key);
    if (!key)
        return 0;
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_cred, key->cred.b, sizeof key->cred.b);
    const struct core_cred *current = core_get(m, &k);
    return current ? current->last_minute : 0;
}

struct core_authority core_authority_of(struct core_machine *m, const struct proto_hash *cred)
{
    struct core_authority who = {.role = PROTO_ROLE_none};
    if (proto_hash_none(cred))
        return who;
    if (memcmp(cred->b, m->group.operator_hash.b, sizeof cred->b) == 0) {
        who.role = PROTO_ROLE_operator;
        who.rights = proto_role_rights(who.role);
        return who;
    }
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_cred, cred->b, sizeof cred->b);
    const struct core_cred *found = core_get(m, &k);
    if (!found) {
        const struct core_child_cred *child = core_child_cred_get(m, cred);
        return child ? of_child(m, child) : of_login(m, core_login_valid(m, cred));
    }
    if (proto_uuid_none(&found->org))
        return of_service(m, found->key);
    who.role = PROTO_ROLE_key;
    who.rights = PROTO_RIGHT_identify | PROTO_RIGHT_call | PROTO_RIGHT_export;
    who.org = found->org;
    who.key = found->key;
    who.stale = found->stale;
    who.last_us = last_minute_of(m, found) * CORE_CRED_MINUTE_US;
    who.maker = found->maker;
    return who;
}

bool core_secret_taken(struct core_machine *m, const struct proto_hash *secret)
{
    struct core_key k;
    if (memcmp(secret->b, m->group.operator_hash.b, sizeof secret->b) == 0)
        return true;
    core_key_bytes(&k, CORE_TABLE_cred, secret->b, sizeof secret->b);
    return core_get(m, &k) || core_login_get(m, secret) || core_child_cred_get(m, secret);
}

static bool is_link(const struct core_login *login)
{
    return login->kind == CORE_LOGIN_LINK || login->kind == CORE_LOGIN_USED_LINK;
}

static bool sets_only_alerts(const struct core_machine *m, const struct proto_org_set *v)
{
    uint32_t allowed = 1u << offsetof(struct proto_org_set_nth, low_balance);
    if (m->group.level >= PROTO_LEVEL_REFUSAL_MAIL)
        allowed |= 1u << offsetof(struct proto_org_set_nth, refusal_mail);
    return v->given != 0 && (v->given & ~allowed) == 0;
}

/* What a login may do of all that its role may. */
static bool login_may(const struct core_machine *m, const struct core_login *login,
                      const struct proto_command *c)
{
    if (is_link(login))
        return c->head.kind == PROTO_CMD_session_start;
    if (login->kind == CORE_LOGIN_INVITE)
        return c->head.kind == PROTO_CMD_invite_accept;
    switch (c->head.kind) {
    case PROTO_CMD_invite_accept:
        return false;
    case PROTO_CMD_session_start: /* a session cannot prolong itself */
        return login->kind == CORE_LOGIN_TOKEN;
    case PROTO_CMD_session_end:
        return login->kind == CORE_LOGIN_SESSION;
    case PROTO_CMD_token_create: /* else a stolen token or cookie could outlive its own end */
        return login->user != 0 /* token.c says NOT_FRESH */ ||
               (login->token == 0 && m->at.clock_us < login->made_us + CORE_FRESH_US);
    case PROTO_CMD_org_set: /* the other settings are the operator's terms */
        return login->role == PROTO_ROLE_operator || sets_only_alerts(m, &c->body.org_set);
    default:
        return !proto_needs_operator_token(c->head.kind);
    }
}

#define ORG_FIELD(name) (1u << offsetof(struct proto_org_set_nth, name))

/* Returns the ceiling, and the settings that may change with it. The strict ceiling needs all of
 * them off. Only provisional prices, which `setup` turns on, may come back. */
static uint32_t ceiling_fields(const struct proto_org_set *v)
{
    if (!(v->given & ORG_FIELD(ceiling)))
        return 0;
    uint32_t fields = ORG_FIELD(ceiling) | ORG_FIELD(provisional_prices);
    if (!v->allow_unpriced)
        fields |= ORG_FIELD(allow_unpriced);
    if (!v->allow_unbounded)
        fields |= ORG_FIELD(allow_unbounded);
    if (!v->waive_unconfirmed)
        fields |= ORG_FIELD(waive_unconfirmed);
    return fields;
}

/* An org's time zone decides where its billed months end, and its ceiling what the operator risks.
 * So a tenant may set neither. The owners of the operator's own org may. */
static bool owner_sets_own_org(struct core_machine *m, const struct core_authority *who,
                               const struct proto_command *c)
{
    if (m->group.level < PROTO_LEVEL_OWNER_ZONE || c->head.kind != PROTO_CMD_org_set ||
        who->role != PROTO_ROLE_owner)
        return false;
    uint32_t allowed = ORG_FIELD(utc_offset) | ORG_FIELD(zone) | ORG_FIELD(offsets);
    if (m->group.level >= PROTO_LEVEL_OWNER_CEILING)
        allowed |= ceiling_fields(&c->body.org_set);
    const uint32_t given = c->body.org_set.given;
    return given != 0 && (given & ~allowed) == 0 && core_operator_org_is_named(m, &who->org);
}

bool core_authority_may(struct core_machine *m, const struct core_authority *who,
                        const struct proto_command *c)
{
    const unsigned kind = c->head.kind;
    if (kind == PROTO_CMD_key_revoke && who->role == PROTO_ROLE_key)
        return m->group.level >= PROTO_LEVEL_SIGN_OUT; /* apikey.c: only a key that signs out */
    if (!proto_rights_send(who->rights, kind))
        return false;
    if (kind == PROTO_CMD_key_set && !(who->rights & PROTO_RIGHT_manage))
        return m->group.level >= PROTO_LEVEL_LEAD_BLOCKS; /* key_block.c: only a lead's block */
    if (who->login)
        return login_may(m, who->login, c) || owner_sets_own_org(m, who, c);
    if (who->child)
        return kind != PROTO_CMD_batch_use;
    return kind != PROTO_CMD_session_start && kind != PROTO_CMD_session_end &&
           kind != PROTO_CMD_org_open && kind != PROTO_CMD_invite_accept;
}

bool core_authority_may_read(const struct core_authority *who, unsigned kind)
{
    if (who->login && (kind == PROTO_QUERY_outbox || kind == PROTO_QUERY_duty))
        return false;
    if (who->child) /* The other queries of a key would show the root's usage and batches. */
        return kind == PROTO_QUERY_whoami || kind == PROTO_QUERY_rules ||
               kind == PROTO_QUERY_topup || kind == PROTO_QUERY_child || kind == PROTO_QUERY_left;
    return proto_rights_read(who->rights, kind);
}

uint32_t core_authority_person(struct core_machine *m, const struct core_authority *who)
{
    const struct core_token *t =
        who->login && who->login->token != 0
            ? core_get_numbered(m, CORE_TABLE_token, &who->org, who->login->token)
            : NULL;
    return t ? t->user : who->user;
}

enum proto_role core_authority_gives(const struct core_authority *who)
{
    if (!(who->rights & PROTO_RIGHT_access))
        return PROTO_ROLE_none;
    if (who->role == PROTO_ROLE_operator)
        return PROTO_ROLE_owner;
    return who->user != 0 ? who->role : PROTO_ROLE_member;
}

enum proto_code core_authority_fresh(const struct core_machine *m, const struct core_authority *who)
{
    if (who->login && who->login->token != 0)
        return PROTO_FORBIDDEN;
    return !who->login || m->at.clock_us < who->login->made_us + CORE_FRESH_US ? PROTO_OK
                                                                               : PROTO_NOT_FRESH;
}

enum proto_code core_authority_may_give(const struct core_machine *m,
                                        const struct core_authority *who, unsigned role)
{
    if (!core_authority_manages(who, role))
        return PROTO_FORBIDDEN;
    return role == PROTO_ROLE_owner || role == PROTO_ROLE_admin ? core_authority_fresh(m, who)
                                                                : PROTO_OK;
}

/* ---- keys ---- */
static bool is_stopped(struct core_machine *m, const struct proto_uuid *org,
                       const struct core_apikey *key, struct core_standing *s)
{
    const struct core_user *u = core_user_get(m, org, key->user);
    *s = u ? core_key_standing(m, org, u, key) : (struct core_standing){0};
    return !u || s->stop != 0;
}

static bool in_blocked_team(struct core_machine *m, const struct proto_uuid *org_id,
                            const struct core_org *org, const struct core_apikey *key,
                            struct core_standing *s)
{
    if (org && !(org->limited.has_had & CORE_HAS_HAD_BLOCK))
        return false;
    const struct core_team *team = core_get_numbered(m, CORE_TABLE_team, org_id, key->team);
    if (!team || !team->limited.blocked)
        return false;
    *s = (struct core_standing){.stop = PROTO_KEY_STOP_team_blocked};
    return true;
}

static bool is_replaced(const struct core_machine *m, const struct core_apikey *key,
                        const struct core_authority *who)
{
    if (who->stale == 0)
        return false;
    return who->stale != key->rotations || core_now_us(m) >= key->overlap_us ||
           (who->last_us != 0 && core_now_us(m) >= who->last_us);
}

struct core_apikey *core_authority_key_standing(struct core_machine *m,
                                                const struct core_authority *who,
                                                const struct core_org *org, enum proto_code *code, struct core_standing *s)
{
    struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &who->org, who->key);
    if (!key)
        *code = PROTO_UNAUTHENTICATED;
    else if (key->revoked || is_replaced(m, key, who))
        *code = PROTO_KEY_REVOKED;
    else if (key->expires_us != 0 && core_now_us(m) >= key->expires_us)
        *code = PROTO_KEY_EXPIRED;
    else if (key->limited.blocked || (key->team != 0 && in_blocked_team(m, &who->org, org, key, s)))
        *code = PROTO_KEY_BLOCKED;
    else if (key->user != 0 && is_stopped(m, &who->org, key, s))
        *code = s->stop == PROTO_KEY_STOP_blocked ? PROTO_KEY_BLOCKED : PROTO_KEY_STOPPED;
    else
        return key;
    return NULL;
}

struct core_apikey *core_authority_key(struct core_machine *m, const struct core_authority *who,
                                       enum proto_code *code)
{
    struct core_standing s;
    struct core_path path;
    struct core_apikey *key = core_authority_key_standing(m, who, NULL, code, &s);
    if (!key || !who->child)
        return key;
    *code = core_child_check(m, &who->org, who->child, &path);
    return *code == PROTO_OK ? key : NULL;
}

/* A child key may be in untrusted hands, so it learns nothing about its root. */
static unsigned end_of_key(struct core_machine *m, const struct core_authority *who)
{
    if (m->group.level < PROTO_LEVEL_OVERLAPS || who->role != PROTO_ROLE_key || who->child)
        return 0;
    const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &who->org, who->key);
    unsigned end = 0;
    if (key && key->user == 0)
        end |= PROTO_KEY_END_SHARED;
    if (key && !key->revoked && is_replaced(m, key, who))
        end |= PROTO_KEY_END_ROTATED;
    return end;
}

unsigned core_authority_stop(struct core_machine *m, const struct proto_hash *cred,
                             unsigned refusal)
{
    struct core_standing s = {0};
    enum proto_code code;
    if (m->group.level < PROTO_LEVEL_LEAVERS)
        return 0;
    const struct core_authority who = core_authority_of(m, cred);
    if (refusal == PROTO_KEY_REVOKED || refusal == PROTO_KEY_EXPIRED)
        return end_of_key(m, &who);
    if (who.role != PROTO_ROLE_key)
        return core_login_stop(m, cred);
    (void)core_authority_key_standing(m, &who, NULL, &code, &s);
    return s.stop;
}

void core_authority_models(const struct core_apikey *key, uint32_t *n, struct proto_allowed *e)
{
    *n = core_models_unpack(key->allowed, key->models_bytes, e);
}
