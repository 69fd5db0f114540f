/* SPDX-License-Identifier: Apache-2.0
 * Bugs in the rules of feature levels 7 and 8 that core-shadow must find. They are switched on as in mutants.c.
 */
#include "tests/sim/shadow_world.h"

#include "tests/sim/campaign.h"
#include "tests/sim/wrap.h"

#include "ledger/core/batch/batch.h"

#define BUGS(X)                                                                                    \
    X(shared_id, "two batches can have one id at the provider")                                    \
    X(restart_forgets_batches, "a restart does not read the batches that are due")                 \
    X(no_lease, "a batch can be taken before it is due")                                           \
    X(assumed_goes_on, "a batch goes on after the ledger has charged its hold")                    \
    X(nothing_closed, "a personal key's batch is open to other keys")                              \
    X(all_listed, "every key lists the batches of shared keys")                                    \
    X(deleted_counts, "a deleted batch keeps its bytes")                                           \
    X(object_lost, "the ledger keeps no object of a batch")                                        \
    X(tier_by_sum, "the sum of a group's lines chooses the price")                                 \
    X(standard_prices, "a batch pays the prices of single calls")
#define X(name, text) BUG_##name,
static enum { BUG_NONE, BUGS(X) } bug;
#undef X

static void choose(unsigned i)
{
    bug = i + 1;
}

unsigned batch_mutants_survive(const struct campaign *c, unsigned seeds)
{
#define X(name, text) {#name, text, seeds},
    const struct campaign_mutant mutants[] = {BUGS(X)};
#undef X
    return campaign_mutants(c, mutants, sizeof mutants / sizeof *mutants, choose);
}

WRAP(struct core_batching, core_batch_of_id, struct core_machine *m, struct proto_str id)
{
    return bug == BUG_shared_id ? (struct core_batching){0} : __real_core_batch_of_id(m, id);
}

WRAP(int, core_batch_restore, struct core_machine *m, const void *value, size_t vlen)
{
    return bug == BUG_restart_forgets_batches ? 0 : __real_core_batch_restore(m, value, vlen);
}

WRAP(int64_t, core_batch_due_us, struct core_machine *m, const struct core_batching *y)
{
    return bug == BUG_no_lease ? 0 : __real_core_batch_due_us(m, y);
}

WRAP(void, core_batch_end, struct core_machine *m, const struct proto_uuid *org,
     const struct proto_uuid *hold, const struct proto_command *command, int64_t charged)
{
    if (bug != BUG_assumed_goes_on || command)
        __real_core_batch_end(m, org, hold, command, charged);
}

WRAP(int, proto_price_cost_at, const struct proto_point *points, uint32_t n_points, unsigned class,
     const struct proto_units *units, int64_t input, int64_t *cost_nanos)
{
    return __real_proto_price_cost_at(
        points, n_points, bug == BUG_standard_prices ? PROTO_CLASS_standard : class, units,
        bug == BUG_tier_by_sum ? units->n[PROTO_UNIT_input] : input, cost_nanos);
}

WRAP(enum core_batch_tie, core_batch_tie, struct core_machine *m, const struct core_batching *y,
     const struct core_authority *who)
{
    const enum core_batch_tie tie = __real_core_batch_tie(m, y, who);
    return bug == BUG_nothing_closed && tie == CORE_BATCH_CLOSED ? CORE_BATCH_OPEN : tie;
}

WRAP(struct core_batch_quota, core_batch_quota, struct core_machine *m,
     const struct proto_uuid *org)
{
    struct core_batch_quota quota = __real_core_batch_quota(m, org);
    quota.shared_list |= bug == BUG_all_listed;
    return quota;
}

WRAP(void, core_batch_give_back, struct core_machine *m, const struct proto_uuid *org,
     uint64_t name)
{
    if (bug != BUG_deleted_counts)
        __real_core_batch_give_back(m, org, name);
}

WRAP(void, core_batch_object, struct core_machine *m, const struct core_batching *y,
     struct proto_writer *to)
{
    if (bug != BUG_object_lost)
        __real_core_batch_object(m, y, to);
}
