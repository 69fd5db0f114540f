/* SPDX-License-Identifier: Apache-2.0
 * Takes a decoded command through the checks that all commands share, in this order:
 *
 *   genesis comes first of all; before it: NOT_INITIALISED
 *   values -> time of the id -> who sent it -> what he may do -> org -> sent before?
 *
 * and then to its handler. A reserve goes on with: paused -> key -> customer -> model -> prices ->
 * quota -> budgets -> limits on calls and tokens -> credit. The first check that fails
 * decides the result.
 */
#ifndef HOLDFAST_LEDGER_CORE_EXECUTE_H
#define HOLDFAST_LEDGER_CORE_EXECUTE_H

#include "ledger/core/handler.h"

/* x: c, bytes, ordinal and r are set. */
void core_execute(struct core_machine *m, struct core_command *x);

#endif
