/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/shared/merge.h"

#include "proto/base/format.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* One of the two inputs, while it is copied. */
struct part {
    const struct edge_merged *merged;
    const struct edge_targets *own;
    const struct part *other;
    bool is_file;
    struct edge_targets *all;
    char *error;
};

__attribute__((format(printf, 2, 3))) static int refuse(const struct part *p, const char *format,
                                                        ...)
{
    BASE_FORMAT(p->error, BASE_CONF_ERROR, format);
    return -EINVAL;
}

static int too_many(const struct part *p, int most, const char *what)
{
    return refuse(p, "with those of the edge's file, there are more than %d %s", most, what);
}

/* Returns false if the file replaces the provider or model. */
static bool counts(const struct part *p, bool is_in_both, enum edge_origin *origin)
{
    if (!p->is_file) {
        *origin = EDGE_FROM_DOCUMENT;
        return !is_in_both;
    }
    *origin = is_in_both ? EDGE_REPLACES_SHARED : EDGE_FROM_FILE;
    return true;
}

bool edge_merged_ignores(const struct edge_merged *m, const char *kind, const char *name)
{
    char title[BASE_CONF_LINE_MAX];
    (void)snprintf(title, sizeof title, "%s %s", kind, name);
    return sections_find(&m->ignored, &schema_ignore, title) != NULL;
}

bool edge_merged_ignores_target(const struct edge_merged *m, const char *model,
                                const char *provider)
{
    char name[2 * (PROTO_NAME_MAX + 1)];
    if (edge_merged_ignores(m, "provider", provider) &&
        edge_targets_provider(&m->document, proto_str_of(provider)) == NULL)
        return true;
    (void)snprintf(name, sizeof name, "%s %s", model, provider);
    return edge_merged_ignores(m, "target", name);
}

static bool is_ignored(const struct part *p, const char *kind, const char *name)
{
    return p->is_file && edge_merged_ignores(p->merged, kind, name);
}

static bool is_ignored_target(const struct part *p, const struct edge_route *route)
{
    return p->is_file && edge_merged_ignores_target(p->merged, route->model, route->provider->name);
}

static bool has_provider(const struct part *p, const char *name)
{
    const struct edge_provider *provider = edge_targets_provider(p->own, proto_str_of(name));
    return provider != NULL && provider->if_missing == NULL && !is_ignored(p, "provider", name);
}

static bool has_model(const struct part *p, const char *name)
{
    const struct edge_route *route = p->own->n_routes > 0 ? edge_targets_route(p->own, name) : NULL;
    for (; route != NULL && strcmp(route->model, name) == 0; route = route->next)
        if (!is_ignored_target(p, route))
            return true;
    return edge_targets_alias(p->own, name) != NULL && !is_ignored(p, "alias", name);
}

static int copy_providers(const struct part *p)
{
    for (unsigned i = 0; i < p->own->n_providers; i++) {
        const struct edge_provider *from = &p->own->providers[i];
        enum edge_origin origin;
        if (from->if_missing != NULL || is_ignored(p, "provider", from->name) ||
            !counts(p, has_provider(p->other, from->name), &origin))
            continue;
        if (p->all->n_providers == EDGE_PROVIDERS_MAX)
            return too_many(p, EDGE_PROVIDERS_MAX, "providers");
        struct edge_provider *copy = &p->all->providers[p->all->n_providers++];
        *copy = *from;
        copy->origin = origin;
        memset((void *)copy->former, 0, sizeof copy->former);
        if (!edge_provider_inherit(copy, from)) {
            (void)refuse(p, "out of memory");
            return -ENOMEM;
        }
    }
    return 0;
}

static int copy_routes(const struct part *p)
{
    for (unsigned i = 0; i < p->own->n_routes; i++) {
        const struct edge_route *from = &p->own->routes[i];
        enum edge_origin origin;
        if (is_ignored_target(p, from) || !counts(p, has_model(p->other, from->model), &origin))
            continue;
        const struct edge_provider *provider =
            edge_targets_provider(p->all, proto_str_of(from->provider->name));
        if (provider == NULL)
            return refuse(p, "%s", from->provider->if_missing);
        if (p->all->n_routes == EDGE_ROUTES_MAX)
            return too_many(p, EDGE_ROUTES_MAX, "routes");
        struct edge_route *copy = &p->all->routes[p->all->n_routes++];
        *copy = *from;
        copy->origin = origin;
        copy->next = copy->next_prefix = NULL;
        edge_route_set_provider(copy, provider);
    }
    return 0;
}

static int copy_aliases(const struct part *p)
{
    for (unsigned i = 0; i < p->own->n_aliases; i++) {
        const struct edge_alias *from = &p->own->aliases[i];
        enum edge_origin origin;
        if (is_ignored(p, "alias", from->name) ||
            !counts(p, has_model(p->other, from->name), &origin))
            continue;
        for (unsigned k = 0; k < from->n_models; k++)
            if (edge_targets_route(p->all, from->models[k]) == NULL)
                return refuse(p, "[alias %s] models: no [route %s]", from->name, from->models[k]);
        if (p->all->n_aliases == EDGE_ALIASES_MAX)
            return too_many(p, EDGE_ALIASES_MAX, "aliases");
        struct edge_alias *copy = &p->all->aliases[p->all->n_aliases++];
        *copy = *from;
        copy->origin = origin;
    }
    return 0;
}

static int of_both(int (*copy)(const struct part *p), const struct part parts[2])
{
    const int rc = copy(&parts[0]);
    return rc == 0 ? copy(&parts[1]) : rc;
}

int edge_merged_join(struct edge_merged *m, const struct edge_targets *file,
                     char error[BASE_CONF_ERROR])
{
    const struct part parts[2] = {
        {m, file, .other = &parts[1], .is_file = true, .all = &m->all, .error = error},
        {m, &m->document, .other = &parts[0], .all = &m->all, .error = error}};
    int rc = of_both(copy_providers, parts);
    if (rc == 0)
        rc = of_both(copy_routes, parts);
    if (rc < 0)
        return rc;
    edge_targets_link(&m->all);
    rc = of_both(copy_aliases, parts);
    m->all.pending = rc < 0;
    return rc;
}

struct edge_merged *edge_merged_new(void)
{
    struct edge_merged *m = calloc(1, sizeof *m);
    if (m == NULL)
        return NULL;
    m->all.pending = true;
    m->all.routes = calloc(EDGE_ROUTES_MAX, sizeof *m->all.routes);
    if (m->all.routes != NULL)
        return m;
    free(m);
    return NULL;
}

void edge_merged_free(struct edge_merged *m)
{
    if (m == NULL)
        return;
    for (unsigned i = 0; i < m->all.n_providers; i++)
        for (unsigned k = 0; k < EDGE_FORMER_KEYS; k++)
            base_typed_free(m->all.providers[i].former[k]);
    free(m->all.routes);
    edge_targets_close(&m->document);
    sections_close(&m->ignored);
    free(m);
}
