/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/allowance.h"

static uint32_t hour(const struct core_machine *m)
{
    return (uint32_t)(m->at.clock_us / INT64_C(3600000000));
}

static uint16_t changes(const struct core_machine *m, const struct core_org *org)
{
    return org->changes_hour == hour(m) ? org->changes : 0;
}

static uint32_t sessions(const struct core_machine *m, const struct core_token *t)
{
    return t->sessions_day == hour(m) / 24 ? t->sessions : 0;
}

static struct core_token *token(struct core_machine *m, const struct core_command *x,
                                uint32_t number)
{
    return core_get_numbered(m, CORE_TABLE_token, &x->org_id, number);
}

/* Each thing can be stopped only once, so these commands have a bound, too. */
static bool stops_something(struct core_machine *m, const struct core_command *x)
{
    const struct core_apikey *key;
    const struct core_token *t;
    switch (x->c->head.kind) {
    case PROTO_CMD_org_pause:
        return !x->org->paused;
    case PROTO_CMD_key_revoke:
        key = core_get_numbered(m, CORE_TABLE_key, &x->org_id, x->c->body.key_revoke.key);
        return key && !key->revoked;
    case PROTO_CMD_token_revoke:
        t = token(m, x, x->c->body.token_revoke.token);
        return t && !t->revoked;
    default:
        return x->c->head.kind == PROTO_CMD_session_end;
    }
}

enum proto_code core_allowance_check(struct core_machine *m, const struct core_command *x)
{
    if (x->who.login->kind == CORE_LOGIN_USED_LINK)
        return PROTO_UNAUTHENTICATED;
    if (x->c->head.kind == PROTO_CMD_session_start) {
        const struct core_token *t = token(m, x, x->who.login->token);
        return t && sessions(m, t) >= CORE_SESSIONS_MAX ? PROTO_QUOTA_EXCEEDED : PROTO_OK;
    }
    const bool used_up = x->who.role == PROTO_ROLE_admin && changes(m, x->org) >= CORE_CHANGES_MAX;
    return used_up && !stops_something(m, x) ? PROTO_LIMIT_REQUESTS : PROTO_OK;
}

/* A used link stays known, so that a retry of the command that used it gets its first answer. */
static void count_session(struct core_machine *m, const struct core_command *x)
{
    struct core_token *t = token(m, x, x->who.login->token);
    if (t) {
        t->sessions = sessions(m, t) + 1;
        t->sessions_day = hour(m) / 24;
        core_touch(m, t);
    } else {
        x->who.login->kind = CORE_LOGIN_USED_LINK;
        core_touch(m, x->who.login);
    }
}

void core_allowance_use(struct core_machine *m, const struct core_command *x)
{
    if (x->c->head.kind == PROTO_CMD_session_start) {
        count_session(m, x);
    } else if (x->who.role == PROTO_ROLE_admin && changes(m, x->org) < CORE_CHANGES_MAX) {
        x->org->changes = (uint16_t)(changes(m, x->org) + 1);
        x->org->changes_hour = hour(m);
        core_touch(m, x->org);
    }
}
