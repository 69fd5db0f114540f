/* SPDX-License-Identifier: Apache-2.0
 * The promise of the strict ceiling: each try's hold and charge cover its bill, with no exception. So
 * the bill never exceeds the budget, which check_end adds up. These checks also keep that promise from
 * being met by charging too much.
 */
#include "tests/sim/money_sim.h"

void check_strict(const struct call *c, int64_t paid_nanos)
{
    const struct work *w = &c->work;
    const int64_t bill = provider_bill(w);
    const bool is_reported = c->meter.done && !c->meter.failed;
    if (bill > c->held_nanos || bill > c->cost_nanos)
        check_fail("strict: the provider bills $%.4f (ending %d, fault %d), and $%.4f are charged "
                   "of $%.4f held",
                   dollars(bill), c->ending, w->fault, dollars(c->cost_nanos),
                   dollars(c->held_nanos));
    if (is_reported || w->is_free) {
        if (c->cost_nanos != bill)
            check_fail("strict: $%.4f are charged for a known bill of $%.4f",
                       dollars(c->cost_nanos), dollars(bill));
    } else if (paid_nanos != c->granted_nanos) {
        check_fail("strict: a try without a report pays $%.4f, and not its hold of $%.4f",
                   dollars(paid_nanos), dollars(c->granted_nanos));
    }
    if (!is_reported && w->fault == FAULT_NONE && c->closes_ms == NEVER)
        check_fail("strict: the edge has closed a call that it could have read to its end");
}
