/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/serve/paths.h"

#include "edge/dialect/path.h"
#include "edge/exchange/exchange.h"
#include "edge/serve/child_keys.h"
#include "edge/serve/cors.h"
#include "edge/serve/door.h"
#include "edge/serve/health.h"
#include "edge/serve/key_info.h"
#include "edge/serve/models.h"
#include "edge/serve/order.h"
#include "edge/serve/reply.h"
#include "edge/serve/tool_holds.h"
#include "proto/http/request.h"
#include "proto/str.h"

#include <stdio.h>

static const char READ[] = "GET, HEAD";

/* The paths beside those of the dialects, which take POST. A path that ends with '/' stands for all
 * paths below it; `rest` is what follows the path in the table. */
static const struct {
    const char *path;
    const char *methods; /* as in an Allow field */
    void (*serve)(struct edge_context *ctx, struct http_request *req, const char *rest);
} paths[] = {
    {"/v1/models", READ, edge_models_list},
    {"/v1/models/", READ, edge_models_get},
    {"/v1/model/info", READ, edge_models_info},
    {"/healthz", READ, edge_health_alive},
    {"/v1beta/models", READ, edge_models_list},
    {"/v1beta/models/", READ, edge_models_get},
    {"/readyz", READ, edge_health_ready},
    {"/v1/key", READ, edge_key_info},
    {"/v1/keys", "POST", edge_child_keys_cut},
    {"/v1/keys/", "GET, DELETE", edge_child_keys_one},
    {"/v1/holds", "POST", edge_tool_holds_open},
    {"/v1/holds/", "POST", edge_tool_holds_end},
};

/* False: the request is answered with 405. */
static bool method_is_allowed(struct edge_context *ctx, struct http_request *req,
                              const char *methods)
{
    const char *method = http_request_method_name(req);
    struct edge_error error;
    if (strstr(methods, method) != NULL)
        return true;
    /* Codex asks for a WebSocket first. After any other status it does so five times more. */
    if (http_request_header(req, "sec-websocket-key") != NULL) {
        edge_error_set(&error, 426, "invalid_request_error", "websocket_not_served",
                       "WebSockets are not served. Use HTTP.");
        edge_reply_error(ctx, req, &error, methods);
        return false;
    }
    edge_error_set(&error, 405, "invalid_request_error", "method_not_allowed",
                   "The method %s is not allowed for this path.", method);
    edge_reply_error(ctx, req, &error, methods);
    return false;
}

/* Why a path of the providers' APIs is not served; NULL: it is not one of them. */
static const char *why_not_served(const char *path)
{
    static const char SHARED[] =
        "it concerns the provider's account, which all organisations share";
    static const char UNBOUNDED[] = "the gateway cannot bound its cost";
    static const struct {
        const char *path, *why;
    } others[] = {
        {"/v1/assistants", SHARED},
        {"/v1/batches", SHARED},
        {"/v1/chat/completions", SHARED},
        {"/v1/containers", SHARED},
        {"/v1/conversations", SHARED},
        {"/v1/evals", SHARED},
        {"/v1/files", SHARED},
        {"/v1/fine_tuning", SHARED},
        {"/v1/messages/batches", SHARED},
        {"/v1/organization", SHARED},
        {"/v1/organizations", SHARED},
        {"/v1/responses", SHARED},
        {"/v1/skills", SHARED},
        {"/v1/threads", SHARED},
        {"/v1/uploads", SHARED},
        {"/v1/vector_stores", SHARED},
        {"/upload/v1/files", SHARED},
        {"/upload/v1beta/files", SHARED},
        {"/v1/cachedContents", SHARED},
        {"/v1beta/batches", SHARED},
        {"/v1beta/cachedContents", SHARED},
        {"/v1beta/files", SHARED},
        {"/v1beta/fileSearchStores", SHARED},
        {"/v1beta/tunedModels", SHARED},
        {"/v1/audio", UNBOUNDED},
        {"/v1/images", UNBOUNDED},
        {"/v1/realtime", UNBOUNDED},
        {"/v1/videos", UNBOUNDED},
    };
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        const size_t n = strlen(others[i].path);
        if (strncmp(path, others[i].path, n) == 0 &&
            (path[n] == '\0' || (path[n] == '/' && path[n + 1] != '\0')))
            return others[i].why;
    }
    return NULL;
}

static void refuse_path(struct edge_context *ctx, struct http_request *req, const char *path)
{
    char served[EDGE_ERROR_MESSAGE];
    struct edge_error error;
    struct proto_text t = proto_text_over(served, sizeof served);
    const char *why = why_not_served(path);
    for (const struct edge_dialect *const *d = edge_dialects; *d != NULL; d++) {
        proto_text_put(&t, d == edge_dialects ? "" : d[1] != NULL ? ", " : " and ");
        proto_text_put(&t, (*d)->path);
    }
    if (why != NULL)
        edge_error_set(&error, 404, "invalid_request_error", "not_served",
                       "%.256s is not served: %s.", path, why);
    else if (edge_reply_to_gemini(req))
        edge_error_set(
            &error, 404, "invalid_request_error", "unknown_url",
            "Unknown request URL: %s %.256s. Of Gemini's API, served are GET "
            "/v1beta/models, and POST /v1beta/models/MODEL with :generateContent, "
            ":streamGenerateContent, :countTokens, :embedContent or :batchEmbedContents.",
            http_request_method_name(req), path);
    else if (strncmp(path, "/admin/", strlen("/admin/")) == 0)
        edge_error_set(&error, 404, "invalid_request_error", "unknown_url",
                       "This address serves LLM calls. For the admin API, use the address of the "
                       "dashboard.");
    else
        edge_error_set(&error, 404, "invalid_request_error", "unknown_url",
                       "Unknown request URL: %s %.256s. Served are POST %s, and GET /v1/models.%s",
                       http_request_method_name(req), path, served,
                       strncmp(path, "/v1/", 4) == 0
                           ? ""
                           : " GET /readyz tells whether calls are served. For the dashboard, "
                             "'holdfastctl web' prints a link.");
    edge_reply_error(ctx, req, &error, NULL);
}

static bool path_fits(const char *path, const char *entry, size_t len)
{
    return strncmp(path, entry, len) == 0 && (path[len] != '\0') == (entry[len - 1] == '/');
}

static bool names_stored(const char *path)
{
    const size_t len = strlen(edge_dialect_stored.path);
    return path_fits(path, edge_dialect_stored.path, len) && strchr(path + len, '/') == NULL;
}

static bool is_order(const char *path)
{
    return strcmp(path, "/v1/keys") == 0 || proto_str_starts_with(proto_str_of(path), "/v1/holds");
}

/* LiteLLM also serves these paths without /v1, and its clients use that. */
static const char *path_of(const struct edge_context *ctx, const struct http_request *req,
                           char plain[EDGE_PATH_BYTES])
{
    const char *path = edge_path_plain(http_request_path(req), plain);
    if (!(ctx->config->litellm_routes || ctx->config->foreign_keys) ||
        strncmp(path, "/v1", 3) == 0 || strchr(path, ':') != NULL ||
        snprintf(plain, EDGE_PATH_BYTES, "/v1%s", path) >= EDGE_PATH_BYTES)
        return path;
    return edge_dialect_find(plain) != NULL || names_stored(plain) ||
                   strcmp(path, "/models") == 0 || strcmp(path, "/model/info") == 0
               ? plain
               : path;
}

void edge_paths_admit(struct edge_context *ctx, struct http_request *req)
{
    char plain[EDGE_PATH_BYTES];
    const char *path = path_of(ctx, req, plain);
    const bool is_long = http_request_body_announced(req) > EDGE_DOOR_BYTES;
    if (!is_long && http_request_coding(req) == HTTP_CODING_NONE)
        return;
    if (edge_dialect_find(path) != NULL) {
        if (http_request_decode_body(req) || is_long)
            edge_door_ask(ctx, req);
    } else if (is_long && is_order(path)) {
        edge_order_refuse_long(ctx, req);
    } else if (is_long) {
        refuse_path(ctx, req, path); /* no other path takes a body */
    }
}

void edge_paths_serve(struct edge_context *ctx, struct http_request *req)
{
    char plain[EDGE_PATH_BYTES];
    const char *path = path_of(ctx, req, plain);
    const struct edge_dialect *dialect = edge_dialect_find(path);
    if (edge_cors_is_preflight(req)) {
        edge_cors_preflight(ctx, req);
        return;
    }
    if (dialect != NULL) {
        if (method_is_allowed(ctx, req, "POST"))
            edge_exchange_start(ctx, req, dialect);
        return;
    }
    if (http_request_method(req) == HTTP_METHOD_POST && edge_reply_to_gemini(req) &&
        !is_order(path)) {
        refuse_path(ctx, req, path); /* another action of a model */
        return;
    }
    if (names_stored(path)) {
        if (method_is_allowed(ctx, req, "GET, DELETE"))
            edge_exchange_start(ctx, req, &edge_dialect_stored);
        return;
    }
    for (size_t i = 0; i < sizeof paths / sizeof *paths; i++) {
        size_t len = strlen(paths[i].path);
        if (path_fits(path, paths[i].path, len)) {
            if (method_is_allowed(ctx, req, paths[i].methods))
                paths[i].serve(ctx, req, path + len);
            return;
        }
    }
    refuse_path(ctx, req, path);
}

size_t edge_paths_refusal(const struct http_request *req, int status, const char *reason, char *out,
                          size_t cap, const char **content_type)
{
    struct edge_error error;
    *content_type = "application/json";
    edge_error_of_http(&error, status, reason);
    return (req != NULL ? edge_reply_dialect(req) : &edge_dialect_chat)->error(&error, out, cap);
}
