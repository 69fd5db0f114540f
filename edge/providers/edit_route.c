/* SPDX-License-Identifier: Apache-2.0
 * The changes of a model's targets. Each target that is added here gets a priority of its own.
 * Targets with equal priorities would share the calls, and a fallback must get none while the target
 * before it is well.
 */
#include "edge/providers/job.h"

#include "proto/base/str.h"
#include "proto/text/printed.h"

/* A target is written as [route MODEL] with the key `provider`, or as [target MODEL PROVIDER]. */
static bool is_target(const struct section *s, const char *model, const char *provider)
{
    if (s->schema == &schema_route) {
        const char *own = section_get(s, "provider");
        return strcmp(s->name, model) == 0 && own != NULL && strcmp(own, provider) == 0;
    }
    if (s->schema != &schema_target || !base_starts_with(s->name, model))
        return false;
    const char *rest = s->name + strlen(model);
    return *rest == ' ' && strcmp(rest + strspn(rest, " "), provider) == 0;
}

static struct section *find_target(const struct sections *all, const char *model,
                                   const char *provider)
{
    struct section *s = all->first;
    while (s != NULL && !is_target(s, model, provider))
        s = s->next;
    return s;
}

static struct section *section_of(const struct sections *all, const struct edge_route *route)
{
    return find_target(all, route->model, route->provider->name);
}

static struct section *add_target(struct provider_job *j, const char *model, const char *provider)
{
    char name[2 * (PROTO_NAME_MAX + 1)];
    if (model[0] == '\0' || strlen(model) > PROTO_NAME_MAX) {
        (void)snprintf(j->edited.error, sizeof j->edited.error, "expected a model of 1 to %d bytes",
                       PROTO_NAME_MAX);
        return NULL;
    }
    (void)snprintf(name, sizeof name, "%s %s", model, provider);
    return sections_add(&j->edited, &schema_target, name);
}

static void set_priority(struct section *s, int64_t priority)
{
    if (priority == 1)
        section_set(s, "priority", NULL);
    else
        section_setf(s, "priority", "%lld", (long long)priority);
}

/* Returns the first shared target of exactly this name, or NULL. */
static const struct edge_route *first_target(const struct provider_job *j, const char *model)
{
    const struct edge_route *route = edge_targets_route(&j->before->document, model);
    return route != NULL && strcmp(route->model, model) == 0 ? route : NULL;
}

void provider_targets_append(struct provider_job *j, const char *model, const char *provider)
{
    int64_t priority = 1;
    if (find_target(&j->edited, model, provider) != NULL)
        return;
    for (const struct edge_route *r = first_target(j, model); r != NULL; r = r->next)
        priority = r->priority + 1;
    set_priority(add_target(j, model, provider), priority);
    const struct edge_route *wider = edge_targets_route(&j->before->document, model);
    if (priority == 1 && wider != NULL && wider != j->before->document.any_route &&
        strcmp(wider->provider->name, provider) != 0)
        provider_job_warn(j,
                          "%s leaves the route %s, and goes only to %s. For a fallback, route it "
                          "to %s,%s",
                          model, wider->model, provider, wider->provider->name, provider);
}

/* ---- removing ---- */

/* Without its route, an alias's model would fail, or silently go to the provider of `*`. */
static bool may_drop_route(struct provider_job *j, const struct edge_route *first)
{
    const struct edge_targets *t = &j->before->document;
    for (const struct edge_alias *alias = t->aliases; alias < t->aliases + t->n_aliases; alias++)
        for (unsigned i = 0; i < alias->n_models; i++)
            if (edge_targets_route(t, alias->models[i]) == first)
                return provider_job_fail(j, 409, "provider_in_use",
                                         "[alias %s] needs the model %s at %s: change the alias "
                                         "first",
                                         alias->name, alias->models[i], first->provider->name);
    return true;
}

static bool drop_target(struct provider_job *j, const struct edge_route *route)
{
    section_remove(section_of(&j->edited, route));
    if (route != first_target(j, route->model))
        return true;
    for (const struct edge_route *r = route->next; r != NULL; r = r->next)
        set_priority(section_of(&j->edited, r), r->priority - route->next->priority + 1);
    return route->next != NULL || may_drop_route(j, route);
}

static bool is_listed(yyjson_mut_val *models, const char *model)
{
    yyjson_mut_arr_iter list = yyjson_mut_arr_iter_with(models);
    for (const char *listed; (listed = provider_next_text(&list)) != NULL;)
        if (strcmp(listed, model) == 0)
            return true;
    return false;
}

bool provider_targets_drop(struct provider_job *j, const char *provider, yyjson_mut_val *kept)
{
    const struct edge_targets *t = &j->before->document;
    for (const struct edge_route *r = t->routes; r < t->routes + t->n_routes; r++)
        if (strcmp(r->provider->name, provider) == 0 && !is_listed(kept, r->model) &&
            !drop_target(j, r))
            return false;
    return true;
}

void provider_model_drop(struct provider_job *j, const char *model)
{
    section_remove(sections_find(&j->edited, &schema_alias, model));
    for (const struct edge_route *r = first_target(j, model); r != NULL; r = r->next)
        section_remove(section_of(&j->edited, r));
}

void provider_model_take(struct provider_job *j, const char *model, const char *provider)
{
    provider_model_drop(j, model);
    (void)add_target(j, model, provider);
}

/* ---- route ---- */

/* A provider that served the model keeps its settings, also those of a pattern. Otherwise adding a
 * fallback could change the model's price. */
static void keep_settings(const struct provider_job *j, struct section *s, const char *model,
                          const char *provider)
{
    const struct edge_route *r = edge_targets_route(&j->before->document, model);
    while (r != NULL && strcmp(r->provider->name, provider) != 0)
        r = r->next;
    const struct section *before = r != NULL ? section_of(&j->stored, r) : NULL;
    if (before == NULL)
        return;
    for (const struct section_line *line = before->lines; line != NULL; line = line->next)
        if (strcmp(line->key, "provider") != 0)
            section_set(s, line->key, line->value);
}

/* An entry is PROVIDER or PROVIDER=UPSTREAM_MODEL. */
static bool route_to(struct provider_job *j, const char *model, const char *entry, int64_t priority)
{
    char provider[PROTO_NAME_MAX + 2]; /* A name that is cut here is too long to exist. */
    const char *equals = strchrnul(entry, '=');
    (void)snprintf(provider, sizeof provider, "%.*s", (int)(equals - entry), entry);
    if (provider_change_find(j, provider) == NULL)
        return false;
    if (find_target(&j->edited, model, provider) != NULL)
        return admin_call_fail_field(j->call, "to", " names a provider twice");
    struct section *s = add_target(j, model, provider);
    keep_settings(j, s, model, provider);
    set_priority(s, priority);
    if (*equals == '=')
        section_set(s, "upstream_model", equals[1] != '\0' ? equals + 1 : NULL);
    return provider_change_settings(j, s);
}

/* Fails the job if the route or alias of `model` cannot be changed, or removed if `removes`. */
static bool may_route(struct provider_job *j, const char *model, bool removes)
{
    const struct edge_route *first = first_target(j, model);
    if (edge_targets_alias(&j->before->document, model) != NULL)
        return removes || admin_call_fail_field(j->call, "model", " is the name of an alias");
    if (removes && first == NULL)
        return provider_job_fail(j, 404, proto_code_name(PROTO_NOT_FOUND),
                                 "there is no shared route '%.*s'", PROTO_NAME_MAX, model);
    return !removes || may_drop_route(j, first);
}

void provider_route(struct provider_job *j)
{
    char names[PROTO_REASON_MAX];
    struct proto_text t = proto_text_over(names, sizeof names);
    const char *model = provider_text(j, "model");
    yyjson_mut_arr_iter list = yyjson_mut_arr_iter_with(provider_field(j, "to"));
    const bool removes = !yyjson_mut_arr_iter_has_next(&list);
    int64_t priority = 0;
    if (!provider_change_begin(j) || !may_route(j, model, removes))
        return;
    provider_model_drop(j, model);
    for (const char *entry; (entry = provider_next_text(&list)) != NULL;) {
        if (!route_to(j, model, entry, ++priority))
            return;
        proto_text_printf(&t, "%s%.*s", t.n > 0 ? ", " : "", (int)strcspn(entry, "="), entry);
    }
    provider_change_commit(j, "route %s to %s", model, removes ? "no provider" : names);
}
