/* SPDX-License-Identifier: Apache-2.0
 * Accepts, ends and counts invitations to join an org (invitation.h). These functions are shared
 * with the commands for SSO and for managing members. `x` is the command that is being applied.
 */
#ifndef HOLDFAST_LEDGER_CORE_PEOPLE_INVITE_H
#define HOLDFAST_LEDGER_CORE_PEOPLE_INVITE_H

#include "ledger/core/handler.h"

/* Accepts the invitation with the id `number`, and adds the invited person to the org. Returns that
 * person's user id. The caller must have checked that core_invite_refusal returns OK. */
uint32_t core_invite_accept(struct core_machine *m, struct core_command *x, uint32_t number);
/* Gives the pending invitation `number` the final state `state` (enum proto_invite_state). If its
 * mail is still queued, the mail is deleted. Does nothing if `number` is 0 or the invitation
 * already has a final state. */
void core_invite_end(struct core_machine *m, struct core_command *x, uint32_t number,
                     unsigned state);
/* Returns how many more times the org may try to invite somebody today. The daily quota counts
 * attempts, not successful invitations. */
uint32_t core_invites_left(struct core_machine *m, const struct proto_uuid *org_id,
                           const struct core_org *org);
uint32_t core_invites_max(struct core_machine *m, const struct proto_uuid *org_id,
                          const struct core_org *org);

#endif
