/* SPDX-License-Identifier: Apache-2.0
 * What admins do to members: change role, team, flags, list of models and block, remove; the
 * operator: a link. A member can leave.
 */
#include "ledger/core/people/member.h"

#include "ledger/core/access.h"
#include "ledger/core/apikey.h"
#include "ledger/core/budget/budget_carry.h"
#include "ledger/core/budget/budget_write.h"
#include "ledger/core/budget/lead_raise.h"
#include "ledger/core/key_block.h"
#include "ledger/core/limit.h"
#include "ledger/core/people/invitation.h"
#include "ledger/core/people/invite.h"
#include "ledger/core/people/key_maker.h"
#include "ledger/core/people/scim_entry.h"
#include "ledger/core/people/user.h"
#include "ledger/core/session.h"

/* A blocked owner cannot act as one, and so does not stand in for an owner who can. */
bool core_member_is_last_owner(struct core_machine *m, const struct core_command *x,
                               const struct core_user *u)
{
    if (u->role != PROTO_ROLE_owner)
        return false;
    const struct core_people *people = core_people_get(m, &x->org_id);
    uint32_t others = people->owners - 1;
    for (uint32_t i = 1; !u->blocked && others > 0 && i <= people->users; i++) {
        const struct core_user *other = core_user_get(m, &x->org_id, i);
        if (!other || other == u || other->role != PROTO_ROLE_owner)
            continue;
        if (!other->blocked)
            return false;
        others--;
    }
    return others == 0;
}

void core_member_move(struct core_machine *m, struct core_command *x, uint32_t number,
                      const struct core_user *u, uint32_t team)
{
    if (u->team == team)
        return;
    core_budget_change_team(m, x, number, team);
    if (core_machine_level(m) < PROTO_LEVEL_SIGN_IN_MOVES)
        return;
    for (unsigned i = 0; i < u->keys_n; i++) {
        const struct core_apikey *key =
            core_get_numbered(m, CORE_TABLE_key, &x->org_id, u->keys[i]);
        if (key && core_key_is_of_sign_in(key))
            core_apikey_move(m, x, u->keys[i], team);
    }
}

/* ---- set ---- */
PROTO_DEFINE_MERGE(member_set)

static struct proto_member_set wanted(const struct core_command *x, const struct core_user *u)
{
    struct proto_member_set now = {
        .role = u->role, .team = u->team, .blocked = u->blocked, .finance = u->finance};
    proto_member_set_merge(&now, &x->c->body.member_set);
    return now;
}

static enum proto_code set_check(const struct proto_command *c)
{
    const struct proto_member_set *v = &c->body.member_set;
    return core_valid_if(v->given != 0 && proto_list_valid(v->models) &&
                         (proto_role_rank(v->role) > 0 ||
                          !proto_is_given(v->given, offsetof(struct proto_member_set_nth, role))));
}

static enum proto_code set_may(struct core_machine *m, const struct core_command *x)
{
    const struct proto_member_set *v = &x->c->body.member_set;
    const struct core_user *u = core_user_live(m, &x->org_id, v->member);
    if (!u)
        return PROTO_OK;
    const struct proto_member_set now = wanted(x, u);
    const unsigned higher =
        proto_role_rank(now.role) > proto_role_rank(u->role) ? now.role : u->role;
    if (!core_authority_manages(&x->who, higher))
        return PROTO_FORBIDDEN;
    if (now.blocked != u->blocked && v->member == x->who.user)
        return PROTO_FORBIDDEN;
    if (CORE_GIVES(v, member_set, models) && core_machine_level(m) >= PROTO_LEVEL_ACCESS &&
        core_access_may_bind(m, x, v->member) != PROTO_OK)
        return PROTO_FORBIDDEN;
    if (now.detach_sso)
        return core_authority_fresh(m, &x->who);
    return now.role != u->role || now.blocked != u->blocked
               ? core_authority_may_give(m, &x->who, higher)
               : PROTO_OK;
}

static void set_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_member_set *v = &x->c->body.member_set;
    struct core_user *u = core_user_live(m, &x->org_id, v->member);
    x->reason = v->reason;
    if (!u) {
        core_answer(x, PROTO_MEMBER_UNKNOWN);
        return;
    }
    const struct proto_member_set now = wanted(x, u);
    if (now.team != u->team && core_team_if_live(m, &x->org_id, now.team) != now.team) {
        core_answer(x, PROTO_TEAM_UNKNOWN);
        return;
    }
    if (now.lead && core_team_if_live(m, &x->org_id, now.team) == 0) {
        core_answer(x, PROTO_TEAM_UNKNOWN);
        return;
    }
    if (now.role != u->role && core_member_is_last_owner(m, x, u)) {
        core_answer(x, PROTO_LAST_OWNER);
        return;
    }
    core_user_print(&x->before, v->member, u);
    core_member_move(m, x, v->member, u, now.team);
    u->blocked = now.blocked;
    u->finance = now.finance;
    if (CORE_GIVES(v, member_set, lead))
        core_user_set_lead(m, &x->org_id, u, now.lead);
    core_user_set_role(m, &x->org_id, u, now.role);
    if (now.detach_sso)
        core_user_detach(m, &x->org_id, v->member, u);
    if (now.sign_out)
        core_user_sign_out(m, u, 0);
    core_user_print(&x->after, v->member, u);
    proto_text_put(&x->after, now.sign_out ? " signed_out" : "");
    if (v->move_keys) {
        for (unsigned i = 0; i < u->keys_n; i++)
            core_apikey_move(m, x, u->keys[i], core_team_if_live(m, &x->org_id, u->team));
        proto_text_put(&x->after, " keys_moved");
    }
    if (CORE_GIVES(v, member_set, models))
        core_list_set(m, x, PROTO_LIST_member, v->member, v->models);
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_member_set = {
    .check = set_check, .may = set_may, .run = set_run};

/* ---- remove, leave ---- */
void core_member_end_access(struct core_machine *m, struct core_command *x, uint32_t number,
                            struct core_user *u)
{
    const bool was_member = u->role != 0;
    proto_text_put(&x->after, " keys_revoked=");
    proto_text_uint(&x->after, u->keys_n);
    for (unsigned i = u->keys_n; i > 0; i--)
        core_apikey_revoke(m, x, u->keys[i - 1]);
    core_user_sign_out(m, u, 0);
    core_user_set_identity(m, &x->org_id, number, u, NULL);
    core_lead_raises_end(m, &x->org_id, number);
    core_user_set_role(m, &x->org_id, u, 0);
    u->password = (struct proto_hash){{0}};
    if (was_member && u->made_keys)
        core_key_maker_leaves(m, x, number);
}

void core_member_take_all(struct core_machine *m, struct core_command *x, uint32_t number,
                          struct core_user *u)
{
    core_member_end_access(m, x, number, u);
    (void)core_budget_delete_all(m, x, PROTO_SCOPE_member, number);
    u->team = 0;
}

/* An invitation that has come since the removal needs the address, so it ends, too. */
static void erase_address(struct core_machine *m, struct core_command *x, uint32_t number,
                          struct core_user *u)
{
    struct core_address *address = core_address_get(m, &x->org_id, &u->person);
    if (address) {
        core_invite_end(m, x, address->invite, PROTO_INVITE_revoked);
        core_drop(m, address);
    }
    if (core_machine_level(m) >= PROTO_LEVEL_NAMES) /* An invited person can have budgets. */
        (void)core_budget_delete_all(m, x, PROTO_SCOPE_member, number);
    core_list_drop(m, &x->org_id, PROTO_LIST_member, number);
    core_limit_delete_of(m, x, PROTO_SCOPE_member, number);
    u->person = (struct proto_hash){{0}};
    core_user_set_name(m, u, core_str("", 0));
    proto_text_put(&x->after, " erased");
}

static void remove_user(struct core_machine *m, struct core_command *x, uint32_t number, bool erase)
{
    struct core_user *u = core_user_get(m, &x->org_id, number);
    const bool listed = u && (u->role != 0 || core_scim_state(m, &x->org_id, number) != 0);
    const bool erases_address = u && erase && !proto_hash_none(&u->person);
    if (!listed && !erases_address) {
        core_answer(x, PROTO_MEMBER_UNKNOWN);
        return;
    }
    if (core_member_is_last_owner(m, x, u) && x->org->paused != CORE_ORG_DELETED) {
        core_answer(x, PROTO_LAST_OWNER);
        return;
    }
    core_user_print(&x->before, number, u);
    proto_text_put(&x->after, "removed");
    if (listed)
        core_member_take_all(m, x, number, u);
    core_scim_remove(m, &x->org_id, number, erase);
    if (erase)
        erase_address(m, x, number, u);
    core_answer(x, PROTO_OK);
}

/* Erasing a removed user revokes the pending invitation. The sender must be allowed to do that. */
static bool may_erase(struct core_machine *m, const struct core_command *x,
                      const struct core_user *u)
{
    const struct core_address *address = core_address_get(m, &x->org_id, &u->person);
    if (!address || core_invite_state(m, &x->org_id, address->invite) != PROTO_INVITE_pending)
        return true;
    const struct core_invite *invite = core_invite_get(m, &x->org_id, address->invite);
    return !invite || core_authority_manages(&x->who, invite->role);
}

static enum proto_code remove_may(struct core_machine *m, const struct core_command *x)
{
    const struct proto_member_remove *v = &x->c->body.member_remove;
    const struct core_user *u = core_user_get(m, &x->org_id, v->member);
    if (u && u->role != 0)
        return core_authority_may_give(m, &x->who, u->role);
    const struct core_scim_entry *e = core_scim_entry(m, &x->org_id, v->member);
    if (e && e->role != 0) /* deactivated, so without an invitation */
        return core_authority_may_give(m, &x->who, e->role);
    return !u || !v->erase || may_erase(m, x, u) ? PROTO_OK : PROTO_FORBIDDEN;
}

static void remove_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_member_remove *v = &x->c->body.member_remove;
    x->reason = v->reason;
    remove_user(m, x, v->member, v->erase);
}

const struct core_handler core_handle_member_remove = {.may = remove_may, .run = remove_run};

static bool is_restricted(struct core_machine *m, const struct core_command *x,
                          const struct core_user *u)
{
    return u->blocked || core_key_block_binds_member(m, &x->org_id, u) ||
           core_limit_binds_member(m, &x->org_id, x->who.user) ||
           core_list_get(m, &x->org_id, PROTO_LIST_member, x->who.user).n > 0;
}

/* A user who erases the address could join as a new one, without list, limit and block. */
static enum proto_code leave_may(struct core_machine *m, const struct core_command *x)
{
    const struct core_user *u = core_user_get(m, &x->org_id, x->who.user);
    if (u && x->c->body.member_leave.erase && is_restricted(m, x, u))
        return PROTO_FORBIDDEN;
    return x->who.rights & PROTO_RIGHT_access ? core_authority_fresh(m, &x->who) : PROTO_OK;
}

static void leave_run(struct core_machine *m, struct core_command *x)
{
    x->reason = x->c->body.member_leave.reason;
    remove_user(m, x, x->who.user, x->c->body.member_leave.erase);
}

const struct core_handler core_handle_member_leave = {.may = leave_may, .run = leave_run};

/* ---- the operator's link ---- */
static enum proto_code link_check(const struct proto_command *c)
{
    const struct proto_member_link *v = &c->body.member_link;
    return core_valid_if(v->ttl_s > 0 && v->ttl_s <= PROTO_LINK_MAX_S &&
                         !proto_hash_none(&v->secret));
}

static void link_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_member_link *v = &x->c->body.member_link;
    const struct core_user_ref ref = {.org = x->org_id, .user = v->member};
    struct core_user *u = core_user_live(m, &x->org_id, v->member);
    if (x->org->paused == CORE_ORG_DELETED) {
        core_answer(x, PROTO_ORG_DELETED);
    } else if (!u) {
        core_answer(x, PROTO_MEMBER_UNKNOWN);
    } else if (core_secret_taken(m, &v->secret)) {
        core_answer(x, PROTO_KEY_EXISTS);
    } else {
        core_link_of_user(m, &ref, u, PROTO_SIGN_IN_operator, &v->secret, v->ttl_s);
        core_user_print(&x->after, v->member, u);
        proto_text_put(&x->after, " link_shown");
        core_answer(x, PROTO_OK);
    }
}

const struct core_handler core_handle_member_link = {.check = link_check, .run = link_run};
