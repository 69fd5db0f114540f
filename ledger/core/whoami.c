/* SPDX-License-Identifier: Apache-2.0
 * The query `whoami`: whose credential it is.
 */
#include "ledger/core/account.h"
#include "ledger/core/login.h"
#include "ledger/core/page.h"

static void login_identity(struct page *p, struct proto_identity *v)
{
    const struct core_login *login = p->who.login;
    const struct core_token *t =
        core_get_numbered(p->m, CORE_TABLE_token, &login->org, login->token);
    int64_t end_us = core_time_of_day(p->m, login->until_us);
    if (t && t->expires_us != 0 && t->expires_us < end_us)
        end_us = t->expires_us;
    if (t)
        v->label = core_str(t->label, t->label_n);
    v->expires_us = end_us == INT64_MAX ? 0 : end_us;
}

static bool whoami_row(struct page *p)
{
    struct proto_identity v = {.operator= p->who.role == PROTO_ROLE_operator,
                               .role = (uint8_t)p->who.role,
                               .org = p->who.org};
    const struct core_org *org = core_org_get(p->m, &p->who.org);
    v.org_name = v.label = core_str("", 0);
    if (p->who.login)
        login_identity(p, &v);
    if (p->who.role == PROTO_ROLE_key) {
        const struct core_apikey *key = core_authority_key(p->m, &p->who, &p->code);
        if (!key) /* revoked or expired: with the org the edge can still end the key's holds */
            RETURN_ROW(p, identity, &v)
        v.team = key->team;
        v.key = p->who.key;
        v.label = core_str(key->label, key->label_n);
        v.expires_us = key->expires_us;
        core_authority_models(key, &v.models.n, v.models.e);
    }
    if (org) {
        v.org_name = core_str(org->name, org->name_n);
        v.paused = org->paused;
    }
    RETURN_ROW(p, identity, &v)
}

static void read_whoami(struct page *p)
{
    (void)whoami_row(p);
}

const struct core_reader core_read_whoami = {.rows = read_whoami};
