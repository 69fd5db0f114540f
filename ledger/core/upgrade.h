/* SPDX-License-Identifier: Apache-2.0
 * Raising the feature level rewrites no record. Where a new rule counts otherwise, an org's records
 * are brought over by its first administrative command at that level, once. core_org.level says how
 * far they are.
 */
#ifndef HOLDFAST_LEDGER_CORE_UPGRADE_H
#define HOLDFAST_LEDGER_CORE_UPGRADE_H

#include "ledger/core/handler.h"

void core_upgrade_org(struct core_machine *m, struct core_command *x);

#endif
