/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/mirror/factor.h"

#include "edge/mirror/prices_int.h"
#include "proto/base/str.h"

#include <fnmatch.h>
#include <string.h>

enum {
    REGION_PPM = 1100000,
    GOVCLOUD_PPM = 1200000,
    GOVCLOUD_OVER_REGION_PPM = 1090910, /* The quotient of those two, rounded up. */
};

static bool matches(const char *pattern, const char *name)
{
    return fnmatch(pattern, name, FNM_EXTMATCH) == 0;
}

/* ---- the endpoint ---- */

static bool is_region_of_openai(const struct edge_provider *provider)
{
    return fnmatch("*.api.openai.com", provider->url.host, FNM_CASEFOLD) == 0;
}

static bool is_govcloud(const struct edge_provider *provider, const char *model)
{
    if (provider->kind->layout != EDGE_LAYOUT_BEDROCK)
        return false;
    const char *region = provider->credential != NULL ? provider->credential->source.region : NULL;
    if (region != NULL && base_starts_with(region, "us-gov"))
        return true;
    return strstr(provider->server.base_url, "us-gov") != NULL || strstr(model, "us-gov") != NULL;
}

/* Returns whether the model costs 10 % more here than at the global endpoint. That applies from Claude
 * 4.5, Gemini 3 and GPT-5.4 on, and at Bedrock to all of GPT except its open weights. */
static bool costs_more(const struct edge_provider *provider, const char *model)
{
    const char *url = provider->server.base_url;
    if (is_region_of_openai(provider))
        return matches("gpt-@(5.[4-9]|[6-9])*", model);
    if (strstr(url, "/locations/global") != NULL || strstr(model, "global.") != NULL)
        return false;
    if (strstr(model, "claude") != NULL)
        return !matches("*claude-@([23v]*|instant*|*-4|*-4@*|*-4-2025*|*-4-[01]?([-@]*))", model);
    if (provider->kind->layout == EDGE_LAYOUT_VERTEX)
        return matches("?(*/)gemini-@([3-9]*|*-latest)", model);
    return matches("?(*.)openai.gpt!(-oss*)", model);
}

/* ---- the row ---- */

/* A row PROVIDER/NAME has what that provider bills, unless a public catalogue has it for all regions. */
static bool is_providers_row(const struct edge_prices *prices, const char *row)
{
    if (strchr(row, '/') == NULL)
        return false;
    const struct edge_price *found = edge_prices_find(prices, row);
    return (found != NULL && prices_may_be_own(prices, found)) ||
           !matches("@(anthropic|bedrock|bedrock_mantle|gemini|google|openai|vertex_ai)/*", row);
}

/* Catalogues list Bedrock's regional profiles, and its endpoints below a prefix, at a region's price. */
static bool is_regions_row(const char *row)
{
    if (strstr(row, "global.") != NULL)
        return false;
    return matches("@(*.@(anthropic|openai).*|bedrock?(_mantle)/*|*[@+]us)", row);
}

/* ---- the factor ---- */

/* The ARN of an application's profile names no model, so only its row tells which one it is. */
static const char *model_sent(const struct edge_route *route, const char *model, const char *row)
{
    const char *sent = edge_route_model(route, model);
    if (base_starts_with(sent, "arn:") && !matches("*[./]@(anthropic|openai).*", sent))
        return row;
    return sent;
}

uint32_t edge_route_factor(const struct edge_prices *prices, const struct edge_route *route,
                           const char *model, const char *row)
{
    const struct edge_provider *provider = route->provider;
    const bool has_regions = provider->kind->regions_cost_more || is_region_of_openai(provider);
    if (route->has_factor || !has_regions)
        return route->factor_ppm;
    if (strstr(row, "us-gov") != NULL || is_providers_row(prices, row))
        return 0;
    const bool is_regional = costs_more(provider, model_sent(route, model, row));
    const bool is_included = is_regional && is_regions_row(row);
    if (is_govcloud(provider, edge_route_model(route, model)))
        return is_included ? GOVCLOUD_OVER_REGION_PPM : GOVCLOUD_PPM;
    return is_regional && !is_included ? REGION_PPM : 0;
}

const struct edge_price *edge_route_scaled(const struct edge_prices *prices,
                                           const struct edge_route *route, const char *model,
                                           const struct edge_price *row)
{
    if (row == NULL)
        return NULL;
    return edge_prices_scaled(prices, row, edge_route_factor(prices, route, model, row->model));
}
