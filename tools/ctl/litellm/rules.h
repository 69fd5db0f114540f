/* SPDX-License-Identifier: Apache-2.0
 * Keeps an import from LiteLLM, another LLM gateway, from silently dropping a *restriction*: a
 * setting that limits calls, such as a budget. Each row of LiteLLM's database dump (dump.h)
 * describes an item such as an API key or a team. These functions find the restrictions on that
 * item, as LiteLLM 1.82.6 does (proxy/auth/auth_checks.py). Restrictions that Holdfast cannot
 * enforce are listed in the *plan* (plan.h), the import's report to the user. These functions do
 * not query the ledger.
 *
 * If a restriction depends on a table that is missing from the dump, the restriction counts as
 * unenforceable.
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
/* Checks `row` for restrictions that Holdfast cannot enforce, and reports each one in the plan.
 * Returns true if there are none, or if the user has waived all of them with --without. */
bool rules_check(struct plan *p, const struct dump *d, const struct dump_row *row);
/* Builds the row's *note* (proto/message/note.h): a JSON object in which the ledger keeps LiteLLM's
 * own fields, such as `metadata`. The note's field `spend` is not set here; subject.c adds it. */
yyjson_mut_val *rules_note(struct plan *p, const struct dump *d, const struct dump_row *row);

#endif
