/* SPDX-License-Identifier: Apache-2.0
 * Tells what a change does to the calls at this edge. Other edges may have other files.
 */
#include "edge/providers/job.h"

#include "edge/providers/secrets.h"
#include "proto/provider/preset.h"

static bool is_first(const struct edge_targets *t, const struct edge_route *route)
{
    return route == t->routes || route[-1].next != route;
}

/* ---- models that move ---- */

static bool have_same_providers(const struct edge_route *a, const struct edge_route *b)
{
    while (a != NULL && b != NULL && strcmp(a->provider->name, b->provider->name) == 0) {
        a = a->next;
        b = b->next;
    }
    return a == NULL && b == NULL;
}

static void put_providers(const struct provider_job *j, yyjson_mut_val *to, const char *name,
                          const struct edge_route *route)
{
    yyjson_mut_val *list = yyjson_mut_obj_add_arr(j->call->doc, to, name);
    for (; route != NULL; route = route->next)
        yyjson_mut_arr_append(list, provider_job_json(j, route->provider->name));
}

static void put_if_moved(const struct provider_job *j, yyjson_mut_val *list, const char *model)
{
    const struct edge_route *from = edge_targets_route(provider_job_targets(j), model);
    const struct edge_route *to = edge_targets_route(&j->after->all, model);
    if (have_same_providers(from, to))
        return;
    yyjson_mut_val *move = yyjson_mut_arr_add_obj(j->call->doc, list);
    provider_job_put(j, move, "model", model);
    put_providers(j, move, "from", from);
    put_providers(j, move, "to", to);
}

static void put_moved(const struct provider_job *j)
{
    const struct edge_targets *before = provider_job_targets(j), *after = &j->after->all;
    yyjson_mut_val *list = yyjson_mut_obj_add_arr(j->call->doc, j->call->out, "moved");
    for (const struct edge_route *r = after->routes; r < after->routes + after->n_routes; r++)
        if (is_first(after, r))
            put_if_moved(j, list, r->model);
    for (const struct edge_route *r = before->routes; r < before->routes + before->n_routes; r++) {
        const struct edge_route *now = edge_targets_route(after, r->model);
        const bool is_gone = now == NULL || strcmp(now->model, r->model) != 0;
        if (is_first(before, r) && is_gone)
            put_if_moved(j, list, r->model);
    }
}

/* ---- prices ---- */

const char *provider_price_row(const struct provider_job *j, const struct edge_route *route)
{
    const struct edge_price *price = edge_prices_row(j->ctx->prices, route, route->model);
    if (price != NULL)
        return price->model;
    return route->wild && route->price_model[0] == '\0' ? "*" : NULL;
}

static void put_unpriced(const struct provider_job *j)
{
    const struct edge_targets *t = &j->after->all;
    const char *last = "";
    yyjson_mut_val *list = yyjson_mut_obj_add_arr(j->call->doc, j->call->out, "unpriced");
    for (const struct edge_route *r = t->routes; r < t->routes + t->n_routes; r++) {
        if (r->origin != EDGE_FROM_DOCUMENT || strcmp(r->model, last) == 0 ||
            provider_price_row(j, r) != NULL)
            continue;
        yyjson_mut_arr_append(list, provider_job_json(j, r->model));
        last = r->model;
    }
}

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

/* The operator chooses the price of an own server, and a provider may bill far more. */
static void warn_of_own_price(struct provider_job *j, const struct edge_route *paid)
{
    const struct edge_route *own = edge_targets_route(&j->after->all, paid->model);
    const struct edge_price *price = edge_prices_row(j->ctx->prices, paid, paid->model);
    if (price == NULL || paid->price_model[0] != '\0' ||
        have_same_providers(own, edge_targets_route(provider_job_targets(j), paid->model)))
        return;
    while (own != NULL && !is_own_server(own->provider))
        own = own->next;
    if (own != NULL && edge_prices_row(j->ctx->prices, own, own->model) == price)
        provider_job_warn(j,
                          "%s has the same price at %s as at your own server %s. If the bill "
                          "differs, set a price for %s/%s",
                          paid->model, paid->provider->name, own->provider->name,
                          paid->provider->name, price->model);
}

/* ---- providers ---- */

static bool has_target(const struct edge_targets *t, const struct edge_provider *p)
{
    for (unsigned i = 0; i < t->n_routes; i++)
        if (t->routes[i].provider == p)
            return true;
    return false;
}

static void warn_of_new_provider(struct provider_job *j, const struct section *s)
{
    const struct edge_provider *p = edge_targets_provider(&j->after->all, proto_str_of(s->name));
    const struct provider_preset *preset = provider_preset_named(p->kind->name);
    if (!has_target(&j->after->all, p))
        provider_job_warn(j, "%s serves no model until a route names it", p->name);
    if (preset != NULL && !preset->keyless && !provider_secrets_differ(s, NULL))
        provider_job_warn(j, "%s has no key", p->name);
}

static void put_changed_keys(struct provider_job *j)
{
    yyjson_mut_val *list = yyjson_mut_obj_add_arr(j->call->doc, j->call->out, "keys_changed");
    for (const struct section *s = j->edited.first; s != NULL; s = s->next) {
        if (s->schema != &schema_provider)
            continue;
        const struct section *before = sections_find(&j->stored, &schema_provider, s->name);
        if (before == NULL)
            warn_of_new_provider(j, s);
        else if (provider_secrets_differ(s, before))
            yyjson_mut_arr_append(list, provider_job_json(j, s->name));
    }
}

static void warn_if_replaced(struct provider_job *j, enum edge_origin origin, const char *kind,
                             const char *name)
{
    if (origin == EDGE_REPLACES_SHARED)
        provider_job_warn(j, "this edge's file has its own [%s %s], which replaces the shared one",
                          kind, name);
}

void provider_effects_write(struct provider_job *j)
{
    const struct edge_targets *t = &j->after->all;
    put_moved(j);
    put_unpriced(j);
    put_changed_keys(j);
    for (unsigned i = 0; i < t->n_routes; i++)
        if (sends_a_bill(t->routes[i].provider))
            warn_of_own_price(j, &t->routes[i]);
    if (j->given.first != NULL)
        return; /* The adopted sections are about to leave the file. */
    for (unsigned i = 0; i < t->n_providers; i++)
        warn_if_replaced(j, t->providers[i].origin, "provider", t->providers[i].name);
    for (unsigned i = 0; i < t->n_routes; i++)
        if (is_first(t, &t->routes[i]))
            warn_if_replaced(j, t->routes[i].origin, "route", t->routes[i].model);
    for (unsigned i = 0; i < t->n_aliases; i++)
        warn_if_replaced(j, t->aliases[i].origin, "alias", t->aliases[i].name);
}
