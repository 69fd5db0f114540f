/* SPDX-License-Identifier: Apache-2.0
 * Imports budget templates, teams, API keys and customers from LiteLLM, another LLM gateway, into
 * one Holdfast organisation. The input is a dump of LiteLLM's database. The *plan* (plan.h) is the
 * report that tells the user what the import does. A *restriction* is a setting that limits calls,
 * such as a budget or a list of allowed models.
 *
 * - A key is created in the blocked state, and is unblocked once it has all its restrictions. So
 *   the key never works without them, even if the import is killed.
 * - A key is not imported if Holdfast cannot enforce a restriction on the key, its team or its user
 *   (rules.h). The option --without *waives* such a restriction, which accepts its loss.
 * - In LiteLLM, the keys that belong to a user but to no team share that user's budget. The import
 *   creates a team for those keys, and gives it that budget.
 */
#ifndef HOLDFAST_TOOLS_CTL_LITELLM_ACCOUNTS_H
#define HOLDFAST_TOOLS_CTL_LITELLM_ACCOUNTS_H

#include "tools/ctl/litellm/config.h"
#include "tools/ctl/litellm/subject.h"

/* Checks the dump's customers and request tags for restrictions that Holdfast cannot enforce, such
 * as a budget for a tag. Reports each such restriction as a row of the plan. Returns true if there
 * are none, or if the user has waived all of them with --without. Otherwise the caller must import
 * nothing, because a call with any API key could name that customer or tag. */
bool accounts_check(struct plan *p, const struct dump *d);
/* Reports in the plan what the import does with the dump's rows. With --apply, it also makes those
 * changes in the ledger. `b` is the receiving organisation. `secret` is the HMAC secret that turns
 * LiteLLM's hash of an API key into the credential that the ledger accepts for that key. Returns an
 * enum ctl_exit. */
int accounts_import(struct site *b, const struct dump *d, struct config *k,
                    const struct vault *secret);

#endif
