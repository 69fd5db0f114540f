/* SPDX-License-Identifier: Apache-2.0
 * A call's hold at the ledger: its extensions and its end. edge/money decides about the amounts.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_HOLD_H
#define HOLDFAST_EDGE_EXCHANGE_HOLD_H

#include "edge/exchange/reserve/deadline.h"
#include "edge/money/charge.h"
#include "edge/money/grow.h"
#include "edge/money/remedy.h"

/* The money of one try, from the ledger's consent to its last decision. */
struct exchange_hold {
    bool open; /* the ledger holds money, and no settlement has taken it over */
    char downgraded_from[PROTO_NAME_MAX + 1]; /* the model that the client named; "": it runs */
    int64_t first_nanos;                      /* what the reserve has asked for */
    struct edge_grant grant;                  /* ... and has got */
    int64_t held_nanos;                       /* what the ledger holds now */
    uint64_t held_ms;                         /* when the hold began */
    uint64_t amount_ms;                       /* when its amount last changed */
    int64_t held_area;                        /* micro-dollars x ms, up to amount_ms */
    struct exchange_extend *extend;           /* under way; NULL: none */
    struct edge_extension extension;          /* If it has failed, x->error tells why. */
    struct edge_step unanswered; /* of an extend that was under way when the call ended */
    uint64_t noted_ms;           /* when its cost was noted; 0: it was not */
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

/* reserve/extend_command.c */
/* Returns an extend of the call's hold that adds neither money nor time. */
struct proto_command exchange_extend_command(const struct edge_exchange *x);
/* Returns whether an extend that was refused with this code may be granted later. */
bool exchange_refusal_may_pass(unsigned code);

/* grow.c */
/* Extends the hold if the stream comes near its end; stops the call if that fails. */
enum exchange_state exchange_grow(struct edge_exchange *x);
/* False: the hold covers the request as it is now. Else it is extended: on_done comes when that is
 * decided. If it fails, or x->hold.extend is NULL at once, x->error tells why. */
bool exchange_cover_request(struct edge_exchange *x, void (*on_done)(void *x));
void exchange_forget_extend(struct edge_exchange *x);
/* The stream has ended, and its output came faster than its hold could grow. If its charge needs more
 * than is held, the hold is extended once more. True: on_done comes when that is decided. */
bool exchange_catch_up(struct edge_exchange *x, void (*on_done)(void *x));
/* If the stream has reached a lowered bound, asks for more money. As after any cut, the ledger's
 * refusal then names the ceiling. True: on_done comes when that is decided. */
bool exchange_name_ceiling(struct edge_exchange *x, void (*on_done)(void *x));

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
