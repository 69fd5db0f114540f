/* SPDX-License-Identifier: Apache-2.0
 * The paths are those of AzureOpenAI in `openai`, of `@anthropic-ai/vertex-sdk`, of
 * `@anthropic-ai/bedrock-sdk` and of `@google/genai`.
 */
#include "edge/target/path.h"

#include "edge/fetch/encode.h"
#include "edge/target/request.h"
#include "proto/base/str.h"
#include "proto/models/bedrock_models.h"

#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>

enum { VERSION_MAX = 32 };

/* ---- the configuration ---- */

static int add_version(struct edge_extras *e, const char *version)
{
    char *query;
    if (asprintf(&query, "api-version=%s%s%s", version, e->query != NULL ? "&" : "",
                 e->query != NULL ? e->query : "") < 0)
        return -ENOMEM;
    free(e->query);
    e->query = query;
    return 0;
}

bool edge_path_is_vertex(const struct edge_provider *p)
{
    const char *location = strstr(p->server.base_url, "/locations/");
    return p->kind->layout == EDGE_LAYOUT_VERTEX && location != NULL &&
           fnmatch("/locations/*", location, FNM_PATHNAME) == 0;
}

/* Only bedrock-runtime has InvokeModel. Behind another host name, the signature's service tells. */
static bool has_invoke(const struct edge_provider *p)
{
    const char *service = edge_provider_signs(p) ? p->credential->source.service : "";
    return p->kind->layout == EDGE_LAYOUT_BEDROCK &&
           fnmatch("*://*" EDGE_BEDROCK_MESSAGES, p->server.base_url, 0) == 0 &&
           strstr(p->server.base_url, "bedrock-mantle.") == NULL &&
           strcmp(service, "bedrock-mantle") != 0;
}

static void warn_of_url(const struct edge_provider *p, struct base_conf *conf, const char *section)
{
    const char *url = p->server.base_url;
    const bool has_version =
        p->extras.query != NULL && strstr(p->extras.query, "api-version=") != NULL;
    if (p->kind->layout == EDGE_LAYOUT_DEPLOYMENTS && fnmatch("*://*/openai", url, 0) == 0 &&
        !has_version)
        base_conf_warn(conf, section, "base_url",
                       "Azure's /openai needs api_version. Without one, end it with /openai/v1");
    if (p->kind->layout == EDGE_LAYOUT_VERTEX && fnmatch("*/projects/[!/]*", url, 0) != 0)
        base_conf_warn(conf, section, "base_url",
                       "it names no project: expected /v1/projects/PROJECT/locations/LOCATION");
}

int edge_path_read(struct edge_provider *p, const char *version, struct base_conf *conf,
                   const char *section, char error[BASE_CONF_ERROR])
{
    const char *path = p->url.path;
    if (edge_path_is_vertex(p))
        p->layout = EDGE_LAYOUT_VERTEX;
    if (has_invoke(p))
        p->layout = EDGE_LAYOUT_BEDROCK;
    if (version == NULL) {
        warn_of_url(p, conf, section);
        return 0;
    }
    if (p->kind->layout != EDGE_LAYOUT_DEPLOYMENTS)
        return base_conf_fail(conf, section, "api_version", error, "this needs kind = azure");
    const size_t n = strspn(version, FETCH_UNRESERVED);
    if (n == 0 || n > VERSION_MAX || version[n] != '\0')
        return base_conf_fail(conf, section, "api_version", error,
                              "expected a version, as 2024-10-21");
    if (*path == '\0')
        return base_conf_fail(conf, section, "base_url", error,
                              "expected https://RESOURCE.openai.azure.com/openai");
    if (strcmp(strrchr(path, '/'), "/openai") == 0)
        p->layout = EDGE_LAYOUT_DEPLOYMENTS;
    return add_version(&p->extras, version);
}

/* ---- a call ---- */

bool edge_path_takes(const struct edge_provider *p, const char *model)
{
    return p->layout == EDGE_LAYOUT_PLAIN ||
           (strstr(model, "..") == NULL && strcmp(model, ".") != 0);
}

const char *edge_path_refusal(const struct edge_provider *p, const char *model)
{
    if (p->kind->layout != EDGE_LAYOUT_BEDROCK)
        return NULL;
    if (fnmatch(PROTO_BEDROCK_ONLY_CONVERSE, model, FNM_EXTMATCH | FNM_CASEFOLD) == 0)
        return "at Bedrock it needs Converse or an API of its own, which the gateway does not "
               "speak";
    if (p->layout == EDGE_LAYOUT_BEDROCK && strchr(model, '.') != NULL &&
        strstr(model, "claude") == NULL && strstr(model, "anthropic.") == NULL)
        return "Bedrock's /anthropic/v1 has only Claude, and the gateway does not speak Converse";
    return NULL;
}

/* The list has the models before Claude 4.7, so it never grows. Any other name goes to the Messages
 * API. An ARN may hide its model, and InvokeModel takes every ARN. */
bool edge_path_invokes(const struct edge_provider *p, const char *path, const char *model)
{
    static const char older[] =
        "arn:* *anthropic.claude-v[12]* *anthropic.claude-instant-* *anthropic.claude-3-* "
        "*anthropic.claude-*-4-2025* *anthropic.claude-*-4-[156]-* *anthropic.claude-sonnet-4-[56] "
        "*anthropic.claude-opus-4-[156]";
    return p->layout == EDGE_LAYOUT_BEDROCK && base_starts_with(path, "/messages") &&
           edge_kind_matches(older, model);
}

static void put_model(struct proto_text *t, const char *before, const char *model,
                      const char *after)
{
    proto_text_put(t, before);
    fetch_put_escaped(t, proto_str_of(model), "@:");
    proto_text_put(t, after);
}

/* Responses name their deployment only in the body. */
static void put_deployment(struct proto_text *t, const char *path, const char *model)
{
    static const char *const deployed[] = {"/chat/", "/completions", "/embeddings", "/audio/",
                                           "/images/"};
    for (size_t i = 0; i < sizeof deployed / sizeof *deployed; i++)
        if (base_starts_with(path, deployed[i]))
            put_model(t, "/deployments/", model, path);
}

static void put_vertex(struct proto_text *t, const char *path, const char *model, bool stream)
{
    static const char claude[] = "/publishers/anthropic/models/";
    if (base_starts_with(path, "/messages/count_tokens")) {
        put_model(t, claude, "count-tokens", ":rawPredict");
    } else if (base_starts_with(path, "/messages")) {
        put_model(t, claude, model, stream ? ":streamRawPredict" : ":rawPredict");
    } else if (base_starts_with(path, "/interactions")) {
        proto_text_put(t, path);
    } else {
        proto_text_put(t, base_starts_with(path, "/models/") ? "/publishers/google"
                                                             : "/endpoints/openapi");
        proto_text_put(t, path);
    }
}

const char *edge_path_at(const struct edge_provider *p, const char *path, const char *model,
                         bool stream, char out[FETCH_URL_MAX])
{
    struct proto_text t = proto_text_over(out, FETCH_URL_MAX);
    if (p->layout == EDGE_LAYOUT_DEPLOYMENTS)
        put_deployment(&t, path, model);
    else if (p->layout == EDGE_LAYOUT_VERTEX)
        put_vertex(&t, path, model, stream);
    else if (edge_path_invokes(p, path, model))
        put_model(&t, EDGE_BEDROCK_INVOKE, model,
                  stream ? "/invoke-with-response-stream" : "/invoke");
    return t.n > 0 ? out : path;
}

/* CountTokens takes the foundation model, and no inference profile such as us.anthropic.claude. */
const char *edge_path_of_bedrock_count(const char *model, char out[FETCH_URL_MAX])
{
    struct proto_text t = proto_text_over(out, FETCH_URL_MAX);
    const char *foundation = strstr(model, "anthropic.");
    put_model(&t, EDGE_BEDROCK_INVOKE, foundation != NULL ? foundation : model, "/count-tokens");
    return out;
}
