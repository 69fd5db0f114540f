/* SPDX-License-Identifier: Apache-2.0
 * Upgrades an org's records lazily. The cluster's *feature level* is the version of the rules that
 * all nodes apply. Raising the level rewrites no record. If the new level needs an org's records
 * changed, the org's first admin command at that level converts them. core_org.level is the level
 * to which they have been converted.
 */
#ifndef HOLDFAST_LEDGER_CORE_UPGRADE_H
#define HOLDFAST_LEDGER_CORE_UPGRADE_H

#include "ledger/core/handler.h"

void core_upgrade_org(struct core_machine *m, struct core_command *x);

#endif
