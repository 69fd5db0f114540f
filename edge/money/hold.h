/* SPDX-License-Identifier: Apache-2.0
 * What does a call hold? Its input at the price of a cache miss, all that is priced apart
 * (others.h), and its output: the whole bound, or a first piece if it is a stream that can be stopped.
 * Such a stream also holds its hosted tools only as they come (rounds.h).
 *
 * The output bound is part of the body, and the body's size bounds the input. So a try is sized in
 * this order, and its caller does the steps in brackets:
 *
 *   edge_price_find -> edge_hold_begin -> (choose the amends) -> edge_hold_output
 *                   -> edge_body_prepare -> (write the body) -> edge_body_measure -> edge_hold
 *
 * Only functions of edge/money change a bound or its constraints. limit.h has the rules for the
 * output bound.
 */
#ifndef HOLDFAST_EDGE_MONEY_HOLD_H
#define HOLDFAST_EDGE_MONEY_HOLD_H

#include "edge/money/limit.h"
#include "edge/money/remedy.h"

/* What these functions write, and what they must know of the body. */
struct edge_sizing {
    struct edge_call *call;               /* The same as the try's. */
    struct edge_bound *bound;             /* The same as the try's. */
    struct edge_constraints *constraints; /* The same as the try's. */
    size_t body_bytes;                    /* The provider gets so many. */
    uint32_t beta_window;                 /* The context window that a beta gives; 0: none does. */
    bool has_hold; /* The call is sized anew after its reserve. It keeps its amount and flags. */
};

/* What the worker remembers of the ledger's refusals for this key. It saves the call a refusal. */
struct edge_recalled {
    bool strict_limit; /* A strict limit on tokens counts its calls. */
    bool needs_bounds; /* Its org allows no unbounded calls. */
};

/* Takes the model's limits from `price`, which is NULL for a model without a price. */
void edge_hold_begin(const struct edge_try *t, const struct edge_sizing *s,
                     const struct edge_price *price);
/* Chooses the output bound that the provider gets. */
void edge_hold_output(const struct edge_try *t, const struct edge_sizing *s,
                      const struct edge_price *price, struct edge_recalled recalled);
/* Sets the tokens, the cover, the amount, the flags and the reason of the bound. */
enum edge_hold_reason edge_hold(const struct edge_try *t, const struct edge_sizing *s,
                                const struct edge_price *price);

/* A bound is raised only if its hold grows. `raised` tells whether any of the call's models has a
 * raised bound or uncapped tools (rounds.h). Returns true if the call must be sized again without that. */
bool edge_hold_must_unraise(const struct edge_try *t, struct edge_constraints *k, bool raised);

/* One reserve offers cheaper models beside the one that was asked for, and has one flag for growth.
 * These fit a cheaper model's bound to that reserve, and take it if the ledger has chosen it. */
void edge_hold_offer(const struct edge_bound *asked, struct edge_bound *cheaper);
void edge_hold_take(struct edge_bound *asked, const struct edge_bound *cheaper);
/* The call has a new target, for which nothing is covered yet. */
void edge_hold_forget(struct edge_bound *b);

/* Returns whether the target's counter can be asked about the input. */
bool edge_hold_may_count(const struct edge_try *t);
/* Returns the tokens with which a stream's hold starts. */
int64_t edge_hold_first_piece(const struct edge_try *t);
/* Returns the tokens of the smallest first piece that leaves time to stop the stream. */
int64_t edge_hold_least_piece(const struct edge_try *t);

#endif
