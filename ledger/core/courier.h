/* SPDX-License-Identifier: Apache-2.0
 * Reports whether a courier (the part of an edge that sends alerts and mails) is delivering the
 * ledger's outbox. The state is derived from the courier's lease, so monitoring adds nothing to the
 * log. No command's result depends on this file.
 */
#ifndef HOLDFAST_LEDGER_CORE_COURIER_H
#define HOLDFAST_LEDGER_CORE_COURIER_H

#include "ledger/core/state.h"
#include "proto/alert.h"

/* Returns the courier's state at the time clock_us on the ledger's clock. */
enum proto_courier core_courier_state(struct core_machine *m, int64_t clock_us);
/* Returns the courier's state, and the number of alert channels in all orgs that get no alerts in
 * that state. */
struct core_courier core_courier_at(struct core_machine *m, int64_t clock_us);
/* Updates the count of alert channels. `by` is 1 when a channel of this kind is added, and -1 when
 * one is removed. */
void core_courier_count(struct core_machine *m, unsigned kind, int by);

#endif
