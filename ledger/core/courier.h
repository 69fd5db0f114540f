/* SPDX-License-Identifier: Apache-2.0
 * Whether anybody delivers the outbox. The courier's lease tells that, so watching it adds nothing
 * to the log. No result of a command depends on what is here.
 */
#ifndef HOLDFAST_LEDGER_CORE_COURIER_H
#define HOLDFAST_LEDGER_CORE_COURIER_H

#include "ledger/core/state.h"
#include "proto/alert.h"

/* At this time on the clock. */
enum proto_courier core_courier_state(struct core_machine *m, int64_t clock_us);
/* The same, with the channels of all orgs that it keeps from their alerts. */
struct core_courier core_courier_at(struct core_machine *m, int64_t clock_us);
/* A channel of this kind has come (by 1) or gone (by -1). */
void core_courier_count(struct core_machine *m, unsigned kind, int by);

#endif
