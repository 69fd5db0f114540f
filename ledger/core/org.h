/* SPDX-License-Identifier: Apache-2.0
 * Making an org, for the operator's command and for signing up.
 */
#ifndef HOLDFAST_LEDGER_CORE_ORG_H
#define HOLDFAST_LEDGER_CORE_ORG_H

#include "ledger/core/handler.h"

/* Makes x->org_id, which does not exist, with this name and the default settings. Sets x->org. */
void core_org_make(struct core_machine *m, struct core_command *x, struct proto_str name);

#endif
