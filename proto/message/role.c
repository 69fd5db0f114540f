/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/role.h"

#include "proto/message/query.h"

enum {
    READER = PROTO_RIGHT_identify | PROTO_RIGHT_session | PROTO_RIGHT_read,
    AUDITOR = PROTO_RIGHT_audit | PROTO_RIGHT_export,
    ADMIN = READER | AUDITOR | PROTO_RIGHT_keys | PROTO_RIGHT_manage | PROTO_RIGHT_access,
    NOT_IN_A_BROWSER = PROTO_RIGHT_call | PROTO_RIGHT_deliver | PROTO_RIGHT_host,
};

static const uint32_t rights_of[PROTO_ROLE_LAST + 1] = {
    [PROTO_ROLE_operator] = ADMIN | PROTO_RIGHT_own | PROTO_RIGHT_operate | NOT_IN_A_BROWSER,
    [PROTO_ROLE_key] = PROTO_RIGHT_identify | PROTO_RIGHT_call | PROTO_RIGHT_export,
    [PROTO_ROLE_service] = PROTO_RIGHT_identify | PROTO_RIGHT_deliver,
    [PROTO_ROLE_admin] = ADMIN,
    [PROTO_ROLE_viewer] = READER | AUDITOR,
    [PROTO_ROLE_owner] = ADMIN | PROTO_RIGHT_own,
    [PROTO_ROLE_member] = READER | PROTO_RIGHT_keys,
    [PROTO_ROLE_scim] = PROTO_RIGHT_identify | PROTO_RIGHT_provision,
};

/* A number without a row has 0 in both tables, so no role has its right. */
#define X(number, name, hot, right, level, disk) [number] = PROTO_RIGHT_##right,
static const uint32_t to_send[PROTO_CMD_MAX] = {PROTO_COMMANDS(X)};
#undef X
#define X(number, name, row, right, also) [number] = PROTO_RIGHT_##right | PROTO_RIGHT_##also,
static const uint32_t to_read[PROTO_QUERY_LAST + 1] = {PROTO_QUERIES(X)};
#undef X

PROTO_DEFINE_NAME(proto_role_name, PROTO_ROLES)
PROTO_DEFINE_NAME(proto_right_name, PROTO_RIGHTS)

unsigned proto_role_rank(unsigned role)
{
    static const uint8_t ranks[PROTO_ROLE_LAST + 1] = {[PROTO_ROLE_viewer] = 1,
                                                       [PROTO_ROLE_member] = 2,
                                                       [PROTO_ROLE_admin] = 3,
                                                       [PROTO_ROLE_owner] = 4};
    return role <= PROTO_ROLE_LAST ? ranks[role] : 0;
}

uint32_t proto_role_rights(unsigned role)
{
    return role <= PROTO_ROLE_LAST ? rights_of[role] : 0;
}

/* A viewer's token is for an auditor or for finance. A user with that role only looks. */
uint32_t proto_user_rights(unsigned role)
{
    return PROTO_RIGHT_account | (role == PROTO_ROLE_viewer ? READER : proto_role_rights(role));
}

uint32_t proto_login_rights(uint32_t rights)
{
    return rights & ~(uint32_t)NOT_IN_A_BROWSER;
}

bool proto_rights_send(uint32_t rights, unsigned kind)
{
    if (kind == PROTO_CMD_reserve && (rights & PROTO_RIGHT_host))
        return false; /* a hold needs a key, whose budgets apply */
    if (kind == PROTO_CMD_price_import && (rights & PROTO_RIGHT_providers))
        return true;
    if ((kind == PROTO_CMD_budget_raise || kind == PROTO_CMD_key_set) &&
        (rights & PROTO_RIGHT_lead))
        return true;
    return kind < PROTO_CMD_MAX && (rights & to_send[kind]) != 0;
}

bool proto_rights_read(uint32_t rights, unsigned kind)
{
    if (kind == PROTO_QUERY_batches && (rights & PROTO_RIGHT_batches))
        return true;
    if ((kind == PROTO_QUERY_payments || kind == PROTO_QUERY_audit) && (rights & PROTO_RIGHT_books))
        return true; /* of the audit trail, only the payments (ledger/core/audit.c) */
    return kind <= PROTO_QUERY_LAST && (rights & to_read[kind]) != 0;
}

bool proto_query_public(unsigned kind)
{
#define X(number, name, row, right, also) [number] = PROTO_RIGHT_##right == PROTO_RIGHT_none,
    static const bool public[PROTO_QUERY_LAST + 1] = {PROTO_QUERIES(X)};
#undef X
    return kind <= PROTO_QUERY_LAST && public[kind];
}

bool proto_needs_operator_token(unsigned kind)
{
    return kind < PROTO_CMD_MAX && (to_send[kind] & NOT_IN_A_BROWSER) != 0;
}
