/* SPDX-License-Identifier: Apache-2.0
 * Collects the LLM providers of a new installation from flags, environment variables and questions,
 * and writes their sections of edge.conf.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_PROVIDERS_H
#define HOLDFAST_TOOLS_CTL_SETUP_PROVIDERS_H

#include "tools/ctl/setup/disk.h"

enum provider_id { PROVIDER_OPENAI, PROVIDER_ANTHROPIC, PROVIDER_LOCAL, PROVIDERS };
enum {
    PROVIDER_URL_MAX = 251,
    PROVIDER_KEY_MAX = 4096 /* This size includes the NUL. */,
    PROVIDER_MODELS_MAX = 32
};

struct provider_facts {
    /* This names the provider's section in edge.conf, and its key file in keys/. */
    const char *name;
    const char *title;
    const char *url; /* This is the default base URL, or NULL if there is none. */
    const char *url_flag, *key_flag;
    /* These environment variables give the URL and the API key. Both names may be NULL. */
    const char *url_variable, *key_variable;
    const char *example_model;
};
extern const struct provider_facts provider_facts[PROVIDERS];

/* This row of the price catalogue prices any model of a local server that was not known during the
 * setup. */
#define PROVIDER_LOCAL_ROW "local"

struct providers {
    struct provider {
        enum provider_id id;
        bool used;
        char url[PROVIDER_URL_MAX], key[PROVIDER_KEY_MAX];
    } one[PROVIDERS];
    /* The remaining fields describe the local server. */
    /* This is the kind of server, such as "vllm". With NULL, the edge guesses it. */
    const char *kind;
    /* This CA file verifies the server's certificate. NULL means the system's CAs. */
    const char *authorities;
    char model[PROVIDER_MODELS_MAX][PROTO_NAME_MAX + 1];
    unsigned n_models;
    /* These prices are in dollars per million tokens. */
    char input[PROTO_MONEY_TEXT_MAX], output[PROTO_MONEY_TEXT_MAX];
};

/* Fills *p from flags and the environment. If `asks` is true, it asks the user for what is missing.
 * It writes no file. The caller must wipe *p afterwards, because it holds API keys. */
int providers_read(struct ctl *c, const struct args *a, bool asks, struct providers *p);
/* Writes the API keys, and the CA file of the local server, into DIR/keys. */
int providers_write_keys(struct ctl *c, const struct providers *p, const char *dir);
void providers_print(FILE *f, const struct providers *p);

#endif
