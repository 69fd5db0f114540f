/* SPDX-License-Identifier: Apache-2.0
 * Which path is answered by what. An API is a row of the shapes and a reader of its requests
 * (ask.c).
 */
#include "proto/http/request.h"
#include "tools/mock/account.h"
#include "tools/mock/batch.h"
#include "tools/mock/gemini.h"
#include "tools/mock/strict.h"

#include <string.h>
#include <strings.h>

static bool is_gemini(const struct http_request *req)
{
    return mock_gemini_endpoint(http_request_path(req)) != MOCK_ENDPOINTS;
}

static bool has_form(const struct http_request *req, enum mock_endpoint endpoint)
{
    if (endpoint != MOCK_IMAGE_EDITS)
        return endpoint == MOCK_TRANSCRIPTIONS || endpoint == MOCK_TRANSLATIONS;
    const char *type = http_request_header(req, "content-type");
    return type != NULL && strstr(type, "multipart/") == type;
}

/* The header field that may have the key in place of Authorization; NULL: none. */
static const char *key_field(const struct mock_kind *kind, const struct http_request *req)
{
    const bool anthropic = strstr(http_request_path(req), "/messages") != NULL ||
                           http_request_header(req, "anthropic-version") != NULL;
    if (is_gemini(req))
        return "x-goog-api-key";
    return !kind || anthropic ? "x-api-key" : kind->key_field;
}

static void refuse_key(const struct mock_worker *worker, struct http_request *req,
                       enum mock_endpoint endpoint)
{
    if (worker->options->kind)
        mock_strict_refuse(req, &worker->options->kind->bad_key);
    else
        mock_reply_failure(req, endpoint, 401, "Incorrect API key provided");
}

static bool is_authorized(const struct mock_worker *worker, const struct http_request *req)
{
    const char *key = worker->options->api_key;
    const char *value = http_request_header(req, "authorization");
    if (!key)
        return true;
    const char *field = key_field(worker->options->kind, req);
    if (!value && field && (value = http_request_header(req, field)) != NULL)
        return strcmp(value, key) == 0;
    return value && strncasecmp(value, "Bearer ", 7) == 0 && strcmp(value + 7, key) == 0;
}

static void serve_call(struct mock_worker *worker, struct http_request *req,
                       enum mock_endpoint endpoint)
{
    struct mock_ask ask;
    const char *message = NULL;
    size_t len;
    mock_count(&mock_stats.received[endpoint], 1);
    if (worker->options->keep_last)
        mock_last_keep(req);
    if (!is_authorized(worker, req)) {
        mock_count(&mock_stats.unauthorized, 1);
        mock_count(&mock_stats.failed, 1);
        refuse_key(worker, req, endpoint);
        return;
    }
    char *body = http_request_body(req, &len);
    int status;
    if (has_form(req, endpoint))
        status = mock_form_read(&ask, worker->options, endpoint,
                                http_request_header(req, "content-type"), body, len, &message);
    else if (is_gemini(req))
        status = mock_gemini_read(&ask, worker->options, req, &message);
    else
        status = mock_ask_read(&ask, worker->options, endpoint, body, len, &message);
    ask.key = mock_account_key(worker, req);
    if (status) {
        mock_count(&mock_stats.failed, 1);
        mock_reply_failure(req, endpoint, status, message);
    } else if (worker->options->kind && !is_gemini(req) &&
               !mock_strict_admits(worker->options, req, &ask)) {
        mock_count(&mock_stats.failed, 1);
    } else if (ask.stream || ask.script[0] || ask.latency_ms || ask.hang || ask.cut_after == 0 ||
               ask.generation.pace) {
        mock_call_new(worker, req, &ask);
    } else {
        mock_answer_whole(worker, req, &ask);
    }
}

/* GET or DELETE. The mock keeps nothing: every id of the form that it makes has a response. */
static void serve_stored(struct mock_worker *worker, struct http_request *req, const char *id)
{
    struct mock_ask ask = {
        .endpoint = MOCK_RESPONSES, .model = "\"mock\"", .n = 1, .tokens = worker->options->tokens};
    struct mock_answer answer;
    struct base_buf json;
    base_buf_init(&json, 0);
    mock_answer_init(&answer, worker, &ask);
    const bool known = strlen(id) == strlen(answer.id);
    if (known)
        memcpy(answer.id, id, strlen(id) + 1);
    if (worker->options->keep_last)
        mock_last_keep(req);
    if (!is_authorized(worker, req))
        refuse_key(worker, req, MOCK_RESPONSES);
    else if (!known)
        mock_reply_error(req, 404, "no such response");
    else if (http_request_method(req) == HTTP_METHOD_DELETE)
        mock_reply_json(
            req, 200, &json,
            mock_printf(&json, "{\"id\":\"%s\",\"object\":\"response\",\"deleted\":true}", id));
    else
        mock_reply_json(req, 200, &json, mock_responses_answer(&json, &answer));
}

static void serve_batch(struct mock_worker *worker, struct http_request *req, const char *path)
{
    if (strncmp(path, "/mock/", strlen("/mock/")) == 0 || is_authorized(worker, req))
        mock_batch_serve(worker, req);
    else
        refuse_key(worker, req, strstr(path, "/messages") ? MOCK_MESSAGES : MOCK_CHAT);
}

static void serve_info(struct mock_worker *worker, struct http_request *req, const char *path)
{
    struct base_buf json;
    base_buf_init(&json, 0);
    if (strcmp(path, "/mock/stats") == 0)
        mock_reply_json(req, 200, &json, mock_stats_show(&json));
    else if (strcmp(path, "/mock/last") == 0)
        mock_reply_json(req, 200, &json, mock_last_show(&json));
    else if (strcmp(path, "/healthz") == 0)
        mock_reply_json(req, 200, &json, mock_printf(&json, "{\"status\":\"ok\"}\n"));
    else if (strcmp(path, "/v1/models") == 0 && !is_authorized(worker, req))
        refuse_key(worker, req, MOCK_CHAT);
    else if (strcmp(path, "/v1/models") == 0)
        mock_reply_json(req, 200, &json, mock_openai_models(&json, worker->options));
    else
        mock_reply_error(req, 404, "unknown path");
}

void mock_on_request(void *context, struct http_request *req)
{
    static const char STORED[] = "/v1/responses/";
    struct mock_worker *worker = context;
    const char *path = http_request_path(req);
    for (int i = 0; i < MOCK_ENDPOINTS; i++) {
        if (strcmp(path, mock_shapes[i].path) != 0 && i != (int)mock_gemini_endpoint(path))
            continue;
        if (http_request_method(req) == HTTP_METHOD_POST)
            serve_call(worker, req, (enum mock_endpoint)i);
        else
            mock_reply_error(req, 405, "use POST");
        return;
    }
    if (strncmp(path, STORED, sizeof STORED - 1) == 0)
        serve_stored(worker, req, path + sizeof STORED - 1);
    else if (worker->options->admin_key && mock_is_account_path(path))
        mock_account_serve(worker, req);
    else if (mock_is_batch_path(path))
        serve_batch(worker, req, path);
    else if (http_request_method(req) == HTTP_METHOD_GET)
        serve_info(worker, req, path);
    else
        mock_reply_error(req, 404, "unknown path");
}
