/* SPDX-License-Identifier: Apache-2.0
 * The exchange as a driver of the machine that decides its money (edge/money/machine.h). A step
 * reports what has happened, and does the action that it gets, or returns the state that does it.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_MONEY_H
#define HOLDFAST_EDGE_EXCHANGE_MONEY_H

#include "edge/exchange/step.h"
#include "edge/money/machine.h"

/* Reports an event, with the facts of this moment. The call must have a target. */
struct edge_action exchange_tell(struct edge_exchange *x, const struct edge_event *event);
/* The same for an event without data. */
struct edge_action exchange_tell_of(struct edge_exchange *x, enum edge_event_kind kind);
/* Returns the state whose step does the action, or else the present state. */
enum exchange_state exchange_state_for(struct edge_exchange *x, enum edge_action_kind action);
/* Reports an event, and returns the state for its action. */
enum exchange_state exchange_report(struct edge_exchange *x, const struct edge_event *event);
/* The call has a hold, and will not be sent. */
enum exchange_state exchange_give_up(struct edge_exchange *x);

/* Returns whether the charge may wait for a count. An edge that ends allows only a moment. */
bool exchange_has_time_to_count(const struct edge_exchange *x);
/* Returns whether a call that was sent could still be shown to a counter. */
bool exchange_may_count_late(const struct edge_exchange *x);

#endif
