/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/login.h"

struct core_login *core_login_get(struct core_machine *m, const struct proto_hash *cred)
{
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_login, cred->b, sizeof cred->b);
    struct core_login *login = core_get(m, &k);
    return login && m->at.clock_us < login->until_us ? login : NULL;
}

struct core_login *core_login_valid(struct core_machine *m, const struct proto_hash *cred)
{
    struct core_login *login = core_login_get(m, cred);
    if (!login)
        return NULL;
    if (login->token == 0)
        return memcmp(&login->root, &m->group.operator_hash, sizeof login->root) == 0 ? login
                                                                                      : NULL;
    const struct core_token *t = core_get_numbered(m, CORE_TABLE_token, &login->org, login->token);
    return t && !t->revoked && (t->expires_us == 0 || core_now_us(m) < t->expires_us) ? login
                                                                                      : NULL;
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
