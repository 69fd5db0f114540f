/* SPDX-License-Identifier: Apache-2.0
 * Finds out which LLM providers a new installation will use, from flags, environment variables and
 * questions to the user. A provider is OpenAI, Anthropic, another preset, or a *local server*: a
 * model server that the user runs, such as vLLM. Answers and --provider go into the document that
 * all edges share. The other flags write sections of edge.conf, because scripts rely on those.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_PROVIDERS_H
#define HOLDFAST_TOOLS_CTL_SETUP_PROVIDERS_H

#include "proto/base/outbound.h"
#include "proto/provider/own_server.h"
#include "proto/provider/preset.h"
#include "tools/ctl/host/disk.h"

enum provider_id { PROVIDER_OPENAI, PROVIDER_ANTHROPIC, PROVIDER_LOCAL, PROVIDERS };
enum {
    PROVIDER_URL_MAX = 251,
    PROVIDER_KEY_MAX = 4096 /* This size includes the NUL. */,
    PROVIDER_MODELS_MAX = 32
};

/* The providers that have flags of their own. */
struct provider_facts {
    /* Its name is that of the provider's section in edge.conf, and of its key's file in keys/. */
    const struct provider_preset *preset;
    const char *url_flag, *key_flag;
    const char *url_variable; /* This environment variable gives the URL. It may be NULL. */
};
extern const struct provider_facts provider_facts[PROVIDERS];

struct providers {
    struct provider {
        enum provider_id id;
        bool used;
        char url[PROVIDER_URL_MAX], key[PROVIDER_KEY_MAX];
    } one[PROVIDERS], of_preset;
    const struct provider_preset *preset; /* of --provider, or NULL */
    bool shares; /* The providers go into the shared document, and not into edge.conf. */
    const struct base_outbound *outbound; /* The caller sets the machine's proxy and CAs. */
    /* The remaining fields describe the local server. */
    const char *direct_url;        /* Its URL if it needs no proxy, or else NULL. */
    struct provider_server server; /* If it has no kind, the preset or the URL decides. */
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
/* The same for OpenAI or Anthropic alone, without questions. */
int providers_read_cloud(struct ctl *c, const struct args *a, enum provider_id id,
                         struct providers *p);
void providers_wipe(struct providers *p);

/* Where a key may come from. The first one that is there counts. */
struct provider_key_source {
    const char *file; /* the value of --key-file; "-": standard input */
    const char *variable;
    const char *ask_for; /* The user is asked for the key of this provider. */
};
/* Reads and checks p->key, which stays empty if no source has one. */
int providers_read_key(struct ctl *c, struct provider_key_source from, struct provider *p);

/* ---- provider_files.c ---- */
/* Writes the API keys, and the CA file of the local server, into DIR/keys. */
int providers_write_keys(struct ctl *c, const struct providers *p, const char *dir);
/* Prints the sections for edge.conf, or the shared document with its secrets. */
int providers_print(struct ctl *c, FILE *f, const struct providers *p);

#endif
