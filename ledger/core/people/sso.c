/* SPDX-License-Identifier: Apache-2.0
 * sso_use: signs in a person whom the org's identity provider has named. The first row that fits says
 * who that is:
 *
 *   the identity has a user in another org       HAS_ORG
 *   SCIM has deactivated identity or address     DEACTIVATED, unless the identity has a user
 *   `attach` is a fresh session                  its user, who gets the identity
 *   `attach` is an invitation                    a new user
 *   the identity has a user                      that one
 *   the address has a user                       ALREADY_MEMBER, HAS_ORG: an address is no identity
 *   the address has a pending invitation         a new user
 *   SCIM has provisioned the address             a new user
 *   identity or address were removed here        NOT_INVITED
 *   there is an address, and there are rules     a new user
 *   else                                         NOT_INVITED
 *
 * With role rules of which none matches, nobody signs in (SSO_NO_RULE). A user who has the identity
 * then loses all sessions, and the personal keys stop. Rules never make or demote an owner.
 */
#include "ledger/core/people/invitation.h"
#include "ledger/core/people/invite.h"
#include "ledger/core/people/member.h"
#include "ledger/core/people/scim.h"
#include "ledger/core/people/site.h"
#include "ledger/core/people/user.h"
#include "ledger/core/session.h"

/* A user; or a new one by an invitation; or, with both 0, a new one by the rules. */
struct arrival {
    uint32_t user, invite;
};

static enum proto_code sso_check(const struct proto_command *c)
{
    const struct proto_sso_use *v = &c->body.sso_use;
    const bool by_rule =
        v->role_rules && proto_role_rank(v->role) > 0 && v->role != PROTO_ROLE_owner;
    return core_valid_if(!proto_hash_none(&v->vault) && !proto_hash_none(&v->identity) &&
                         !proto_hash_none(&v->secret) && (v->role == 0 || by_rule) &&
                         (v->team == 0 || v->team_rules) &&
                         proto_hash_none(&v->person) == (v->address.n == 0));
}

/* known: the user who has the identity; 0: none. */
static enum proto_code by_attaching(struct core_machine *m, const struct core_command *x,
                                    uint32_t known, struct arrival *who)
{
    const struct core_authority by = core_authority_of(m, &x->c->body.sso_use.attach);
    if (!by.login)
        return PROTO_NOT_FRESH;
    const bool invited = by.login->kind == CORE_LOGIN_INVITE;
    if (!proto_uuid_eq(&by.org, &x->org_id) || (!invited && !(by.rights & PROTO_RIGHT_account)))
        return PROTO_FORBIDDEN;
    if (known != 0 && known != by.user)
        return PROTO_IDENTITY_TAKEN;
    *who = (struct arrival){.user = by.user, .invite = invited ? by.login->serial : 0};
    return invited ? core_invite_refusal(m, &x->org_id, who->invite, true)
                   : core_authority_fresh(m, &by);
}

static bool was_removed(const struct core_command *x, const struct core_address *address,
                        const struct core_user_ref *before)
{
    return (address && address->user != 0) || (before && proto_uuid_eq(&before->org, &x->org_id));
}

static enum proto_code by_address(struct core_machine *m, const struct core_command *x,
                                  struct arrival *who)
{
    const struct proto_sso_use *v = &x->c->body.sso_use;
    struct core_user_ref ref;
    if (v->address.n == 0)
        return PROTO_NOT_INVITED;
    if (core_user_find(m, CORE_TABLE_person, &v->person, &ref))
        return proto_uuid_eq(&ref.org, &x->org_id) ? PROTO_ALREADY_MEMBER : PROTO_HAS_ORG;
    const struct core_address *address = core_address_get(m, &x->org_id, &v->person);
    const struct core_user_ref *before = core_user_ref_get(m, CORE_TABLE_identity, &v->identity);
    if (address && core_invite_state(m, &x->org_id, address->invite) == PROTO_INVITE_pending)
        who->invite = address->invite;
    else if (core_scim_awaits(m, x) == 0 && (!v->role_rules || was_removed(x, address, before)))
        return PROTO_NOT_INVITED;
    return core_user_has_room(m, &x->org_id) ? PROTO_OK : PROTO_QUOTA_EXCEEDED;
}

static void shut_out(struct core_machine *m, struct core_command *x, uint32_t number,
                     struct core_user *u)
{
    x->audited = !u->no_rule;
    core_user_print(&x->before, number, u);
    proto_text_put(&x->after, "no rule matches: signed out, keys stopped");
    u->no_rule = 1;
    core_user_sign_out(m, u, 0);
}

static enum proto_code decide(struct core_machine *m, struct core_command *x, struct arrival *who)
{
    const struct proto_sso_use *v = &x->c->body.sso_use;
    struct core_user_ref ref = {0};
    struct core_user *known = core_user_find(m, CORE_TABLE_identity, &v->identity, &ref);
    if (x->org->paused == CORE_ORG_DELETED)
        return PROTO_ORG_DELETED;
    if (known && !proto_uuid_eq(&ref.org, &x->org_id))
        return PROTO_HAS_ORG;
    if (!known && core_scim_bars_sign_in(m, x))
        return PROTO_DEACTIVATED;
    if (v->role_rules && v->role == 0) {
        if (known)
            shut_out(m, x, ref.user, known);
        return PROTO_SSO_NO_RULE;
    }
    if (core_team_if_live(m, &x->org_id, v->team) != v->team)
        return PROTO_TEAM_UNKNOWN;
    if (core_secret_taken(m, &v->secret))
        return PROTO_KEY_EXISTS;
    who->user = ref.user;
    if (!proto_hash_none(&v->attach))
        return by_attaching(m, x, ref.user, who);
    return known ? PROTO_OK : by_address(m, x, who);
}

static uint32_t join(struct core_machine *m, struct core_command *x, uint32_t invite)
{
    const struct proto_sso_use *v = &x->c->body.sso_use;
    if (invite != 0)
        return core_invite_accept(m, x, invite);
    core_scim_arrive(m, x);
    const struct core_address *address = core_address_put(m, &x->org_id, &v->person, v->address);
    core_invite_end(m, x, address->invite, PROTO_INVITE_replaced); /* a void one could come back */
    return core_user_join(m, &x->org_id, &v->person, v->role_rules ? v->role : PROTO_ROLE_member,
                          v->team);
}

static void sso_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_sso_use *v = &x->c->body.sso_use;
    struct arrival who = {0};
    x->unrecorded = true;
    if (!core_site_accepts(m, x, &v->vault))
        return;
    const enum proto_code code = decide(m, x, &who);
    if (code != PROTO_OK) {
        core_answer(x, code);
        return;
    }
    core_site_note(m, &v->vault);
    const uint32_t number = who.user != 0 ? who.user : join(m, x, who.invite);
    struct core_user *u = core_user_get(m, &x->org_id, number);
    if (!u)
        return;
    if (who.user != 0)
        core_user_print(&x->before, number, u);
    core_user_set_identity(m, &x->org_id, number, u, &v->identity);
    u->sso_us = m->at.clock_us;
    if (v->role_rules && u->role != PROTO_ROLE_owner)
        core_user_set_role(m, &x->org_id, u, v->role);
    if (v->team_rules)
        core_member_move(m, x, number, u, v->team);
    if (v->name.n > 0)
        core_user_set_name(m, u, v->name);
    core_session_of_user(m, x, number, u, PROTO_SIGN_IN_sso, &v->secret);
}

const struct core_handler core_handle_sso_use = {.check = sso_check, .run = sso_run};
