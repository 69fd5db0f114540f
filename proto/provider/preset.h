/* SPDX-License-Identifier: Apache-2.0
 * What is known of each provider: its URL, its APIs, its models and their prices, and how its key is
 * checked. The edge, the dashboard, `setup`, `provider add` and the import all read this table.
 *
 * A preset has the name of its kind, which describes the details of a call (edge/target/kind.h).
 * Vertex has none, because its credentials are a file. A *plain host* is a preset without a kind of
 * its own. No section names such a preset, so an edge of any release can load the provider.
 */
#ifndef HOLDFAST_PROTO_PROVIDER_PRESET_H
#define HOLDFAST_PROTO_PROVIDER_PRESET_H

#include "proto/text/text.h"

/* The names of the presets, except `other`. The operator gives the URL of those in NEEDS_URL. */
/* clang-format off */
#define PROVIDER_PRESETS(HAS_URL, NEEDS_URL)                                                       \
    HAS_URL(openai) HAS_URL(anthropic) HAS_URL(gemini) NEEDS_URL(azure) NEEDS_URL(bedrock)         \
    HAS_URL(deepseek) HAS_URL(mistral) HAS_URL(xai) HAS_URL(dashscope) HAS_URL(groq)               \
    HAS_URL(openrouter) HAS_URL(together) HAS_URL(fireworks) HAS_URL(moonshot) HAS_URL(cerebras)   \
    HAS_URL(deepinfra) HAS_URL(perplexity) HAS_URL(cohere) HAS_URL(codestral)                      \
    NEEDS_URL(ollama) NEEDS_URL(vllm) NEEDS_URL(llamacpp)
/* clang-format on */
#define X(name) PRESET_##name,
enum { PROVIDER_PRESETS(X, X) PRESET_other, PRESETS };
#undef X

/* This is the name of a fallback entry in the price catalogue. The entry prices calls to any model
 * on the local server that was unknown when `holdfastctl setup` ran. */
#define PROVIDER_LOCAL_ROW "local"
/* The default prices of a local model, in dollars per million tokens. */
#define PROVIDER_LOCAL_INPUT "0.10"
#define PROVIDER_LOCAL_OUTPUT "0.40"

/* How a key is checked without cost. */
enum provider_check {
    PROVIDER_CHECK_BY_GET,  /* The GET of `check_path` needs the key. */
    PROVIDER_CHECK_BY_CALL, /* That GET may be public, so an empty call follows it. */
    PROVIDER_CHECK_NEVER,   /* That GET is public, and shows only that the server answers. */
};

/* Which messages of a chat may have a `name`. A tool's result keeps its name everywhere. */
enum provider_names { PROVIDER_NAMES_ALL, PROVIDER_NAMES_OF_USERS, PROVIDER_NAMES_NONE };

/* Lists are separated by spaces. */
struct provider_preset {
    const char *name, *title;
    const char *base_url; /* NULL: the operator must give it. */
    const char *domains;  /* A plain host has these host names. NULL: it is no plain host. */
    const char *alias;    /* another usual name, or NULL */
    /* The default of the setting `dialects`. NULL: they depend on the server and its version. */
    const char *dialects;
    const char *dialects_urls; /* They hold for the URLs that match these patterns. NULL: all. */
    /* A new provider at its own host gets these `dialects`, and a plain host gets them at any URL.
     * NULL: it keeps the default. */
    const char *new_dialects;
    /* The routes that it gets. NULL: its models' names have no own prefix. */
    const char *models;
    const char *example_model; /* a current, cheap model for a first call, or NULL */
    const char *usual_models;  /* further models that should have a price, or NULL */
    const char *price_prefix;  /* Catalogues name its models PREFIX/MODEL, with one of these. */
    const char *key_variable;  /* where its SDK looks for the key, or NULL */
    const char *check_path;    /* behind the base URL. NULL: "/models" */
    const char *key_advice;    /* what to try if it refuses a key, or NULL */
    enum provider_check key_check;
    enum provider_names names;
    bool has_developer; /* Its chats have the role `developer`. All others get `system`. */
    bool
        has_chat_format; /* Its Responses API takes a chat's `response_format`, not `text.format`. */
    bool anthropic_apart; /* Below a path with /anthropic/, it speaks only that API. */
    bool caps_hosts;      /* It has hosts, so `cap_hosts` applies to it. */
    bool reports_cost;    /* Its usage has the cost, so `trust_cost` is `auto` by default. */
    bool only_max_tokens; /* This plain host's chats have no `max_completion_tokens`. */
    bool keyless;         /* It may run without a key. */
    bool self_hosted;     /* The operator runs it, so its models have no public price. */
};

/* A row without a name ends them. */
extern const struct provider_preset provider_presets[PRESETS + 1];

static inline bool provider_preset_is_plain(const struct provider_preset *preset)
{
    return preset->domains != NULL;
}

/* Returns NULL if no preset has that name or alias. */
const struct provider_preset *provider_preset_named(const char *name);
/* Returns the preset of a new provider for which the operator names none, or NULL. With a URL, a
 * plain host's name gives `other`, because a relay of that name may need no key. */
const struct provider_preset *provider_preset_default(const char *name, bool has_url);
/* Returns the plain host whose prices a provider has, or NULL. The URL decides, and for the kind
 * `other` at an unknown URL the provider's name does. A kind with a `price_prefix` gives NULL. */
const struct provider_preset *provider_plain_host(const char *name, const char *kind,
                                                  const char *base_url);
/* Returns whether such a provider is known to report the cost of a call. The kind or the URL decides.
 * A provider's name is not enough, because a relay of that name may report a cost of its own. */
bool provider_reports_cost(const char *kind, const char *base_url);
/* Returns the `trust_cost` that a new provider's section needs, or NULL for none. Only a plain host
 * behind a relay needs one, because nothing else in that section tells the edge what it is. */
const char *provider_preset_trust_cost(const struct provider_preset *preset, const char *base_url);
/* Writes "openai, anthropic, ...". */
void provider_preset_put_names(struct proto_text *t);

#endif
