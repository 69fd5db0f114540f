/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/mirror/list_price.h"

#include "edge/mirror/prices_int.h"
#include "proto/base/str.h"
#include "proto/prices/prices.h"
#include "proto/provider/preset.h"

#include <stdio.h>
#include <string.h>

/* All workers share this table. It stays empty if there is no memory for it. */
static struct prices built_in;

static void read_built_in(void)
{
    char error[PRICES_ERROR_MAX];
    if (prices_built_in(&built_in, error) < 0)
        built_in = (struct prices){0};
}

const struct proto_price *edge_built_in_row(const char *model)
{
    static uv_once_t once = UV_ONCE_INIT;
    uv_once(&once, read_built_in);
    return prices_find(&built_in, proto_str_of(model));
}

static const struct edge_price *find_under(const struct edge_prices *prices, const char *prefix,
                                           const char *model)
{
    char name[PROTO_NAME_MAX + 1];
    if (snprintf(name, sizeof name, "%s/%s", prefix, model) >= (int)sizeof name)
        return NULL;
    return edge_prices_find(prices, name);
}

static int64_t standard_price(const struct edge_price *row, unsigned unit)
{
    return proto_price_of(row->points, row->n_points, PROTO_CLASS_standard, unit, 0);
}

/* Two sources of one list price differ in their classes and tiers, so those are not compared. */
static bool costs_the_same(const struct edge_price *a, const struct edge_price *b)
{
    return standard_price(a, PROTO_UNIT_input) == standard_price(b, PROTO_UNIT_input) &&
           standard_price(a, PROTO_UNIT_output) == standard_price(b, PROTO_UNIT_output);
}

/* A public catalogue repeats a bare row under its vendor's prefix, and `price set` changes only one
 * of the two. */
enum prices_origin prices_origin_of(const struct edge_prices *prices, const struct edge_price *row)
{
    enum prices_origin origin = PRICES_ORIGIN_UNKNOWN;
    const struct proto_price *known = edge_built_in_row(row->model);
    if (known != NULL) {
        const struct edge_price listed = {.points = known->points.e, .n_points = known->points.n};
        if (costs_the_same(row, &listed))
            return PRICES_ORIGIN_VENDOR;
        origin = PRICES_ORIGIN_OPERATOR;
    }
    for (const struct provider_preset *vendor = provider_presets; vendor->name != NULL; vendor++) {
        if (provider_preset_is_plain(vendor))
            continue;
        const struct edge_price *twin = find_under(prices, vendor->name, row->model);
        if (twin != NULL && costs_the_same(row, twin))
            return PRICES_ORIGIN_VENDOR;
        if (twin != NULL && vendor != &provider_presets[PRESET_azure])
            origin = PRICES_ORIGIN_OPERATOR;
    }
    return origin;
}

bool prices_has_stand_in(const struct edge_prices *prices, const struct edge_price *row)
{
    char name[sizeof PRICES_STAND_IN PRICES_FOUNDRY + PROTO_NAME_MAX];
    (void)snprintf(name, sizeof name, PRICES_STAND_IN "%s", row->model);
    if (edge_prices_find(prices, name) != NULL)
        return true;
    (void)snprintf(name, sizeof name, PRICES_STAND_IN PRICES_FOUNDRY "%s", row->model);
    return edge_prices_find(prices, name) != NULL;
}

bool edge_route_resells(const struct edge_route *route)
{
    return prices_provider_resells(route->provider->name, route->provider->kind->name);
}

static unsigned classes_of(const struct edge_price *row)
{
    unsigned classes = 0;
    for (uint32_t i = 0; i < row->n_points; i++)
        classes |= 1U << row->points[i].class;
    return classes;
}

static bool lacks(const struct edge_price *resold, const struct edge_price *row, unsigned unit)
{
    return standard_price(resold, unit) < 0 && standard_price(row, unit) >= 0;
}

/* A search without a price is refused, and a class without one pays the standard price. The answer
 * must not depend on the call, or a caller could choose the cheaper row. */
static bool serves_as_much(const struct edge_price *resold, const struct edge_price *row)
{
    if (lacks(resold, row, PROTO_UNIT_output) || lacks(resold, row, PROTO_UNIT_web_search))
        return false;
    return (classes_of(row) & ~classes_of(resold)) == 0;
}

bool edge_resold_row_counts(const struct edge_prices *prices, const struct edge_price *resold,
                            const struct edge_price *row)
{
    if (edge_price_blended(resold) <= 0 || !serves_as_much(resold, row))
        return false;
    /* At the same price, the vendor's row is better: it has more classes, tiers and options. */
    if (costs_the_same(resold, row))
        return false;
    if (base_starts_with(resold->model, PRICES_STAND_IN))
        return !prices_may_be_own(prices, row);
    return prices_origin_of(prices, row) == PRICES_ORIGIN_VENDOR;
}
