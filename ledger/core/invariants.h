/* SPDX-License-Identifier: Apache-2.0
 * What is true of an org's money, a hold and a budget's counter between two commands. Call these
 * functions through INVARIANTS (proto/base/invariant.h).
 *
 * An invariant reads only records that its caller has at hand, because core_get changes the cache.
 * It must hold at every feature level.
 */
#ifndef HOLDFAST_LEDGER_CORE_INVARIANTS_H
#define HOLDFAST_LEDGER_CORE_INVARIANTS_H

#include "ledger/core/state.h"
#include "proto/base/invariant.h"

/* A machine that has failed goes on with spare values (state.h), which promise nothing. */
#define CORE_INVARIANT(m, condition) INVARIANT((m)->failed != 0 || (condition))

void core_org_invariants(const struct core_machine *m, const struct core_org *org);
/* The hold belongs to this org. */
void core_hold_invariants(const struct core_machine *m, const struct core_org *org,
                          const struct core_hold *h);
void core_counter_invariants(const struct core_machine *m, const struct core_counter *c);

/* Returns whether the hold of this reserve waits for its deadline or for a step of its lease. */
bool core_hold_is_queued(const struct core_machine *m, uint64_t index, uint32_t ordinal);

#endif
