/* SPDX-License-Identifier: Apache-2.0
 * Entra ID renames a deleted user at once, and sends DELETE only after 30 days. Another person can
 * get the address in between. So an address can be freed while its old user still has an entry.
 */
#include "ledger/core/people/scim_address.h"

#include "ledger/core/audit.h"
#include "ledger/core/people/invitation.h"
#include "ledger/core/people/invite.h"
#include "ledger/core/people/member.h"
#include "ledger/core/people/scim_entry.h"
#include "ledger/core/people/user.h"

static bool is_same(const struct proto_hash *a, const struct proto_hash *b)
{
    return memcmp(a, b, sizeof *a) == 0;
}

uint32_t core_scim_unmanaged(struct core_machine *m, const struct core_command *x,
                             const struct proto_hash *person)
{
    const struct core_address *a = core_address_get(m, &x->org_id, person);
    if (!a || !core_user_live(m, &x->org_id, a->user) || core_scim_entry(m, &x->org_id, a->user))
        return 0;
    return a->user;
}

/* ---- invitations ---- */
static void revoke_invitation(struct core_machine *m, struct core_command *x, uint32_t number,
                              const struct proto_hash *person)
{
    const struct core_address *a = core_address_get(m, &x->org_id, person);
    if (!a)
        return;
    const bool taken = a->user != number && core_scim_entry(m, &x->org_id, a->user);
    if (!taken || core_machine_level(m) < PROTO_LEVEL_USER_NAMES)
        core_invite_end(m, x, a->invite, PROTO_INVITE_revoked);
}

void core_scim_revoke_invitations(struct core_machine *m, struct core_command *x, uint32_t number,
                                  const struct core_user *u, const struct core_scim_entry *e)
{
    revoke_invitation(m, x, number, &u->person);
    if (!e)
        return;
    revoke_invitation(m, x, number, &e->id[CORE_SCIM_EMAIL]);
    revoke_invitation(m, x, number, &e->alias);
    revoke_invitation(m, x, number, &e->former);
}

/* ---- duplicates ---- */
static bool is_invited(struct core_machine *m, const struct core_command *x,
                       const struct proto_hash *person)
{
    const struct core_address *a = core_address_get(m, &x->org_id, person);
    const struct core_invite *invite = a ? core_invite_get(m, &x->org_id, a->invite) : NULL;
    return invite && invite->state == PROTO_INVITE_pending && m->at.clock_us < invite->until_us;
}

void core_scim_set_alias(struct core_machine *m, const struct core_command *x,
                         struct core_scim_entry *e, const struct proto_hash *alias)
{
    if (core_machine_level(m) < PROTO_LEVEL_USER_NAMES || is_same(&e->alias, alias))
        return;
    if (core_scim_unmanaged(m, x, &e->alias) != 0 || is_invited(m, x, &e->alias))
        e->former = e->alias;
    e->alias = *alias;
    core_touch(m, e);
}

bool core_scim_has_duplicate(struct core_machine *m, const struct core_command *x,
                             const struct core_scim_entry *e)
{
    return core_scim_unmanaged(m, x, &e->alias) != 0 || core_scim_unmanaged(m, x, &e->former) != 0;
}

/* Returns the number of a duplicate that can be removed, or 0. */
static uint32_t next_duplicate(struct core_machine *m, const struct core_command *x,
                               const struct core_scim_entry *e)
{
    const uint32_t numbers[] = {core_scim_unmanaged(m, x, &e->alias),
                                core_scim_unmanaged(m, x, &e->former)};
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        const struct core_user *u = core_user_get(m, &x->org_id, numbers[i]);
        if (u && !core_member_is_last_owner(m, x, u))
            return numbers[i];
    }
    return 0;
}

bool core_scim_can_remove_duplicate(struct core_machine *m, const struct core_command *x,
                                    const struct core_scim_entry *e)
{
    return next_duplicate(m, x, e) != 0;
}

void core_scim_remove_duplicates(struct core_machine *m, struct core_command *x,
                                 const struct core_scim_entry *e)
{
    for (;;) {
        const uint32_t number = next_duplicate(m, x, e);
        struct core_user *u = core_user_get(m, &x->org_id, number);
        if (!u)
            return;
        core_audit_number(&x->after, "duplicate_removed=", number);
        core_member_take_all(m, x, number, u);
        proto_text_put(&x->after, "; ");
        u->scim_deleted = 1;
    }
}

/* ---- freed addresses ---- */
/* A user has this id instead of a freed address. No address has it. */
static struct proto_hash freed_id(uint32_t number)
{
    struct proto_hash id;
    memset(id.b, 0xff, sizeof id.b);
    base_put_be(id.b, number, sizeof number);
    return id;
}

bool core_scim_is_freed(uint32_t number, const struct core_user *u)
{
    const struct proto_hash id = freed_id(number);
    return is_same(&u->person, &id);
}

static bool frees(struct core_machine *m, const struct core_command *x, uint32_t holder,
                  const struct proto_hash *person)
{
    const struct proto_scim_put *v = &x->c->body.scim_put;
    const struct core_user *u = core_user_get(m, &x->org_id, holder);
    const struct core_scim_entry *e = core_scim_entry(m, &x->org_id, holder);
    const bool is_new = v->member == 0;
    const bool takes_addresses = v->profile.n > 0 && (is_new || v->turn != PROTO_SCIM_DEACTIVATE);
    if (core_machine_level(m) < PROTO_LEVEL_USER_NAMES || !takes_addresses || !u || u->role != 0 ||
        holder == v->member || core_scim_is_freed(holder, u))
        return false;
    if (!e)
        return u->scim_deleted;
    if (is_same(&e->id[CORE_SCIM_USER_NAME], &v->user_name) || is_same(&e->alias, person))
        return false;
    /* A deleted user of Entra ID may keep the work email. */
    return (is_new && !e->active) || !is_same(&e->id[CORE_SCIM_EMAIL], person);
}

uint32_t core_scim_holder(struct core_machine *m, const struct core_command *x,
                          const struct proto_hash *person)
{
    const struct core_address *a = core_address_get(m, &x->org_id, person);
    if (!a || frees(m, x, a->user, person))
        return 0;
    return a->user;
}

/* A deletion has ended the old user's invitation already, so a later one is the new person's. */
static void free_address(struct core_machine *m, struct core_command *x,
                         const struct proto_hash *person)
{
    struct core_address *a = core_address_get(m, &x->org_id, person);
    struct core_user *u = a ? core_user_get(m, &x->org_id, a->user) : NULL;
    if (!u || !frees(m, x, a->user, person))
        return;
    if (core_scim_entry(m, &x->org_id, a->user))
        core_invite_end(m, x, a->invite, PROTO_INVITE_revoked);
    u->person = freed_id(a->user);
    core_touch(m, u);
    const struct proto_str sealed = core_str((const char *)a->sealed, a->sealed_n);
    core_address_put(m, &x->org_id, &u->person, sealed)->user = a->user;
    a->user = 0;
    core_touch(m, a);
}

void core_scim_free_addresses(struct core_machine *m, struct core_command *x)
{
    const struct proto_scim_put *v = &x->c->body.scim_put;
    free_address(m, x, &v->person);
    free_address(m, x, &v->alias);
    free_address(m, x, &v->email);
}
