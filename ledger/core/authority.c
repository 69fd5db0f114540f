/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/authority.h"

struct core_authority core_authority_of(struct core_machine *m, const struct proto_hash *cred)
{
    struct core_authority who = {.role = CORE_ROLE_NONE};
    if (proto_hash_none(cred))
        return who;
    if (memcmp(cred->b, m->group.operator_hash.b, sizeof cred->b) == 0) {
        who.role = CORE_ROLE_OPERATOR;
        return who;
    }
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_cred, cred->b, sizeof cred->b);
    const struct core_cred *found = core_get(m, &k);
    if (!found)
        return who;
    if (proto_uuid_none(&found->org)) {
        core_key_number(&k, CORE_TABLE_service, found->key);
        const struct core_service *service = core_get(m, &k);
        who.role = service ? CORE_ROLE_SERVICE : CORE_ROLE_NONE;
        who.rights = service ? service->rights : 0;
        return who;
    }
    who.role = CORE_ROLE_KEY;
    who.org = found->org;
    who.key = found->key;
    who.stale = found->stale != 0;
    return who;
}

bool core_secret_taken(struct core_machine *m, const struct proto_hash *secret)
{
    struct core_key k;
    if (memcmp(secret->b, m->group.operator_hash.b, sizeof secret->b) == 0)
        return true;
    core_key_bytes(&k, CORE_TABLE_cred, secret->b, sizeof secret->b);
    return core_get(m, &k) != NULL;
}

bool core_authority_may(const struct core_authority *who, unsigned kind)
{
    switch (who->role) {
    case CORE_ROLE_OPERATOR:
        return kind != PROTO_CMD_reserve; /* a hold needs a key, whose budgets apply */
    case CORE_ROLE_KEY:
        return kind == PROTO_CMD_reserve || kind == PROTO_CMD_extend || kind == PROTO_CMD_tally;
    case CORE_ROLE_SERVICE:
        return (who->rights & PROTO_SERVICE_MAIL) &&
               (kind == PROTO_CMD_outbox_lease || kind == PROTO_CMD_outbox_report);
    default:
        return false;
    }
}

bool core_authority_may_read(const struct core_authority *who, unsigned kind)
{
    switch (who->role) {
    case CORE_ROLE_OPERATOR:
        return true;
    case CORE_ROLE_KEY: /* of its own org */
        return kind == PROTO_QUERY_whoami || kind == PROTO_QUERY_orgs ||
               kind == PROTO_QUERY_teams || kind == PROTO_QUERY_keys ||
               kind == PROTO_QUERY_budgets || kind == PROTO_QUERY_budget ||
               kind == PROTO_QUERY_limits || kind == PROTO_QUERY_rules;
    case CORE_ROLE_SERVICE:
        return (who->rights & PROTO_SERVICE_MAIL) &&
               (kind == PROTO_QUERY_outbox || kind == PROTO_QUERY_items);
    default:
        return false;
    }
}

struct core_apikey *core_authority_key(struct core_machine *m, const struct core_authority *who,
                                       enum proto_code *code)
{
    struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &who->org, who->key);
    if (!key)
        *code = PROTO_UNAUTHENTICATED;
    else if (who->stale || key->revoked)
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
