/* SPDX-License-Identifier: Apache-2.0
 * The one place that decides a budget's state (PROTO_BUDGET_STATES). Commands and pages only put it
 * into words. Nothing here changes a record.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_STATE_H
#define HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_STATE_H

#include "ledger/core/budget/budget_check.h"
#include "ledger/core/page.h"

enum {
    CORE_LOW_PERCENT = 80,
    /* A default compares the counters of so many members or keys, and of all that it refuses. */
    CORE_MEMBERS_COMPARED = 2000,
};

/* Fills in the member or key whose counter it is, if there is one. */
void core_budget_name_spender(struct page *p, const struct core_budget_match *match,
                              struct proto_budget_row *row);
/* Fills in the amounts, forecast and state of one counter. */
void core_budget_state(struct page *p, struct core_budget_match *match,
                       struct proto_budget_row *row);
/* Fills in the state of a `*` budget as a whole. The ledger knows the counters of spenders, and of
 * refused names. It cannot list other names; proto/admin/advice/risk.c adds those. */
void core_budget_state_of_each(struct page *p, struct core_budget *b, struct proto_budget_row *row);

#endif
