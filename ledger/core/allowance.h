/* SPDX-License-Identifier: Apache-2.0
 * How often a login may act. Its commands cost no money, but they stay on every disk.
 *
 * A link signs in once, and an admin token CORE_SESSIONS_MAX times a day. All admins of an org share
 * core_changes_max() other commands an hour, and so do its owners. That number grows with the org,
 * so only the quotas of keys and budgets bound an import. Each member and viewer
 * has CORE_USER_CHANGES_MAX. A thief can use these up, so what stops him is always
 * allowed. A refusal here leaves no record, and a trial tells it.
 */
#ifndef HOLDFAST_LEDGER_CORE_ALLOWANCE_H
#define HOLDFAST_LEDGER_CORE_ALLOWANCE_H

#include "ledger/core/handler.h"

/* These return the changes that the org's admins have made in this hour, and their limit. */
uint32_t core_changes_used(struct core_machine *m, const struct proto_uuid *id,
                           const struct core_org *org);
uint32_t core_changes_max(struct core_machine *m, const struct proto_uuid *id,
                          const struct core_org *org);

/* These are for a command of a login. The checks change nothing. */
enum proto_code core_allowance_check(struct core_machine *m, const struct core_command *x);
/* The same for a command that will change nothing, such as a duplicate. It stops nothing either. */
enum proto_code core_allowance_check_unchanged(struct core_machine *m,
                                               const struct core_command *x);
/* After the command has run. */
void core_allowance_use(struct core_machine *m, const struct core_command *x);

#endif
