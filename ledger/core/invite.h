/* SPDX-License-Identifier: Apache-2.0
 * The commands of invitations (invitation.h), as far as SSO and members share them.
 */
#ifndef HOLDFAST_LEDGER_CORE_INVITE_H
#define HOLDFAST_LEDGER_CORE_INVITE_H

#include "ledger/core/handler.h"

/* Makes the user, and returns the number. core_invite_refusal has allowed it. */
uint32_t core_invite_accept(struct core_machine *m, struct core_command *x, uint32_t number);
/* Stores a final state, unless it has one, and takes its mail back. number may be 0. */
void core_invite_end(struct core_machine *m, struct core_command *x, uint32_t number,
                     unsigned state);
/* How many more the org may try today. */
uint32_t core_invites_left(struct core_machine *m, const struct proto_uuid *org_id,
                           const struct core_org *org);

#endif
