/* SPDX-License-Identifier: Apache-2.0
 * Finds a default that a shorter and lower budget replaces only because that budget is older than
 * PROTO_LEVEL_ADDED_CAPS. A newer one would be added to the default (ledger/core/budget/budget_default.h).
 */
#ifndef HOLDFAST_LEDGER_ATTENTION_LIFTED_DEFAULT_H
#define HOLDFAST_LEDGER_ATTENTION_LIFTED_DEFAULT_H

#include "ledger/core/state.h"

/* Returns the default that b lifts in this way, or NULL. */
const struct core_budget *lifted_default(struct core_machine *m, const struct proto_uuid *org,
                                         const struct core_budget *b);

#endif
