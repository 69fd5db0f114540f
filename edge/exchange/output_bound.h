/* SPDX-License-Identifier: Apache-2.0
 * Raises the output bound of a stream for which nobody has named one (F83). Its hold grows, so it
 * may go as far as the model and the budget allow. Its first hold is that of the default bound.
 *
 * A strict limit on tokens counts a call's bound at once, so the default stays under such a limit.
 * Only the ledger knows the limits. A reserve with a raised bound therefore claims unlimited tokens,
 * which exactly the strict limits refuse. The call is then reserved again with the default, and the
 * worker remembers that for the key.
 *
 * A stream that the edge cannot stop holds all of its raised bound. It returns to the default bound
 * if the holds of other calls leave no room for that.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_OUTPUT_BOUND_H
#define HOLDFAST_EDGE_EXCHANGE_OUTPUT_BOUND_H

#include "edge/exchange/exchange_state.h"

/* Returns whether the call is a stream that may be billed in full after the edge has closed it, as
 * at some of OpenRouter's hosts. Only its output bound can keep it within a budget. */
static inline bool exchange_is_unstoppable(const struct edge_exchange *x)
{
    return x->request.call.stream && x->request.route->provider->may_bill_all;
}

/* Raises x->bound.max_output if that is safe, and sets x->bound.default_output. price may be NULL. */
void exchange_raise_bound(struct edge_exchange *x, const struct edge_price *price);
/* Makes the raised x->bound hold as much as `unraised` until the output passes the default bound. */
void exchange_start_unraised(struct edge_exchange *x, const struct edge_bound *unraised);
/* Returns whether the call holds all of a raised bound. */
bool exchange_holds_raised_bound(const struct edge_exchange *x);
/* Returns whether only open holds have refused such a call. If so, the refusal is withdrawn, and the
 * call must be estimated again, with the default bound. */
bool exchange_drop_raised_bound(struct edge_exchange *x, const struct proto_result *r);

/* ---- strict_limit.c ---- */

/* Returns whether the worker remembers a strict limit for this caller. */
bool exchange_knows_strict_limit(const struct edge_exchange *x);
/* Returns whether x->error is a strict limit's refusal of a raised bound. If so, the error is
 * cleared, and the call must be estimated again. */
bool exchange_meets_strict_limit(struct edge_exchange *x);
/* A reserve has been granted. Forgets the key's strict limit if no limit has counted tokens. */
void exchange_review_strict_limit(struct edge_exchange *x);

/* ---- bound_refusal.c ---- */

/* Returns whether the provider's error refuses the raised bound, where the default may pass.
 * may_retry: another target could get the call. */
bool exchange_refuses_raised_bound(const struct edge_exchange *x, int status, const char *words,
                                   bool may_retry);
/* Returns whether an error without a known cause may be due to a raised bound that is a guess. */
bool exchange_doubts_raised_bound(const struct edge_exchange *x, int status, const char *words);

#endif
