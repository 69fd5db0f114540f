/* SPDX-License-Identifier: Apache-2.0
 * Declares the operations on invitations (invitation.h) that the SSO and member commands also use.
 */
#ifndef HOLDFAST_LEDGER_CORE_INVITE_H
#define HOLDFAST_LEDGER_CORE_INVITE_H

#include "ledger/core/handler.h"

/* Accepts invitation `number`, creates its user, and returns the user's number. The caller must
 * have checked core_invite_refusal. */
uint32_t core_invite_accept(struct core_machine *m, struct core_command *x, uint32_t number);
/* Gives a pending invitation the final state `state`, and removes its unsent mail from the outbox.
 * Does nothing if `number` is 0 or the invitation already has a final state. */
void core_invite_end(struct core_machine *m, struct core_command *x, uint32_t number,
                     unsigned state);
/* Returns how many more invitations the org may attempt today. */
uint32_t core_invites_left(struct core_machine *m, const struct proto_uuid *org_id,
                           const struct core_org *org);

#endif
