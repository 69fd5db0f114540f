/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/litellm/models.h"

#include "proto/rules/budget.h"

#define NO_MODEL "no-default-models" /* LiteLLM's word for a list that allows nothing */

struct resolving {
    struct config *k;
    yyjson_mut_val *lists[2];
    yyjson_mut_val *names;
};

bool models_are_all(yyjson_mut_val *list)
{
    return !tree_says(list) || admin_litellm_allows_all(list);
}

/* The group whose route a name takes: its own, else the longest prefix. NULL: there is none. */
static const char *group_of(const struct config *k, const char *name)
{
    const char *best = NULL;
    for (const struct config_target *t = k->targets; t < k->targets + k->n_targets; t++) {
        if (strcmp(t->group, name) == 0)
            return t->group;
        if (admin_litellm_matches(t->group, name) && (!best || strlen(t->group) > strlen(best)))
            best = t->group;
    }
    return best;
}

static bool in_access_group(const struct config *k, const char *group, const char *entry)
{
    for (const struct config_target *t = k->targets; t < k->targets + k->n_targets; t++)
        if (!t->falls_back && tree_lists(t->from->access_groups, entry) &&
            (!group || strcmp(t->group, group) == 0))
            return true;
    return false;
}

static bool is_allowed(const struct resolving *r, const char *name)
{
    const char *group = group_of(r->k, name);
    for (size_t i = 0; i < 2; i++) {
        bool found = models_are_all(r->lists[i]);
        JSON_EACH (each, r->lists[i]) {
            const char *entry = yyjson_mut_get_str(each);
            found = found || admin_litellm_matches(entry, name) ||
                    (group && in_access_group(r->k, group, entry)) ||
                    yyjson_mut_equals_str(yyjson_mut_obj_get(r->k->aliases, entry), name);
        }
        if (!found)
            return false;
    }
    return true;
}

static void add_if_allowed(struct resolving *r, const char *name)
{
    const struct config *k = r->k;
    if (strchr(name, '*') || strlen(name) > PROTO_NAME_MAX || !is_allowed(r, name))
        return;
    const char *group = group_of(k, name);
    if (!group)
        tree_add(k->doc, r->names, name);
    for (const struct config_target *t = k->targets; group && t < k->targets + k->n_targets; t++) {
        if (strcmp(t->group, group) != 0)
            continue;
        const char *row = config_row_at(r->k, t->provider, name);
        tree_add(k->doc, r->names, t->price_model ? t->price_model : row ? row : name);
    }
}

/* A wildcard of a list or of a route stands for the models that have a price. */
static void add_priced(struct resolving *r)
{
    const struct config *k = r->k;
    for (uint32_t i = 0; i < k->catalogue->n_rows; i++) {
        const struct proto_str row = k->catalogue->rows[i].price.model;
        if (prices_without_option(row).n != row.n)
            continue;
        if (k->n_targets == 0)
            add_if_allowed(r, tree_print(k->doc, "%s", row.p));
        for (const struct config_target *t = k->targets; t < k->targets + k->n_targets; t++) {
            const char *model = strchr(t->group, '*') ? config_family_model(t->from, row.p) : NULL;
            if (model && !t->falls_back && admin_litellm_matches(t->group, model))
                add_if_allowed(r, tree_print(k->doc, "%s", model));
        }
    }
}

static yyjson_mut_val *opened_groups(const struct resolving *r)
{
    const struct config *k = r->k;
    yyjson_mut_val *opens = yyjson_mut_arr(k->doc);
    for (const struct config_target *t = k->targets; t < k->targets + k->n_targets; t++)
        if (!t->falls_back && !strchr(t->model, '*') &&
            (tree_lists(r->names, t->known_as) ||
             (t->priced_by && tree_lists(r->names, t->priced_by))) &&
            !is_allowed(r, t->group))
            tree_add(k->doc, opens, t->group);
    return opens;
}

struct models models_resolve(struct config *k, yyjson_mut_val *own, yyjson_mut_val *other)
{
    struct resolving r = {k, {own, other}, yyjson_mut_arr(k->doc)};
    if (models_are_all(own) && models_are_all(other))
        return (struct models){r.names, yyjson_mut_arr(k->doc)};
    for (unsigned i = 0; i < k->n_targets; i++)
        add_if_allowed(&r, k->targets[i].group);
    for (size_t i = 0; i < 2; i++)
        JSON_EACH (each, r.lists[i]) {
            const char *entry = yyjson_mut_get_str(each);
            if (*entry && !tree_among(entry, "all-proxy-models all-team-models " NO_MODEL) &&
                !in_access_group(k, NULL, entry) && !yyjson_mut_obj_get(k->aliases, entry))
                add_if_allowed(&r, entry);
        }
    add_priced(&r);
    if (!tree_says(r.names)) /* an empty list would allow all */
        tree_add(k->doc, r.names, NO_MODEL);
    return (struct models){r.names, opened_groups(&r)};
}

/* The names of all models that have a route. */
static yyjson_mut_val *all_names(struct config *k)
{
    struct resolving r = {k, {NULL, NULL}, yyjson_mut_arr(k->doc)};
    for (unsigned i = 0; i < k->n_targets; i++) {
        add_if_allowed(&r, k->targets[i].group);
        if (k->targets[i].priced_by)
            tree_add(k->doc, r.names, k->targets[i].priced_by);
    }
    add_priced(&r);
    return r.names;
}

/* Those of the names that the ledger finds with the pattern, or those that it does not. */
static yyjson_mut_val *sift(struct config *k, yyjson_mut_val *names, const char *pattern,
                            bool found)
{
    yyjson_mut_val *kept = yyjson_mut_arr(k->doc);
    JSON_EACH (each, names) {
        const char *name = yyjson_mut_get_str(each);
        if (proto_model_matches(proto_str_of(pattern), proto_str_of(name)) == found)
            (void)yyjson_mut_arr_add_str(k->doc, kept, name);
    }
    return kept;
}

struct models models_keep_patterns(struct config *k, struct models named, yyjson_mut_val *list)
{
    struct models found = named;
    JSON_EACH (each, list) {
        const char *pattern = yyjson_mut_get_str(each);
        if (!strchr(pattern, '*'))
            continue;
        const size_t allowed = yyjson_mut_arr_size(sift(k, named.names, pattern, true));
        if (allowed == 0 || allowed != yyjson_mut_arr_size(sift(k, all_names(k), pattern, true)))
            continue;
        found.names = sift(k, found.names, pattern, false);
        tree_add(k->doc, found.names, pattern);
    }
    return found;
}
