/* SPDX-License-Identifier: Apache-2.0
 * Finds the member who is mailed about the budget of a personal key, as about a member's budget
 * (budget_mail.h). Leads get none of these mails, because they cannot raise such a budget.
 * Below PROTO_LEVEL_KEY_MAIL, both functions return 0.
 */
#ifndef HOLDFAST_LEDGER_CORE_KEY_OWNER_H
#define HOLDFAST_LEDGER_CORE_KEY_OWNER_H

#include "ledger/core/state.h"

/* Returns the owner of the personal key that `b` counts in `ref`, or 0. A run's budget has no owner:
 * whoever starts a run chooses its budget, and sees what it spends. */
uint32_t core_budget_key_owner(struct core_machine *m, const struct proto_uuid *org,
                               const struct core_budget *b, const struct core_counter_ref *ref);
/* Returns the key's owner if `a` is a warning, a refusal or a raise that is mailed about the budget
 * of a personal key. Otherwise returns 0. */
uint32_t core_alert_key_owner(struct core_machine *m, const struct proto_uuid *org,
                              const struct core_alert *a);

#endif
