/* SPDX-License-Identifier: Apache-2.0
 * Reads and updates the records of invitations to join an org (F34). The sign-in commands use these
 * functions, and so does the *outbox*, the ledger's queue of mails and alerts to deliver. The
 * commands that manage invitations are in invite.c.
 *
 * An invitation's `number` is its id within the org. The command invite_make creates an invitation
 * in the state `pending`. From there, the state can change as follows:
 *  - It becomes `accepted`, `revoked` or `replaced`. These states are stored, and are final.
 *  - It becomes `expired`. This state is not stored, but computed from the current time.
 *  - It is `void` while the inviter is not allowed to grant the offered role. It is `pending` again
 *    if the inviter regains that permission.
 */
#ifndef HOLDFAST_LEDGER_CORE_PEOPLE_INVITATION_H
#define HOLDFAST_LEDGER_CORE_PEOPLE_INVITATION_H

#include "ledger/core/state.h"

static inline struct core_invite *core_invite_get(struct core_machine *m,
                                                  const struct proto_uuid *org, uint32_t number)
{
    return number != 0 ? core_get_numbered(m, CORE_TABLE_invite, org, number) : NULL;
}
/* Returns the invitation's state (enum proto_invite_state), or 0 if it does not exist. */
unsigned core_invite_state(struct core_machine *m, const struct proto_uuid *org, uint32_t number);
/* Returns OK if the invitation can be accepted now, and otherwise the error code. by_sso says that
 * the invited person has signed in by SSO. */
enum proto_code core_invite_refusal(struct core_machine *m, const struct proto_uuid *org,
                                    uint32_t number, bool by_sso);
/* Records the delivery state of the invitation's mail (enum proto_mail_state). `note` says why the
 * delivery failed, or is empty. Unless the state is `waiting`, the function also clears
 * invite->item, which refers to the mail in the outbox. */
void core_invite_note_mail(struct core_machine *m, struct core_invite *invite, unsigned state,
                           struct proto_str note);

#endif
