/* SPDX-License-Identifier: Apache-2.0
 * Turns LiteLLM's config.yaml into providers, routes, aliases and prices. These functions write
 * nothing to disk or to the ledger.
 *
 * Each function removes the settings that it understands from the parsed YAML tree. The settings
 * that remain have no counterpart in Holdfast, and the import's plan (plan.h) lists their names.
 * The plan never contains a value that may be a secret.
 */
#ifndef HOLDFAST_TOOLS_CTL_LITELLM_CONFIG_H
#define HOLDFAST_TOOLS_CTL_LITELLM_CONFIG_H

#include "tools/ctl/litellm/plan.h"
#include "tools/prices/edit.h"

/* These limits repeat those of the edge's configuration (edge/target/targets.h). */
enum {
    CONFIG_PROVIDERS_MAX = 64,
    CONFIG_TARGETS_MAX = 1024,
    CONFIG_ALIASES_MAX = 64,
    CONFIG_WEIGHT_MAX = 100,
};

/* A deployment is one entry of model_list in config.yaml. */
struct config_deployment {
    struct config_deployment *next;
    const char *group;  /* The group is the entry's model_name, which clients ask for. */
    const char *family; /* The family is the provider's prefix: "azure" in "azure/gpt-4o". */
    const char *model;  /* The model is the part after that prefix: "gpt-4o". */
    /* `provider` is the body of the deployment's [provider] section for edge.conf. */
    const char *provider;
    /* `base_model` names the model whose public price applies. `own_price` names the catalogue row
     * with the entry's own prices. Each may be NULL. */
    const char *base_model, *own_price;
    yyjson_mut_val *access_groups;
    int64_t order, weight, max_output;
    bool embeds;
};

/* A target becomes one [route] or [target] section of edge.conf. */
struct config_target {
    const char *group, *provider, *model;
    /* This is the section's price_model. It is NULL if the edge finds the right price without
     * it. */
    const char *price_model;
    /* An API key's list of allowed models must contain this name to allow the target. */
    const char *known_as;
    /* This catalogue row prices the target. It is NULL if there is no price. */
    const char *priced_by;
    const struct config_deployment *from;
    int64_t priority, weight;
    bool falls_back;
};

struct config {
    struct plan *plan;
    yyjson_mut_doc *doc;
    const char *dir; /* This directory contains config.yaml. */
    yyjson_mut_val *root;
    struct prices *catalogue; /* The prices that config.yaml sets are added to this catalogue. */
    bool changes_prices;
    /* This array names the sections that the user has written in edge.conf, such as "route
     * gpt-4o". */
    yyjson_mut_val *taken;
    /* If true, the import would lose a restriction that the user has not waived with --without. */
    bool loosens;
    struct config_deployment *deployments;
    struct config_target targets[CONFIG_TARGETS_MAX];
    unsigned n_targets;
    /* This object maps each provider's name to the body of its section. */
    yyjson_mut_val *providers;
    yyjson_mut_val *aliases; /* This object maps each alias to its model_name. */
    yyjson_mut_val *secrets; /* This object maps file names to the secrets that go into them. */
};

/* ---- config.c ---- */
/* Reads the file and its includes into k->root. Returns an enum ctl_exit. */
int config_load(struct config *k, const char *path);
/* Removes a field from an object, and returns its value or NULL. */
yyjson_mut_val *config_take(yyjson_mut_val *object, const char *key);
/* Looks a variable up in config.yaml's environment_variables, and then in the process's
 * environment. Returns NULL if it is unset or empty. */
const char *config_variable(struct config *k, const char *name);
/* Returns NAME for a value "os.environ/NAME", and NULL for any other value. */
const char *config_variable_in(const char *value);
/* Tells whether a name can be written to edge.conf without escaping. */
bool config_is_name(const char *name);
/* Adds the settings that remain in `object` to the plan, as not imported. Returns false if they
 * include any restriction that the user has not waived. */
bool config_tell_rest(struct config *k, struct plan_subject about, yyjson_mut_val *object);
/* Calls config_tell_rest for each section of global settings. Sets k->loosens if any of these calls
 * returns false. */
void config_tell_settings(struct config *k);

/* ---- provider.c ---- */
/* Sets d->family, d->model and d->provider from litellm_params. Returns NULL on success, or the
 * reason why the deployment cannot be imported. */
const char *config_read_provider(struct config *k, struct config_deployment *d,
                                 yyjson_mut_val *params);
/* Returns the model name that the deployment's provider uses for a catalogue row. Returns NULL if
 * the row belongs to another provider. */
const char *config_family_model(const struct config_deployment *d, const char *row);

/* ---- deployment.c ---- */
void config_read_deployments(struct config *k);

/* ---- routes.c ---- */
/* Builds k->targets, k->providers and k->aliases from the deployments. */
void config_make_routes(struct config *k);
/* Returns the name of the catalogue row that an edge would use: PROVIDER/MODEL, or else MODEL.
 * Returns NULL if neither exists. */
const char *config_row_at(struct config *k, const char *provider, const char *model);
/* Returns the text of the imported sections for edge.conf. */
const char *config_print(struct config *k);

#endif
