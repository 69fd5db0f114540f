/* SPDX-License-Identifier: Apache-2.0
 * Keeps a hold's deadline ahead of a long call (F83). A hold begins with a deadline of minutes, so
 * that the ledger notices a dead edge soon. A call that runs longer moves it, a minute at a time.
 * No call outlives its hold: if the deadline cannot be moved, the call is stopped before it.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_RESERVE_DEADLINE_H
#define HOLDFAST_EDGE_EXCHANGE_RESERVE_DEADLINE_H

#include "edge/exchange/step.h"

struct exchange_deadline {
    uint64_t at_ms, asked_ms;         /* the deadline, and the last try to move it */
    struct exchange_renewal *renewal; /* under way; NULL: none */
    unsigned refusal;                 /* why it cannot be moved; PROTO_OK: it can */
};

/* Runs on each sweep while the provider has the call. Returns the next state, or the same one. */
enum exchange_state exchange_keep_deadline(struct edge_exchange *x);
/* The call to the provider has ended. A later answer of the ledger is ignored. */
void exchange_forget_renewal(struct edge_exchange *x);

#endif
