/* SPDX-License-Identifier: Apache-2.0
 * What edges decide by for an org: the cheaper models that its auto_downgrade budgets name (F16),
 * its guardrails, its prompts (binding.h) and its ceiling. Edges have a copy, and send the models as
 * candidates.
 *
 * core_org.rules_version is raised when any of these changes, and by nothing else: amounts,
 * modes and limits are checked here. A reserve names the version of its edge's copy, and another
 * one than the org's is refused. So no edge, however slow, serves by rules that are gone.
 */
#ifndef HOLDFAST_LEDGER_CORE_RULES_H
#define HOLDFAST_LEDGER_CORE_RULES_H

#include "ledger/core/handler.h"

/* NULL: the org has never had such a budget, or a binding. */
const struct core_rules *core_rules_get(struct core_machine *m, const struct proto_uuid *org);
/* The same, to be changed. It is made if it is not there. */
struct core_rules *core_rules_touch(struct core_machine *m, struct core_command *x);
void core_rules_raise(struct core_machine *m, struct core_command *x); /* the version */
/* A budget names `to` in place of `from`; an empty text: no model. False: the org's budgets name
 * CORE_DOWNGRADES_MAX other ones already. */
bool core_rules_have_room(struct core_machine *m, const struct proto_uuid *org,
                          struct proto_str from, struct proto_str to);
void core_rules_change(struct core_machine *m, struct core_command *x, struct proto_str from,
                       struct proto_str to);

#endif
