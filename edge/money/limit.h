/* SPDX-License-Identifier: Apache-2.0
 * Which output bound does the provider get? The operator's bound, or a client's small one, is sent as
 * it is. There are two rules for the other calls.
 *
 * A stream whose hold grows keeps the client's bound. Without one, it is *raised* from the default
 * bound to the model's longest answer (F83), and its first hold is still that of the default. A strict
 * limit on tokens counts a bound at once, so the default stays under such a limit (remedy.h).
 *
 * A call that holds its whole bound needs only the hold for a *minimum*, and only that can be refused
 * or must wait. Its reserve names the hold for the client's bound, or for the model's longest answer, as
 * `wanted`. The ledger grants this *optional part* as far as money is ample (ledger/core/larger_hold.h).
 * Money is usually ample, so the body is written for all of it, and written again only if less is
 * granted. Until then, the rest of the bound describes the minimum.
 *
 * Some calls have no optional part:
 *
 *   - A call without a price holds a guess, whatever its bound is.
 *   - Azure and Bedrock count a bound against a quota, so only a stream goes beyond the default there.
 *   - Under the strict ceiling, a break costs the whole hold. So only a plain stream goes beyond the
 *     default, and within a smaller share of the money.
 */
#ifndef HOLDFAST_EDGE_MONEY_LIMIT_H
#define HOLDFAST_EDGE_MONEY_LIMIT_H

#include "edge/money/try.h"

enum {
    EDGE_MINIMUM_OUTPUT = 16384,
    EDGE_MINIMUM_TEXT = 4096, /* The minimum also leaves this beyond the thinking budget. */
};

/* Returns whether the edge can change the output bound that the provider obeys. */
static inline bool edge_limit_can_be_set(const struct edge_call *call)
{
    return call->bounds_output && call->lifted_output == 0 && !call->amends.no_bound;
}

/* Returns whether the call is a stream whose bound is raised, if the model can write more. */
bool edge_limit_may_raise(const struct edge_try *t);
/* Sets the output bounds of `b`, which is the try's. `price` is NULL for a model without a price.
 * has_hold: the call is sized anew after its reserve. */
void edge_limit_choose(const struct edge_try *t, struct edge_bound *b,
                       const struct edge_price *price, bool has_hold);
/* Returns the minimum for the thinking budget in `b`, whatever the client's bound is. */
int64_t edge_limit_minimum(const struct edge_bound *b);
/* The thinking budget is known, and the body is about to be written. */
void edge_limit_prepare(struct edge_bound *b, bool has_hold);

/* The ledger holds `nanos`, without the fee. Reduces the optional part to what that buys. */
void edge_limit_take(struct edge_bound *b, int64_t nanos);
/* The request has passed its checks, so its optional part applies from now on. Returns false if the
 * call must be sized again for that. */
bool edge_limit_apply(struct edge_bound *b, const struct edge_call *call);
/* The call was sized again. If its optional part costs more than is held, this reduces that part, and
 * returns true. The call must then be sized once more. */
bool edge_limit_must_reduce(struct edge_bound *b);

/* Returns the lowest bound that an estimate assumes if the provider goes on unseen. */
int64_t edge_limit_assumed(const struct edge_try *t);

/* Returns how many further times the call can write up to its bound: once after each hosted tool. */
static inline int64_t edge_limit_repeats(const struct edge_call *call)
{
    return call->bounds_round ? call->parts.hosted - call->parts.summaries : 0;
}

#endif
