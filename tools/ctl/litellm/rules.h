/* SPDX-License-Identifier: Apache-2.0
 * What restricts a row of the dump in LiteLLM, and which of that Holdfast cannot keep. The rules are
 * those of LiteLLM 1.82.6 (proxy/auth/auth_checks.py). No ledger is asked here.
 *
 * A restriction that depends on a table which the dump lacks counts as one that cannot be kept.
 */
#ifndef HOLDFAST_TOOLS_CTL_LITELLM_RULES_H
#define HOLDFAST_TOOLS_CTL_LITELLM_RULES_H

#include "tools/ctl/litellm/dump.h"
#include "tools/ctl/litellm/plan.h"

/* Returns the kind and name under which the plan shows a row of the dump. */
struct plan_subject rules_subject(const struct dump *d, const struct dump_row *row);
/* Returns the row's limits. A limit that the row does not set comes from the budget that its
 * budget_id names. */
struct dump_limits rules_limits(const struct dump *d, const struct dump_row *row);
bool rules_limit_anything(const struct dump_limits *l);
/* Adds to the plan each restriction of the row that Holdfast cannot enforce. Returns false if the
 * user has not waived one of them with --without. */
bool rules_check(struct plan *p, const struct dump *d, const struct dump_row *row);
/* Returns the JSON object that the ledger will keep as the row's note (proto/note.h), without
 * `spend`. */
yyjson_mut_val *rules_note(struct plan *p, const struct dump *d, const struct dump_row *row);

#endif
