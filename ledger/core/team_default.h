/* SPDX-License-Identifier: Apache-2.0
 * Finds the commands that change a default (budget_default.h) which their sender misunderstands.
 *
 * A program from before PROTO_LEVEL_TEAM_DEFAULTS takes a team's default for the org's. One from
 * before PROTO_LEVEL_REPLACEABLE knows neither a team nor the mark on a budget of a named scope. A
 * later program sends the same bytes when a user names the budget by its number. So the log cannot
 * tell the two apart. Only the leader knows the sender's level, and it refuses
 * (ledger/node/admission.h).
 */
#ifndef HOLDFAST_LEDGER_CORE_TEAM_DEFAULT_H
#define HOLDFAST_LEDGER_CORE_TEAM_DEFAULT_H

#include "proto/command.h"

struct core_machine;

struct core_changed_default {
    uint32_t budget;
    uint32_t level; /* The sender must know this level; 0: any sender may change the budget. */
};

/* Returns the default that the command changes or deletes. The level is also 0 if the sender has no
 * right to do that. It changes no record. */
struct core_changed_default core_default_changed_by(struct core_machine *m,
                                                    const struct proto_command *c);

#endif
