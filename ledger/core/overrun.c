/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/overrun.h"

#include "ledger/core/authority.h"
#include "ledger/core/budget/budget_check.h"

#define DAY_US INT64_C(86400000000)

static int64_t least(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

/* None for a hold that could not be extended now: revoking the key or pausing the org ends what its
 * open holds can take. */
static int64_t room_of(struct core_machine *m, const struct proto_uuid *org_id,
                       const struct core_org *org, const struct core_hold *h)
{
    struct core_authority holder = {.role = PROTO_ROLE_key, .org = *org_id, .key = h->key};
    struct core_budget_matches budgets;
    enum proto_code code;
    if (org->paused || !core_authority_key(m, &holder, &code))
        return 0;
    core_budget_match_hold(m, org_id, org, h, &budgets);
    return core_budget_room(&budgets);
}

int64_t core_overrun_today(const struct core_machine *m, const struct core_org *org)
{
    return org->overrun_day == m->at.clock_us / DAY_US ? org->overrun_today : 0;
}

int64_t core_overrun_take(struct core_machine *m, const struct proto_uuid *org_id,
                          struct core_org *org, const struct core_hold *h, int64_t missing)
{
    int64_t taken = least(missing, org->overrun_limit);
    int64_t room = room_of(m, org_id, org, h), today = core_overrun_today(m, org);
    if (taken <= room)
        return taken;
    int64_t left = org->overrun_limit > today ? org->overrun_limit - today : 0;
    int64_t beyond = least(taken - room, left);
    org->overrun_day = m->at.clock_us / DAY_US;
    org->overrun_today = today + beyond;
    core_touch(m, org);
    return room + beyond;
}
