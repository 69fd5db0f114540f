/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/people/invitation.h"

#include "ledger/core/people/standing.h"
#include "ledger/core/people/user.h"

static bool maker_vouches(struct core_machine *m, const struct proto_uuid *org, uint32_t number,
                          const struct core_invite *invite)
{
    const struct core_token *t = core_get_numbered(m, CORE_TABLE_token, org, invite->token);
    const struct core_user *u = core_user_get(m, org, invite->user);
    if (t && t->revoked)
        return false;
    return invite->user == 0 ||
           (u && core_maker_standing(m, org, u).stop == 0 && number > u->invites_before &&
            proto_role_rank(u->role) >= proto_role_rank(invite->role));
}

unsigned core_invite_state(struct core_machine *m, const struct proto_uuid *org, uint32_t number)
{
    const struct core_invite *invite = core_invite_get(m, org, number);
    if (!invite || invite->state != PROTO_INVITE_pending)
        return invite ? invite->state : 0;
    if (m->at.clock_us >= invite->until_us)
        return PROTO_INVITE_expired;
    return !core_org_is_deleted(m, org) && maker_vouches(m, org, number, invite)
               ? PROTO_INVITE_pending
               : PROTO_INVITE_void;
}

enum proto_code core_invite_refusal(struct core_machine *m, const struct proto_uuid *org,
                                    uint32_t number, bool by_sso)
{
    const struct core_invite *invite = core_invite_get(m, org, number);
    struct core_user_ref ref;
    if (!invite || core_invite_state(m, org, number) != PROTO_INVITE_pending)
        return PROTO_INVITE_ENDED;
    if (core_user_find(m, CORE_TABLE_person, &invite->person, &ref))
        return PROTO_HAS_ORG;
    if (!by_sso && !invite->by_operator && core_people_get(m, org)->sso_only)
        return PROTO_SSO_REQUIRED;
    return core_user_has_room(m, org) ? PROTO_OK : PROTO_QUOTA_EXCEEDED;
}

void core_invite_note_mail(struct core_machine *m, struct core_invite *invite, unsigned state,
                           struct proto_str note)
{
    invite->mail = (uint8_t)state;
    invite->note_n = (uint8_t)note.n;
    memset(invite->note, 0, sizeof invite->note);
    memcpy(invite->note, note.p, note.n);
    if (state != PROTO_MAIL_waiting)
        invite->item = 0;
    core_touch(m, invite);
}
