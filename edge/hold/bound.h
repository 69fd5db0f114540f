/* SPDX-License-Identifier: Apache-2.0
 * Finds the most that a call can cost on one target. A line of a batch is bounded in the same way:
 *
 *   edge_call_max_output -> edge_call_fit -> edit the body -> edge_bound_input -> edge_bound_cover
 *
 * These functions do no I/O, and the edge_bound_ functions may run on any thread.
 */
#ifndef HOLDFAST_EDGE_HOLD_BOUND_H
#define HOLDFAST_EDGE_HOLD_BOUND_H

#include "edge/cost/billed.h"
#include "edge/cost/cover.h"
#include "edge/mirror/prices.h"

/* A bound has the token counts, the price row and the amount of one call on one target. */
struct edge_bound {
    int64_t max_output;     /* The provider is told this limit on the tokens of each answer. */
    int64_t allowed_output; /* This is max_output plus reasoning that the limit does not count. */
    int64_t most_output;    /* Money is held for this many tokens of each answer. */
    int64_t input_tokens;   /* The provider bills at most this many input tokens. */
    int64_t round_input;    /* The input has at most this many tokens before a hosted tool runs. */
    int64_t likely_input;   /* The input probably has about this many tokens. */
    int64_t stored_tokens;  /* This part of input_tokens is context that the provider stores. */
    bool tells_context;     /* The ids in the answer may carry the size of the stored context. */
    bool truncates;         /* The provider may leave out input that is too long. */
    /* `dearest` names the call's most expensive input and output units. Estimated tokens are
     * charged as those units. */
    struct edge_dearest dearest;
    struct edge_billed_call billed;       /* This tells what earlier bills show about the input. */
    struct edge_cover cover;              /* This tells how the amount grows with the output. */
    char price_model[PROTO_NAME_MAX + 1]; /* This row of the catalogue prices the call. */
    char known_as[PROTO_NAME_MAX + 1];    /* API keys, budgets and reports use this model name. */
    bool by_option;                       /* price_model has the form MODEL@OPTION. */
    /* If the price is provisional, this names the row that the catalogue lacks. Else it is "". */
    char lacking[PROTO_NAME_MAX + 1];
    /* plain_bytes is 0, or the length of price_model without its @OPTION. If it is not 0, the
     * ledger's reserve command names only the model, and the settle command names the option. So a
     * call can be charged for a different speed than it requested. */
    uint8_t plain_bytes;
    /* If a part of the call has no price, edge_call.unbounded points to the message in here. */
    char unpriced[PROTO_NAME_MAX + 96];
    int64_t amount_nanos; /* The ledger is asked to hold this amount. */
    uint32_t flags;       /* The reserve command gets these PROTO_RESERVE_ flags. */
};

/* Sets the input tokens and flags of `b`, whose max_output must be set. Sets call->unbounded if the
 * prices cannot bound the call. `price` is NULL for a model without a price. The edited body has
 * `bytes` bytes. `known` is an upper bound on the body's tokens that earlier bills show, or
 * INT64_MAX if there is no such bound. */
void edge_bound_input(struct edge_bound *b, struct edge_call *call, const struct edge_route *route,
                      const struct edge_price *price, size_t bytes, int64_t known);
/* Sets the output tokens and b->cover, after edge_bound_input. `window` is the model's context
 * window, or 0 if unknown. `learnt` more tokens are held for each answer, because the provider has
 * ignored output limits before (edge_habits_allowance). Returns false if the amount overflows. */
bool edge_bound_cover(struct edge_bound *b, const struct edge_call *call,
                      const struct edge_route *route, const struct edge_price *price,
                      uint32_t window, int64_t learnt);
/* Returns what the tokens of `b` cost at `price`, to compare prices. Overflow gives INT64_MAX. */
int64_t edge_bound_cost(const struct edge_bound *b, const struct edge_call *call,
                        const struct edge_price *price);

/* Returns the catalogue's row whose name is `first`, `sign` and `second` joined, as in
 * MODEL@OPTION, or NULL. Call it only on the loop thread that owns `prices`. */
const struct edge_price *edge_row_joined(const struct edge_prices *prices, const char *first,
                                         char sign, const char *second);

/* Returns the row's standard price for an enum proto_unit, or -1 if the row has none. */
static inline int64_t edge_unit_price(const struct edge_price *price, unsigned unit)
{
    return proto_price_of(price->points, price->n_points, PROTO_CLASS_standard, unit, 0);
}

#endif
