/* SPDX-License-Identifier: Apache-2.0
 * What `provider add` and `setup` fill in for a known provider. A preset has the name of its kind
 * (edge/target/kind.h). Vertex has none, because its credentials are a file.
 */
#ifndef HOLDFAST_PROTO_PROVIDER_PRESET_H
#define HOLDFAST_PROTO_PROVIDER_PRESET_H

#include "proto/text.h"

struct provider_preset {
    const char *name, *title;
    const char *base_url; /* NULL: the operator must give it. */
    /* The routes that it gets, separated by spaces. NULL: its models' names have no own prefix. */
    const char *models;
    const char *example_model; /* a cheap model for a first call, or NULL */
    const char *key_variable;  /* where its SDK looks for the key, or NULL */
    /* A GET of this path behind the base URL checks a key for free. NULL: "/models". */
    const char *check_path;
    bool caps_hosts;  /* A new provider gets `cap_hosts = true`. */
    bool keyless;     /* It may run without a key. */
    bool self_hosted; /* The operator runs it, so its models have no public price. */
};

/* A row without a name ends them. */
extern const struct provider_preset provider_presets[];

/* Returns NULL if no preset has that name. */
const struct provider_preset *provider_preset_named(const char *name);
/* Returns whether such a provider has a free counter of tokens, so that a new one gets
 * `count_input = all`. If its section names no kind, `kind` is NULL. */
bool provider_preset_has_counter(const char *kind, const char *base_url);
/* Writes "openai, anthropic, ...". */
void provider_preset_put_names(struct proto_text *t);

#endif
