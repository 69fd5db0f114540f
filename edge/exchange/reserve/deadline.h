/* SPDX-License-Identifier: Apache-2.0
 * Keeps a hold's deadline ahead of a long call (F83). A hold begins with a deadline of minutes, so
 * that the ledger notices a dead edge soon. A call that runs longer moves it, a minute at a time.
 * No call outlives its hold: if the deadline cannot be moved, the call is stopped before it.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_RESERVE_DEADLINE_H
#define HOLDFAST_EDGE_EXCHANGE_RESERVE_DEADLINE_H

#include "edge/exchange/reserve/lease.h"

struct exchange_deadline {
    uint64_t at_ms, asked_ms;       /* the deadline, and the last try to move it */
    struct exchange_extend renewal; /* Its owner forgets it when the call ends. */
    struct exchange_lease *lease;   /* Each renewal also renews this lease. */
    unsigned refusal;               /* why it cannot be moved; PROTO_OK: it can */
};

/* The reserve has asked for a hold that lets its call run until runs_until_ms. */
void exchange_begin_deadline(struct exchange_deadline *d, struct exchange_lease *lease,
                             uint64_t runs_until_ms);
/* Runs on each sweep while the provider has the call. Returns false, and sets *error, if the call
 * must be stopped. */
bool exchange_keep_deadline(struct exchange_deadline *d, const struct edge_reserve *hold,
                            uint64_t now_ms, struct edge_error *error);

#endif
