/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/people/invitee.h"

#include "ledger/core/people/invitation.h"
#include "ledger/core/people/user.h"

uint32_t core_invitee_number(struct core_machine *m, const struct proto_uuid *org, uint32_t invite)
{
    const struct core_invite *v = core_invite_get(m, org, invite);
    if (!v || core_invite_state(m, org, invite) != PROTO_INVITE_pending ||
        !core_user_has_room(m, org))
        return 0;
    const struct core_address *address = core_address_get(m, org, &v->person);
    if (address && address->user != 0)
        return address->user;
    return core_people_get(m, org)->users + 1;
}

void core_invitee_add(struct core_machine *m, const struct proto_uuid *org, uint32_t invite)
{
    const struct core_invite *v = core_invite_get(m, org, invite);
    struct core_key k;
    if (!v)
        return; /* The machine has failed. */
    struct core_address *address = core_address_put(m, org, &v->person, core_str("", 0));
    if (address->user != 0)
        return;
    address->user = ++core_people_change(m, org)->users;
    core_key_org_number(&k, CORE_TABLE_user, org, address->user);
    struct core_user *u = core_put(m, &k, sizeof *u);
    u->person = v->person;
}

bool core_invitee_waits(struct core_machine *m, const struct proto_uuid *org, uint32_t user)
{
    const struct core_user *u = core_user_get(m, org, user);
    if (!u || core_machine_level(m) < PROTO_LEVEL_NAMES)
        return false;
    const struct core_address *address = core_address_get(m, org, &u->person);
    return address && core_invite_state(m, org, address->invite) == PROTO_INVITE_pending;
}
