/* SPDX-License-Identifier: Apache-2.0
 * OpenAI's /v1/files, for the purpose `batch` only, and /v1/batches.
 */
#include "tools/mock/account.h"
#include "tools/mock/batch.h"

#include "proto/http/request.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

enum { DAY_S = 86400, METADATA_PAIRS = 16 };

/* ---- files ---- */

struct part {
    const char *head, *bytes;
    size_t n;
};

/* The part of the form that has this name. False: there is none. */
static bool find_part(struct http_request *req, const char *name, struct part *part)
{
    const char *type = http_request_header(req, "content-type");
    const char *boundary = type ? strstr(type, "boundary=") : NULL;
    char delimiter[96], wanted[48];
    size_t len;
    const char *p = http_request_body(req, &len);
    if (!boundary || len == 0)
        return false;
    const char *const end = p + len;
    boundary += strlen("boundary=");
    boundary += *boundary == '"';
    (void)snprintf(delimiter, sizeof delimiter, "\r\n--%.*s", (int)strcspn(boundary, "\";"),
                   boundary);
    (void)snprintf(wanted, sizeof wanted, "; name=\"%s\"", name);
    for (const char *bytes, *next; (bytes = memmem(p, (size_t)(end - p), "\r\n\r\n", 4)) != NULL &&
                                   (next = memmem(bytes + 4, (size_t)(end - bytes - 4), delimiter,
                                                  strlen(delimiter))) != NULL;
         p = next + 2) {
        *part = (struct part){p, bytes + 4, (size_t)(next - bytes - 4)};
        if (memmem(p, (size_t)(bytes - p), wanted, strlen(wanted)))
            return true;
    }
    return false;
}

static void reply_file(struct http_request *req, const struct mock_file *f)
{
    struct base_buf json;
    base_buf_init(&json, 0);
    mock_reply_json(
        req, 200, &json,
        mock_printf(&json,
                    "{\"id\":\"%s\",\"object\":\"file\",\"bytes\":%zu,\"created_at\":%lld,"
                    "\"filename\":\"%s\",\"purpose\":\"%s\",\"status\":\"processed\"}",
                    f->id, base_buf_len(&f->bytes), (long long)f->created, f->name, f->purpose));
}

static void name_of(const struct part *file, char *out, size_t cap)
{
    static const char mark[] = "filename=\"";
    const char *p = memmem(file->head, (size_t)(file->bytes - file->head), mark, sizeof mark - 1);
    size_t n = 0;
    for (p = p ? p + sizeof mark - 1 : "\""; *p != '"' && *p != '\r' && n + 1 < cap; p++)
        out[n++] = isprint((unsigned char)*p) && *p != '\\' ? *p : '_';
    out[n] = '\0';
}

static void upload(struct http_request *req)
{
    struct part purpose, file;
    char name[128];
    if (!find_part(req, "purpose", &purpose) || !find_part(req, "file", &file) ||
        purpose.n != strlen("batch") || memcmp(purpose.bytes, "batch", purpose.n) != 0) {
        mock_reply_error(req, 400, "expected a form with a file, and the purpose batch");
        return;
    }
    name_of(&file, name, sizeof name);
    struct mock_file *f = mock_file_new("batch", name);
    if (f && base_buf_add(&f->bytes, file.bytes, file.n) == 0)
        reply_file(req, f);
    else
        mock_reply_error(req, 500, "no memory");
}

static void delete_file(struct http_request *req, struct mock_file *f)
{
    struct base_buf json;
    base_buf_init(&json, 0);
    f->deleted = true;
    mock_reply_json(
        req, 200, &json,
        mock_printf(&json, "{\"id\":\"%s\",\"object\":\"file\",\"deleted\":true}", f->id));
}

void mock_files_serve(struct http_request *req, const char *rest)
{
    const enum http_method method = http_request_method(req);
    char id[MOCK_ID_MAX] = "";
    if (*rest == '\0' && method == HTTP_METHOD_POST) {
        upload(req);
        return;
    }
    rest = *rest ? mock_batch_split(rest, id) : rest;
    struct mock_file *f = mock_file_find(id);
    if (!f)
        mock_reply_error(req, 404, "No such File object");
    else if (method == HTTP_METHOD_GET && *rest == '\0')
        reply_file(req, f);
    else if (method == HTTP_METHOD_GET && strcmp(rest, "/content") == 0)
        mock_file_send(req, f);
    else if (method == HTTP_METHOD_DELETE && *rest == '\0')
        delete_file(req, f);
    else
        mock_reply_error(req, 404, "unknown path");
}

/* ---- batches ---- */

static int write_result(struct mock_batch *b, const struct mock_result *r)
{
    struct mock_file **f = r->status == 200 ? &b->output : &b->errors;
    *f = *f ? *f : mock_file_new("batch_output", r->status == 200 ? "output.jsonl" : "error.jsonl");
    if (!*f)
        return -1;
    struct base_buf *out = &(*f)->bytes;
    if (mock_printf(out, "{\"id\":\"batch_req_%zx\",\"custom_id\":%s,", base_buf_len(out),
                    r->custom_id))
        return -1;
    if (r->status == 0)
        return mock_printf(out,
                           "\"response\":null,\"error\":{\"code\":\"batch_%s\",\"message\":"
                           "\"This request was not executed.\"}}\n",
                           b->state == MOCK_EXPIRED ? "expired" : "cancelled");
    return mock_printf(out, "\"response\":{\"status_code\":%d,\"request_id\":\"req\",\"body\":",
                       r->status) ||
           base_buf_add(out, base_buf_at(r->body), base_buf_len(r->body)) ||
           mock_printf(out, "},\"error\":null}\n");
}

static int print_file(struct base_buf *out, const char *name, const struct mock_file *f)
{
    return f ? mock_printf(out, "\"%s\":\"%s\",", name, f->id)
             : mock_printf(out, "\"%s\":null,", name);
}

static int print_as(struct base_buf *out, const struct mock_batch *b, const char *status)
{
    const char *metadata = b->metadata ? b->metadata : "null";
    return mock_printf(out,
                       "{\"id\":\"%s\",\"object\":\"batch\",\"endpoint\":\"%s\",\"status\":\"%s\","
                       "\"completion_window\":\"24h\",\"created_at\":%lld,\"expires_at\":%lld,"
                       "\"errors\":%s,",
                       b->id, mock_shapes[b->endpoint].path, status, (long long)b->created,
                       (long long)b->created + DAY_S,
                       b->state == MOCK_FAILED
                           ? "{\"object\":\"list\",\"data\":[{\"code\":\"invalid_request\","
                             "\"line\":1,\"message\":\"the mock was told to fail\"}]}"
                           : "null") ||
           (b->state != MOCK_RUNS &&
            mock_printf(out, "\"%s_at\":%lld,", status, (long long)b->ended)) ||
           print_file(out, "input_file_id", b->input) ||
           print_file(out, "output_file_id", b->output) ||
           print_file(out, "error_file_id", b->errors) ||
           mock_printf(
               out,
               "\"request_counts\":{\"total\":%u,\"completed\":%u,\"failed\":%u},"
               "\"usage\":{\"input_tokens\":%llu,\"input_tokens_details\":{\"cached_tokens\":"
               "%llu},\"output_tokens\":%llu,\"output_tokens_details\":{\"reasoning_tokens\":"
               "0},\"total_tokens\":%llu},\"metadata\":",
               b->state == MOCK_FAILED ? 0 : b->lines, b->succeeded, b->errored,
               (unsigned long long)b->input_tokens, (unsigned long long)b->cached_tokens,
               (unsigned long long)b->output_tokens,
               (unsigned long long)b->input_tokens + b->output_tokens) ||
           base_buf_add(out, metadata, strlen(metadata)) || mock_printf(out, "}");
}

static int print(struct base_buf *out, const struct mock_batch *b, const struct http_request *req)
{
    static const char *const names[] = {"in_progress", "completed", "expired", "cancelled",
                                        "failed"};
    (void)req;
    return print_as(out, b, names[b->state]);
}

static void reply_as(struct http_request *req, const struct mock_batch *b, const char *status)
{
    struct base_buf json;
    base_buf_init(&json, 0);
    mock_reply_json(req, 200, &json, print_as(&json, b, status));
}

/* MOCK_ENDPOINTS: batches do not take it. */
static enum mock_endpoint endpoint_of(yyjson_val *path)
{
    static const enum mock_endpoint known[] = {MOCK_CHAT,      MOCK_COMPLETIONS, MOCK_EMBEDDINGS,
                                               MOCK_RESPONSES, MOCK_MODERATIONS, MOCK_IMAGES};
    for (size_t i = 0; i < sizeof known / sizeof *known; i++)
        if (yyjson_equals_str(path, mock_shapes[known[i]].path))
            return known[i];
    return MOCK_ENDPOINTS;
}

static void begin(struct mock_worker *worker, struct http_request *req, struct mock_batch *b,
                  yyjson_val *metadata)
{
    if (!b) {
        mock_reply_error(req, 500, "no memory");
        return;
    }
    b->metadata = yyjson_val_write(metadata, 0, NULL);
    b->key = mock_account_key(worker, req);
    reply_as(req, b, "validating");
    mock_batch_begin(worker, b);
}

static void create(struct mock_worker *worker, struct http_request *req)
{
    size_t n;
    const char *body = http_request_body(req, &n);
    yyjson_doc *doc = yyjson_read(body, n, 0);
    yyjson_val *root = yyjson_doc_get_root(doc), *metadata = yyjson_obj_get(root, "metadata");
    const char *file_id = yyjson_get_str(yyjson_obj_get(root, "input_file_id"));
    const enum mock_endpoint endpoint = endpoint_of(yyjson_obj_get(root, "endpoint"));
    struct mock_file *input = file_id ? mock_file_find(file_id) : NULL;
    if (endpoint == MOCK_ENDPOINTS || yyjson_obj_size(metadata) > METADATA_PAIRS ||
        !yyjson_equals_str(yyjson_obj_get(root, "completion_window"), "24h")) {
        mock_reply_error(req, 400, "endpoint, completion_window or metadata is not valid");
    } else if (!input || strcmp(input->purpose, "batch") != 0) {
        mock_reply_error(req, 400, "input_file_id is no file with the purpose batch");
    } else {
        begin(worker, req, mock_batch_new(endpoint, input, write_result), metadata);
    }
    yyjson_doc_free(doc);
}

void mock_openai_batches(struct mock_worker *worker, struct http_request *req, const char *rest)
{
    const bool post = http_request_method(req) == HTTP_METHOD_POST;
    char id[MOCK_ID_MAX];
    if (*rest == '\0') {
        if (post)
            create(worker, req);
        else
            mock_batch_list(req, false, "after", print);
        return;
    }
    rest = mock_batch_split(rest, id);
    struct mock_batch *b = mock_batch_find(id, false);
    if (b && http_request_method(req) == HTTP_METHOD_GET && *rest == '\0') {
        mock_batch_reply(req, b, print);
    } else if (!b || !post || strcmp(rest, "/cancel") != 0) {
        mock_reply_error(req, 404, "No such batch, or an unknown path");
    } else if (b->state != MOCK_RUNS) {
        mock_reply_error(req, 409, "Cannot cancel a batch that has ended");
    } else {
        reply_as(req, b, "cancelling");
        mock_batch_end(worker, b, MOCK_CANCELLED, b->lines / 2);
    }
}
