/* SPDX-License-Identifier: Apache-2.0
 * EX_RESERVE and the states that follow a refusal. The machine (money.h) chooses among them.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_RESERVE_H
#define HOLDFAST_EDGE_EXCHANGE_RESERVE_H

#include "edge/exchange/money.h"

/* The last reserve's refusal, and what the call does about it. */
struct exchange_refusal {
    uint16_t code;               /* PROTO_OK: there is none. */
    bool logged;                 /* The ledger has counted it. */
    struct exchange_topup topup; /* Its org is the one whose balance or budget has refused. */
    struct edge_prices_waiter prices_waiter;
    struct proto_versions stale; /* that the ledger has instead; no org: ours are good */
    struct edge_rules_waiter rules_waiter;
};

/* reserve.c */
enum exchange_state exchange_reserve(struct edge_exchange *x, ledger_done *on_reserved);
enum exchange_state exchange_reserved(struct edge_exchange *x, const struct ledger_answer *a);
enum exchange_state exchange_reprice(struct edge_exchange *x, void (*on_news)(void *arg, bool ok));
enum exchange_state exchange_repriced(struct edge_exchange *x, bool ok);
/* Adds to x->error how auto-topup stands. If EX_TOPUP has to wait for that, x->refusal.topup.on_told
 * comes, and exchange_topped_up follows. */
enum exchange_state exchange_topup(struct edge_exchange *x);
enum exchange_state exchange_topped_up(struct edge_exchange *x, const struct proto_topup_row *row);

/* queue.c */
/* x->error tells the refusal `r` by open holds. Returns whether the call has a place in a queue. */
bool exchange_queue(struct edge_exchange *x, const struct proto_result *r);
/* The call has a seat, and is sent or ends. */
void exchange_give_up_seat(struct edge_exchange *x);
enum exchange_state exchange_wait(struct edge_exchange *x);
/* Ends EX_WAIT, because it is the call's turn or its time is up. */
enum exchange_state exchange_end_queueing(struct edge_exchange *x, enum edge_event_kind why);

#endif
