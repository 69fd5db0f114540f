/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/larger_hold.h"

#include "ledger/core/account.h"
#include "ledger/core/credit.h"

#include <sys/param.h>

static int64_t free_in_balance(const struct core_admitted *call)
{
    const int64_t spendable = core_spendable(call->org);
    return core_path_inside(call->path) ? spendable : spendable - call->org->aside.free;
}

static int64_t open_in_balance(const struct core_org *org)
{
    return org->account[CORE_HELD] - org->unconfirmed;
}

/* ---- a twentieth ---- */
/* These are rules of PROTO_LEVEL_WANTED, so they must never change. */
enum {
    WANTED_PART = 20,  /* A hold exceeds its need only within this part of the remaining money. */
    WANTED_STEPS = 16, /* It does so in steps, so that it does not show the exact remainder. */
};

/* Returns how much must be free so that `amount` and the `open` holds are a small part of the money.
 * The open holds are already deducted from what is free, so they count once less. */
static __int128 room_for(const struct core_machine *m, int64_t amount, int64_t open)
{
    __int128 room = (__int128)amount * WANTED_PART;
    if (m->group.level >= PROTO_LEVEL_ALL_WANTED)
        room += (__int128)open * (WANTED_PART - 1);
    return room;
}

static int64_t capped(__int128 amount)
{
    return (int64_t)MIN(amount, INT64_MAX);
}

static bool is_small_in_balance(const struct core_machine *m, const struct core_admitted *call,
                                int64_t amount)
{
    return room_for(m, amount, open_in_balance(call->org)) <= free_in_balance(call);
}

/* Returns whether `amount` would exceed a soft limit that throttles or downgrades later calls, and
 * that the hold which the call needs does not exceed. */
static bool crosses_soft_limit(const struct core_budget_match *match, int64_t needed,
                               int64_t amount)
{
    const uint8_t mode = match->budget->mode;
    if (mode != PROTO_MODE_throttle && mode != PROTO_MODE_auto_downgrade)
        return false;
    return core_budget_above_soft(match, amount) && !core_budget_above_soft(match, needed);
}

static bool is_small_in_budgets(const struct core_machine *m, const struct core_admitted *call,
                                int64_t amount)
{
    for (uint32_t i = 0; i < call->budgets->n; i++) {
        const struct core_budget_match *match = &call->budgets->e[i];
        if (match->of_others) /* A larger hold takes no more of this budget. */
            continue;
        const int64_t room = capped(room_for(m, amount, core_budget_open(match)));
        if (core_budget_refuses(match, room) || crosses_soft_limit(match, call->needed, room))
            return false;
    }
    return true;
}

static bool is_small_in_path(const struct core_machine *m, const struct core_path *path,
                             int64_t amount)
{
    for (uint32_t i = 0; i < path->n; i++) {
        const struct core_child *child = path->e[i];
        const int64_t room = capped(room_for(m, amount, child->held - child->unconfirmed));
        if (room > core_path_room(path, i))
            return false;
    }
    return true;
}

static int64_t within_twentieth(const struct core_machine *m, const struct core_admitted *call,
                                const struct proto_candidate *candidate)
{
    const int64_t step = (candidate->wanted - candidate->amount) / WANTED_STEPS;
    for (int64_t i = 0; i < WANTED_STEPS; i++) {
        int64_t amount;
        if (core_with_fee(call->org->fee_ppm, candidate->wanted - i * step, &amount) &&
            is_small_in_balance(m, call, amount) && is_small_in_budgets(m, call, amount) &&
            is_small_in_path(m, call->path, amount))
            return amount;
    }
    return call->needed;
}

/* ---- a quarter ---- */
/* These are rules of PROTO_LEVEL_OPTIONAL, so they must never change. */
enum {
    OPTIONAL_PART = 4,
    /* A hold that gets less than it wants keeps so many leading binary digits. So it does not show
     * the exact remainder, and loses less than 1/32, however much it wants. */
    OPTIONAL_DIGITS = 6,
};

/* The largest hold that each rule allows, with the fee. */
struct quarters {
    __int128 of_unspent; /* for it and the open holds together */
    __int128 of_free;    /* for it alone */
};

/* Lowers *q to what one ceiling allows. That ceiling does not count `exempt` of the hold. */
static void fit_into(struct quarters *q, int64_t free, int64_t open, int64_t exempt)
{
    const __int128 unspent = (__int128)free + open;
    q->of_unspent = MIN(q->of_unspent, unspent / OPTIONAL_PART - open + exempt);
    q->of_free = MIN(q->of_free, (__int128)free / OPTIONAL_PART + exempt);
}

static struct quarters quarters_of(const struct core_admitted *call)
{
    struct quarters q = {INT64_MAX, INT64_MAX};
    fit_into(&q, free_in_balance(call), open_in_balance(call->org), 0);
    for (uint32_t i = 0; i < call->budgets->n; i++) {
        const struct core_budget_match *match = &call->budgets->e[i];
        const int64_t free = core_budget_free(match);
        /* A fallback model gets the larger output limit, too, so its part grows with the hold. */
        const int64_t exempt = match->of_others ? call->needed - match->part : 0;
        if (free != INT64_MAX)
            fit_into(&q, free, core_budget_open(match), exempt);
    }
    for (uint32_t i = 0; i < call->path->n; i++) {
        const struct core_child *child = call->path->e[i];
        fit_into(&q, core_path_room(call->path, i), child->held - child->unconfirmed, 0);
    }
    return q;
}

static int64_t leading_digits(int64_t amount)
{
    const int dropped = MAX(core_amount_bits(amount) - OPTIONAL_DIGITS, 0);
    return amount >> dropped << dropped;
}

static int64_t within_quarter(const struct core_admitted *call,
                              const struct proto_candidate *candidate, enum proto_share share)
{
    if (call->needed == 0) /* Unconfirmed, it would hold nothing, and could lose its counters. */
        return 0;
    const struct quarters q = quarters_of(call);
    int64_t wanted;
    if (core_with_fee(call->org->fee_ppm, candidate->wanted, &wanted) &&
        (wanted <= q.of_unspent || (share == PROTO_SHARE_OWN_LIMIT && wanted <= q.of_free)))
        return wanted;
    if (q.of_unspent <= call->needed)
        return call->needed;
    return MAX(leading_digits((int64_t)q.of_unspent), call->needed);
}

int64_t core_larger_hold(const struct core_machine *m, const struct core_admitted *call,
                         const struct proto_candidate *candidate, enum proto_share share)
{
    if (share == PROTO_SHARE_SMALL)
        return within_twentieth(m, call, candidate);
    return within_quarter(call, candidate, share);
}
