/* SPDX-License-Identifier: Apache-2.0
 * A refusal for money is tentative if the reserve has said that its caller will ask again. It stays
 * in the log and may start a top-up, but no counter, report or alert shows it. The ledger and the
 * edge both decide that here. This is a rule of PROTO_LEVEL_TENTATIVE, so it must never change.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_TENTATIVE_H
#define HOLDFAST_PROTO_MESSAGE_TENTATIVE_H

#include "proto/message/result.h"
#include "proto/rules/budget.h"

/* Returns what would be left if the running calls cost nothing. 0 if `r` is no refusal for money. */
static inline __int128 proto_unspent(const struct proto_result *r)
{
    const struct proto_refused *budget = &r->body.refused;
    const struct proto_short_of *org = &r->body.short_of;
    if (r->shape == PROTO_SHAPE_refused)
        return (__int128)budget->limit - budget->spent - budget->unconfirmed - budget->set_aside;
    if (r->shape == PROTO_SHAPE_short_of)
        return (__int128)org->available + org->promo + org->credit_left + org->held -
               org->unconfirmed - org->set_aside;
    return 0;
}

/* Returns whether the call may fit when the running calls have ended. Money that is set aside for
 * child keys gives the same codes, but does not return so soon. */
static inline bool proto_only_holds_refuse(const struct proto_result *r)
{
    if (r->code != PROTO_BUDGET_IN_FLIGHT && r->code != PROTO_CREDIT_IN_FLIGHT)
        return false;
    if (r->shape == PROTO_SHAPE_refused && r->body.refused.set_aside > 0)
        return r->body.refused.needed <= proto_unspent(r);
    if (r->shape == PROTO_SHAPE_short_of && r->body.short_of.set_aside > 0)
        return r->body.short_of.needed <= proto_unspent(r);
    return true;
}

/* waits: the caller asks again if only open holds keep the call out. least_amount: otherwise it asks
 * for less, if so much is unspent; 0: it does not. */
static inline bool proto_is_tentative(const struct proto_result *r, bool waits,
                                      int64_t least_amount)
{
    if (proto_only_holds_refuse(r))
        return waits;
    return least_amount > 0 && proto_unspent(r) >= least_amount;
}

/* Returns whether a provider's rate limit has refused. With reserve.reroutes_limited, the ledger
 * does not count that refusal either. */
static inline bool proto_provider_is_full(const struct proto_result *r)
{
    return r->shape == PROTO_SHAPE_limited && r->body.limited.scope == PROTO_SCOPE_provider &&
           r->body.limited.budget == 0;
}

#endif
