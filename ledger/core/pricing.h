/* SPDX-License-Identifier: Apache-2.0
 * Computes the cost of the units (such as tokens) that a call has used. The prices come from the
 * version of the price catalogue that applied when the call's hold was reserved. The commands
 * settle and batch_settle use these functions, which are inline because they are on the hot path.
 *
 * The catalogue has a row of prices for each model. An *option* is a suffix to the model's name,
 * such as "@us". It selects the row of a variant that the provider bills differently.
 */
#ifndef HOLDFAST_LEDGER_CORE_PRICING_H
#define HOLDFAST_LEDGER_CORE_PRICING_H

#include "ledger/core/catalogue.h"
#include "proto/rules/price.h"

#include <errno.h>

/* Describes the usage to be priced. `units` has n elements, each with the count for one kind of
 * unit. factor_ppm multiplies each price, in millionths; 0 leaves the prices unchanged. `class` is
 * an enum proto_class. These fields and `option` mean the same as in the command `settle`. */
struct core_priced {
    const struct proto_usage *units;
    uint32_t n, factor_ppm;
    unsigned class;
    struct proto_str option;
    /* Some prices depend on the size of a request's input. `input` is the size that selects the
     * price tier. If it is negative, the sum of the input counts in `units` is used. */
    int64_t input;
};

/* Returns true if both the units and the option are valid. Each unit must be known, must appear
 * only once, and must have a count of 0 or more. `option` must be empty, or begin with '@' or
 * '+'. */
static inline bool core_units_valid(const struct proto_usage *units, uint32_t n,
                                    struct proto_str option)
{
    uint32_t seen = 0;
    for (const struct proto_usage *u = units; u < units + n; u++) {
        if (u->unit >= PROTO_UNIT_COUNT || (seen & 1u << u->unit) != 0 || u->n < 0)
            return false;
        seen |= 1u << u->unit;
    }
    return option.n == 0 || option.p[0] == '@' || option.p[0] == '+';
}

/* Returns the catalogue row whose name is the model's name followed by `option`. Returns NULL if
 * the hold's version of the catalogue has no such row. */
static inline const struct core_price *core_option_of(struct core_machine *m,
                                                      const struct core_hold *h,
                                                      const struct core_price *price,
                                                      struct proto_str option)
{
    char name[PROTO_NAME_MAX];
    if (option.n == 0 || price->model_n + option.n > sizeof name)
        return NULL;
    memcpy(name, price->model, price->model_n);
    memcpy(name + price->model_n, option.p, option.n);
    const uint32_t row =
        core_price_row(m, h->price_version, core_str(name, price->model_n + option.n));
    return row != 0 ? core_price_get(m, h->price_version, row) : NULL;
}

/* Describes a group of a batch's lines. factor_ppm is that of the batch. The result points into g. */
static inline struct core_priced core_priced_group(struct core_machine *m,
                                                   const struct core_hold *h, uint32_t factor_ppm,
                                                   const struct proto_batch_group *g)
{
    const struct core_price *price = core_price_get(m, h->price_version, h->price_row);
    if (g->factor_ppm != 0 && !(price && core_option_of(m, h, price, g->option)))
        factor_ppm = g->factor_ppm;
    return (struct core_priced){.units = g->units.e,
                                .n = g->units.n,
                                .class = PROTO_CLASS_batch,
                                .factor_ppm = factor_ppm,
                                .option = g->option,
                                .input = g->input};
}

static inline struct core_priced core_priced_settle(const struct proto_settle *c)
{
    return (struct core_priced){.units = c->units.e,
                                .n = c->units.n,
                                .class = c->class,
                                .factor_ppm = c->factor_ppm,
                                .option = c->option,
                                .input = -1};
}

/* The prices that apply to some usage. */
struct core_prices {
    const struct core_price *row;     /* NULL: the machine has failed. */
    const struct proto_point *points; /* Those of the row, multiplied by the factor. */
    struct proto_point scaled[PROTO_MAX_point];
};

/* Finds the prices for `what`, and returns false on overflow. Hold h must refer to a row of the
 * catalogue. Sets *by_option to true if the row for what->option is used instead of the model's own
 * row. */
static inline bool core_prices_of(struct core_machine *m, const struct core_hold *h,
                                  const struct core_priced *what, struct core_prices *out,
                                  bool *by_option)
{
    out->row = core_price_get(m, h->price_version, h->price_row);
    if (!out->row) {
        core_fail(m, -EIO, "a hold's price is missing: the state is damaged");
        return true;
    }
    const struct core_price *option = core_option_of(m, h, out->row, what->option);
    if (option) {
        *by_option = true;
        out->row = option;
    }
    out->points = out->row->point;
    if (what->factor_ppm == 0)
        return true;
    out->points = out->scaled;
    return proto_price_scale(out->row->point, out->row->points, what->factor_ppm, out->scaled) == 0;
}

/* Computes the cost of `what` into *cost. The rest is as for core_prices_of. */
static inline bool core_units_cost(struct core_machine *m, const struct core_hold *h,
                                   const struct core_priced *what, int64_t *cost, bool *by_option)
{
    struct core_prices p;
    if (!core_prices_of(m, h, what, &p, by_option))
        return false;
    if (!p.row)
        return true;
    struct proto_units units = {{0}};
    for (uint32_t i = 0; i < what->n; i++)
        units.n[what->units[i].unit] = what->units[i].n;
    if (what->input < 0)
        return proto_price_cost(p.points, p.row->points, what->class, &units, cost) == 0;
    return proto_price_cost_at(p.points, p.row->points, what->class, &units, what->input, cost) ==
           0;
}

#endif
