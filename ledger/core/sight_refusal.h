/* SPDX-License-Identifier: Apache-2.0
 * Applies a narrow sight (sight.h) to refusals. A call can carry any name, and so meet the budget of
 * a colleague. Also hides the org's money from its customers. This decides only what is answered; no
 * command may depend on it.
 */
#ifndef HOLDFAST_LEDGER_CORE_SIGHT_REFUSAL_H
#define HOLDFAST_LEDGER_CORE_SIGHT_REFUSAL_H

#include "ledger/core/sight.h"

/* Returns whether the credential is a customer's, and others share the budgets of this scope. It then
 * learns neither their amounts nor their names. A customer's credential is a shared key that is bound
 * to the customer, or a child of one. A personal key stays its member's, whatever it is bound to. */
bool core_sight_hides_shared(struct core_machine *m, const struct proto_hash *cred, unsigned scope);

/* Returns whether the credential may not read the amounts of a budget of this scope (enum
 * proto_scope) that has refused a call. A personal key and its children count as their user, without
 * the user's flags. */
bool core_sight_hides_refusal(struct core_machine *m, const struct proto_hash *cred,
                              unsigned scope);

#endif
