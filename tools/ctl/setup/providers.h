/* SPDX-License-Identifier: Apache-2.0
 * The providers of a new installation: from flags, the environment and questions to their sections
 * of edge.conf.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_PROVIDERS_H
#define HOLDFAST_TOOLS_CTL_SETUP_PROVIDERS_H

#include "tools/ctl/setup/disk.h"

enum provider_id { PROVIDER_OPENAI, PROVIDER_ANTHROPIC, PROVIDER_LOCAL, PROVIDERS };
enum {
    PROVIDER_URL_MAX = 251,
    PROVIDER_KEY_MAX = 4096 /* with its NUL */,
    PROVIDER_MODELS_MAX = 32
};

struct provider_facts {
    const char *name; /* of its section, and of its key's file in keys/ */
    const char *title;
    const char *url; /* NULL: it has no default */
    const char *url_flag, *key_flag;
    const char *url_variable, *key_variable; /* NULL: none */
    const char *example_model;
};
extern const struct provider_facts provider_facts[PROVIDERS];

/* The row of prices for those models of a local server that setup did not see. */
#define PROVIDER_LOCAL_ROW "local"

struct providers {
    struct provider {
        enum provider_id id;
        bool used;
        char url[PROVIDER_URL_MAX], key[PROVIDER_KEY_MAX];
    } one[PROVIDERS];
    /* of the local server */
    const char *kind;        /* NULL: the edge guesses it */
    const char *authorities; /* the file that its certificate needs; NULL: the system's will do */
    char model[PROVIDER_MODELS_MAX][PROTO_NAME_MAX + 1];
    unsigned n_models;
    char input[PROTO_MONEY_TEXT_MAX], output[PROTO_MONEY_TEXT_MAX]; /* for a million tokens */
};

/* asks: what flags and environment leave open is asked. It writes nothing. Wipe *p afterwards. */
int providers_read(struct ctl *c, const struct args *a, bool asks, struct providers *p);
/* Writes the files in DIR/keys: the keys, and the authorities of the local server. */
int providers_write_keys(struct ctl *c, const struct providers *p, const char *dir);
void providers_print(FILE *f, const struct providers *p);

#endif
