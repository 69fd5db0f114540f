/* SPDX-License-Identifier: Apache-2.0
 * Picks the budgets that the hints of a query ask for (proto/message/hint.h).
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_PICKS_H
#define HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_PICKS_H

#include "ledger/core/page.h"

/* Calls `row` for the hinted budgets, or for all budgets if the query has no hint. */
void core_page_list_budgets(struct page *p, core_page_row *row);

#endif
