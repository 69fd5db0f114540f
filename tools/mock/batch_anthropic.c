/* SPDX-License-Identifier: Apache-2.0
 * Anthropic's /v1/messages/batches.
 */
#include "tools/mock/account.h"
#include "tools/mock/batch.h"

#include "proto/http/request.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { DAY_S = 86400 };

static void refuse(struct http_request *req, int status, const char *message)
{
    mock_reply_failure(req, MOCK_MESSAGES, status, message);
}

static int write_result(struct mock_batch *b, const struct mock_result *r)
{
    b->output = b->output ? b->output : mock_file_new("results", "");
    if (!b->output)
        return -1;
    struct base_buf *out = &b->output->bytes;
    if (mock_printf(out, "{\"custom_id\":%s,\"result\":{\"type\":", r->custom_id))
        return -1;
    if (r->status == 0 && b->state == MOCK_FAILED) {
        b->errored++;
        return mock_printf(out, "\"errored\",\"error\":{\"type\":\"error\",\"error\":{\"type\":"
                                "\"api_error\",\"message\":\"the mock was told to fail\"}}}}\n");
    }
    if (r->status == 0)
        return mock_printf(out, "\"%s\"}}\n", b->state == MOCK_EXPIRED ? "expired" : "canceled");
    return mock_printf(out, "%s:",
                       r->status == 200 ? "\"succeeded\",\"message\"" : "\"errored\",\"error\"") ||
           base_buf_add(out, base_buf_at(r->body), base_buf_len(r->body)) ||
           mock_printf(out, "}}\n");
}

/* 0: null. */
static int print_time(struct base_buf *out, const char *name, int64_t seconds)
{
    const time_t at = (time_t)seconds;
    struct tm tm;
    char text[40] = "null";
    if (seconds != 0)
        (void)strftime(text, sizeof text, "\"%Y-%m-%dT%H:%M:%S.000000Z\"", gmtime_r(&at, &tm));
    return mock_printf(out, "\"%s\":%s,", name, text);
}

static int print_as(struct base_buf *out, const struct mock_batch *b,
                    const struct http_request *req, bool canceling)
{
    const bool runs = b->state == MOCK_RUNS;
    const uint32_t rest = b->lines - b->succeeded - b->errored;
    return mock_printf(out,
                       "{\"id\":\"%s\",\"type\":\"message_batch\",\"processing_status\":\"%s\","
                       "\"request_counts\":{\"processing\":%u,\"succeeded\":%u,\"errored\":%u,"
                       "\"canceled\":%u,\"expired\":%u},",
                       b->id,
                       canceling ? "canceling"
                       : runs    ? "in_progress"
                                 : "ended",
                       runs ? rest : 0, b->succeeded, b->errored,
                       b->state == MOCK_CANCELLED ? rest : 0,
                       b->state == MOCK_EXPIRED ? rest : 0) ||
           print_time(out, "created_at", b->created) ||
           print_time(out, "expires_at", b->created + DAY_S) ||
           print_time(out, "ended_at", b->ended) || print_time(out, "archived_at", 0) ||
           print_time(out, "cancel_initiated_at",
                      canceling                    ? time(NULL)
                      : b->state == MOCK_CANCELLED ? b->ended
                                                   : 0) ||
           (runs ? mock_printf(out, "\"results_url\":null}")
                 : mock_printf(out,
                               "\"results_url\":\"http%s://%s/v1/messages/batches/%s/results\"}",
                               http_request_is_tls(req) ? "s" : "", http_request_host(req), b->id));
}

static int print(struct base_buf *out, const struct mock_batch *b, const struct http_request *req)
{
    return print_as(out, b, req, false);
}

static int print_canceling(struct base_buf *out, const struct mock_batch *b,
                           const struct http_request *req)
{
    return print_as(out, b, req, true);
}

static int print_deleted(struct base_buf *out, const struct mock_batch *b,
                         const struct http_request *req)
{
    (void)req;
    return mock_printf(
        out, "{\"id\":\"%s\",\"message_batch_id\":\"%s\",\"type\":\"message_batch_deleted\"}",
        b->id, b->id);
}

/* Writes each request on a line. False: one is not valid. */
static bool keep_requests(yyjson_val *requests, struct base_buf *out)
{
    size_t i, all, n;
    yyjson_val *request;
    bool ok = yyjson_arr_size(requests) > 0;
    yyjson_arr_foreach(requests, i, all, request)
    {
        char *line = yyjson_val_write(request, 0, &n);
        ok = ok && line && yyjson_is_str(yyjson_obj_get(request, "custom_id")) &&
             yyjson_is_obj(yyjson_obj_get(request, "params")) && base_buf_add(out, line, n) == 0 &&
             base_buf_add(out, "\n", 1) == 0;
        free(line);
    }
    return ok;
}

static void create(struct mock_worker *worker, struct http_request *req)
{
    size_t n;
    const char *body = http_request_body(req, &n);
    yyjson_doc *doc = yyjson_read(body, n, 0);
    struct mock_file *input = mock_file_new("requests", "");
    const bool valid =
        input && keep_requests(yyjson_obj_get(yyjson_doc_get_root(doc), "requests"), &input->bytes);
    yyjson_doc_free(doc);
    struct mock_batch *b = valid ? mock_batch_new(MOCK_MESSAGES, input, write_result) : NULL;
    if (!valid) {
        refuse(req, 400, "requests: expected a list of objects with custom_id and params");
    } else if (!b) {
        refuse(req, 500, "no memory");
    } else {
        b->key = mock_account_key(worker, req);
        mock_batch_reply(req, b, print);
        mock_batch_begin(worker, b);
    }
}

static void serve_one(struct mock_worker *worker, struct http_request *req, struct mock_batch *b,
                      const char *rest)
{
    const enum http_method method = http_request_method(req);
    const bool runs = b->state == MOCK_RUNS;
    if (method == HTTP_METHOD_GET && *rest == '\0') {
        mock_batch_reply(req, b, print);
    } else if (method == HTTP_METHOD_GET && strcmp(rest, "/results") == 0 && b->output) {
        mock_file_send(req, b->output);
    } else if (method == HTTP_METHOD_POST && strcmp(rest, "/cancel") == 0 && runs) {
        mock_batch_reply(req, b, print_canceling);
        mock_batch_end(worker, b, MOCK_CANCELLED, b->lines / 2);
    } else if (method == HTTP_METHOD_DELETE && *rest == '\0' && !runs) {
        b->deleted = true;
        mock_batch_reply(req, b, print_deleted);
    } else {
        refuse(req, 400, "the batch cannot do that now");
    }
}

void mock_anthropic_batches(struct mock_worker *worker, struct http_request *req, const char *rest)
{
    char id[MOCK_ID_MAX];
    if (!http_request_header(req, "anthropic-version")) {
        refuse(req, 400, "anthropic-version: header is required");
    } else if (*rest == '\0' && http_request_method(req) == HTTP_METHOD_POST) {
        create(worker, req);
    } else if (*rest == '\0') {
        mock_batch_list(req, true, "after_id", print);
    } else {
        rest = mock_batch_split(rest, id);
        struct mock_batch *b = mock_batch_find(id, true);
        if (b)
            serve_one(worker, req, b, rest);
        else
            refuse(req, 404, "no such batch");
    }
}
