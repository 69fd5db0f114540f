/* SPDX-License-Identifier: Apache-2.0
 * Makes routes of the deployments. Those of one model_name are its targets. A fallback adds the
 * targets of another group, with a later priority.
 */
#include "tools/ctl/litellm/config.h"

#include "proto/models/bedrock_models.h"

#include <stdlib.h>

static bool same(const char *a, const char *b)
{
    return a && b ? strcmp(a, b) == 0 : a == b;
}

static bool is_taken(struct config *k, const char *kind, const char *name)
{
    return tree_lists(k->taken, tree_print(k->doc, "%s %s", kind, name));
}

/* The number of existing sections that match the pattern. */
static size_t count_taken(const struct config *k, const char *pattern)
{
    size_t n = 0;
    JSON_EACH (section, k->taken)
        n += tree_matches(yyjson_mut_get_str(section), pattern);
    return n;
}

/* The first target of a group; NULL: it has none. */
static const struct config_target *route_of(const struct config *k, const char *group)
{
    for (unsigned i = 0; i < k->n_targets; i++)
        if (same(k->targets[i].group, group))
            return &k->targets[i];
    return NULL;
}

/* ---- providers ---- */

static bool serves(const struct config *k, const char *group, const char *provider)
{
    for (unsigned i = 0; i < k->n_targets; i++)
        if (same(k->targets[i].group, group) && same(k->targets[i].provider, provider))
            return true;
    return false;
}

static bool has_same_keys(const struct section *a, const struct section *b)
{
    const struct section_line *x = a->lines, *y = b->lines;
    for (; x && y; x = x->next, y = y->next)
        if (!same(x->key, y->key) || !same(x->value, y->value))
            return false;
    return !x && !y;
}

/* A route has one target at a provider, so a second one needs a provider of another name. NULL:
 * there are too many. */
static const char *provider_for(struct config *k, const char *group,
                                const struct config_deployment *d)
{
    for (const struct section *s = k->sections.first; s; s = s->next)
        if (has_same_keys(s, d->provider) && !serves(k, group, s->name))
            return s->name;
    if (k->n_providers + count_taken(k, "provider *") >= CONFIG_PROVIDERS_MAX)
        return NULL;
    const char *name = d->family;
    for (unsigned nth = 2;
         sections_find(&k->sections, &schema_provider, name) || is_taken(k, "provider", name);)
        name = tree_print(k->doc, "%s-%u", d->family, nth++);
    section_copy(sections_add(&k->sections, &schema_provider, name), d->provider);
    k->n_providers++;
    return name;
}

/* ---- prices ---- */

const char *config_row_at(struct config *k, const char *provider, const char *model)
{
    const char *full = tree_print(k->doc, "%s/%s", provider, model);
    if (prices_find(k->catalogue, proto_str_of(full)))
        return full;
    return prices_find(k->catalogue, proto_str_of(model)) ? model : NULL;
}

/* The catalogue may lack a cloud's name for a Claude, and have Anthropic's. */
static const char *makers_row(struct config *k, const struct config_deployment *d)
{
    const char *name = strstr(tree_among(d->family, "bedrock vertex_ai") ? d->named : "", "claude");
    size_t n = 0;
    while (name && !tree_matches(name + n, "?([@]*|-v1*)"))
        n++;
    return name ? config_row_at(k, "anthropic", tree_print(k->doc, "%.*s", (int)n, name)) : NULL;
}

/* Bedrock's open models have their own price in many regions. */
static const char *regional_row(struct config *k, const struct config_deployment *d,
                                const char *model)
{
    if (!d->region)
        return NULL;
    const char *name = tree_print(k->doc, "bedrock/%s/%s", d->region, model);
    return prices_find(k->catalogue, proto_str_of(name)) ? name : NULL;
}

/* Returns whether the edge may add a regional surcharge to the prices of this deployment. */
static bool has_regions(const struct config_deployment *d)
{
    return config_is(d, "kind", "@(bedrock|vertex)") ||
           config_is(d, "base_url", "*.api.openai.com/*");
}

/* price_model is written only where the edge would take another row than LiteLLM. Without it, keys
 * and reports keep the client's name for the model. */
static void find_price(struct config *k, struct config_target *t)
{
    const struct config_deployment *d = t->from;
    const char *named = config_row_at(k, t->provider, t->group),
               *found = config_row_at(k, t->provider, t->model);
    const char *wanted = d->own_price;
    if (!wanted && d->base_model)
        wanted = config_row_at(k, d->family, d->base_model);
    if (!wanted)
        wanted = regional_row(k, d, t->model);
    wanted = wanted ? wanted : config_row_at(k, d->family, t->model);
    wanted = wanted ? wanted : config_row_at(k, d->family, d->named);
    wanted = wanted ? wanted : makers_row(k, d);
    found = found ? found : named;
    t->price_model = wanted && !same(wanted, found) ? wanted : NULL;
    t->priced_by = wanted ? wanted : found;
    t->known_as = t->price_model ? t->price_model : named ? named : t->group;
    if (wanted || t->falls_back || strchr(t->model, '*'))
        return;
    plan_tell(k->plan, (struct plan_subject){"model", t->group}, PLAN_note,
              "the catalogue has no price for %s/%s, so %s%s. Run 'holdfastctl price update' or "
              "'price set', and import again",
              d->family, d->base_model ? d->base_model : t->model,
              found ? "it costs as much as " : "its calls are refused", found ? found : "");
}

/* ---- targets ---- */

static bool is_short_name(const struct config_deployment *d, const char *model)
{
    return same(d->family, "fireworks_ai") && !d->embeds && fnmatch("accounts/*", model, 0) != 0;
}

static bool add_target(struct config *k, struct config_target t)
{
    const struct plan_subject about = {"model", t.group};
    if (is_taken(k, "route", t.group) || is_taken(k, "alias", t.group)) {
        plan_tell(k->plan, about, PLAN_note, "Holdfast has this model already, and keeps it");
        return true;
    }
    if (is_short_name(t.from, t.model))
        t.model = tree_print(k->doc, "accounts/fireworks/models/%s", t.model);
    const bool has_room = k->n_targets + count_taken(k, "@(route|target) *") < CONFIG_TARGETS_MAX;
    t.provider = has_room ? provider_for(k, t.group, t.from) : NULL;
    if (!t.provider) {
        plan_tell(k->plan, about, PLAN_refuse, "an edge takes %d providers and %d targets",
                  CONFIG_PROVIDERS_MAX, CONFIG_TARGETS_MAX);
        return false;
    }
    find_price(k, &t);
    k->targets[k->n_targets++] = t;
    return true;
}

/* `order` becomes a rank from 1. Weights keep their ratio within a rank. */
static struct config_target target_of(const struct config *k, const struct config_deployment *d)
{
    struct config_target t = {.group = d->group, .model = d->model, .from = d, .priority = 1};
    int64_t most = 0, least = d->weight;
    for (const struct config_deployment *o = k->deployments; o; o = o->next) {
        if (!same(o->group, d->group))
            continue;
        t.priority += o->order < d->order;
        most = o->order == d->order && o->weight > most ? o->weight : most;
        least = o->order == d->order && o->weight < least ? o->weight : least;
    }
    t.weight = most == least || most == 0 || d->weight == 0
                   ? 1
                   : (d->weight * CONFIG_WEIGHT_MAX + most - 1) / most;
    return t;
}

static bool has_own_entry(const struct config *k, const char *group)
{
    for (const struct config_deployment *d = k->deployments; d; d = d->next)
        if (same(d->group, group))
            return true;
    return false;
}

/* At Bedrock and Vertex, one provider serves the models of one API. */
static bool provider_has(const struct config_deployment *d, const char *model)
{
    const bool claude = strstr(model, "claude") != NULL;
    if (config_is(d, "base_url", "https://api.perplexity.ai/v1"))
        return strchr(model, '/') != NULL; /* The other rows are those of its retired chats. */
    if (strchr(model, '/') &&
        !tree_among(d->family, "openrouter together_ai fireworks_ai deepinfra groq"))
        return false; /* a row for a region or a size, not a model */
    if (same(d->family, "vertex_ai") && !config_is(d, "dialects", "messages"))
        return fnmatch("gemini*", model, 0) == 0 && !strstr(model, "embed");
    if (!same(d->family, "bedrock"))
        return true;
    if (config_is(d, "base_url", "*/anthropic/v1"))
        return claude;
    return !claude && !tree_matches(model, PROTO_BEDROCK_ONLY_CONVERSE);
}

/* An edge's prefix passes the client's name on as it is. LiteLLM can also rename: "openai/" and any
 * model. That becomes a route for each model that has a price; no other could be called anyway. */
static void add_renaming(struct config *k, struct config_target t)
{
    const struct config_deployment *d = t.from;
    const int group_n = (int)strlen(d->group) - 1;
    const size_t model_n = strlen(d->model) - 1;
    yyjson_mut_val *seen = yyjson_mut_arr(k->doc);
    if (d->other_host && tree_among(d->family, "openai anthropic") &&
        !plan_gives_up(k->plan, (struct plan_subject){"model", d->group}, "wildcard",
                       "its host may have other models than those of the catalogue, and only these "
                       "can become routes. Give each model an entry"))
        return;
    for (uint32_t i = 0; i < k->catalogue->n_rows; i++) {
        const struct proto_str row = k->catalogue->rows[i].price.model;
        const char *model = config_family_model(d, row.p);
        if (!model || strncmp(model, d->model, model_n) != 0 || !provider_has(d, model) ||
            prices_without_option(row).n != row.n || tree_lists(seen, model))
            continue;
        t.model = tree_print(k->doc, "%s", model);
        t.group = tree_print(k->doc, "%.*s%s", group_n, d->group, model + model_n);
        if (!config_is_name(t.group) || strchr(t.group, '*') || has_own_entry(k, t.group))
            continue;
        if (!add_target(k, t))
            break;
        tree_add(k->doc, seen, t.model);
    }
    if (!tree_says(seen))
        plan_tell(k->plan, (struct plan_subject){"model", d->group}, PLAN_refuse,
                  "no model that it stands for has a price and can become a route. Run "
                  "'holdfastctl price update' and import again, or give each model an entry");
    else
        plan_tell(k->plan, (struct plan_subject){"model", d->group}, PLAN_note,
                  "it becomes a route for each of the %zu models of %s that have a price. Import "
                  "again after 'holdfastctl price update'",
                  yyjson_mut_arr_size(seen), d->family);
}

/* ---- fallbacks ---- */

static void add_fallback(struct config *k, const char *group, const char *other)
{
    const unsigned n = k->n_targets;
    int64_t last = 0;
    bool found = false;
    for (unsigned i = 0; i < n; i++)
        if (same(k->targets[i].group, group) && k->targets[i].priority > last)
            last = k->targets[i].priority;
    for (unsigned i = 0; i < n; i++) {
        struct config_target t = k->targets[i];
        if (!same(t.group, other) || t.falls_back || strchr(t.model, '*'))
            continue;
        found = true;
        t.group = group;
        t.priority = last + t.priority < 1000 ? last + t.priority : 1000;
        t.falls_back = true;
        if (!add_target(k, t))
            break;
    }
    if (!found)
        plan_tell(k->plan, (struct plan_subject){"fallback", group}, PLAN_skip,
                  "%s is not an imported model", other);
}

static void add_fallbacks(struct config *k, const char *group, yyjson_mut_val *others)
{
    JSON_EACH (other, others) {
        const char *name =
            yyjson_mut_is_obj(other) ? tree_text(other, "model") : yyjson_mut_get_str(other);
        if (name && !same(name, group))
            add_fallback(k, group, name);
    }
}

static yyjson_mut_val *take_setting(struct config *k, const char *key)
{
    yyjson_mut_val *general = config_take(yyjson_mut_obj_get(k->root, "litellm_settings"), key);
    yyjson_mut_val *routers = config_take(yyjson_mut_obj_get(k->root, "router_settings"), key);
    return tree_says(routers) ? routers : general;
}

/* fallbacks: [{GROUP: [OTHER...]}...]. The group "*" and default_fallbacks count for the others. */
static void read_fallbacks(struct config *k)
{
    yyjson_mut_val *list = take_setting(k, "fallbacks"), *served = yyjson_mut_arr(k->doc);
    yyjson_mut_val *for_all = take_setting(k, "default_fallbacks");
    if (tree_says(list) && !yyjson_mut_is_obj(yyjson_mut_arr_get_first(list)))
        plan_tell(k->plan, (struct plan_subject){"setting", "fallbacks"}, PLAN_skip,
                  "expected a list such as [{gpt-4o: [claude]}]");
    JSON_EACH (entry, list)
        JSON_KEYS (key, entry) {
            const char *group = yyjson_mut_get_str(key);
            if (same(group, "*"))
                for_all = JSON_VALUE(key);
            else if (!route_of(k, group))
                plan_tell(k->plan, (struct plan_subject){"fallback", group}, PLAN_skip,
                          "this is not an imported model");
            else if (!tree_lists(served, group))
                add_fallbacks(k, group, JSON_VALUE(key));
            tree_add(k->doc, served, group);
        }
    for (unsigned i = 0, n = k->n_targets; i < n; i++) {
        const struct config_target *t = &k->targets[i];
        if (route_of(k, t->group) == t && !t->from->embeds && !tree_lists(served, t->group))
            add_fallbacks(k, t->group, for_all);
    }
}

/* ---- aliases ---- */

static void read_aliases(struct config *k, yyjson_mut_val *map)
{
    const size_t others = count_taken(k, "alias *");
    JSON_KEYS (key, map) {
        const char *name = yyjson_mut_get_str(key), *group = yyjson_mut_get_str(JSON_VALUE(key));
        const struct plan_subject about = {"alias", name};
        group = group ? group : tree_text(JSON_VALUE(key), "model");
        const bool in_use = route_of(k, name) || is_taken(k, "route", name) ||
                            is_taken(k, "alias", name) || yyjson_mut_obj_get(k->aliases, name);
        if (!group || !route_of(k, group) || strpbrk(group, " *"))
            plan_tell(k->plan, about, PLAN_refuse, "it stands for no imported model");
        else if (!config_is_name(name) || in_use)
            plan_tell(k->plan, about, PLAN_refuse, "the name is in use, or has an odd character");
        else if (others + yyjson_mut_obj_size(k->aliases) >= CONFIG_ALIASES_MAX)
            plan_tell(k->plan, about, PLAN_refuse, "an edge takes %d aliases", CONFIG_ALIASES_MAX);
        else
            (void)yyjson_mut_obj_add_str(k->doc, k->aliases, name, group);
    }
}

static void tell_timeouts(struct config *k)
{
    for (const struct config_target *t = k->targets; t < k->targets + k->n_targets; t++) {
        unsigned n = 0;
        bool times_out = false;
        if (route_of(k, t->group) != t)
            continue;
        for (const struct config_target *o = t; o < k->targets + k->n_targets; o++) {
            if (!same(o->group, t->group))
                continue;
            n++;
            times_out |= !o->falls_back && config_is(o->from, "retry_unknown", "true");
        }
        if (times_out && n > 1)
            plan_tell(k->plan, (struct plan_subject){"model", t->group}, PLAN_note,
                      "after a timeout the call goes to a fallback, unless its answer has begun. "
                      "Both attempts are charged: see retry_unknown");
    }
}

void config_make_routes(struct config *k)
{
    for (const struct config_deployment *d = k->deployments; d; d = d->next)
        if (strchr(d->model, '*') && (!same(d->model, d->group) || is_short_name(d, d->model)))
            add_renaming(k, target_of(k, d));
        else
            (void)add_target(k, target_of(k, d));
    JSON_EACH (section, k->taken)
        if (fnmatch("route *\\*", yyjson_mut_get_str(section), 0) == 0)
            plan_tell(
                k->plan, (struct plan_subject){"setting", "routes"}, PLAN_note,
                "the existing [%s] lets keys without a list call models that LiteLLM did not serve",
                yyjson_mut_get_str(section));
    read_fallbacks(k);
    tell_timeouts(k);
    read_aliases(k, take_setting(k, "model_group_alias"));
    read_aliases(k, take_setting(k, "model_alias_map"));
}

/* ---- the text ---- */

static void add_section(struct config *k, const struct config_target *t, bool first)
{
    struct section *s;
    if (first) {
        s = sections_add(&k->sections, &schema_route, t->group);
        section_set(s, "provider", t->provider);
    } else {
        s = sections_add(&k->sections, &schema_target,
                         tree_print(k->doc, "%s %s", t->group, t->provider));
    }
    if (!same(t->model, t->group))
        section_set(s, "upstream_model", t->model);
    section_set(s, "price_model", t->price_model);
    /* The prices that config.yaml sets are charged as they are. */
    if (t->from->own_price && has_regions(t->from))
        section_set(s, "price_factor", "1");
    section_set(s, "parameters", t->from->parameters);
    section_set(s, "drop_parameters", t->from->drop_parameters);
    if (t->priority != 1)
        section_setf(s, "priority", "%lld", (long long)(t->priority < 1000 ? t->priority : 1000));
    if (t->weight != 1)
        section_setf(s, "weight", "%lld", (long long)t->weight);
    if (t->from->max_output > 0)
        section_setf(s, "max_output", "%lld", (long long)t->from->max_output);
}

const char *config_print(struct config *k)
{
    for (const struct config_target *t = k->targets; t < k->targets + k->n_targets; t++) {
        if (route_of(k, t->group) != t)
            continue;
        for (const struct config_target *o = t; o < k->targets + k->n_targets; o++)
            if (same(o->group, t->group))
                add_section(k, o, o == t);
    }
    JSON_KEYS (name, k->aliases)
        section_set(sections_add(&k->sections, &schema_alias, yyjson_mut_get_str(name)), "models",
                    yyjson_mut_get_str(JSON_VALUE(name)));
    char *printed = sections_text(&k->sections, SECTIONS_WITH_SECRETS);
    if (!printed)
        return NULL;
    const char *kept = tree_print(k->doc, "\n%s", printed);
    free(printed);
    return kept;
}
