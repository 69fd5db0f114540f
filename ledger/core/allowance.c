/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/allowance.h"

#include "ledger/core/child/child_end.h"
#include "ledger/core/key_block.h"
#include "ledger/core/people/invitation.h"
#include "ledger/core/people/user.h"
#include "ledger/core/progress.h"

#include <sys/param.h>

static uint32_t hour(const struct core_machine *m)
{
    return (uint32_t)(m->at.clock_us / INT64_C(3600000000));
}

static uint16_t changes(const struct core_machine *m, const struct core_org *org)
{
    return org->changes_hour == hour(m) ? org->changes : 0;
}

/* The record of the org counts up to CORE_CHANGES_MAX, and its record `progress` the rest. */
static uint32_t more_changes(struct core_machine *m, const struct proto_uuid *org)
{
    const struct core_progress progress = core_progress_get(m, org);
    if (progress.changes_hour != hour(m))
        return 0;
    return progress.more_changes;
}

uint32_t core_changes_used(struct core_machine *m, const struct proto_uuid *id,
                           const struct core_org *org)
{
    return changes(m, org) + more_changes(m, id);
}

uint32_t core_changes_max(struct core_machine *m, const struct proto_uuid *id,
                          const struct core_org *org)
{
    const bool is_unknown = core_people_get(m, id)->signed_up && org->deposits <= 0;
    if (core_machine_level(m) < PROTO_LEVEL_MANY_KEYS || is_unknown)
        return CORE_CHANGES_MAX;
    return MAX(CORE_CHANGES_MAX, CORE_CHANGES_PER_RECORD * (org->live_keys + org->live_budgets));
}

static bool has_no_change_left(struct core_machine *m, const struct core_command *x)
{
    return core_changes_used(m, &x->org_id, x->org) >= core_changes_max(m, &x->org_id, x->org);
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

static bool counts_for_org(const struct core_command *x)
{
    return x->who.role == PROTO_ROLE_admin || x->who.role == PROTO_ROLE_owner;
}

static uint16_t own_changes(const struct core_machine *m, const struct core_user *u)
{
    return u->changes_hour == hour(m) ? u->changes : 0;
}

static bool has_other_session(const struct core_user *u, const struct core_login *own)
{
    for (unsigned i = 0; i < CORE_USER_SESSIONS; i++)
        if (u->session[i].serial != 0 && u->session[i].serial != own->serial)
            return true;
    return false;
}

/* Each thing can be stopped only once, so these commands have a bound, too. */
static bool stops_something(struct core_machine *m, const struct core_command *x)
{
    const struct core_apikey *key;
    const struct core_token *t;
    const struct core_invite *invite;
    const struct core_user *u;
    switch (x->c->head.kind) {
    case PROTO_CMD_org_pause:
        return !x->org->paused;
    case PROTO_CMD_key_revoke:
        key = core_get_numbered(m, CORE_TABLE_key, &x->org_id, x->c->body.key_revoke.key);
        return key && !core_key_is_given_up(key);
    case PROTO_CMD_child_end:
        return core_child_revocable(m, core_child_get(m, &x->org_id, x->c->body.child_end.child));
    case PROTO_CMD_token_revoke:
        t = token(m, x, x->c->body.token_revoke.token);
        return t && !t->revoked;
    case PROTO_CMD_invite_revoke:
        invite = core_invite_get(m, &x->org_id, x->c->body.invite_revoke.invite);
        return invite && invite->state == PROTO_INVITE_pending;
    case PROTO_CMD_member_remove:
        u = core_user_live(m, &x->org_id, x->c->body.member_remove.member);
        return u && (u->role != PROTO_ROLE_owner || core_people_get(m, &x->org_id)->owners > 1);
    case PROTO_CMD_sessions_end:
        u = core_user_get(m, &x->org_id, x->who.user);
        return u && x->c->body.sessions_end.session == 0 && has_other_session(u, x->who.login);
    case PROTO_CMD_topup_off:
        return x->org->topup_below != 0;
    case PROTO_CMD_member_leave:
        return x->who.role != PROTO_ROLE_owner;
    default:
        return x->c->head.kind == PROTO_CMD_session_end;
    }
}

enum proto_code core_allowance_check_unchanged(struct core_machine *m, const struct core_command *x)
{
    if (x->who.login->kind == CORE_LOGIN_USED_LINK)
        return PROTO_UNAUTHENTICATED;
    if (x->who.login->kind == CORE_LOGIN_INVITE)
        return core_invite_refusal(m, &x->org_id, x->who.login->serial, false);
    if (x->c->head.kind == PROTO_CMD_session_start) {
        const struct core_token *t = token(m, x, x->who.login->token);
        return t && sessions(m, t) >= CORE_SESSIONS_MAX ? PROTO_QUOTA_EXCEEDED : PROTO_OK;
    }
    const struct core_user *u = core_user_get(m, &x->org_id, x->who.user);
    const bool used_up = counts_for_org(x) ? has_no_change_left(m, x)
                                           : u && own_changes(m, u) >= CORE_USER_CHANGES_MAX;
    return used_up ? PROTO_LIMIT_REQUESTS : PROTO_OK;
}

enum proto_code core_allowance_check(struct core_machine *m, const struct core_command *x)
{
    const enum proto_code code = core_allowance_check_unchanged(m, x);
    if (code == PROTO_LIMIT_REQUESTS && stops_something(m, x))
        return PROTO_OK;
    return code;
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

/* u may be NULL. */
static void count_own(struct core_machine *m, struct core_user *u)
{
    if (!u || own_changes(m, u) >= CORE_USER_CHANGES_MAX)
        return;
    u->changes = (uint16_t)(own_changes(m, u) + 1);
    u->changes_hour = hour(m);
    core_touch(m, u);
}

void core_allowance_use(struct core_machine *m, const struct core_command *x)
{
    struct core_user *u = core_user_get(m, &x->org_id, x->who.user);
    if (x->who.login->kind == CORE_LOGIN_INVITE)
        return;
    if (x->c->head.kind == PROTO_CMD_session_start) {
        count_session(m, x);
    } else if (!counts_for_org(x)) {
        count_own(m, u);
    } else if (changes(m, x->org) < CORE_CHANGES_MAX) {
        x->org->changes = (uint16_t)(changes(m, x->org) + 1);
        x->org->changes_hour = hour(m);
        core_touch(m, x->org);
    } else if (core_machine_level(m) >= PROTO_LEVEL_MANY_KEYS) {
        const uint32_t before = more_changes(m, &x->org_id);
        struct core_progress *progress = core_progress_change(m, &x->org_id);
        progress->more_changes = before + 1;
        progress->changes_hour = hour(m);
    }
}
