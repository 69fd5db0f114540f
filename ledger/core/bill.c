/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/bill.h"

#include "ledger/core/batch/batch.h"
#include "ledger/core/billing/fee.h"
#include "ledger/core/charge.h"
#include "ledger/core/pricing.h"

/* The groups of a batch share a line if they have the same price. What finds no room is left out,
 * and reports show it as the rest of the cost. */
static void add_line(struct proto_bill *bill, struct proto_bill_line line)
{
    for (struct proto_bill_line *l = bill->lines.e; l < bill->lines.e + bill->lines.n; l++) {
        if (l->unit == line.unit && l->price == line.price && l->above == line.above) {
            l->n = core_add_capped(l->n, line.n);
            return;
        }
    }
    if (bill->lines.n < PROTO_MAX_bill_line)
        bill->lines.e[bill->lines.n++] = line;
}

static int64_t input_of(const struct core_priced *what)
{
    if (what->input >= 0)
        return what->input;
    int64_t input = 0;
    for (const struct proto_usage *u = what->units; u < what->units + what->n; u++)
        if (proto_unit_is_input(u->unit))
            input = core_add_capped(input, u->n);
    return input;
}

static void add_units(const struct core_charging *p, const struct core_priced *what,
                      struct proto_bill *bill)
{
    struct core_prices prices;
    bool by_option = false;
    if (!core_prices_of(p->m, p->h, what, &prices, &by_option) || !prices.row)
        return;
    bill->row = core_str(prices.row->model, prices.row->model_n);
    bill->version = p->h->price_version;
    bill->class = (uint8_t)what->class;
    bill->factor_ppm = what->factor_ppm;
    const int64_t input = input_of(what);
    for (const struct proto_usage *u = what->units; u < what->units + what->n; u++) {
        const struct proto_point *point =
            proto_price_point(prices.points, prices.row->points, what->class, u->unit, input);
        if (u->n > 0 && point)
            add_line(bill, (struct proto_bill_line){u->unit, point->above, point->price, u->n});
        else if (u->n > 0 && u->unit != PROTO_UNIT_request) /* Few models charge for a request. */
            add_line(bill, (struct proto_bill_line){.unit = u->unit, .n = u->n});
    }
}

static void add_groups(const struct core_charging *p, struct proto_bill *bill)
{
    const struct proto_str groups = p->ch->command->body.batch_settle.groups;
    const struct core_batch *batch = core_batch_of_hold(p->m, p->org_id, p->id).b;
    if (!batch || p->h->price_row == 0 || p->h->price_row == CORE_ROW_TOLD)
        return;
    struct proto_reader r = proto_reader_over(groups.p, groups.n);
    for (struct proto_batch_group g; r.p != r.end && proto_batch_group_get(&r, &g);) {
        const struct core_priced what = core_priced_group(p->m, p->h, batch->factor_ppm, &g);
        add_units(p, &what, bill);
    }
}

void core_bill_of(const struct core_charging *p, struct proto_bill *bill)
{
    memset(bill, 0, offsetof(struct proto_bill, lines.e));
    bill->basis = p->ch->basis;
    bill->fee_ppm = core_fee_of(p->m, p->org_id, p->org, p->h);
    if (p->h->state == CORE_HOLD_ASSUMED)
        bill->earlier = p->h->assumed_cost;
    if (bill->basis == PROTO_BASIS_BATCH) {
        add_groups(p, bill);
    } else if (bill->basis == PROTO_BASIS_UNITS) {
        const struct proto_settle *settle = &p->ch->command->body.settle;
        const struct core_priced what = core_priced_settle(settle);
        bill->has_others = settle->others.n > 0 || settle->other_output > 0;
        add_units(p, &what, bill);
    }
}
