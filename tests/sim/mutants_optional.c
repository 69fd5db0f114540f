/* SPDX-License-Identifier: Apache-2.0
 * Wrong rules for the optional part of a hold. core-shadow must find them. They are switched on as
 * in mutants.c.
 */
#include "tests/sim/shadow_world.h"

#include "tests/sim/campaign.h"
#include "tests/sim/wrap.h"

#include "ledger/core/larger_hold.h"
#include "ledger/core/optional.h"

#define BUGS(X)                                                                                    \
    X(no_own_limit, "a client's own limit gets no more than any other call")                       \
    X(strict_frees, "a hold under the strict ceiling frees its optional part")                     \
    X(never_freed, "an unconfirmed hold keeps its optional part")                                  \
    X(shrink_keeps, "a shrink leaves the optional part as it is")                                  \
    X(late_overrun, "a late report above the unconfirmed hold is an overrun")                      \
    X(raise_uncounted, "budgets do not count the rise of an assumed charge")
#define X(name, text) BUG_##name,
static enum { BUG_NONE, BUGS(X) } bug;
#undef X

static void choose(unsigned i)
{
    bug = i + 1;
}

unsigned optional_mutants_survive(const struct campaign *c, unsigned seeds)
{
#define X(name, text) {#name, text, seeds},
    const struct campaign_mutant mutants[] = {BUGS(X)};
#undef X
    return campaign_mutants(c, mutants, sizeof mutants / sizeof *mutants, choose);
}

WRAP(int64_t, core_larger_hold, const struct core_machine *m, const struct core_admitted *call,
     const struct proto_candidate *candidate, enum proto_share share)
{
    if (bug == BUG_no_own_limit && share == PROTO_SHARE_OWN_LIMIT)
        share = PROTO_SHARE_OPTIONAL;
    return __real_core_larger_hold(m, call, candidate, share);
}

WRAP(void, core_optional_free, struct core_machine *m, const struct proto_uuid *org_id,
     struct core_org *org, struct core_hold *h, const struct proto_uuid *id)
{
    if (core_hold_has_optional(h) && (bug == BUG_strict_frees || bug == BUG_never_freed))
        core_hold_optional_of(h)->is_kept = bug == BUG_never_freed;
    __real_core_optional_free(m, org_id, org, h, id);
}

WRAP(void, core_optional_lower, struct core_machine *m, const struct proto_uuid *org_id,
     struct core_org *org, struct core_hold *h, int64_t amount)
{
    if (bug != BUG_shrink_keeps || w.executing != PROTO_CMD_extend)
        __real_core_optional_lower(m, org_id, org, h, amount);
}

WRAP(int64_t, core_optional_retake, struct core_machine *m, const struct proto_uuid *org_id,
     struct core_org *org, struct core_hold *h, const struct proto_uuid *id, int64_t owed)
{
    if (bug == BUG_late_overrun)
        return 0;
    return __real_core_optional_retake(m, org_id, org, h, id, owed);
}

WRAP(void, core_budget_charge_more, struct core_machine *m, const struct proto_uuid *org_id,
     const struct core_hold *h, int64_t more, const int64_t *others)
{
    if (bug != BUG_raise_uncounted)
        __real_core_budget_charge_more(m, org_id, h, more, others);
}
