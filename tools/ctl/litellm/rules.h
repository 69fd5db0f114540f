/* SPDX-License-Identifier: Apache-2.0
 * Finds the restrictions that LiteLLM applies to a row of the dump (dump.h), and reports those that
 * Holdfast cannot enforce. The rules are those of LiteLLM 1.82.6 (proxy/auth/auth_checks.py). These
 * functions do not query the ledger.
 *
 * If a restriction depends on a table that is missing from the dump, it counts as unenforceable.
 */
#ifndef HOLDFAST_TOOLS_CTL_LITELLM_RULES_H
#define HOLDFAST_TOOLS_CTL_LITELLM_RULES_H

#include "tools/ctl/litellm/dump.h"
#include "tools/ctl/litellm/plan.h"

/* Returns the kind and name under which the plan shows a row of the dump. */
struct plan_subject rules_subject(const struct dump *d, const struct dump_row *row);
/* Returns the row's budget amounts and rate limits. A value that the row does not set comes from
 * the budget that the row's budget_id refers to. */
struct dump_limits rules_limits(const struct dump *d, const struct dump_row *row);
bool rules_limit_anything(const struct dump_limits *l);
/* Adds to the plan each restriction of the row that Holdfast cannot enforce. Returns true if there
 * are none, or if the user has waived all of them with --without. */
bool rules_check(struct plan *p, const struct dump *d, const struct dump_row *row);
/* Returns the JSON object that the ledger will keep as the row's note (proto/note.h), without
 * `spend`. */
yyjson_mut_val *rules_note(struct plan *p, const struct dump *d, const struct dump_row *row);

#endif
