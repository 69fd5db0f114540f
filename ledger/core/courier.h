/* SPDX-License-Identifier: Apache-2.0
 * Monitors whether alerts and mails are being delivered. The ledger queues them in its "outbox". A
 * "courier" is the part of a gateway process that reads the outbox and sends the messages. Only one
 * courier does so at a time: the one that holds a lease (a lock that expires) from the ledger.
 *
 * The ledger derives the courier's state, such as `ok` or `gone`, from that lease and from the
 * courier's heartbeats (duty.h). So monitoring adds nothing to the Raft log. No command's result
 * depends on this file.
 */
#ifndef HOLDFAST_LEDGER_CORE_COURIER_H
#define HOLDFAST_LEDGER_CORE_COURIER_H

#include "ledger/core/state.h"
#include "proto/rules/alert.h"

/* Returns the courier's state at the time clock_us on the ledger's clock. */
enum proto_courier core_courier_state(struct core_machine *m, int64_t clock_us);
/* Returns the courier's state at clock_us, and the count of alert channels that the courier cannot
 * serve in that state. A channel is a destination for alerts, and the count covers all orgs. For
 * example, if the courier cannot send mail, all e-mail channels are counted. */
struct core_courier core_courier_at(struct core_machine *m, int64_t clock_us);
/* Updates the count of alert channels. `by` is 1 when a channel of this kind is added, and -1 when
 * one is removed. */
void core_courier_count(struct core_machine *m, unsigned kind, int by);

#endif
