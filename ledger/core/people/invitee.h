/* SPDX-License-Identifier: Apache-2.0
 * From PROTO_LEVEL_NAMES on, an invited person can have budgets. With the first one, the person gets
 * the record of a user without a role, as a removed member has. Joining gives that record its role.
 */
#ifndef HOLDFAST_LEDGER_CORE_PEOPLE_INVITEE_H
#define HOLDFAST_LEDGER_CORE_PEOPLE_INVITEE_H

#include "ledger/core/state.h"

/* Returns the user's number that the person of an invitation has, or would get. Returns 0 if the
 * invitation is not pending, or the org is full. */
uint32_t core_invitee_number(struct core_machine *m, const struct proto_uuid *org, uint32_t invite);
/* Makes the record of that user, if there is none. */
void core_invitee_add(struct core_machine *m, const struct proto_uuid *org, uint32_t invite);
/* Returns whether this user has a pending invitation, and may therefore get budgets. */
bool core_invitee_waits(struct core_machine *m, const struct proto_uuid *org, uint32_t user);

#endif
