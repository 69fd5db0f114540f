/* SPDX-License-Identifier: Apache-2.0
 * The record of an invitation (F34), as logins and the outbox need it. invite.c has the commands.
 *
 *   invite_make --> pending --> accepted, revoked or replaced: stored, and final
 *                    |   ^ '--> expired: follows from the time
 *                    v   |
 *                    void: its maker may not give the role now
 */
#ifndef HOLDFAST_LEDGER_CORE_INVITATION_H
#define HOLDFAST_LEDGER_CORE_INVITATION_H

#include "ledger/core/state.h"

static inline struct core_invite *core_invite_get(struct core_machine *m,
                                                  const struct proto_uuid *org, uint32_t number)
{
    return number != 0 ? core_get_numbered(m, CORE_TABLE_invite, org, number) : NULL;
}
/* enum proto_invite_state; 0: there is no such invitation. */
unsigned core_invite_state(struct core_machine *m, const struct proto_uuid *org, uint32_t number);
/* OK, or why it cannot be accepted now. by_sso: the person has signed in by SSO. */
enum proto_code core_invite_refusal(struct core_machine *m, const struct proto_uuid *org,
                                    uint32_t number, bool by_sso);
/* What has become of its mail (enum proto_mail_state). Unless that is `waiting`, the item is gone. */
void core_invite_note_mail(struct core_machine *m, struct core_invite *invite, unsigned state,
                           struct proto_str note);

#endif
