/* SPDX-License-Identifier: Apache-2.0
 * SCIM is the protocol by which an org's identity provider creates (provisions) and deactivates
 * users. The identity provider authenticates with a *SCIM token*. This file declares the SCIM
 * checks and updates that other commands need, such as sign-in by SSO. `x` is the command that is
 * being applied.
 */
#ifndef HOLDFAST_LEDGER_CORE_PEOPLE_SCIM_H
#define HOLDFAST_LEDGER_CORE_PEOPLE_SCIM_H

#include "ledger/core/handler.h"

/* Revokes the org's SCIM tokens that no longer work because their creators have lost access
 * (standing.h).
 *
 * Normally, SSO users must sign in every key_days days (an org setting) to keep their API keys
 * working. While the org has a SCIM token, the users whom SCIM manages are exempt, because the
 * identity provider deactivates those who leave. A token that does not work cannot deactivate
 * anybody, so it must not keep that exemption alive. */
void core_scim_revoke_stopped(struct core_machine *m, struct core_command *x);

/* ---- for an SSO sign-in (command x is sso_use) whose identity belongs to no user yet ---- */
/* Returns true if the sign-in must be refused, because its SSO identity or its e-mail address
 * belongs to a person whom SCIM has deactivated. */
bool core_scim_bars_sign_in(struct core_machine *m, const struct core_command *x);
/* Looks for a person whom SCIM has provisioned, and who may join the org with this sign-in's e-mail
 * address. Returns that person's user number, or 0 if there is no such person. */
uint32_t core_scim_awaits(struct core_machine *m, const struct core_command *x);
/* Links the e-mail address of this SSO sign-in to the user that SCIM has provisioned for the person
 * (see core_scim_awaits). The person then joins as that user, even if their address has changed
 * since SCIM created the user. Call it just before the person joins the org. */
void core_scim_arrive(struct core_machine *m, const struct core_command *x);

#endif
