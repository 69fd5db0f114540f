/* SPDX-License-Identifier: Apache-2.0
 * Computes a call's bound: the most that the call can cost on one target, which is one model at one
 * provider. The bound determines how much money the ledger holds. A row is an entry in the price
 * catalogue. A row named MODEL@OPTION prices a variant of a model, such as MODEL@fast.
 *
 * Each call, including each request in a batch, goes through these steps:
 *
 *   edge_call_max_output -> edge_call_fit -> edit the body -> edge_bound_input -> edge_bound_cover
 *
 * These functions do no I/O, and the edge_bound_ functions may run on any thread.
 */
#ifndef HOLDFAST_EDGE_MONEY_BOUND_H
#define HOLDFAST_EDGE_MONEY_BOUND_H

#include "edge/cost/billed.h"
#include "edge/cost/cover.h"
#include "edge/mirror/prices.h"

/* Why a call holds its amount (hold.h). */
#define EDGE_HOLD_REASONS(X)                                                                       \
    X(nothing)     /* Providers do not bill such a call. */                                        \
    X(unpriced)    /* The model has no price, so the amount is the route's guess. */               \
    X(for_count)   /* The hold only lets the provider count the input. */                          \
    X(first_piece) /* It covers the input and the beginning of a stream, and will grow. */         \
    X(whole_bound) /* It covers the most that the call can cost. */                                \
    X(too_much)    /* That does not fit a number, so the call is refused. */

enum edge_hold_reason {
#define X(name) EDGE_HOLDS_##name,
    EDGE_HOLD_REASONS(X)
#undef X
};

/* What a running stream has shown about its hosted tools (rounds.h). */
struct edge_round_watch {
    uint64_t lag_ms;     /* The edge has not read the stream for so long in all. */
    uint64_t stalled_ms; /* The last tick was then, and found it unread. 0: it was read. */
    int64_t wanted;      /* The hold lacks calls, and must grow to so many. 0: it lacks none. */
    uint64_t wanted_ms;  /* It has lacked calls since then. */
};

/* The part of an output bound that a call gets only if money is ample (limit.h). */
struct edge_optional {
    int64_t minimum; /* The bound without that part. 0: the call has no such part. */
    int64_t tokens;  /* The bound with it: as wanted, and after the reserve as granted. */
    int64_t nanos;   /* The reserve's `wanted`. 0: `tokens` need no more than the minimum. */
    int64_t written; /* The body has this bound. */
    enum proto_share share;
    bool applies; /* The request has passed its checks, and max_output is now `tokens`. */
    /* Until then, these are the fields of struct edge_bound for a bound of `tokens`. */
    int64_t allowed_output, most_output, input_tokens;
    struct edge_cover cover;
};

/* This struct holds the upper bounds on a call's tokens, the name of the call's price row, and the
 * amount of money to hold. */
struct edge_bound {
    /* The edge sends this output limit to the provider. It limits the tokens of each answer; a
     * request may ask for several answers (choices). */
    int64_t max_output;
    /* The call would end here without the edge: at the client's, the operator's or the model's
     * limit, or at the end of the context window. INT64_MAX: none of those is known. */
    int64_t full_output;
    /* If max_output was raised above the default, this is what it was before. Otherwise it is 0. */
    int64_t default_output;
    struct edge_optional optional;
    /* This is max_output plus the reasoning tokens that the provider does not count against
     * max_output. */
    int64_t allowed_output;
    /* Money is held for this many output tokens of each answer. */
    int64_t most_output;
    int64_t token_nanos; /* The standard price of one token of output. 0: there is none. */
    /* The request's thinking budget in tokens, or 0. A client's bound is not lowered that far. */
    int64_t thinking_budget;
    /* The input costs so much less than is held if the provider reads the billed prefix from its
     * cache, and if it reads all of the input from there. */
    int64_t prefix_saving_nanos, most_saving_nanos;
    int64_t input_tokens; /* The provider bills at most this many input tokens. */
    /* The input has at most this many tokens before the provider runs a tool of its own, such as
     * web search. Such tools add more input. */
    int64_t round_input;
    int64_t likely_input; /* The input probably has about this many tokens. */
    uint32_t window;      /* The model reads at most this many tokens. 0: that is not known. */
    /* This part of input_tokens is stored context: earlier turns that the provider keeps, and that
     * the request refers to by an id. */
    int64_t stored_tokens;
    /* If this is set, the edge may encode the conversation's token count in the ids of the
     * response. When a later request continues the conversation by such an id, the edge can then
     * compute how much money to hold for the earlier turns. */
    bool tells_context;
    bool for_count; /* This is no bound: the hold only lets the provider count the input. */
    bool counted;   /* The provider's count has entered the bound. */
    bool priority_by_default; /* The hold covers the provider's default tier (tier.h). */
    bool truncates;           /* The provider may leave out input that is too long. */
    /* `dearest` names the most expensive kinds of input token and output token that the call can
     * use. If the token counts must be estimated, the tokens are charged as those kinds. */
    struct edge_dearest dearest;
    /* `billed` tells how many input tokens the provider has billed for earlier requests that began
     * with the same content (cost/billed.h). */
    struct edge_billed_call billed;
    /* `cover` tells how much money must be held for a given count of output tokens. */
    struct edge_cover cover;
    struct edge_round_watch watch;
    char price_model[PROTO_NAME_MAX + 1]; /* This row of the catalogue prices the call. */
    char known_as[PROTO_NAME_MAX + 1];    /* API keys, budgets and reports use this model name. */
    bool needs_caps; /* price_model is the row of the vendor of a model at OpenRouter. */
    bool has_floor;  /* The hold covers a more expensive row than price_model (floor.h). */
    bool resold;     /* The provider sells other vendors' models at prices of its own. */
    bool by_option;  /* price_model has the form MODEL@OPTION. */
    /* If the catalogue lacks the call's row, the call may get a provisional price, derived from a
     * similar row. `lacking` is then the name of the missing row. Otherwise it is "". */
    char lacking[PROTO_NAME_MAX + 1];
    /* plain_bytes lets the ledger charge for the speed that the provider really used, which may
     * differ from the speed that the call asked for. If plain_bytes is not 0, price_model has the
     * form MODEL@OPTION, and plain_bytes is the length of MODEL. The `reserve` command, which holds
     * the money, then names only MODEL. The `settle` command, which charges the call, names the
     * option. */
    uint8_t plain_bytes;
    /* If a part of the call has no price, this buffer holds a message that says so. The call's
     * field `unbounded` then points to this buffer. */
    char unpriced[PROTO_NAME_MAX + 96];
    /* Each of the call's other models (edge_parts.others) can cost this much. `others_bounded` is
     * false if these amounts are not known. */
    int64_t other_nanos[EDGE_OTHERS_MAX];
    bool others_bounded;
    int64_t margin_nanos; /* This part of the hold is the caller's margin (cost/margin.h). */
    /* The prices of the hold are multiplied by this (cost/surcharge.h). 0: they are not. */
    uint32_t surcharge_ppm;
    int64_t amount_nanos; /* The ledger is asked to hold this amount. */
    uint32_t flags;       /* The reserve command gets these PROTO_RESERVE_ flags. */
    enum edge_hold_reason reason;
    bool
        host_cancels; /* The stream's host at OpenRouter is known to stop when its caller leaves. */
    /* While a call is sized anew under its hold, this keeps that hold's flags. */
    uint32_t held_flags;
};

static inline bool edge_bound_is_provisional(const struct edge_bound *b)
{
    return b->lacking[0] != '\0';
}

/* Returns the name under which edge/cost/profile.h knows the model. */
static inline const char *edge_bound_profile_name(const struct edge_bound *b)
{
    const bool priced = (b->flags & PROTO_RESERVE_UNPRICED) == 0;
    return priced && !edge_bound_is_provisional(b) ? b->price_model : "";
}

static inline bool edge_bound_is_free(const struct edge_bound *b)
{
    return (b->flags & PROTO_RESERVE_FREE) != 0;
}

/* Returns whether the call has a price, and its cost an upper bound. */
static inline bool edge_bound_is_exact(const struct edge_bound *b)
{
    return (b->flags & ~(uint32_t)PROTO_RESERVE_GROWS) == 0;
}

static inline bool edge_bound_can_grow(const struct edge_bound *b)
{
    return (b->flags & PROTO_RESERVE_GROWS) != 0 && !edge_cover_is_whole(&b->cover);
}

/* Returns the tokens of input that the hold covers now. */
static inline int64_t edge_bound_held_input(const struct edge_bound *b)
{
    if (!edge_cover_has_rounds(&b->cover) || edge_cover_is_whole(&b->cover))
        return b->input_tokens;
    return edge_cover_input(&b->cover);
}

/* Returns the tokens of stored context that a count of the call lacks. */
static inline int64_t edge_bound_beside_count(const struct edge_bound *b,
                                              const struct edge_call *call)
{
    return call->counts_ids ? 0 : b->stored_tokens;
}

/* Returns whether the provider gets an output bound that the edge has chosen. */
static inline bool edge_bound_is_own(const struct edge_bound *b, const struct edge_call *call)
{
    return b->max_output != 0 && b->max_output != call->max_output && !call->amends.no_bound;
}

/* Returns whether `b` describes the minimum, although the provider may get a higher bound. */
static inline bool edge_bound_awaits_optional(const struct edge_bound *b)
{
    return b->optional.minimum > 0 && !b->optional.applies;
}

/* Returns the output bound for the body. */
static inline int64_t edge_bound_to_write(const struct edge_bound *b)
{
    return edge_bound_awaits_optional(b) ? b->optional.tokens : b->max_output;
}

/* Returns whether the edge has chosen or lowered the output bound, so that an answer which reaches
 * it is shorter than the provider would have made it. */
static inline bool edge_bound_shortens(const struct edge_bound *b)
{
    return b->max_output > 0 && b->max_output < b->full_output;
}

/* Sets the input token counts of `b`, and b->flags. The caller must set b->max_output first. Sets
 * call->unbounded if the prices give no upper limit for the call's cost. `price` is NULL for a
 * model without a price. `bytes` is the size of the edited request body. `known` is an upper bound
 * on the body's tokens, derived from what the provider has billed for earlier requests. Pass
 * INT64_MAX if there is no such bound. */
void edge_bound_input(struct edge_bound *b, struct edge_call *call, const struct edge_route *route,
                      const struct edge_price *price, size_t bytes, int64_t known);
/* Sets the output token counts of `b`, and b->cover. Call it after edge_bound_input. `window` is
 * the model's context window, or 0 if unknown. `learnt` is a count of extra tokens to hold for each
 * answer, for a provider that has ignored output limits before (edge_habits_allowance). Returns
 * false if the amount overflows. */
bool edge_bound_cover(struct edge_bound *b, const struct edge_call *call,
                      const struct edge_route *route, const struct edge_price *price,
                      uint32_t window, int64_t learnt);
/* Returns the fewest tokens of the request's text. Images, files and stored context are left out. */
int64_t edge_bound_least_input(const struct edge_bound *b, const struct edge_call *call);
/* Returns what the tokens of `b` cost at `price`, to compare prices. Overflow gives INT64_MAX. */
int64_t edge_bound_cost(const struct edge_bound *b, const struct edge_call *call,
                        const struct edge_price *price);

/* Joins `first`, `sign` and `second` into a name such as MODEL@OPTION, and returns the catalogue's
 * row of that name, or NULL. Call it only on the loop thread that owns `prices`. */
const struct edge_price *edge_row_joined(const struct edge_prices *prices, const char *first,
                                         char sign, const char *second);

/* Returns the row's standard price for an enum proto_unit, or -1 if the row has none. */
static inline int64_t edge_unit_price(const struct edge_price *price, unsigned unit)
{
    return proto_price_of(price->points, price->n_points, PROTO_CLASS_standard, unit, 0);
}

/* Returns the cost of `units` in nano-dollars, or INT64_MAX on overflow. `class` selects the
 * pricing tier, such as PROTO_CLASS_standard. */
static inline int64_t edge_units_cost(const struct edge_price *price, unsigned class,
                                      const struct proto_units *units)
{
    int64_t nanos;
    if (proto_price_cost(price->points, price->n_points, class, units, &nanos) < 0)
        return INT64_MAX;
    return nanos;
}

/* Returns the cost of n units at the row's standard price, or 0 if `row` is NULL. `unit` is an enum
 * proto_unit, which says what is counted. */
static inline int64_t edge_unit_cost(const struct edge_price *row, unsigned unit, int64_t n)
{
    struct proto_units units = {{0}};
    units.n[unit] = n;
    return row != NULL ? edge_units_cost(row, PROTO_CLASS_standard, &units) : 0;
}

static inline int64_t edge_sum(int64_t a, int64_t b)
{
    return a > INT64_MAX - b ? INT64_MAX : a + b;
}

#endif
