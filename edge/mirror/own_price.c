/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/mirror/own_price.h"

#include "edge/mirror/list_price.h"
#include "proto/provider/preset.h"

#include <stdio.h>

/* A row does not say who has set it. But one that is not below its vendor's price covers the bill. */
static bool covers_built_in(const struct edge_price *price)
{
    const struct proto_price *vendor = edge_built_in_row(price->model);
    if (vendor == NULL)
        return false;
    for (uint32_t i = 0; i < vendor->points.n; i++) {
        const struct proto_point *at = &vendor->points.e[i];
        /* The vendor's row in another catalogue may lack other classes, and searches. */
        if (at->class != PROTO_CLASS_standard || at->unit == PROTO_UNIT_web_search)
            continue;
        const int64_t input = (int64_t)at->above + 1;
        if (proto_price_of(price->points, price->n_points, at->class, at->unit, input) < at->price)
            return false;
    }
    return true;
}

static bool is_own_server(const struct edge_provider *p)
{
    const struct provider_preset *preset = provider_preset_named(p->kind->name);
    return preset != NULL && preset->self_hosted;
}

/* A server of the kind `other` may be the operator's own. Nobody can bill calls without a key. */
bool edge_provider_sends_bill(const struct edge_provider *p)
{
    if (p->kind->generic)
        return p->server.credential != NULL || p->credential != NULL;
    return !is_own_server(p);
}

static bool share_own_row(const struct edge_prices *prices, const struct edge_route *own,
                          const struct edge_route *paid, const char *model)
{
    const struct edge_price *price = edge_prices_row(prices, paid, model);
    return price != NULL && price == edge_prices_row(prices, own, model) && !covers_built_in(price);
}

/* Returns a model that both targets charge by the same row of the operator, or NULL. */
static const char *model_at_same_price(const struct edge_prices *prices,
                                       const struct edge_targets *targets,
                                       const struct edge_route *own, const struct edge_route *paid)
{
    if (share_own_row(prices, own, paid, paid->model))
        return paid->model;
    if (!paid->wild || edge_prices_row(prices, paid, paid->model) != NULL ||
        edge_prices_row(prices, own, own->model) != NULL)
        return NULL;
    /* Under a pattern, both have the price of the client's name, whatever the provider serves. */
    const struct edge_route *first = edge_targets_route(targets, paid->model);
    const struct edge_price *row;
    for (uint32_t i = 0; (row = edge_prices_at(prices, i)) != NULL; i++)
        if (edge_targets_route(targets, row->model) == first &&
            share_own_row(prices, own, paid, row->model))
            return row->model;
    return NULL;
}

struct edge_own_price edge_own_price_of(const struct edge_prices *prices,
                                        const struct edge_targets *targets,
                                        const struct edge_route *paid)
{
    struct edge_own_price found = {0};
    if (paid->price_model[0] != '\0' || !edge_provider_sends_bill(paid->provider))
        return found;
    for (const struct edge_route *own = edge_targets_route(targets, paid->model); own != NULL;
         own = own->next) {
        if (!is_own_server(own->provider))
            continue;
        const char *model = model_at_same_price(prices, targets, own, paid);
        if (model == NULL)
            continue;
        found.server = own->provider;
        found.to_price = "that target";
        if (paid->wild && paid->upstream_model[0] == '\0')
            found.to_price = "your server's target";
        (void)snprintf(found.row, sizeof found.row, "%s/%s", paid->provider->name,
                       edge_route_model(paid, model));
        break;
    }
    return found;
}
