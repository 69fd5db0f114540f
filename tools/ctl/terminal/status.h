/* SPDX-License-Identifier: Apache-2.0
 * Adapts the answer of `status` in c->out for a terminal, where the spend, the providers and the
 * backup matter more than Raft's state.
 */
#ifndef HOLDFAST_TOOLS_CTL_TERMINAL_STATUS_H
#define HOLDFAST_TOOLS_CTL_TERMINAL_STATUS_H

#include "tools/ctl/ctl.h"

/* Adds what the orgs have spent in their present billing months. Without the operator's token it
 * adds nothing. It never fails the command. */
void terminal_status_add_spend(struct ctl *c);
/* Puts the fields in order, and removes the details of a healthy ledger unless they are wanted. */
void terminal_status_arrange(struct ctl *c, bool wants_details);

#endif
