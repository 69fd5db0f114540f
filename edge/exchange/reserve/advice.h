/* SPDX-License-Identifier: Apache-2.0
 * Why a call does not fit a ceiling or has no bound, and what can help. edge/dialect/refusal.c knows
 * only the ledger's figures; here the call's parts choose the advice.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_RESERVE_ADVICE_H
#define HOLDFAST_EDGE_EXCHANGE_RESERVE_ADVICE_H

#include "edge/money/machine.h"
#include "edge/stage/stage.h"

/* The facts about a call whose reserve is refused. */
struct exchange_refused {
    const struct edge_try *t;
    const struct edge_request *request;
    struct edge_error *error; /* It tells the refusal, and gets the advice. */
    bool raised;              /* One of the call's models has a raised output bound. */
    bool holds_window_for_id; /* It holds the context window because it names a stored response. */
    bool lacked_seat;         /* It may not wait, because too many calls do. */
    bool lacked_count;        /* It may not be counted, because too many counts were futile. */
};

/* Adds the cause of the refusal `r`, and keeps only the advice that can help. */
void exchange_advise(const struct exchange_refused *f, const struct proto_result *r);
/* The same for *e, which tells the refusal of an extend. `streams`: the answer has begun. */
void exchange_advise_extend(const struct edge_try *t, const struct edge_held *held, bool streams,
                            const struct proto_result *r, struct edge_error *e);

#endif
