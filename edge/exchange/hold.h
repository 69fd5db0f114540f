/* SPDX-License-Identifier: Apache-2.0
 * Sends the commands that extend and end a call's hold. Keeps their results for the client's receipt.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_HOLD_H
#define HOLDFAST_EDGE_EXCHANGE_HOLD_H

#include "edge/exchange/reserve/deadline.h"
#include "edge/exchange/step.h"
#include "edge/money/charge.h"
#include "edge/money/machine.h"

/* The money of one try, from the ledger's consent to its last decision. */
struct exchange_hold {
    bool open; /* the ledger holds money, and no settlement has taken it over */
    char downgraded_from[PROTO_NAME_MAX + 1]; /* the model that the client named; "": it runs */
    int64_t granted_nanos;                    /* by the reserve, with the fee */
    int64_t held_nanos;                       /* what the ledger holds now */
    uint64_t held_ms;                         /* when the hold began */
    uint64_t amount_ms;                       /* when its amount last changed */
    int64_t held_area;                        /* micro-dollars x ms, up to amount_ms */
    uint64_t noted_ms;                        /* when its cost was noted; 0: it was not */
    struct exchange_deadline deadline;
    /* its end */
    struct edge_settlement *settlement;
    const char *charged_for; /* the name of an edge_charge_reason, for the log */
    bool pending;            /* the client is answered before the ledger has decided */
    bool decided;
    unsigned code; /* of that decision */
    int64_t charged_nanos;
    uint64_t index;
    uint32_t ordinal;
    struct proto_hash chain;
};

/* held.c */
/* The ledger holds so much from now on. */
void exchange_count_held(struct edge_exchange *x, int64_t amount_nanos);
/* The hold has ended, and x->hold.charged_nanos of it were charged. */
void exchange_count_unspent(struct edge_exchange *x);

/* grow.c */
/* Starts the count and the extend that the action asks for. x->counter.on_reply and x->extend.done
 * then come. Returns the action, or the one that follows if it could not be started. */
enum edge_action_kind exchange_start_action(struct edge_exchange *x, struct edge_action action);
/* After x->extend.done. Reports the answer, and starts what follows. */
enum edge_action_kind exchange_extended(struct edge_exchange *x, const struct ledger_answer *a);
/* Sets x->error: the ledger has not answered an extend. */
void exchange_blame_silence(struct edge_exchange *x);

/* charge.c. Sets *settle to what the call costs by what is known now. others: room for
 * settle->others, or NULL. */
enum edge_charge_reason exchange_cost(struct edge_exchange *x, struct proto_settle *settle,
                                      struct proto_writer *others);

/* settle.c */
enum exchange_state exchange_settle(struct edge_exchange *x, edge_settlement_done *on_settled);
enum exchange_state exchange_release(struct edge_exchange *x, edge_settlement_done *on_settled);
enum exchange_state exchange_settled(struct edge_exchange *x, const struct edge_settled *settled);
/* The client has waited long enough for the ledger's decision. */
enum exchange_state exchange_settle_late(struct edge_exchange *x);

#endif
