/* SPDX-License-Identifier: Apache-2.0
 * What an org pays when a call costs more than was held. A hold is an upper bound, so little does:
 * a provider that adds to the prompt, or counts tokens in another way. A captured edge can report
 * any cost. So a settlement takes at most, beyond its hold and what that retakes (optional.h):
 *
 *   1. org.overrun_limit, and what the balance has;
 *   2. of that, what the hold's budgets have room for: an extend could have had it, too;
 *   3. what they have no room for, up to org.overrun_limit a day for the whole org.
 *
 * The rest is written off: the operator bears it. It still uses up room in budgets (write_off.h).
 */
#ifndef HOLDFAST_LEDGER_CORE_OVERRUN_H
#define HOLDFAST_LEDGER_CORE_OVERRUN_H

#include "ledger/core/state.h"

/* How much of `missing`, which the balance covers, the org pays. Counts what is beyond the budgets.
 * The hold's amount is still in its counters. */
int64_t core_overrun_take(struct core_machine *m, const struct proto_uuid *org_id,
                          struct core_org *org, const struct core_hold *h, int64_t missing);
/* What settlements have taken beyond the budgets since midnight, UTC. After a cluster_set_time the
 * day goes on by the machine's clock (state.h), so that nothing can be taken twice. */
int64_t core_overrun_today(const struct core_machine *m, const struct core_org *org);

#endif
