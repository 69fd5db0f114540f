/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/login.h"

#include "ledger/core/people/standing.h"
#include "ledger/core/people/user.h"

struct core_login *core_login_get(struct core_machine *m, const struct proto_hash *cred)
{
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_login, cred->b, sizeof cred->b);
    struct core_login *login = core_get(m, &k);
    return login && m->at.clock_us < login->until_us ? login : NULL;
}

/* The admin token that the login is or comes from; NULL: it has none, or that has ended for good. */
static const struct core_token *live_token(struct core_machine *m, const struct core_login *login)
{
    const struct core_token *t = core_get_numbered(m, CORE_TABLE_token, &login->org, login->token);
    return t && !t->revoked && (t->expires_us == 0 || core_now_us(m) < t->expires_us) ? t : NULL;
}

static bool comes_from_operator(const struct core_machine *m, const struct core_login *login)
{
    return memcmp(&login->root, &m->group.operator_hash, sizeof login->root) == 0;
}

static bool user_keeps(struct core_machine *m, const struct core_login *login)
{
    const struct core_user *u = core_user_live(m, &login->org, login->user);
    if (!u)
        return false;
    if (login->kind == CORE_LOGIN_SESSION)
        return u->session[login->serial % CORE_USER_SESSIONS].serial == login->serial;
    if (login->method == PROTO_SIGN_IN_operator)
        return u->link[1] == login->serial && comes_from_operator(m, login);
    return u->link[0] == login->serial && !core_user_needs_sso(m, &login->org, u);
}

static bool is_valid(struct core_machine *m, const struct core_login *login)
{
    if (!proto_uuid_none(&login->org) && core_org_is_deleted(m, &login->org))
        return false;
    if (login->kind == CORE_LOGIN_INVITE)
        return true; /* it can tell its state, whatever that is */
    if (login->user != 0)
        return user_keeps(m, login);
    if (login->token == 0)
        return comes_from_operator(m, login);
    const struct core_token *t = live_token(m, login);
    return t && core_token_standing(m, &login->org, login->token, t).stop == 0;
}

unsigned core_login_stop(struct core_machine *m, const struct proto_hash *cred)
{
    const struct core_login *login = core_login_get(m, cred);
    const struct core_token *t = login ? live_token(m, login) : NULL;
    return t && !core_org_is_deleted(m, &login->org)
               ? core_token_standing(m, &login->org, login->token, t).stop
               : 0;
}

struct core_login *core_login_valid(struct core_machine *m, const struct proto_hash *cred)
{
    struct core_login *login = core_login_get(m, cred);
    return login && is_valid(m, login) ? login : NULL;
}

void core_login_put(struct core_machine *m, const struct proto_hash *cred,
                    const struct core_login *login)
{
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_login, cred->b, sizeof cred->b);
    struct core_login *stored = core_put(m, &k, sizeof *stored);
    *stored = *login;
    stored->made_us = m->at.clock_us;
}

bool core_login_has_opened(const struct core_login *login, const struct core_org *org)
{
    for (unsigned i = 0; i < CORE_OPENED_MAX; i++)
        if (login->opened[i] == org->number)
            return true;
    return false;
}
