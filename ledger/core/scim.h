/* SPDX-License-Identifier: Apache-2.0
 * Declares the SCIM checks and updates that other commands need, such as sign-in by SSO.
 */
#ifndef HOLDFAST_LEDGER_CORE_SCIM_H
#define HOLDFAST_LEDGER_CORE_SCIM_H

#include "ledger/core/handler.h"

/* Revokes the org's SCIM tokens that no longer work because their creators have lost access
 * (standing.h). While an org has a SCIM token, the users whom SCIM manages need not sign in every
 * key_days days. A token that does not work cannot deactivate anybody, so it must not give that
 * exemption. */
void core_scim_revoke_stopped(struct core_machine *m, struct core_command *x);

/* ---- for an SSO sign-in (command x is sso_use) whose identity belongs to no user yet ---- */
/* Returns whether the SSO identity or the e-mail address belongs to a person whom SCIM has
 * deactivated. */
bool core_scim_bars_sign_in(struct core_machine *m, const struct core_command *x);
/* Returns the user number of the person whom SCIM has provisioned, and who may join with this
 * sign-in's e-mail address. Returns 0 if there is no such person. */
uint32_t core_scim_awaits(struct core_machine *m, const struct core_command *x);
/* Links the provisioned person's user number to the e-mail address that SSO has verified. This
 * matters if the work email changed before the first sign-in. Call it just before the person
 * joins. */
void core_scim_arrive(struct core_machine *m, const struct core_command *x);

#endif
