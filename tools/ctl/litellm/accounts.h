/* SPDX-License-Identifier: Apache-2.0
 * Imports a dump of LiteLLM's database into one organisation: budget templates, teams, API keys and
 * customers.
 *
 * - A key is created in the blocked state, and is unblocked once it has all its restrictions. So
 *   the key never works without them, even if the import is killed.
 * - A key is not imported if the key, its team or its user would lose a restriction (rules.h).
 * - In LiteLLM, a user's keys without a team share that user's budget. The import creates a team
 *   for those keys.
 */
#ifndef HOLDFAST_TOOLS_CTL_LITELLM_ACCOUNTS_H
#define HOLDFAST_TOOLS_CTL_LITELLM_ACCOUNTS_H

#include "tools/ctl/litellm/config.h"
#include "tools/ctl/litellm/subject.h"

/* Adds to the plan the restrictions on customers and tags that Holdfast cannot enforce. These
 * restrictions affect all API keys. Returns true if there are none, or if the user has waived all
 * of them with --without. */
bool accounts_check(struct plan *p, const struct dump *d);
/* Plans the import of the dump. If --apply is given, it also carries the plan out. Returns an enum
 * ctl_exit. */
int accounts_import(struct site *b, const struct dump *d, struct config *k,
                    const struct vault *secret);

#endif
