/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/role.h"

#include "proto/query.h"

enum {
    KEY = 1 << PROTO_ROLE_key,
    SERVICE = 1 << PROTO_ROLE_service,
    ADMIN = 1 << PROTO_ROLE_admin,
    VIEWER = 1 << PROTO_ROLE_viewer,
};

/* ledger/core/authority.c narrows org_set, token_create and the commands of sessions. */
static const uint8_t senders[PROTO_CMD_MAX] = {
    [PROTO_CMD_reserve] = KEY,
    [PROTO_CMD_extend] = KEY,
    [PROTO_CMD_tally] = KEY,
    [PROTO_CMD_outbox_lease] = SERVICE,
    [PROTO_CMD_outbox_report] = SERVICE,
    [PROTO_CMD_session_start] = ADMIN | VIEWER,
    [PROTO_CMD_session_end] = ADMIN | VIEWER,
    [PROTO_CMD_org_set] = ADMIN,
    [PROTO_CMD_org_pause] = ADMIN,
    [PROTO_CMD_org_resume] = ADMIN,
    [PROTO_CMD_team_create] = ADMIN,
    [PROTO_CMD_team_delete] = ADMIN,
    [PROTO_CMD_key_create] = ADMIN,
    [PROTO_CMD_key_revoke] = ADMIN,
    [PROTO_CMD_key_rotate] = ADMIN,
    [PROTO_CMD_key_set] = ADMIN,
    [PROTO_CMD_customer_block] = ADMIN,
    [PROTO_CMD_customer_unblock] = ADMIN,
    [PROTO_CMD_budget_put] = ADMIN,
    [PROTO_CMD_budget_delete] = ADMIN,
    [PROTO_CMD_budget_raise] = ADMIN,
    [PROTO_CMD_limit_put] = ADMIN,
    [PROTO_CMD_limit_delete] = ADMIN,
    [PROTO_CMD_guardrail_put] = ADMIN,
    [PROTO_CMD_guardrail_delete] = ADMIN,
    [PROTO_CMD_guardrail_bind] = ADMIN,
    [PROTO_CMD_prompt_put] = ADMIN,
    [PROTO_CMD_channel_put] = ADMIN,
    [PROTO_CMD_channel_delete] = ADMIN,
    [PROTO_CMD_channel_confirm] = ADMIN,
    [PROTO_CMD_channel_test] = ADMIN,
    [PROTO_CMD_outbox_retry] = ADMIN,
    [PROTO_CMD_token_create] = ADMIN,
    [PROTO_CMD_token_revoke] = ADMIN,
};

/* A key gets only the rows about itself. */
static const uint8_t readers[PROTO_QUERY_LAST + 1] = {
    [PROTO_QUERY_whoami] = ADMIN | VIEWER | KEY | SERVICE,
    [PROTO_QUERY_keys] = ADMIN | VIEWER | KEY,
    [PROTO_QUERY_budgets] = ADMIN | VIEWER | KEY,
    [PROTO_QUERY_budget] = ADMIN | VIEWER | KEY,
    [PROTO_QUERY_rules] = KEY,
    [PROTO_QUERY_orgs] = ADMIN | VIEWER,
    [PROTO_QUERY_teams] = ADMIN | VIEWER,
    [PROTO_QUERY_audit] = ADMIN | VIEWER,
    [PROTO_QUERY_holds] = ADMIN | VIEWER,
    [PROTO_QUERY_limits] = ADMIN | VIEWER,
    [PROTO_QUERY_channels] = ADMIN | VIEWER,
    [PROTO_QUERY_alerts] = ADMIN | VIEWER,
    [PROTO_QUERY_guardrails] = ADMIN | VIEWER,
    [PROTO_QUERY_bindings] = ADMIN | VIEWER,
    [PROTO_QUERY_prompts] = ADMIN | VIEWER,
    [PROTO_QUERY_customers] = ADMIN | VIEWER,
    [PROTO_QUERY_usage] = ADMIN | VIEWER,
    [PROTO_QUERY_calls] = ADMIN | VIEWER,
    [PROTO_QUERY_facts] = ADMIN | VIEWER,
    [PROTO_QUERY_live] = ADMIN | VIEWER,
    [PROTO_QUERY_gaps] = ADMIN | VIEWER,
    [PROTO_QUERY_tokens] = ADMIN,
    [PROTO_QUERY_items] = ADMIN | VIEWER | SERVICE,
    [PROTO_QUERY_outbox] = SERVICE,
};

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
    return kind < PROTO_CMD_MAX && (senders[kind] >> role & 1);
}

bool proto_role_may_read(unsigned role, unsigned kind)
{
    return role == PROTO_ROLE_operator || (kind <= PROTO_QUERY_LAST && (readers[kind] >> role & 1));
}

bool proto_needs_operator_token(unsigned kind)
{
    return proto_command_cluster(kind) || kind == PROTO_CMD_operator_rotate ||
           kind == PROTO_CMD_link_make || kind == PROTO_CMD_service_make ||
           kind == PROTO_CMD_price_import || proto_command_hot(kind) ||

           kind == PROTO_CMD_outbox_resume;
}
