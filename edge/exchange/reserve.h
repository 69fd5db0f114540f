/* SPDX-License-Identifier: Apache-2.0
 * EX_RESERVE and the states that follow a refusal. edge/money/remedy.h chooses among them.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_RESERVE_H
#define HOLDFAST_EDGE_EXCHANGE_RESERVE_H

#include "edge/exchange/step.h"
#include "edge/money/remedy.h"

/* The last reserve's refusal, and what the call does about it. */
struct exchange_refusal {
    uint16_t code;                 /* PROTO_OK: there is none. */
    bool logged;                   /* The ledger has counted it. */
    struct edge_repeats announced; /* by that reserve */
    struct edge_remedy after_topup;
    struct proto_uuid short_org; /* whose balance or budget has refused the call */
    struct edge_prices_waiter prices_waiter;
    struct proto_versions stale; /* that the ledger has instead; no org: ours are good */
    struct edge_rules_waiter rules_waiter;
};

/* reserve.c */
enum exchange_state exchange_reserve(struct edge_exchange *x, ledger_done *on_reserved);
enum exchange_state exchange_reserved(struct edge_exchange *x, const struct ledger_answer *a);
/* Ends EX_TOPUP. Returns EX_ESTIMATE if no top-up is under way, and holding less can help. */
enum exchange_state exchange_topped_up(struct edge_exchange *x);
enum exchange_state exchange_reprice(struct edge_exchange *x, void (*on_news)(void *arg, bool ok));
enum exchange_state exchange_repriced(struct edge_exchange *x, bool ok);

/* reserve/topup.c. Adds to x->error how auto-topup stands; on_told comes if EX_TOPUP has to wait
 * for that. */
enum exchange_state exchange_topup(struct edge_exchange *x, void (*on_told)(void *x));

/* reserve/advice.c. x->error tells this refusal of a reserve. Adds the cause, and keeps only what
 * can help. */
void exchange_advise(struct edge_exchange *x, const struct proto_result *r);
/* x->error tells this refusal of an extend. Words it anew if other calls are not to blame. */
void exchange_explain_extend(struct edge_exchange *x, const struct proto_result *r);

#endif
