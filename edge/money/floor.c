/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/money/floor.h"

#include "edge/mirror/factor.h"
#include "edge/money/region.h"
#include "edge/money/reported.h"
#include "proto/base/str.h"

#include <stdio.h>
#include <sys/param.h>

static struct edge_floor_calls calls_of(const struct edge_try *t)
{
    return (struct edge_floor_calls){.prices = t->prices,
                                     .redirects = edge_billed_redirects(t->billed),
                                     .route = t->route,
                                     .model = t->call->model,
                                     .caller = t->caller,
                                     .now_ms = t->now_ms};
}

static uint32_t factor_of(const struct edge_try *t, const struct edge_price *row)
{
    return edge_route_factor(t->prices, t->route, t->call->model, row->model);
}

/* Fills `copy` with the name and limits of `price`, and the points of `row` times a factor. */
static bool copy_prices(const struct edge_price *price, const struct edge_price *row,
                        uint32_t factor_ppm, struct edge_price_copy *copy)
{
    copy->price = *price;
    copy->price.points = copy->points;
    copy->price.n_points = row->n_points;
    return proto_price_scale(row->points, row->n_points, factor_ppm, copy->points) == 0;
}

/* Gives the floor the options of `price`, such as @fast. An option for which the floor has no row
 * costs the same factor as for the call's model. */
static bool copy_floor(const struct edge_try *t, const struct edge_price *price,
                       const struct edge_price *floor, uint32_t factor_ppm,
                       struct edge_price_copy *copy)
{
    const char *option = strrchr(price->model, '@');
    const bool has_option = t->bound->by_option || strcmp(price->model, t->bound->price_model) != 0;
    if (option == NULL || !has_option)
        return copy_prices(price, floor, factor_ppm, copy);
    const struct edge_price *listed = edge_row_joined(t->prices, floor->model, '@', option + 1);
    if (listed != NULL)
        return copy_prices(price, listed, factor_ppm, copy);
    char plain[PROTO_NAME_MAX + 1];
    (void)snprintf(plain, sizeof plain, "%.*s", (int)(option - price->model), price->model);
    factor_ppm =
        edge_floor_factor(factor_ppm, edge_price_blended(edge_prices_find(t->prices, plain)),
                          edge_price_blended(edge_prices_find(t->prices, price->model)));
    return copy_prices(price, floor, factor_ppm, copy);
}

/* ---- the hold ---- */

/* Points stay sorted by class and unit. */
static void borrow_searches(const struct edge_price *price, struct edge_price_copy *floor)
{
    const int64_t each = edge_unit_price(price, PROTO_UNIT_web_search);
    if (each < 0 || edge_unit_price(&floor->price, PROTO_UNIT_web_search) >= 0)
        return;
    struct proto_point *p = floor->points + floor->price.n_points++;
    for (; p > floor->points; p--) {
        if (p[-1].class == PROTO_CLASS_standard && p[-1].unit < PROTO_UNIT_web_search)
            break;
        *p = p[-1];
    }
    *p = (struct proto_point){.unit = PROTO_UNIT_web_search, .price = each};
}

bool edge_floor_hold(const struct edge_try *t, struct edge_bound *b, const struct edge_price *price,
                     int64_t learnt)
{
    const struct edge_floor_calls calls = calls_of(t);
    const struct edge_price *row = edge_floor_row_expected(&calls);
    b->has_floor = row != NULL && !t->call->by_piece;
    if (!b->has_floor)
        return true;
    struct edge_price_copy floor;
    if (!copy_floor(t, price, row, factor_of(t, row), &floor))
        return false;
    borrow_searches(price, &floor);
    const struct edge_cover own = b->cover;
    return edge_bound_cover(b, t->call, t->route, &floor.price, b->window, learnt) &&
           edge_cover_raise(&b->cover, &own);
}

/* ---- the charge ---- */

/* A provider may send a call straight to a fallback, and only the last report says so. */
static const char *told_model(const struct edge_try *t, const struct edge_answer *a)
{
    const struct edge_parts *parts = &t->call->parts;
    const char *last = a->meter->usage.fallback.last;
    for (unsigned i = 0; *last != '\0' && i < parts->n_others; i++) {
        const char *fallback = parts->others[i].model;
        if (!a->whole || (*fallback != '\0' && base_starts_with(last, fallback)))
            return "";
    }
    return edge_floor_told(a->meter);
}

/* A try that has ended before its answer named a model pays the floor of its hold. */
static const struct edge_price *floor_of(const struct edge_try *t, const struct edge_answer *a)
{
    const struct edge_floor_calls calls = calls_of(t);
    if (edge_reported_is_known(t, a))
        return NULL;
    if (a->meter->model[0] == '\0')
        return edge_floor_row_expected(&calls);
    return edge_floor_row(&calls, told_model(t, a));
}

/* The rows are compared without options and factors, because those are rounded. */
static bool is_above_own_row(const struct edge_try *t, const struct edge_price *floor,
                             const struct proto_units *units)
{
    const struct edge_price *own = edge_prices_row(t->prices, t->route, t->call->model);
    return own == NULL || edge_floor_is_above(own, floor, units);
}

int64_t edge_floor_units_cost(const struct edge_try *t, const struct edge_answer *a,
                              const struct edge_price *price, unsigned class,
                              const struct proto_units *units)
{
    const struct edge_price *row = edge_floor_may_apply(t, a) ? floor_of(t, a) : NULL;
    if (row == NULL || !is_above_own_row(t, row, units))
        return edge_units_cost(price, class, units);
    const char *region = a->meter->usage.region;
    uint32_t factor_ppm = factor_of(t, row);
    if (!edge_region_is_in(region, proto_str_of(price->model)))
        factor_ppm = edge_region_factor(region, factor_ppm);
    struct edge_price_copy floor;
    if (!copy_floor(t, price, row, factor_ppm, &floor))
        return edge_units_cost(price, class, units);
    return edge_floor_cost(price, &floor.price, class, units);
}

static void add_tokens(const struct edge_price *price, unsigned class, int64_t due_nanos,
                       struct proto_units *units)
{
    const unsigned unit =
        edge_unit_price(price, PROTO_UNIT_output) > 0 ? PROTO_UNIT_output : PROTO_UNIT_input;
    const int64_t missing = due_nanos - edge_units_cost(price, class, units);
    const int64_t each =
        proto_price_of(price->points, price->n_points, class, unit, edge_units_input(units));
    if (missing <= 0 || each <= 0)
        return;
    const __int128 more = ((__int128)missing * EDGE_PRICE_UNITS + each - 1) / each;
    units->n[unit] += (int64_t)MIN(more, EDGE_TOKENS_MAX);
}

const struct edge_price *edge_floor_charge(const struct edge_try *t, const struct edge_answer *a,
                                           const struct edge_price *price,
                                           struct proto_units *units, struct proto_settle *s,
                                           struct edge_price_copy *copy)
{
    const int64_t nanos = edge_units_cost(price, s->class, units);
    const int64_t due_nanos = edge_floor_units_cost(t, a, price, s->class, units);
    if (due_nanos <= nanos)
        return price;
    const uint32_t factor_ppm = edge_floor_factor(s->factor_ppm, nanos, due_nanos);
    if (!copy_prices(price, edge_prices_find(t->prices, price->model), factor_ppm, copy))
        return price;
    s->factor_ppm = factor_ppm;
    if (factor_ppm == PROTO_FACTOR_MAX) { /* An estimate stays within its hold. */
        const int64_t most = edge_answer_is_reported(t, a) ? INT64_MAX : t->bound->amount_nanos;
        add_tokens(&copy->price, s->class, MIN(due_nanos, most), units);
    }
    return &copy->price;
}

/* ---- later calls ---- */

void edge_floor_learn(const struct edge_try *t, const struct edge_answer *a)
{
    const bool has_price = (t->bound->flags & PROTO_RESERVE_UNPRICED) == 0;
    if (!has_price || edge_reported_is_known(t, a) || edge_reported_is_charge(t, a))
        return;
    const struct edge_floor_calls calls = calls_of(t);
    edge_floor_note(&calls, told_model(t, a));
}
