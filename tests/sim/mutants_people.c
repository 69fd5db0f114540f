/* SPDX-License-Identifier: Apache-2.0
 * Bugs in the rules for people that core-shadow must find. They are switched on as in mutants.c.
 */
#include "ledger/core/access.h"
#include "ledger/core/rate.h"
#include "tests/sim/shadow_world.h"

#include "tests/sim/campaign.h"
#include "tests/sim/wrap.h"

#include "ledger/core/account.h"
#include "ledger/core/apikey.h"
#include "ledger/core/budget/budget_carry.h"
#include "ledger/core/budget/budget_check.h"
#include "ledger/core/budget/budget_spender.h"
#include "ledger/core/execute.h"
#include "ledger/core/login.h"
#include "ledger/core/people/attempt.h"
#include "ledger/core/people/invitation.h"
#include "ledger/core/people/member.h"
#include "ledger/core/people/notice.h"
#include "ledger/core/people/scim.h"
#include "ledger/core/people/scim_entry.h"
#include "ledger/core/people/site.h"
#include "ledger/core/people/user.h"

#define BUGS(X)                                                                                    \
    X(last_owner_goes, "the last owner can leave, be removed or be demoted")                       \
    X(token_outlives_role, "an admin token works although its maker is no admin any more")         \
    X(void_invitation_works, "an invitation works although its maker may not give the role")       \
    X(invitation_used_twice, "an accepted invitation can be accepted again")                       \
    X(two_orgs, "who has an org can accept the invitation of another one")                         \
    X(any_role_is_given, "admins and their tokens can give any role")                              \
    X(sign_out_lost, "sessions go on after they were ended")                                       \
    X(any_vault, "the proof of another vault is accepted")                                         \
    X(password_never_blocked, "wrong passwords block nothing")                                     \
    X(removed_keeps_keys, "a removal does not revoke the personal keys")                           \
    X(stopped_key_calls, "a stopped personal key makes calls")                                     \
    X(idle_token_works, "an admin token works although its maker is idle")                         \
    X(detach_wakes, "detaching an identity wakes stopped keys")                                    \
    X(sso_only_from_level, "sso_only counts from the level, and its end wakes keys")               \
    X(no_week_of_grace, "raising the level stops tokens at once")                                  \
    X(notice_lost, "nobody is told of a stop")                                                     \
    X(stopped_token_spares, "a SCIM token that has stopped with its maker still spares members")   \
    X(deactivated_stays, "a deactivated member keeps all access")                                  \
    X(deactivated_signs_in, "SSO does not ask whether a person is deactivated")                    \
    X(spared_for_ever, "SCIM manages users after its last token was revoked")                      \
    X(removal_undone, "SCIM admits a member whom an admin has removed")                            \
    X(team_list_skipped, "a team's list of models binds no key")                                   \
    X(own_limit_lifted, "an admin changes their own list and limit")                               \
    X(erasing_sheds_limit, "a member with a limit leaves and erases the address")                  \
    X(member_budget_skipped, "no budget of a member counts a personal key")                        \
    X(default_not_replaced, "a member's own budget does not replace the default")                  \
    X(carry_lost, "a member's own budget starts at zero")                                          \
    X(narrowed_ignored, "a budget for some models counts none")                                    \
    X(left_untold, "a reserve does not tell what is left")                                         \
    X(deleted_org_calls, "the keys of a deleted org make calls")                                   \
    X(deleted_org_signs_in, "the logins of a deleted org work")
#define X(name, text) BUG_##name,
static enum { BUG_NONE, BUGS(X) } bug;
#undef X

static void choose(unsigned i)
{
    bug = i + 1;
}

unsigned mutants_survive(const struct campaign *c, unsigned seeds)
{
#define X(name, text) {#name, text, seeds},
    const struct campaign_mutant mutants[] = {BUGS(X)};
#undef X
    return campaign_mutants(c, mutants, sizeof mutants / sizeof *mutants, choose);
}

/* ---- users and their logins ---- */

static bool leaving; /* the command that runs can take an owner away */

WRAP(void, core_execute, struct core_machine *m, struct core_command *x)
{
    const unsigned kind = x->c->head.kind;
    const struct proto_uuid id = shadow_org_id(0);
    struct core_org *org =
        bug == BUG_deleted_org_calls && kind == PROTO_CMD_reserve ? core_org_get(m, &id) : NULL;
    const bool revived = org && org->paused == CORE_ORG_DELETED;
    if (revived)
        org->paused = 0;
    leaving = kind >= PROTO_CMD_member_set && kind <= PROTO_CMD_member_leave;
    w.executing = kind;
    __real_core_execute(m, x);
    leaving = false;
    if (revived)
        org->paused = CORE_ORG_DELETED;
}

WRAP(const struct core_people *, core_people_get, struct core_machine *m,
     const struct proto_uuid *org)
{
    static struct core_people wrong;
    if (bug != BUG_last_owner_goes || !leaving)
        return __real_core_people_get(m, org);
    wrong = *__real_core_people_get(m, org);
    wrong.owners++;
    return &wrong;
}

WRAP(struct core_login *, core_login_valid, struct core_machine *m, const struct proto_hash *cred)
{
    struct core_login *l = bug == BUG_token_outlives_role ? core_login_get(m, cred) : NULL;
    const struct core_token *t =
        l ? core_get_numbered(m, CORE_TABLE_token, &l->org, l->token) : NULL;
    return t && !t->revoked && core_token_standing(m, &l->org, l->token, t).stop != 0
               ? l
               : __real_core_login_valid(m, cred);
}

WRAP(enum proto_code, core_invite_refusal, struct core_machine *m, const struct proto_uuid *org,
     uint32_t number, bool by_sso)
{
    const enum proto_code code = __real_core_invite_refusal(m, org, number, by_sso);
    const unsigned state = core_invite_state(m, org, number);
    const bool passes = (bug == BUG_void_invitation_works && state == PROTO_INVITE_void) ||
                        (bug == BUG_invitation_used_twice && state == PROTO_INVITE_accepted) ||
                        (bug == BUG_two_orgs && code == PROTO_HAS_ORG);
    return passes ? PROTO_OK : code;
}

WRAP(enum proto_code, core_authority_may_give, const struct core_machine *m,
     const struct core_authority *who, unsigned role)
{
    return bug == BUG_any_role_is_given ? PROTO_OK : __real_core_authority_may_give(m, who, role);
}

WRAP(void, core_user_sign_out, struct core_machine *m, struct core_user *u, uint32_t kept)
{
    if (bug != BUG_sign_out_lost)
        __real_core_user_sign_out(m, u, kept);
}

WRAP(bool, core_site_accepts, struct core_machine *m, struct core_command *x,
     const struct proto_hash *vault)
{
    return bug == BUG_any_vault || __real_core_site_accepts(m, x, vault);
}

WRAP(int64_t, core_attempt_wait_us, struct core_machine *m, const struct proto_hash *person)
{
    return bug == BUG_password_never_blocked ? 0 : __real_core_attempt_wait_us(m, person);
}

WRAP(bool, core_org_is_deleted, struct core_machine *m, const struct proto_uuid *org)
{
    return bug != BUG_deleted_org_signs_in && __real_core_org_is_deleted(m, org);
}

/* ---- keys and budgets ---- */

WRAP(void, core_apikey_revoke, struct core_machine *m, struct core_command *x, uint32_t number)
{
    if (bug != BUG_removed_keeps_keys)
        __real_core_apikey_revoke(m, x, number);
}

WRAP(struct core_standing, core_key_standing, struct core_machine *m, const struct proto_uuid *org,
     const struct core_user *u, const struct core_apikey *key)
{
    return bug == BUG_stopped_key_calls ? (struct core_standing){0}
                                        : __real_core_key_standing(m, org, u, key);
}

WRAP(struct core_standing, core_token_standing, struct core_machine *m,
     const struct proto_uuid *org, uint32_t number, const struct core_token *t)
{
    const struct core_standing s = __real_core_token_standing(m, org, number, t);
    return bug == BUG_idle_token_works && s.stop == PROTO_KEY_STOP_idle ? (struct core_standing){0}
                                                                        : s;
}

WRAP(void, core_user_detach, struct core_machine *m, const struct proto_uuid *org, uint32_t number,
     struct core_user *u)
{
    __real_core_user_detach(m, org, number, u);
    if (bug == BUG_detach_wakes)
        u->detached = u->no_rule = 0;
}

WRAP(void, core_standing_switch, struct core_machine *m, struct core_people *people, bool sso_only)
{
    if (bug != BUG_sso_only_from_level)
        __real_core_standing_switch(m, people, sso_only);
}

WRAP(void, core_site_raise, struct core_machine *m)
{
    if (bug != BUG_no_week_of_grace)
        __real_core_site_raise(m);
}

WRAP(void, core_notice_search, struct core_machine *m, core_notice_add *add)
{
    if (bug != BUG_notice_lost)
        __real_core_notice_search(m, add);
}

WRAP(unsigned, core_lists_refuse, struct core_machine *m, const struct core_command *x,
     const struct core_apikey *key, const struct proto_candidate *model)
{
    const unsigned owner = __real_core_lists_refuse(m, x, key, model);
    return bug == BUG_team_list_skipped && owner == PROTO_LIST_team ? 0 : owner;
}

WRAP(enum proto_code, core_access_may_bind, struct core_machine *m, const struct core_command *x,
     uint32_t member)
{
    return bug == BUG_own_limit_lifted && member == x->who.user
               ? PROTO_OK
               : __real_core_access_may_bind(m, x, member);
}

WRAP(struct core_limit *, core_limit_of_member, struct core_machine *m,
     const struct proto_uuid *org, uint32_t member)
{
    return bug == BUG_erasing_sheds_limit ? NULL : __real_core_limit_of_member(m, org, member);
}

WRAP(void, core_budget_match, struct core_machine *m, const struct core_subject *s,
     struct core_budget_matches *matches)
{
    __real_core_budget_match(m, s, matches);
    while (bug == BUG_member_budget_skipped && matches->n > 0 &&
           matches->e[matches->n - 1].budget->scope == PROTO_SCOPE_member)
        matches->any_model = --matches->n;
}

WRAP(bool, core_budget_is_replaced, struct core_machine *m, const struct proto_uuid *org,
     const struct core_budget *by_default, uint32_t user)
{
    return bug != BUG_default_not_replaced &&
           __real_core_budget_is_replaced(m, org, by_default, user);
}

WRAP(void, core_budget_carry, struct core_machine *m, struct core_command *x,
     struct core_budget *own, bool to_own)
{
    if (bug != BUG_carry_lost)
        __real_core_budget_carry(m, x, own, to_own);
}

WRAP(bool, proto_model_matches, struct proto_str pattern, struct proto_str model)
{
    return bug != BUG_narrowed_ignored && __real_proto_model_matches(pattern, model);
}

WRAP(struct core_budget_left, core_budget_left, const struct core_budget_matches *matches)
{
    return bug == BUG_left_untold ? (struct core_budget_left){0} : __real_core_budget_left(matches);
}

/* ---- SCIM ---- */

WRAP(void, core_member_end_access, struct core_machine *m, struct core_command *x, uint32_t number,
     struct core_user *u)
{
    if (bug != BUG_deactivated_stays)
        __real_core_member_end_access(m, x, number, u);
}

WRAP(bool, core_scim_bars_sign_in, struct core_machine *m, const struct core_command *x)
{
    return bug != BUG_deactivated_signs_in && __real_core_scim_bars_sign_in(m, x);
}

WRAP(void, core_scim_token_end, struct core_machine *m, const struct proto_uuid *org,
     uint32_t token)
{
    if (bug != BUG_spared_for_ever)
        __real_core_scim_token_end(m, org, token);
}

WRAP(void, core_scim_revoke_stopped, struct core_machine *m, struct core_command *x)
{
    if (bug != BUG_stopped_token_spares)
        __real_core_scim_revoke_stopped(m, x);
}

WRAP(void, core_scim_remove, struct core_machine *m, const struct proto_uuid *org, uint32_t user,
     bool drop)
{
    if (bug != BUG_removal_undone || drop)
        __real_core_scim_remove(m, org, user, drop);
}
