/* SPDX-License-Identifier: Apache-2.0
 * Recognises the budget that holdfast-run makes for a run, by its window and its key's label.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_RUN_BUDGET_H
#define HOLDFAST_LEDGER_CORE_BUDGET_RUN_BUDGET_H

#include "ledger/core/state.h"

/* Returns the key of the run whose budget is `b`, or NULL if `b` is another budget. */
const struct core_apikey *core_run_key_of(struct core_machine *m, const struct proto_uuid *org,
                                          const struct core_budget *b);

#endif
