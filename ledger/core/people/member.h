/* SPDX-License-Identifier: Apache-2.0
 * Declares the steps of removing a member (a user) from an org. The SCIM commands also use these
 * steps. In each function, `x` is the command that is being applied, and `u` must be a user of
 * x->org. `number` is that user's id within the org.
 */
#ifndef HOLDFAST_LEDGER_CORE_PEOPLE_MEMBER_H
#define HOLDFAST_LEDGER_CORE_PEOPLE_MEMBER_H

#include "ledger/core/handler.h"

bool core_member_is_last_owner(struct core_machine *m, const struct core_command *x,
                               const struct core_user *u);
/* Clears the user's role, SSO identity and password. Permanently ends the user's sessions, sign-in
 * links, tokens, invitations and personal API keys. Appends the count of revoked keys to x->after,
 * the command's text for the audit trail. Tells the admins which shared keys the user has made. */
void core_member_end_access(struct core_machine *m, struct core_command *x, uint32_t number,
                            struct core_user *u);
/* Calls core_member_end_access, deletes the budgets that were set for this member alone, and
 * removes the member from their team. */
void core_member_take_all(struct core_machine *m, struct core_command *x, uint32_t number,
                          struct core_user *u);
/* Puts user u into a live team, or with 0 into none. The keys of u's sign-ins follow. */
void core_member_move(struct core_machine *m, struct core_command *x, uint32_t number,
                      const struct core_user *u, uint32_t team);

#endif
