/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/stopping.h"

#include "edge/target/provider.h"
#include "proto/provider/own_server.h"
#include "proto/provider/preset.h"

/* A vendor has the same name as a preset and at OpenRouter, apart from case. Add a name only with a
 * source that no other one contradicts. DashScope stays out for that reason: Alibaba's guide to
 * streaming says that billing stops, and OpenRouter's says that it does not. */
static const struct {
    const char *names;
    enum edge_stopping stopping;
} rows[] = {
    /* https://openrouter.ai/docs/api-reference/streaming, "Stream cancellation" */
    {"openai azure anthropic cohere deepinfra deepseek fireworks together xai", EDGE_STOPS},
    /* The same list. These have no preset, so they are known only as hosts of OpenRouter. */
    {"anyscale avian chutes cloudflare friendli hyperbolic infermatic lepton liquid mancer "
     "nineteen novita octoai recursal sfcompute",
     EDGE_STOPS},
    /* The servers' own code: is_connection_closed in llama.cpp, the request's context in Ollama, and
     * with_cancellation in vLLM. */
    {"llamacpp ollama vllm", EDGE_STOPS_OWN_MODELS},
};

static enum edge_stopping stopping_of_name(const char *name)
{
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (edge_kind_matches(rows[i].names, name))
            return rows[i].stopping;
    return EDGE_MAY_GO_ON;
}

/* Returns the name of the preset or kind that the URL's host belongs to, or NULL. */
static const char *name_of_host(const struct edge_provider *provider)
{
    const struct provider_preset *plain =
        provider_plain_host("", "other", provider->server.base_url);
    if (plain != NULL)
        return plain->name;
    const struct edge_provider_kind *kind = edge_kind_of_url(&provider->url);
    return kind->generic ? NULL : kind->name;
}

enum edge_stopping edge_stopping_of(const struct edge_provider *provider)
{
    if (provider->kind->chooses_hosts)
        return EDGE_STOPS_BY_HOST;
    if (provider_is_ollama_cloud(provider->server.base_url, ""))
        return EDGE_MAY_GO_ON;
    const char *host = name_of_host(provider);
    if (host != NULL)
        return stopping_of_name(host);
    /* On this machine, a vendor's kind stands for a tunnel or a sidecar that leads to the vendor. */
    const enum edge_stopping of_kind = stopping_of_name(provider->kind->name);
    if (of_kind == EDGE_STOPS_OWN_MODELS || base_url_is_loopback(&provider->url))
        return of_kind;
    return EDGE_MAY_GO_ON;
}

bool edge_stopping_trusts_host(const char *name)
{
    return stopping_of_name(name) == EDGE_STOPS;
}
