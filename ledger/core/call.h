/* SPDX-License-Identifier: Apache-2.0
 * Tells the observer what happens to calls (F40). Nothing here changes a record.
 */
#ifndef HOLDFAST_LEDGER_CORE_CALL_H
#define HOLDFAST_LEDGER_CORE_CALL_H

#include "ledger/core/handler.h"

/* Adds when it happened, and tells it. */
void core_call_tell(struct core_machine *m, const struct core_org *org, struct core_call *call);
/* The same for the reserve or tally x of `key`, with the names that budgets go by. */
void core_call_tell_named(struct core_machine *m, const struct core_command *x,
                          const struct core_apikey *key, struct core_call *call);
/* The same for a call of x's key that was refused. */
void core_call_refused(struct core_machine *m, const struct core_command *x,
                       struct core_call *call);

#endif
