/* SPDX-License-Identifier: Apache-2.0
 * Declares the steps of removing a member from an org. The SCIM commands also use these steps. In
 * each function, user u must belong to x->org.
 */
#ifndef HOLDFAST_LEDGER_CORE_MEMBER_H
#define HOLDFAST_LEDGER_CORE_MEMBER_H

#include "ledger/core/handler.h"

bool core_member_is_last_owner(struct core_machine *m, const struct core_command *x,
                               const struct core_user *u);
/* Clears the user's role, SSO identity and password. It permanently ends the user's sessions,
 * sign-in links, tokens, invitations and personal keys. The number of revoked keys is appended to
 * the audit text x->after. */
void core_member_end_access(struct core_machine *m, struct core_command *x, uint32_t number,
                            struct core_user *u);
/* Does what core_member_end_access does, and also deletes the member's own budgets and takes the
 * member out of the team. */
void core_member_take_all(struct core_machine *m, struct core_command *x, uint32_t number,
                          struct core_user *u);

#endif
