/* SPDX-License-Identifier: Apache-2.0
 * What a call claims in its worker's memory budget.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_ROOM_H
#define HOLDFAST_EDGE_EXCHANGE_ROOM_H

#include "edge/exchange/step.h"

struct exchange_room {
    struct proto_uuid org; /* known before the reserve; none for a key that is new here */
    size_t bytes;          /* of the request's body */
    size_t values;         /* of that body, when it was last parsed */
    size_t question;       /* bytes of x->question that nothing else counts */
    struct http_claim claim;
    uint64_t since_ms; /* The call has waited for memory since then. 0: it does not wait. */
};

/* Admits the call to the budget. False: x->error is set. */
bool exchange_take_room(struct edge_exchange *x);
/* The ledger has named the call's org. False: that org has no room, and x->error is set. */
bool exchange_move_room(struct edge_exchange *x, const struct proto_uuid *org);
/* Claims what the next work of EX_ADMIT, EX_GUARD or EX_RELAY needs. False: the call waits. */
bool exchange_has_room(struct edge_exchange *x);
/* Returns whether a call that waits has to give up. x->error is then set. */
bool exchange_lacks_room(struct edge_exchange *x);
void exchange_end_wait(struct edge_exchange *x);
/* Counts what the call holds now. No other thread may be working on it. */
void exchange_count_room(struct edge_exchange *x);
/* The client's connection has just got the answer, and takes over the loan for it. */
void exchange_pass_room(struct edge_exchange *x);

#endif
