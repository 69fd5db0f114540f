/* SPDX-License-Identifier: Apache-2.0
 * batch_settle: charges what the lines of a batch cost, once (F72).
 */
#include "ledger/core/batch/batch.h"
#include "ledger/core/billing/fee.h"
#include "ledger/core/charge.h"
#include "ledger/core/pricing.h"
#include "ledger/core/rate.h"
#include "proto/rules/money.h"

#include <errno.h>

static enum proto_code settle_check(const struct proto_command *c)
{
    const struct proto_batch_settle *v = &c->body.batch_settle;
    struct proto_reader r = proto_reader_over(v->groups.p, v->groups.n);
    struct proto_batch_group g;
    const bool usage_without_id = v->id.n == 0 && (v->groups.n > 0 || v->answered > 0);
    if (proto_uuid_none(&v->hold) || v->unread > v->answered || usage_without_id)
        return PROTO_MALFORMED;
    while (r.p != r.end)
        if (!proto_batch_group_get(&r, &g) || !core_units_valid(g.units.e, g.units.n, g.option) ||
            g.factor_ppm > PROTO_FACTOR_MAX)
            return PROTO_MALFORMED;
    return PROTO_OK;
}

/* Adds to ch->cost. False: it does not fit. */
static bool price_groups(struct core_machine *m, const struct core_hold *h, uint32_t factor_ppm,
                         struct proto_str groups, struct core_charge *ch)
{
    struct proto_reader r = proto_reader_over(groups.p, groups.n);
    struct proto_batch_group g;
    while (r.p != r.end && proto_batch_group_get(&r, &g)) {
        const struct core_priced what = core_priced_group(m, h, factor_ppm, &g);
        int64_t cost = 0;
        if (!core_units_cost(m, h, &what, &cost, &ch->by_option) ||
            !proto_add(ch->cost, cost, &ch->cost))
            return false;
    }
    return true;
}

/* Each line without a report costs an even share of the hold. */
static void add_unread(int64_t held, uint32_t unread, uint32_t lines, struct core_charge *ch)
{
    const uint32_t n = unread < lines ? unread : lines;
    const int64_t share = held / lines * n + (int64_t)((uint64_t)(held % lines) * n / lines);
    if (ch->cost < held)
        ch->cost += share < held - ch->cost ? share : held - ch->cost;
    if (unread > 0)
        ch->flags |= PROTO_FLAG_ESTIMATED;
}

static bool find_charge(struct core_machine *m, const struct core_command *x,
                        const struct core_hold *h, const struct core_batch *b,
                        struct core_charge *ch)
{
    const struct proto_batch_settle *v = &x->c->body.batch_settle;
    const uint32_t fee_ppm = core_fee_of(m, &x->org_id, x->org, h);
    const bool has_price = h->price_row != 0 && h->price_row != CORE_ROW_TOLD;
    int64_t held, held_fee;
    if (has_price && !price_groups(m, h, b->factor_ppm, v->groups, ch))
        return false;
    core_charge_split(core_hold_amount(h), fee_ppm, &held, &held_fee);
    add_unread(held, has_price ? v->unread : v->answered, b->lines, ch);
    return proto_fee(ch->cost, fee_ppm, &ch->fee) == 0 &&
           core_charge_fits(x->org, ch->cost, ch->fee);
}

static void settle_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_batch_settle *v = &x->c->body.batch_settle;
    struct core_charge ch = {.tokens = CORE_TOKENS_AS_RESERVED, .basis = PROTO_BASIS_BATCH};
    struct core_batching y;
    if (!core_batch_live(m, x, &v->hold, &y))
        return;
    struct core_hold *h = core_hold_get(m, &x->org_id, &v->hold);
    if (!h || y.b->lines == 0)
        core_fail(m, -EIO, "a batch's hold is missing: the state is damaged");
    else if (!proto_str_eq(core_text_str(&y.b->id), v->id))
        core_answer(x, PROTO_BATCH_TAKEN);
    else if (!find_charge(m, x, h, y.b, &ch))
        core_answer(x, PROTO_AMOUNT_OVERFLOW);
    else if (!m->failed && !core_trial_ends(x))
        core_answer_settled(x, core_charge_close(m, x, h, &v->hold, &ch));
}

const struct core_handler core_handle_batch_settle = {.check = settle_check, .run = settle_run};
