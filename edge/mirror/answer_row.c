/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/mirror/answer_row.h"

#include "edge/mirror/list_price.h"
#include "edge/mirror/own_price.h"
#include "edge/mirror/prices_int.h"
#include "proto/base/str.h"
#include "proto/family.h"
#include "proto/provider/preset.h"

#include <stdio.h>

/* A release without a row costs as much as its model. */
static const struct edge_price *told_row(const struct edge_prices *prices,
                                         const struct edge_provider *provider, const char *told)
{
    const struct edge_route direct = {.provider = provider};
    const struct edge_price *row = edge_prices_of(prices, &direct, told);
    if (row != NULL)
        return row;
    char undated[PROTO_NAME_MAX + 1];
    (void)snprintf(undated, sizeof undated, "%.*s", (int)proto_model_undated(proto_str_of(told)).n,
                   told);
    return edge_prices_of(prices, &direct, undated);
}

static const char *without_prefix(const char *name)
{
    const char *slash = strrchr(name, '/');
    return slash != NULL ? slash + 1 : name;
}

static bool is_release_of(const char *release, const char *model)
{
    return proto_str_eq(proto_model_undated(proto_str_of(release)), proto_str_of(model));
}

static bool is_under(const struct edge_price *row, const char *prefix)
{
    const char *rest = base_after(row->model, prefix);
    return rest != NULL && *rest == '/';
}

/* A public catalogue that has rows under a provider's name has both models there, unless that name is
 * the prefix of the provider's kind. */
static bool is_set_for_provider(const struct edge_provider *p, const struct edge_price *row,
                                const struct edge_price *other)
{
    const struct provider_preset *preset = provider_preset_named(p->kind->name);
    if (preset != NULL && preset->price_prefix != NULL &&
        edge_list_has(preset->price_prefix, p->name))
        return false;
    return is_under(row, p->name) && !is_under(other, p->name);
}

/* Most answers name a dated release, and `price set` leaves the row of that release unchanged. */
static bool is_discount_on_release(const struct edge_price *row, const char *told)
{
    const char *model = without_prefix(row->model);
    const struct proto_price *known = edge_built_in_row(model);
    if (known == NULL || !is_release_of(without_prefix(told), model))
        return false;
    const struct edge_price listed = {.points = known->points.e, .n_points = known->points.n};
    return prices_cost_more(&listed, row);
}

/* A row does not say who has set it, so only these signs tell. No update makes a model free. */
static bool is_operators(const struct edge_provider *p, const struct edge_price *row,
                         const struct edge_price *other, const char *told)
{
    return edge_price_blended(row) <= 0 || is_set_for_provider(p, row, other) ||
           is_discount_on_release(row, told);
}

const struct edge_price *edge_answer_row(const struct edge_prices *prices,
                                         const struct edge_route *route, const char *model,
                                         const char *told)
{
    const char *sent = edge_route_model(route, model);
    if (base_starts_with(told, "models/")) /* Gemini's name of the resource */
        told += strlen("models/");
    if (*told == '\0' || strcmp(told, sent) == 0 || is_release_of(sent, told))
        return NULL;
    if (route->factor_ppm != 0 || !edge_provider_sends_bill(route->provider) ||
        !prices_go_by_model(prices, route))
        return NULL;
    const struct edge_price *other = told_row(prices, route->provider, told);
    const struct edge_price *row = other != NULL ? edge_prices_of(prices, route, model) : NULL;
    if (row == NULL)
        return other;
    /* Rows of one model often differ in what they leave out, so only input and output decide. */
    if (!prices_cost_more(other, row) || is_operators(route->provider, row, other, told))
        return NULL;
    return other;
}
