/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/role.h"

#include "proto/query.h"

enum {
    VIEWER = PROTO_RIGHT_identify | PROTO_RIGHT_session | PROTO_RIGHT_read | PROTO_RIGHT_audit,
    NOT_IN_A_BROWSER = PROTO_RIGHT_call | PROTO_RIGHT_deliver | PROTO_RIGHT_host,
};

static const uint32_t rights_of[PROTO_ROLE_LAST + 1] = {
    [PROTO_ROLE_operator] = UINT32_MAX,
    [PROTO_ROLE_key] = PROTO_RIGHT_identify | PROTO_RIGHT_call,
    [PROTO_ROLE_service] = PROTO_RIGHT_identify | PROTO_RIGHT_deliver,
    [PROTO_ROLE_admin] = VIEWER | PROTO_RIGHT_manage | PROTO_RIGHT_access,
    [PROTO_ROLE_viewer] = VIEWER,
};

/* A number without a row has 0 in both tables, so no role has its right. */
#define X(number, name, hot, right, level, disk) [number] = PROTO_RIGHT_##right,
static const uint32_t to_send[PROTO_CMD_MAX] = {PROTO_COMMANDS(X)};
#undef X
#define X(number, name, row, right, also) [number] = PROTO_RIGHT_##right | PROTO_RIGHT_##also,
static const uint32_t to_read[PROTO_QUERY_LAST + 1] = {PROTO_QUERIES(X)};
#undef X

static bool has_one_of(unsigned role, uint32_t rights)
{
    return role <= PROTO_ROLE_LAST && (rights_of[role] & rights) != 0;
}

const char *proto_role_name(unsigned role)
{
#define X(number, name) [number] = #name,
    static const char *const names[] = {PROTO_ROLES(X)};
#undef X
    return role <= PROTO_ROLE_LAST ? names[role] : "?";
}

bool proto_role_may(unsigned role, unsigned kind)
{
    if (role == PROTO_ROLE_operator)
        return kind != PROTO_CMD_reserve; /* a hold needs a key, whose budgets apply */
    return kind < PROTO_CMD_MAX && has_one_of(role, to_send[kind]);
}

bool proto_role_may_read(unsigned role, unsigned kind)
{
    return role == PROTO_ROLE_operator ||
           (kind <= PROTO_QUERY_LAST && has_one_of(role, to_read[kind]));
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
