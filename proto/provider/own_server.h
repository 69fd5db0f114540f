/* SPDX-License-Identifier: Apache-2.0
 * Recognises Ollama, vLLM and llama.cpp by their answer to GET /models. `setup` and the edge's key
 * check request that list anyway, and a reverse proxy that passes only /v1 still serves it. These
 * functions do no I/O.
 */
#ifndef HOLDFAST_PROTO_PROVIDER_OWN_SERVER_H
#define HOLDFAST_PROTO_PROVIDER_OWN_SERVER_H

#include <stdbool.h>

/* Ollama adds this tag to a model's name that has none. */
#define PROVIDER_OLLAMA_TAG ":latest"

/* The warning for a server that was not recognised. Its argument is the provider's name. */
#define PROVIDER_LIMIT_UNCHECKED                                                                   \
    "%s was not recognised as your own Ollama, vLLM or llama.cpp, so its output limit is "         \
    "unchecked. A server that ignores the limit can exceed a budget. Test it with "                \
    "'holdfast-edge --config FILE --check --probe'"

struct provider_server {
    const char *kind; /* "ollama", "vllm" or "llamacpp". NULL: it is none of them. */
    bool is_mock;     /* It is holdfast-mock, which needs neither a kind nor a warning. */
};

/* Returns the server that has sent this list of models. A relay that lists the models of several
 * owners is not recognised. `list` may be any text. */
struct provider_server provider_server_of_list(const char *list);
/* Returns whether a server of this kind may be a paid service, unless the operator calls it their
 * own. Many such services run vLLM or llama.cpp. They all have HTTPS and keys. */
bool provider_server_may_bill(const char *kind, const char *base_url, bool has_key);
/* Returns whether ollama.com runs the model. An own Ollama passes its cloud models on to that
 * service. With the model "", only the URL counts. */
bool provider_is_ollama_cloud(const char *base_url, const char *model);

#endif
