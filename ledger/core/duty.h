/* SPDX-License-Identifier: Apache-2.0
 * Lets an idle courier (courier.h) stay on duty without writing to the log.
 *
 * A courier needs a valid lease to send anything, and each renewal is a log entry. So the courier
 * that had the last lease lets it expire while there is no work. It polls the query `duty` instead,
 * which tells it when to take a lease again. The query is also its heartbeat: while the courier is
 * heard, it counts as healthy, and the query tells other couriers to stand by.
 *
 * Heartbeats are kept in memory, and no command's result depends on them. If they are lost, another
 * courier may take the expired lease, which is safe.
 */
#ifndef HOLDFAST_LEDGER_CORE_DUTY_H
#define HOLDFAST_LEDGER_CORE_DUTY_H

#include "ledger/core/state.h"

enum {
    /* An idle courier takes a lease this long after the last one has expired. That entry moves the
     * ledger's clock, so that heads are written and expired records are deleted. */
    CORE_DUTY_IDLE_S = 900,
};

/* Returns the length of the last lease. */
int64_t core_duty_lease_us(const struct core_machine *m);
/* Returns when the duty ends unless its courier is heard again. clock_us is the present time. Both
 * are on the ledger's clock. */
int64_t core_duty_until_us(const struct core_machine *m, int64_t clock_us);

#endif
