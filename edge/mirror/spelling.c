/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/mirror/spelling.h"

#include "edge/target/path.h"
#include "proto/base/format.h"

#include <fnmatch.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

__attribute__((format(printf, 1, 2))) static void warn(const char *format, ...)
{
    char text[4 * BASE_CONF_ERROR];
    BASE_FORMAT(text, sizeof text, format);
    base_conf_tell(text);
}

/* A row's name without "PROVIDER/". provider NULL: the whole name. */
static const char *model_of(const char *row, const struct edge_provider *provider)
{
    const size_t n = provider != NULL ? strlen(provider->name) : 0;
    return n > 0 && strncasecmp(row, provider->name, n) == 0 && row[n] == '/' ? row + n + 1 : row;
}

/* The first n bytes of `name` as the catalogue spells them; with the NUL, they are a whole name.
 * NULL: a row spells them the same, or none has them. */
static const char *other_case(const struct edge_prices *prices,
                              const struct edge_provider *provider, const char *name, size_t n)
{
    const struct edge_price *row = NULL;
    const char *other = NULL;
    for (uint32_t i = 0; (row = edge_prices_at(prices, i)) != NULL; i++) {
        const char *model = row->model;
        if (strncasecmp(model, name, n) != 0)
            model = model_of(model, provider);
        if (strncmp(model, name, n) == 0)
            return NULL;
        if (other == NULL && strncasecmp(model, name, n) == 0)
            other = model;
    }
    return other;
}

static const char *other_name(const struct edge_prices *prices,
                              const struct edge_provider *provider, const char *name)
{
    if (name[0] == '\0' || edge_prices_find(prices, name) != NULL)
        return NULL;
    return other_case(prices, provider, name, strlen(name) + 1);
}

static void check_model(const struct edge_prices *prices, const struct edge_targets *targets,
                        const struct edge_route *route)
{
    char right[PROTO_NAME_MAX + 1];
    const size_t n = strlen(route->model) - route->wild;
    const char *other = route->wild ? other_case(prices, route->provider, route->model, n)
                                    : other_name(prices, route->provider, route->model);
    if (other == NULL)
        return;
    (void)snprintf(right, sizeof right, "%.*s%s", (int)n, other, route->wild ? "*" : "");
    const struct edge_route *taken = edge_targets_route(targets, right);
    if (taken == NULL || strcmp(taken->model, right) != 0) /* else both spellings are meant */
        warn("[route %s]: the price catalogue spells it %s. Letter case counts, so calls for %s do "
             "not take this route",
             route->model, right, right);
}

static void check_price(const struct edge_prices *prices, const struct edge_route *route)
{
    const char *name = route->price_model;
    if (name[0] != '\0' && edge_prices_find(prices, name) == NULL) {
        const char *other = other_name(prices, NULL, name);
        warn("[route %s] price_model: the price catalogue has no row %s%s%s", route->model, name,
             other != NULL ? ". Letter case counts, and it spells it " : "",
             other != NULL ? other : "");
    }
    const char *other =
        name[0] == '\0' ? other_name(prices, route->provider, route->upstream_model) : NULL;
    if (other != NULL)
        warn("[route %s] upstream_model: the price catalogue spells it %s. Letter case counts: "
             "correct it, or name the row in price_model",
             route->model, other);
}

static void check_provider(const struct edge_prices *prices, const struct edge_provider *provider)
{
    char start[PROTO_NAME_MAX + 2];
    const int n = snprintf(start, sizeof start, "%s/", provider->name);
    const char *other = other_case(prices, NULL, start, (size_t)n);
    if (other != NULL)
        warn("[provider %s]: the price catalogue spells it %.*s. Letter case counts, so its rows "
             "%.*sMODEL are not used",
             provider->name, n - 1, other, n, other);
}

static void check_alias(const struct edge_prices *prices, const struct edge_targets *targets,
                        const struct edge_alias *alias)
{
    for (unsigned i = 0; i < alias->n_models; i++) {
        const struct edge_route *route = edge_targets_route(targets, alias->models[i]);
        const char *other =
            route->wild ? other_name(prices, route->provider, alias->models[i]) : NULL;
        if (other != NULL)
            warn("[alias %s] models: the price catalogue spells %s as %s. Letter case counts",
                 alias->name, alias->models[i], other);
    }
}

static bool matches(const char *pattern, const char *name)
{
    return fnmatch(pattern, name, FNM_EXTMATCH) == 0;
}

bool edge_local_price_is_misplaced(const struct edge_route *route)
{
    const struct edge_provider *provider = route->provider;
    if (strcmp(route->price_model, "local") != 0)
        return false;
    if (matches("https://api.*", provider->server.base_url))
        return true;
    if (provider->kind->generic)
        return strcmp(provider->name, "local") != 0;
    /* A section may keep its `kind` when it gets another base_url. */
    static const char own_servers[] = "vllm llamacpp ollama other";
    return !edge_kind_matches(own_servers, provider->kind->name) ||
           !edge_kind_matches(own_servers, edge_kind_of_url(&provider->url)->name);
}

bool edge_spelling_matters(const struct edge_targets *targets)
{
    for (const struct edge_route *r = targets->routes; r < targets->routes + targets->n_routes; r++)
        if (strcmp(r->model, "*") != 0 || r->upstream_model[0] != '\0' ||
            r->price_model[0] != '\0' ||
            strpbrk(r->provider->name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != NULL)
            return true;
    return targets->n_aliases > 0;
}

void edge_spelling_warn(const struct edge_prices *prices, const struct edge_targets *targets)
{
    for (unsigned i = 0; i < targets->n_routes; i++) {
        const struct edge_route *route = &targets->routes[i];
        const char *model = edge_route_model(route, route->model);
        const char *refusal = strchr(model, '*') ? NULL : edge_path_refusal(route->provider, model);
        if (refusal != NULL)
            warn("[route %s] at [provider %s]: %s is not served: %s", route->model,
                 route->provider->name, model, refusal);
        if (edge_local_price_is_misplaced(route))
            warn("[route %s] at [provider %s]: " EDGE_LOCAL_PRICE_WARNING, route->model,
                 route->provider->name);
    }
    if (prices == NULL)
        return;
    for (unsigned i = 0; i < targets->n_providers; i++)
        check_provider(prices, &targets->providers[i]);
    for (const struct edge_route *r = targets->routes; r < targets->routes + targets->n_routes;
         r++) {
        if (r->next == NULL) /* once for each model */
            check_model(prices, targets, r);
        check_price(prices, r);
    }
    for (unsigned i = 0; i < targets->n_aliases; i++)
        check_alias(prices, targets, &targets->aliases[i]);
}
