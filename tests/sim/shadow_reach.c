/* SPDX-License-Identifier: Apache-2.0
 * What the seeds of core-shadow have reached of feature levels 5 to 11. A generator that stops
 * reaching a rule would let the comparison pass for nothing.
 */
#include "shadow_world.h"

#include <stdio.h>

static unsigned results[PROTO_CMD_MAX][PROTO_CODE_COUNT];

#define CASES(X)                                                                                   \
    X(command_below_its_level)                                                                     \
    X(personal_key_below_its_level)                                                                \
    X(member_budget_below_its_level)                                                               \
    X(models_below_their_level)                                                                    \
    X(right_below_its_level)                                                                       \
    X(last_owners_leave_in_one_batch)                                                              \
    X(batch_requests_of_an_org)                                                                    \
    X(reserve_names_a_member)                                                                      \
    X(reserve_whose_maker_left)                                                                    \
    X(member_budget_refuses)                                                                       \
    X(member_budget_throttles)                                                                     \
    X(narrowed_budget_refuses)                                                                     \
    X(list_of_member_refuses)                                                                      \
    X(list_of_team_refuses)                                                                        \
    X(list_of_org_refuses)                                                                         \
    X(list_of_operator_refuses)                                                                    \
    X(block_of_member_refuses)                                                                     \
    X(block_of_team_refuses)                                                                       \
    X(limit_of_member_refuses)                                                                     \
    X(reserve_tells_of_a_stop)                                                                     \
    X(token_stops_with_keys)                                                                       \
    X(stop_without_sso)                                                                            \
    X(child_holds)                                                                                 \
    X(tool_holds)                                                                                  \
    X(child_refuses)                                                                               \
    X(limit_of_provider_refuses)                                                                   \
    X(narrowed_limit_refuses)                                                                      \
    X(provider_refuses)                                                                            \
    X(kept_in_child)                                                                               \
    X(kept_in_key)                                                                                 \
    X(kept_in_member)                                                                              \
    X(kept_in_team)                                                                                \
    X(kept_in_org)                                                                                 \
    X(kept_in_balance)                                                                             \
    X(reserve_tells_what_is_left)
#define X(name) unsigned name;
static struct {
    CASES(X)
} seen;
#undef X

#define CODES(kind, ...)                                                                           \
    {                                                                                              \
        PROTO_CMD_##kind,                                                                          \
        {                                                                                          \
            __VA_ARGS__                                                                            \
        }                                                                                          \
    }
static const struct {
    unsigned kind;
    uint8_t code[12]; /* and OK */
} wanted[] = {
    CODES(invite_make, PROTO_MALFORMED, PROTO_FORBIDDEN, PROTO_NOT_FRESH, PROTO_VAULT_DIFFERS,
          PROTO_VAULT_UNSET, PROTO_ORG_DELETED, PROTO_TEAM_UNKNOWN, PROTO_ALREADY_MEMBER,
          PROTO_INVITE_PENDING, PROTO_KEY_EXISTS, PROTO_QUOTA_EXCEEDED, PROTO_HAS_ORG),
    CODES(invite_revoke, PROTO_FORBIDDEN, PROTO_NOT_FOUND, PROTO_INVITE_ENDED),
    CODES(invite_accept, PROTO_INVITE_ENDED, PROTO_HAS_ORG, PROTO_SSO_REQUIRED, PROTO_VAULT_DIFFERS,
          PROTO_KEY_EXISTS),
    CODES(member_set, PROTO_FORBIDDEN, PROTO_NOT_FRESH, PROTO_MEMBER_UNKNOWN, PROTO_TEAM_UNKNOWN,
          PROTO_LAST_OWNER),
    CODES(member_remove, PROTO_FORBIDDEN, PROTO_NOT_FRESH, PROTO_MEMBER_UNKNOWN, PROTO_LAST_OWNER),
    CODES(member_leave, PROTO_NOT_FRESH, PROTO_LAST_OWNER),
    CODES(member_link, PROTO_ORG_DELETED, PROTO_MEMBER_UNKNOWN, PROTO_KEY_EXISTS),
    CODES(account_set, PROTO_VAULT_DIFFERS, PROTO_LIMIT_REQUESTS),
    CODES(password_set, PROTO_NOT_FRESH, PROTO_VAULT_DIFFERS, PROTO_SSO_REQUIRED),
    CODES(sessions_end, PROTO_NOT_FOUND),
    CODES(people_set, PROTO_NOT_FRESH, PROTO_SSO_REQUIRED),
    CODES(org_delete, PROTO_FORBIDDEN, PROTO_NOT_FRESH, PROTO_NAME_DIFFERS, PROTO_ORG_DELETED),
    CODES(link_ask, PROTO_FORBIDDEN, PROTO_NOT_FOUND, PROTO_LIMIT_REQUESTS, PROTO_KEY_EXISTS),
    CODES(password_use, PROTO_SIGN_IN_FAILED, PROTO_SIGN_IN_BLOCKED, PROTO_SSO_REQUIRED),
    CODES(sso_use, PROTO_ORG_DELETED, PROTO_HAS_ORG, PROTO_SSO_NO_RULE, PROTO_TEAM_UNKNOWN,
          PROTO_NOT_FRESH, PROTO_IDENTITY_TAKEN, PROTO_INVITE_ENDED, PROTO_ALREADY_MEMBER,
          PROTO_NOT_INVITED),
    CODES(org_found, PROTO_ORG_EXISTS, PROTO_HAS_ORG, PROTO_QUOTA_EXCEEDED),
    CODES(vault_check, PROTO_VAULT_DIFFERS),
    CODES(vault_replace, PROTO_FORBIDDEN),
    CODES(token_create, PROTO_NOT_FRESH, PROTO_QUOTA_EXCEEDED),
    CODES(invite_make, PROTO_DEACTIVATED),
    CODES(sso_use, PROTO_DEACTIVATED),
    CODES(scim_put, PROTO_MALFORMED, PROTO_FORBIDDEN, PROTO_VAULT_DIFFERS, PROTO_ALREADY_MEMBER,
          PROTO_MEMBER_UNKNOWN, PROTO_IDENTITY_TAKEN, PROTO_LAST_OWNER),
    CODES(scim_delete, PROTO_FORBIDDEN, PROTO_MEMBER_UNKNOWN, PROTO_LAST_OWNER),
    CODES(key_create, PROTO_FORBIDDEN, PROTO_MEMBER_UNKNOWN, PROTO_QUOTA_EXCEEDED),
    CODES(budget_put, PROTO_MEMBER_UNKNOWN),
    CODES(budget_raise, PROTO_MEMBER_UNKNOWN, PROTO_NOT_OWN_TEAM, PROTO_BUDGET_FIXED,
          PROTO_TEAM_UNCAPPED, PROTO_RAISED_BY_ADMIN),
    CODES(org_resume, PROTO_ORG_DELETED),
    CODES(reserve, PROTO_KEY_STOPPED, PROTO_KEY_BLOCKED),
    CODES(payment_start, PROTO_AMOUNT_INVALID, PROTO_FORBIDDEN, PROTO_NOT_FRESH,
          PROTO_PAYMENTS_STOPPED, PROTO_ORG_DELETED, PROTO_PLAN_UNKNOWN, PROTO_BELOW_PREPAYMENT,
          PROTO_QUOTA_EXCEEDED),
    CODES(payment_try, PROTO_FORBIDDEN, PROTO_PAYMENTS_STOPPED, PROTO_NOT_FOUND,
          PROTO_PAYMENT_TAKEN),
    CODES(payment_report, PROTO_MALFORMED, PROTO_FORBIDDEN, PROTO_NOT_FOUND, PROTO_PAYMENT_TAKEN,
          PROTO_PAYMENT_DIFFERS),
    CODES(payment_wake, PROTO_FORBIDDEN, PROTO_NOT_FOUND, PROTO_REFERENCE_USED),
    CODES(topup_set, PROTO_AMOUNT_INVALID, PROTO_FORBIDDEN, PROTO_NOT_FRESH, PROTO_ORG_DELETED,
          PROTO_TOPUP_OR_CREDIT, PROTO_NO_CARD),
    CODES(payment_abandon, PROTO_NOT_FOUND, PROTO_PAYMENT_TAKEN),
    CODES(topup_off, PROTO_FORBIDDEN),
    CODES(org_set, PROTO_TOPUP_OR_CREDIT, PROTO_CEILING_CONFLICT),
    CODES(plan_put, PROTO_MALFORMED, PROTO_AMOUNT_INVALID, PROTO_PLAN_EXISTS),
    CODES(plan_retire, PROTO_PLAN_UNKNOWN),
    CODES(plan_assign, PROTO_MALFORMED, PROTO_PLAN_UNKNOWN),
    CODES(plan_cancel, PROTO_FORBIDDEN, PROTO_PLAN_UNKNOWN),
    CODES(rebate, PROTO_MALFORMED, PROTO_AMOUNT_INVALID, PROTO_NOT_FOUND, PROTO_REFERENCE_USED,
          PROTO_ADJUST_EXCEEDS_CHARGE, PROTO_VERSION_CONFLICT),
    CODES(repeat_end, PROTO_MALFORMED, PROTO_IDEMPOTENT_REPEAT),
    CODES(head_close, PROTO_FORBIDDEN),
    CODES(batch_open, PROTO_MALFORMED, PROTO_ORG_UNKNOWN, PROTO_UNAUTHORISED_HOLD,
          PROTO_HOLD_UNKNOWN, PROTO_HOLD_CLOSED),
    CODES(batch_note, PROTO_MALFORMED, PROTO_UNAUTHORISED_HOLD, PROTO_NOT_FOUND, PROTO_HOLD_CLOSED,
          PROTO_BATCH_TAKEN),
    CODES(batch_take, PROTO_MALFORMED, PROTO_FORBIDDEN, PROTO_NOT_FOUND, PROTO_HOLD_CLOSED,
          PROTO_BATCH_TAKEN),
    CODES(batch_find, PROTO_FORBIDDEN, PROTO_NOT_FOUND, PROTO_HOLD_CLOSED, PROTO_BATCH_TAKEN),
    CODES(batch_settle, PROTO_MALFORMED, PROTO_FORBIDDEN, PROTO_NOT_FOUND, PROTO_HOLD_CLOSED,
          PROTO_BATCH_TAKEN, PROTO_AMOUNT_OVERFLOW),
    CODES(batch_keep, PROTO_FORBIDDEN, PROTO_NOT_FOUND),
    CODES(batch_store, PROTO_MALFORMED, PROTO_FORBIDDEN, PROTO_QUOTA_EXCEEDED),
    CODES(batch_use, PROTO_MALFORMED, PROTO_FORBIDDEN, PROTO_NOT_FOUND, PROTO_BATCH_TAKEN,
          PROTO_LIMIT_REQUESTS),
    CODES(batch_set, PROTO_MALFORMED, PROTO_FORBIDDEN),
    CODES(providers_put, PROTO_MALFORMED, PROTO_FORBIDDEN, PROTO_VERSION_CONFLICT),
    CODES(note_put, PROTO_MALFORMED, PROTO_FORBIDDEN, PROTO_KEY_UNKNOWN, PROTO_KEY_REVOKED,
          PROTO_TEAM_UNKNOWN, PROTO_NOT_FOUND, PROTO_REFERENCE_USED),
    CODES(team_set, PROTO_MALFORMED, PROTO_FORBIDDEN, PROTO_TEAM_UNKNOWN),
    CODES(limit_put, PROTO_FORBIDDEN, PROTO_MEMBER_UNKNOWN),
    CODES(child_create, PROTO_MALFORMED, PROTO_AMOUNT_INVALID, PROTO_FORBIDDEN, PROTO_PAUSED,
          PROTO_UNAUTHENTICATED, PROTO_KEY_REVOKED, PROTO_KEY_EXPIRED, PROTO_KEY_BLOCKED,
          PROTO_KEY_STOPPED, PROTO_KEY_EXISTS, PROTO_BUDGET_IN_FLIGHT, PROTO_CREDIT_IN_FLIGHT),
    CODES(child_revoke, PROTO_FORBIDDEN, PROTO_KEY_REVOKED, PROTO_KEY_UNKNOWN),
    CODES(child_end, PROTO_FORBIDDEN, PROTO_KEY_UNKNOWN),
    CODES(batch_open, PROTO_FORBIDDEN),
    CODES(limit_delete, PROTO_FORBIDDEN),
    CODES(key_set, PROTO_FORBIDDEN, PROTO_TEAM_UNKNOWN),
};

static void note_early(const struct proto_command *c)
{
    const unsigned kind = c->head.kind;
    seen.command_below_its_level += kind >= PROTO_CMD_invite_make;
    seen.personal_key_below_its_level += kind == PROTO_CMD_key_create;
    seen.right_below_its_level += kind == PROTO_CMD_service_make;
    if (kind != PROTO_CMD_budget_put)
        return;
    seen.member_budget_below_its_level += c->body.budget_put.scope == PROTO_SCOPE_member;
    seen.models_below_their_level += c->body.budget_put.models.n > 0;
}

static void note_children(const struct proto_command *c, const struct proto_result *r)
{
    const struct proto_refused *refused = &r->body.refused;
    if (c->head.kind == PROTO_CMD_reserve && r->code == PROTO_OK) {
        seen.child_holds += r->body.reserved.child != 0;
        seen.tool_holds += c->body.reserve.flags == PROTO_RESERVE_TOOL;
    }
    seen.kept_in_balance += r->shape == PROTO_SHAPE_short_of && r->body.short_of.set_aside > 0;
    if (r->shape != PROTO_SHAPE_refused)
        return;
    seen.child_refuses += refused->child != 0;
    seen.provider_refuses += refused->scope == PROTO_SCOPE_provider;
    if (refused->set_aside == 0)
        return;
    seen.kept_in_child += refused->child != 0;
    seen.kept_in_key += refused->scope == PROTO_SCOPE_key && !refused->child;
    seen.kept_in_member += refused->scope == PROTO_SCOPE_member;
    seen.kept_in_team += refused->scope == PROTO_SCOPE_team;
    seen.kept_in_org += refused->scope == PROTO_SCOPE_org;
}

void reach_note(const struct proto_command *c, const struct proto_result *r)
{
    static uint64_t left_at; /* the count of commands when a user has left */
    const struct proto_refused *refused = &r->body.refused;
    if (shadow_level(&w.shadow) < PROTO_LEVEL_PEOPLE && r->code == PROTO_MALFORMED)
        note_early(c);
    if (shadow_level(&w.shadow) < PROTO_LEVEL_PEOPLE || (r->flags & PROTO_FLAG_DUPLICATE))
        return;
    results[c->head.kind][r->code]++;
    note_children(c, r);
    if (c->head.kind == PROTO_CMD_member_leave) {
        seen.last_owners_leave_in_one_batch +=
            r->code == PROTO_LAST_OWNER && left_at == w.commands - 1 && w.shadow.ordinal > 0;
        left_at = r->code == PROTO_OK ? w.commands : 0;
    }
    if (r->shape == PROTO_SHAPE_refused) {
        seen.member_budget_refuses += refused->scope == PROTO_SCOPE_member;
        seen.narrowed_budget_refuses += refused->narrowed;
    }
    seen.batch_requests_of_an_org += c->head.kind == PROTO_CMD_batch_use &&
                                     r->shape == PROTO_SHAPE_limited &&
                                     r->body.limited.scope == PROTO_SCOPE_org;
    seen.reserve_names_a_member += r->shape == PROTO_SHAPE_reserved && r->body.reserved.member;
    seen.reserve_whose_maker_left += r->shape == PROTO_SHAPE_reserved &&
                                     r->body.reserved.member >= PROTO_KEY_ALONE &&
                                     !r->body.reserved.child;
    if (r->shape == PROTO_SHAPE_limited && r->body.limited.budget == 0) {
        seen.limit_of_provider_refuses += r->body.limited.scope == PROTO_SCOPE_provider;
        seen.narrowed_limit_refuses += r->body.limited.narrowed;
    }
    if (r->shape == PROTO_SHAPE_limited && r->body.limited.scope == PROTO_SCOPE_member) {
        seen.member_budget_throttles += r->body.limited.budget != 0;
        seen.limit_of_member_refuses += r->body.limited.budget == 0;
    }
    const unsigned owner = r->shape == PROTO_SHAPE_unlisted ? r->body.unlisted.owner : 0;
    seen.list_of_member_refuses += owner == PROTO_LIST_member;
    seen.list_of_team_refuses += owner == PROTO_LIST_team;
    seen.list_of_org_refuses += owner == PROTO_LIST_org;
    seen.list_of_operator_refuses += owner == PROTO_LIST_operator;
    const unsigned stop = r->shape == PROTO_SHAPE_stopped ? r->body.stopped.stop : 0;
    seen.token_stops_with_keys += r->code == PROTO_UNAUTHENTICATED && stop == PROTO_KEY_STOP_idle;
    seen.block_of_member_refuses += r->code == PROTO_KEY_BLOCKED && stop == PROTO_KEY_STOP_blocked;
    seen.block_of_team_refuses += stop == PROTO_KEY_STOP_team_blocked;
    seen.stop_without_sso += stop == PROTO_KEY_STOP_sso_only;
    seen.reserve_tells_of_a_stop += r->shape == PROTO_SHAPE_reserved && r->body.reserved.stops_us;
    seen.reserve_tells_what_is_left += r->shape == PROTO_SHAPE_reserved && r->body.reserved.budget;
}

static bool tell(const char *what, unsigned n)
{
    printf(" %s %u%s", what, n, n > 0 ? "" : " (NOT REACHED)");
    return n > 0;
}

bool reach_report(void)
{
    bool all = true;
    for (size_t i = 0; i < sizeof wanted / sizeof *wanted; i++) {
        const unsigned *n = results[wanted[i].kind];
        printf("%s:", proto_command_name(wanted[i].kind));
        all &= tell("OK", n[PROTO_OK]);
        for (size_t k = 0; k < sizeof wanted[i].code && wanted[i].code[k]; k++)
            all &= tell(proto_code_name(wanted[i].code[k]), n[wanted[i].code[k]]);
        printf("\n");
    }
    printf("cases:");
#define X(name) all &= tell(#name, seen.name);
    CASES(X)
#undef X
#define X(name) all &= tell(#name, (unsigned)shadow_seen.name);
    SHADOW_CASES(X)
#undef X
    printf("\n");
    return all;
}
