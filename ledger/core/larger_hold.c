/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/larger_hold.h"

#include "ledger/core/account.h"
#include "ledger/core/credit.h"

#include <sys/param.h>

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
    const struct core_org *org = call->org;
    int64_t available = core_spendable(org);
    if (!core_path_inside(call->path))
        available -= org->aside.free;
    return room_for(m, amount, org->account[CORE_HELD] - org->unconfirmed) <= available;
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
        if (core_path_refuses(path, i, room))
            return false;
    }
    return true;
}

int64_t core_larger_hold(const struct core_machine *m, const struct core_admitted *call,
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
