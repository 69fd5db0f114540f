/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/authority.h"

#include "ledger/core/login.h"

static struct core_authority of_login(struct core_login *login)
{
    if (!login)
        return (struct core_authority){.role = PROTO_ROLE_none};
    return (struct core_authority){.role = login->role, .org = login->org, .login = login};
}

struct core_authority core_authority_of(struct core_machine *m, const struct proto_hash *cred)
{
    struct core_authority who = {.role = PROTO_ROLE_none};
    if (proto_hash_none(cred))
        return who;
    if (memcmp(cred->b, m->group.operator_hash.b, sizeof cred->b) == 0) {
        who.role = PROTO_ROLE_operator;
        return who;
    }
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_cred, cred->b, sizeof cred->b);
    const struct core_cred *found = core_get(m, &k);
    if (!found)
        return of_login(core_login_valid(m, cred));
    if (proto_uuid_none(&found->org)) {
        core_key_number(&k, CORE_TABLE_service, found->key);
        const struct core_service *service = core_get(m, &k);
        if (service && (service->rights & PROTO_SERVICE_MAIL))
            who.role = PROTO_ROLE_service;
        return who;
    }
    who.role = PROTO_ROLE_key;
    who.org = found->org;
    who.key = found->key;
    who.stale = found->stale;
    return who;
}

bool core_secret_taken(struct core_machine *m, const struct proto_hash *secret)
{
    struct core_key k;
    if (memcmp(secret->b, m->group.operator_hash.b, sizeof secret->b) == 0)
        return true;
    core_key_bytes(&k, CORE_TABLE_cred, secret->b, sizeof secret->b);
    return core_get(m, &k) || core_login_get(m, secret);
}

static bool is_link(const struct core_login *login)
{
    return login->kind == CORE_LOGIN_LINK || login->kind == CORE_LOGIN_USED_LINK;
}

/* What a login may do of all that its role may. */
static bool login_may(const struct core_machine *m, const struct core_login *login,
                      const struct proto_command *c)
{
    if (is_link(login))
        return c->head.kind == PROTO_CMD_session_start;
    switch (c->head.kind) {
    case PROTO_CMD_session_start: /* a session cannot prolong itself */
        return login->kind == CORE_LOGIN_TOKEN;
    case PROTO_CMD_session_end:
        return login->kind == CORE_LOGIN_SESSION;
    case PROTO_CMD_token_create: /* else a stolen token or cookie could outlive its own end */
        return login->token == 0 && m->at.clock_us < login->made_us + CORE_FRESH_US;
    case PROTO_CMD_org_set: /* the other settings are the operator's terms */
        return login->role == PROTO_ROLE_operator ||
               c->body.org_set.given == 1u << offsetof(struct proto_org_set_nth, low_balance);
    default:
        return !proto_needs_operator_token(c->head.kind);
    }
}

bool core_authority_may(const struct core_machine *m, const struct core_authority *who,
                        const struct proto_command *c)
{
    const unsigned kind = c->head.kind;
    if (!proto_role_may(who->role, kind))
        return false;
    if (who->login)
        return login_may(m, who->login, c);
    return kind != PROTO_CMD_session_start && kind != PROTO_CMD_session_end &&
           kind != PROTO_CMD_org_open;
}

bool core_authority_may_read(const struct core_authority *who, unsigned kind)
{
    if (who->login && (is_link(who->login) || kind == PROTO_QUERY_outbox))
        return false;
    return proto_role_may_read(who->role, kind);
}

static bool is_replaced(const struct core_machine *m, const struct core_apikey *key, uint32_t stale)
{
    return stale != 0 && (stale != key->rotations || core_now_us(m) >= key->overlap_us);
}

struct core_apikey *core_authority_key(struct core_machine *m, const struct core_authority *who,
                                       enum proto_code *code)
{
    struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &who->org, who->key);
    if (!key)
        *code = PROTO_UNAUTHENTICATED;
    else if (key->revoked || is_replaced(m, key, who->stale))
        *code = PROTO_KEY_REVOKED;
    else if (key->expires_us != 0 && core_now_us(m) >= key->expires_us)
        *code = PROTO_KEY_EXPIRED;
    else
        return key;
    return NULL;
}

void core_authority_models(const struct core_apikey *key, uint32_t *n, struct proto_allowed *e)
{
    const uint8_t *q = key->allowed, *end = q + key->models_bytes;
    for (*n = 0; *n < PROTO_MAX_allowed && q < end && end - q > q[0]; q += 1 + q[0])
        e[(*n)++].model = core_str((const char *)q + 1, q[0]);
}
