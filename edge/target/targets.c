/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/targets.h"

#include "proto/base/typed.h"
#include "proto/provider/schema.h"
#include "proto/rules/price.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static int read_providers(struct base_conf *conf, struct edge_targets *t, char *error)
{
    const char *section;
    int rc = 0;
    for (unsigned i = 0; rc == 0 && (section = base_conf_section(conf, i)) != NULL; i++) {
        const char *name = base_conf_name(section, "provider");
        if (name == NULL)
            continue;
        if (t->n_providers == EDGE_PROVIDERS_MAX)
            return base_conf_fail(conf, section, "", error, "more than %d providers",
                                  EDGE_PROVIDERS_MAX);
        struct edge_provider *provider = &t->providers[t->n_providers++];
        rc = edge_provider_read(provider, conf, section, name, error);
    }
    return rc;
}

/* For a text that is compared with the whole name of a model. */
static void warn_of_name(struct base_conf *conf, const char *section, const char *key,
                         const char *name, size_t n)
{
    bool odd = false;
    for (size_t i = 0; i < n; i++)
        odd |= strchr(",;|?^\\", name[i]) != NULL ||
               (*key == '\0' &&
                (base_typed_blank(name + i, n - i) || base_typed_quote(name + i, n - i)));
    if (memchr(name, '*', n) != NULL)
        base_conf_warn(conf, section, key,
                       "this '*' matches only itself: it is a wildcard only at the end of the "
                       "model of a [route] or [target], as in [route gpt-*]");
    else if (odd)
        base_conf_warn(conf, section, key,
                       "'%.*s' counts as one name, letter for letter: it is no list and no "
                       "pattern, and quotes are part of it",
                       (int)n, name);
}

static void keep_name(struct base_conf *conf, const char *section, const char *key,
                      const char *name, char out[PROTO_NAME_MAX + 1])
{
    if (name == NULL)
        return;
    (void)snprintf(out, PROTO_NAME_MAX + 1, "%s", name);
    warn_of_name(conf, section, key, out, strlen(out));
}

static bool has_providers_key(struct base_conf *conf)
{
    const char *path = base_conf_get(conf, "edge", "providers_key");
    return path != NULL && *path != '\0';
}

/* Adds a provider that has only its name. Returns NULL if that is not possible. */
static const struct edge_provider *expect_shared(struct edge_targets *t, const char *name,
                                                 const char *if_missing)
{
    if (t->n_providers == EDGE_PROVIDERS_MAX || strlen(name) > PROTO_NAME_MAX)
        return NULL;
    struct edge_provider *provider = &t->providers[t->n_providers++];
    memcpy(provider->name, name, strlen(name) + 1);
    provider->if_missing = strdup(if_missing);
    t->needs_shared = true;
    return provider->if_missing != NULL ? provider : NULL;
}

static int find_provider(struct base_conf *conf, const char *section, const char *name,
                         struct edge_targets *t, struct edge_route *route, char *error)
{
    const char *key = schema_of(section) == &schema_route ? "provider" : "";
    route->provider = edge_targets_provider(t, proto_str_of(name));
    if (route->provider == NULL) {
        const int rc = base_conf_fail(conf, section, key, error, "no [provider %s]", name);
        if (has_providers_key(conf))
            route->provider = expect_shared(t, name, error);
        if (route->provider == NULL)
            return rc;
    }
    for (const struct edge_route *other = t->routes; other < route; other++)
        if (other->provider == route->provider && strcmp(other->model, route->model) == 0)
            return base_conf_fail(conf, section, key, error, "%s has a target at %s already",
                                  route->model, name);
    return 0;
}

void edge_route_set_provider(struct edge_route *route, const struct edge_provider *provider)
{
    route->provider = provider;
    route->has_factor = route->sets_factor || provider->has_factor;
    if (!route->sets_factor)
        route->factor_ppm = provider->factor_ppm;
    if (!route->sets_bound_member)
        route->bound_member = provider->bound_member;
}

static void set_numbers(struct edge_route *route, const struct schema_route_values *v)
{
    const struct edge_provider *provider = route->provider;
    route->priority = v->priority.number;
    route->weight = v->weight.number;
    route->max_output = v->max_output.number;
    route->input_overhead_tokens = v->input_overhead_tokens.number;
    route->image_tokens = v->image_tokens.number;
    route->reasoning_allowance = v->reasoning_allowance.number;
    route->unpriced_hold_nanos = v->unpriced_hold.number;
    route->bound_member = edge_provider_output_field(v->max_output_field, provider->bound_member);
    route->sets_bound_member = v->max_output_field.text != NULL;
    route->sets_factor = v->price_factor.text != NULL;
    if (route->sets_factor)
        route->factor_ppm = edge_provider_factor(v->price_factor);
    edge_route_set_provider(route, provider);
}

bool edge_route_has_own_price(const struct edge_route *route)
{
    const bool is_discounted = route->factor_ppm != 0 && route->factor_ppm < PROTO_FACTOR_ONE;
    return route->price_model[0] != '\0' || is_discounted;
}

bool edge_list_has(const char *list, const char *name)
{
    for (size_t n; *list != '\0'; list += n + strspn(list + n, " ,"))
        if ((n = strcspn(list, " ,")) > 0 && strncmp(list, name, n) == 0 && name[n] == '\0')
            return true;
    return false;
}

static int read_parameters(struct base_conf *conf, const char *section,
                           const struct schema_route_values *v, struct edge_route *route,
                           char *error)
{
    /* The edge acts on these fields before it chooses a target, or the client relies on them. */
    static const char *const fixed[] = {
        "model", "messages", "input",     "prompt",    "stream", "stream_options",    "tools",
        "user",  "metadata", "functions", "fallbacks", "store",  "safety_identifier", "system",
        "instructions", "previous_response_id"};
    const char *text = v->parameters.text;
    route->parameters = text != NULL ? yyjson_read(text, strlen(text), 0) : NULL;
    yyjson_val *root = yyjson_doc_get_root(route->parameters);
    yyjson_val *bound = yyjson_obj_get(root, "max_completion_tokens");
    if (text != NULL && !yyjson_is_obj(root))
        return base_conf_fail(conf, section, "parameters", error,
                              "expected a JSON object on one line, with \\u003b for a ';'");
    if (bound != NULL || (bound = yyjson_obj_get(root, "max_tokens")) != NULL)
        route->max_output = yyjson_get_sint(bound);
    if (bound != NULL && (route->max_output < 1 || route->max_output > SCHEMA_TOKENS_MAX))
        return base_conf_fail(conf, section, "parameters", error,
                              "the output bound must be a whole number from 1 to %d",
                              SCHEMA_TOKENS_MAX);
    if (v->drop_parameters.text != NULL)
        (void)snprintf(route->drop_parameters, sizeof route->drop_parameters, "%s",
                       v->drop_parameters.text);
    int rc = 0;
    for (size_t i = 0; rc == 0 && i < sizeof fixed / sizeof *fixed; i++)
        if (yyjson_obj_get(root, fixed[i]) != NULL || edge_list_has(route->drop_parameters, fixed[i]))
            rc = base_conf_fail(conf, section, "", error, "cannot set or drop '%s'", fixed[i]);
    return rc;
}

static int read_route(struct base_conf *conf, const char *section, struct proto_str model,
                      const char *provider, struct edge_targets *t, char *error)
{
    if (t->n_routes == EDGE_ROUTES_MAX)
        return base_conf_fail(conf, section, "", error, "more than %d routes", EDGE_ROUTES_MAX);
    struct edge_route *route = &t->routes[t->n_routes++];
    if (model.n == 0 || model.n > PROTO_NAME_MAX)
        return base_conf_fail(conf, section, "", error, "expected a model of 1 to %d bytes",
                              PROTO_NAME_MAX);
    memcpy(route->model, model.p, model.n);
    route->wild = strchr(route->model, '*') == route->model + model.n - 1;
    warn_of_name(conf, section, "", model.p, model.n - route->wild);
    struct schema_route_values v = {.provider.text = provider};
    int rc = schema_read(schema_of(section), conf, section, &v, error);
    if (rc == 0)
        rc = find_provider(conf, section, v.provider.text, t, route, error);
    if (rc < 0)
        return rc;
    keep_name(conf, section, "upstream_model", v.upstream_model.text, route->upstream_model);
    keep_name(conf, section, "price_model", v.price_model.text, route->price_model);
    set_numbers(route, &v);
    return read_parameters(conf, section, &v, route, error);
}

/* names: "MODEL PROVIDER". */
static int read_target(struct base_conf *conf, const char *section, const char *names,
                       struct edge_targets *t, char *error)
{
    struct proto_str model = {names, (uint32_t)strcspn(names, " ")};
    const char *provider = names + model.n + strspn(names + model.n, " ");
    if (*provider == '\0')
        return base_conf_fail(conf, section, "", error, "expected [target MODEL PROVIDER]");
    if (edge_targets_provider(t, proto_str_of(provider)) == NULL) { /* the model has a space */
        provider = strrchr(names, ' ') + 1;
        model = proto_name_trim((struct proto_str){names, (uint32_t)(provider - names)});
    }
    return read_route(conf, section, model, provider, t, error);
}

static int compare_routes(const void *a, const void *b)
{
    const struct edge_route *x = a, *y = b;
    int order = strcmp(x->model, y->model);
    if (order == 0)
        order = (int)(x->priority - y->priority);
    return order != 0 ? order : (int)(x->provider - y->provider);
}

void edge_targets_link(struct edge_targets *t)
{
    qsort(t->routes, t->n_routes, sizeof *t->routes, compare_routes);
    for (unsigned i = 0; i < t->n_routes; i++) {
        struct edge_route *route = &t->routes[i];
        if (route->wild && route->model[1] != '\0' && (i == 0 || route[-1].next != route)) {
            route->next_prefix = t->prefixes;
            t->prefixes = route;
        }
        if (i + 1 < t->n_routes && strcmp(route->model, route[1].model) == 0) {
            route->next = route + 1;
            t->weighs |= route->priority == route->next->priority;
        }
    }
    t->any_route = edge_targets_route(t, "*");
}

static int read_routes(struct base_conf *conf, struct edge_targets *t, char *error)
{
    const char *section;
    int rc = 0;
    for (unsigned i = 0; rc == 0 && (section = base_conf_section(conf, i)) != NULL; i++) {
        const char *model = base_conf_name(section, "route");
        const char *target = base_conf_name(section, "target");
        if (model != NULL)
            rc = read_route(conf, section, proto_str_of(model), NULL, t, error);
        else if (target != NULL)
            rc = read_target(conf, section, target, t, error);
    }
    if (rc == 0 && t->n_providers == 0 && base_conf_get(conf, "people", "token_file") != NULL)
        return 0; /* this edge only signs people in */
    /* The shared document may be empty, and an edge that loads it needs no routes of its own. */
    const bool shares = base_conf_allows_secrets(conf) ||
                        has_providers_key(conf);
    if (rc == 0 && t->n_routes == 0 && !shares) {
        snprintf(error, BASE_CONF_ERROR, "%s: no [route MODEL] section", base_conf_path(conf));
        rc = -EINVAL;
    }
    if (rc == 0)
        edge_targets_link(t);
    return rc;
}

static const struct edge_route *by_prefix(const struct edge_targets *t, const char *model)
{
    const struct edge_route *best = t->any_route;
    size_t longest = 0;
    for (const struct edge_route *r = t->prefixes; r != NULL; r = r->next_prefix) {
        const size_t n = strlen(r->model) - 1;
        if (n > longest && strncmp(r->model, model, n) == 0) {
            best = r;
            longest = n;
        }
    }
    return best;
}

static bool has_target_at(const struct edge_route *route, const struct edge_provider *provider)
{
    while (route != NULL && route->provider != provider)
        route = route->next;
    return route != NULL;
}

/* Returns the route that would serve this one's models without it, or NULL. */
static const struct edge_route *wider_route(const struct edge_targets *t,
                                            const struct edge_route *route)
{
    char name[sizeof route->model];
    if (route == t->any_route)
        return NULL;
    memcpy(name, route->model, sizeof name);
    if (route->wild)
        name[strlen(name) - 2] = '\0'; /* A prefix must not find itself. */
    return by_prefix(t, name);
}

/* The targets of a name replace those of its prefix and of `*`. So a fallback that stands alone
 * gets all calls, although its author meant it to follow those targets. */
static void warn_of_fallbacks(struct base_conf *conf, const struct edge_targets *t)
{
    char section[BASE_CONF_LINE_MAX];
    const bool shares = base_conf_get(conf, "edge", "providers_key") != NULL;
    for (unsigned i = 0; i < t->n_routes; i++) {
        const struct edge_route *first = &t->routes[i];
        if (first->priority == 1 || (i > 0 && first[-1].next == first))
            continue;
        (void)snprintf(section, sizeof section, "target %s %s", first->model,
                       first->provider->name);
        if (base_conf_get(conf, section, "priority") == NULL)
            continue; /* It is a [route]. */
        const struct edge_route *wider = wider_route(t, first);
        if (wider == NULL && shares && first->next == NULL)
            base_conf_warn(conf, section, "priority",
                           "this fallback is tried first, because no shared route applies to a "
                           "name with a target in this file. Add [route %s] here",
                           first->model);
        else if (wider != NULL && !has_target_at(first, wider->provider))
            base_conf_warn(conf, section, "priority",
                           "this fallback is tried first, because [route %s] does not apply to a "
                           "name with its own target. Add [route %s] with provider = %s",
                           wider->model, first->model, wider->provider->name);
    }
}

/* ---- aliases ---- */

static int read_models(struct base_conf *conf, const char *section, struct edge_targets *t,
                       const char *list, struct edge_alias *alias, char *error)
{
    do {
        const size_t n = strcspn(list, " ,");
        if (n == 0 || n > PROTO_NAME_MAX || alias->n_models == EDGE_ALIAS_MODELS)
            return base_conf_fail(conf, section, "models", error,
                                  "expected 1 to %d names of models", EDGE_ALIAS_MODELS);
        const char *model = memcpy(alias->models[alias->n_models++], list, n);
        warn_of_name(conf, section, "models", model, n);
        const bool has_route = edge_targets_route(t, model) != NULL;
        if (!has_route && has_providers_key(conf))
            t->needs_shared = true;
        else if (!has_route)
            return base_conf_fail(conf, section, "models", error, "no [route %s]", model);
        list += n + strspn(list + n, " ,");
    } while (*list != '\0');
    return 0;
}

static int read_alias(struct base_conf *conf, const char *section, const char *name,
                      struct edge_targets *t, char *error)
{
    if (t->n_aliases == EDGE_ALIASES_MAX)
        return base_conf_fail(conf, section, "", error, "more than %d aliases", EDGE_ALIASES_MAX);
    struct edge_alias *alias = &t->aliases[t->n_aliases++];
    if (*name == '\0' || snprintf(alias->name, sizeof alias->name, "%s", name) > PROTO_NAME_MAX)
        return base_conf_fail(conf, section, "", error, "expected a name of 1 to %d bytes",
                              PROTO_NAME_MAX);
    const struct edge_route *route = edge_targets_route(t, name);
    warn_of_name(conf, section, "", name, strlen(name));
    if (route != NULL && !route->wild)
        return base_conf_fail(conf, section, "", error, "there is a [route %s], too", name);
    struct schema_alias_values v;
    const int rc = schema_read(&schema_alias, conf, section, &v, error);
    if (rc < 0)
        return rc;
    alias->by_cost = v.by.number == SCHEMA_BY_COST;
    return read_models(conf, section, t, v.models.text, alias, error);
}

static int read_aliases(struct base_conf *conf, struct edge_targets *t, char *error)
{
    const char *section;
    int rc = 0;
    for (unsigned i = 0; rc == 0 && (section = base_conf_section(conf, i)) != NULL; i++) {
        const char *name = base_conf_name(section, "alias");
        if (name != NULL)
            rc = read_alias(conf, section, name, t, error);
    }
    return rc;
}

/* ---- all of them ---- */

int edge_targets_read(struct edge_targets *t, struct base_conf *conf, char error[BASE_CONF_ERROR])
{
    t->routes = calloc(EDGE_ROUTES_MAX, sizeof *t->routes);
    if (t->routes == NULL) {
        snprintf(error, BASE_CONF_ERROR, "%s: out of memory", base_conf_path(conf));
        return -ENOMEM;
    }
    schema_mark_verbatim(conf);
    int rc = read_providers(conf, t, error);
    if (rc == 0)
        rc = read_routes(conf, t, error);
    if (rc == 0)
        warn_of_fallbacks(conf, t);
    return rc == 0 ? read_aliases(conf, t, error) : rc;
}

void edge_targets_close(struct edge_targets *t)
{
    for (unsigned i = 0; i < t->n_providers; i++)
        edge_provider_close(&t->providers[i]);
    for (unsigned i = 0; i < t->n_routes; i++)
        yyjson_doc_free(t->routes[i].parameters);
    free(t->routes);
}

static int by_model(const void *model, const void *route)
{
    return strcmp(model, ((const struct edge_route *)route)->model);
}

const struct edge_route *edge_targets_route(const struct edge_targets *t, const char *model)
{
    const struct edge_route *route =
        bsearch(model, t->routes, t->n_routes, sizeof *t->routes, by_model);
    if (route == NULL)
        return by_prefix(t, model);
    while (route > t->routes && route[-1].next == route)
        route--;
    return route;
}

const struct edge_alias *edge_targets_alias(const struct edge_targets *t, const char *name)
{
    for (unsigned i = 0; i < t->n_aliases; i++)
        if (strcmp(t->aliases[i].name, name) == 0)
            return &t->aliases[i];
    return NULL;
}

const struct edge_provider *edge_targets_provider(const struct edge_targets *t,
                                                  struct proto_str name)
{
    for (unsigned i = t->n_providers; i-- > 0;)
        if (proto_str_eq(name, proto_str_of(t->providers[i].name)))
            return &t->providers[i];
    return NULL;
}

/* One step of SplitMix64. */
static uint64_t mix(uint64_t z)
{
    z += UINT64_C(0x9e3779b97f4a7c15);
    z = (z ^ z >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
    z = (z ^ z >> 27) * UINT64_C(0x94d049bb133111eb);
    return z ^ z >> 31;
}

/* The best of `weight` draws. */
uint64_t edge_route_lot(const struct edge_route *route, uint64_t conversation)
{
    uint64_t draw = conversation, best = 0;
    for (const char *p = route->provider->name; *p != '\0'; p++)
        draw = mix(draw ^ (uint8_t)*p);
    for (int64_t i = 0; i < route->weight; i++) {
        draw = mix(draw);
        best = draw > best ? draw : best;
    }
    return best;
}
