/* SPDX-License-Identifier: Apache-2.0
 * Finds the caller that a query is about (caller_row in proto/message/query.h). The caller is
 * described as `reserve` describes it, so a query and a call meet the same budgets.
 */
#ifndef HOLDFAST_LEDGER_CORE_CALLER_H
#define HOLDFAST_LEDGER_CORE_CALLER_H

#include "ledger/core/budget/budget_check.h"
#include "ledger/core/page.h"

struct core_caller {
    struct core_subject subject; /* Its `key` is 0 for a customer without a key. */
    struct core_apikey no_key;   /* The subject's `apikey` then points to this empty record. */
};

/* An API key is always its own caller. Returns false after it has set p->code. */
bool core_caller_find(struct page *p, struct core_caller *caller);

#endif
