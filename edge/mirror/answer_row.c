/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/mirror/answer_row.h"

#include "edge/mirror/own_price.h"
#include "edge/mirror/prices_int.h"
#include "proto/base/str.h"
#include "proto/models/family.h"

#include <stdio.h>

/* A release without a row costs as much as its model. */
static const struct edge_price *told_row(const struct edge_prices *prices,
                                         const struct edge_provider *provider, const char *told)
{
    const struct edge_route direct = {.provider = provider};
    const struct edge_price *row = edge_charged_row(prices, &direct, told);
    if (row != NULL)
        return row;
    char undated[PROTO_NAME_MAX + 1];
    (void)snprintf(undated, sizeof undated, "%.*s", (int)proto_model_undated(proto_str_of(told)).n,
                   told);
    return edge_charged_row(prices, &direct, undated);
}

static bool is_release_of(const char *release, const char *model)
{
    return proto_str_eq(proto_model_undated(proto_str_of(release)), proto_str_of(model));
}

/* Most answers only add a date. A discount in a whole catalogue need not repeat itself for those. */
static bool is_operators(const struct edge_prices *prices, const struct edge_price *row,
                         const char *told)
{
    if (prices_may_be_own(prices, row))
        return true;
    return is_release_of(told, row->model) &&
           prices_origin_of(prices, row) == PRICES_ORIGIN_OPERATOR;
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
        route->price_model[0] != '\0')
        return NULL;
    const struct edge_price *other = told_row(prices, route->provider, told);
    const struct edge_price *row = other != NULL ? edge_charged_row(prices, route, model) : NULL;
    if (row == NULL)
        return other;
    /* Rows of one model often differ in what they leave out, so only input and output decide. */
    if (!prices_row_costs_more(other, row) || is_operators(prices, row, told))
        return NULL;
    return other;
}
