/* SPDX-License-Identifier: Apache-2.0
 * Imports a dump into one organisation: budget templates, teams, keys and customers.
 *
 * - A key is made blocked, and is unblocked when it has all its restrictions. So it never works
 *   without them, wherever a run is killed.
 * - A key is left out if it, its team or its user would lose a restriction (rules.h).
 * - Keys without a team share their user's budget in LiteLLM. They get a team of their own here.
 */
#ifndef HOLDFAST_TOOLS_CTL_LITELLM_ACCOUNTS_H
#define HOLDFAST_TOOLS_CTL_LITELLM_ACCOUNTS_H

#include "tools/ctl/litellm/config.h"
#include "tools/ctl/litellm/subject.h"

/* Adds to the plan the restrictions on customers and tags that Holdfast cannot enforce. They
 * concern all keys. Returns false if the user has not waived one of them with --without. */
bool accounts_check(struct plan *p, const struct dump *d);
/* Plans the import of the dump, and carries it out with --apply. Returns an enum ctl_exit. */
int accounts_import(struct site *b, const struct dump *d, struct config *k,
                    const struct vault *secret);

#endif
