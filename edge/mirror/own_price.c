/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/mirror/own_price.h"

#include "proto/provider/preset.h"

#include <stdio.h>

static bool is_own_server(const struct edge_provider *p)
{
    const struct provider_preset *preset = provider_preset_named(p->kind->name);
    return preset != NULL && preset->self_hosted;
}

static bool sends_a_bill(const struct edge_provider *p)
{
    const struct provider_preset *preset = provider_preset_named(p->kind->name);
    return preset == NULL || !preset->keyless;
}

static bool have_same_price(const struct edge_prices *prices, const struct edge_route *own,
                            const struct edge_route *paid)
{
    const struct edge_price *price = edge_prices_row(prices, paid, paid->model);
    if (price != edge_prices_row(prices, own, own->model))
        return false;
    /* Under a pattern, both have the price of the client's name, whatever the provider serves. */
    return price != NULL || (paid->wild && paid->upstream_model[0] != '\0');
}

struct edge_own_price edge_own_price_of(const struct edge_prices *prices,
                                        const struct edge_targets *targets,
                                        const struct edge_route *paid)
{
    struct edge_own_price found = {0};
    if (paid->price_model[0] != '\0' || !sends_a_bill(paid->provider))
        return found;
    const struct edge_route *own = edge_targets_route(targets, paid->model);
    while (own != NULL && !(is_own_server(own->provider) && have_same_price(prices, own, paid)))
        own = own->next;
    if (own == NULL)
        return found;
    found.server = own->provider;
    (void)snprintf(found.row, sizeof found.row, "%s/%s", paid->provider->name,
                   edge_route_model(paid, paid->model));
    return found;
}
