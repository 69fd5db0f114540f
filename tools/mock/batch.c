/* SPDX-License-Identifier: Apache-2.0
 * What both providers' batches share: the store, the work on the lines, lists and downloads.
 */
#include "tools/mock/batch.h"

#include "proto/base/random.h"
#include "proto/http/request.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { PIECE_BYTES = 65536, PAGE_ROWS = 20 };

static struct {
    struct mock_file *file; /* the latest */
    struct mock_batch *latest, *oldest;
    bool wait;
} store;

/* ---- the store ---- */

static void make_id(char id[MOCK_ID_MAX], const char *prefix)
{
    unsigned long long random[2];
    base_random(random, sizeof random);
    (void)snprintf(id, MOCK_ID_MAX, "%s%016llx%08llx", prefix, random[0], random[1] >> 32);
}

struct mock_file *mock_file_new(const char *purpose, const char *name)
{
    struct mock_file *f = malloc(sizeof *f);
    if (!f)
        return NULL;
    *f = (struct mock_file){.older = store.file, .purpose = purpose, .created = time(NULL)};
    make_id(f->id, "file-");
    (void)snprintf(f->name, sizeof f->name, "%s", name);
    base_buf_init(&f->bytes, 0);
    return store.file = f;
}

struct mock_file *mock_file_find(const char *id)
{
    struct mock_file *f = store.file;
    while (f && (f->deleted || strcmp(f->id, id) != 0))
        f = f->older;
    return f;
}

/* False: there is no further one. Empty lines are skipped. */
static bool next_line(struct base_buf *bytes, size_t *at, const char **line, size_t *n)
{
    const size_t all = base_buf_len(bytes);
    for (*n = 0; *n == 0 && *at < all; *at += *n + 1) {
        *line = base_buf_at(bytes) + *at;
        const char *end = memchr(*line, '\n', all - *at);
        *n = end ? (size_t)(end - *line) : all - *at;
    }
    return *n > 0;
}

struct mock_batch *mock_batch_new(enum mock_endpoint endpoint, struct mock_file *input,
                                  mock_result_write *write)
{
    struct mock_batch *b = malloc(sizeof *b);
    const char *line;
    if (!b)
        return NULL;
    *b = (struct mock_batch){.older = store.latest,
                             .endpoint = endpoint,
                             .created = time(NULL),
                             .input = input,
                             .write = write};
    make_id(b->id, endpoint == MOCK_MESSAGES ? "msgbatch_" : "batch_");
    for (size_t at = 0, n; next_line(&input->bytes, &at, &line, &n);)
        b->lines++;
    *(store.latest ? &store.latest->newer : &store.oldest) = b;
    return store.latest = b;
}

static bool is_of(const struct mock_batch *b, bool of_anthropic)
{
    return !b->deleted && (b->endpoint == MOCK_MESSAGES) == of_anthropic;
}

struct mock_batch *mock_batch_find(const char *id, bool of_anthropic)
{
    struct mock_batch *b = store.latest;
    while (b && (!is_of(b, of_anthropic) || strcmp(b->id, id) != 0))
        b = b->older;
    return b;
}

/* ---- the work ---- */

/* Returns the status. */
static int answer_line(struct mock_worker *worker, struct mock_batch *b, yyjson_val *request,
                       struct base_buf *body)
{
    const struct mock_shape *shape = &mock_shapes[b->endpoint];
    const char *message = "the line has no request";
    struct mock_ask ask;
    struct mock_answer answer;
    size_t n;
    char *json = yyjson_val_write(request, 0, &n);
    int status = json ? mock_ask_read(&ask, worker->options, b->endpoint, json, n, &message) : 400;
    free(json);
    if (status == 0 && (ask.stream || ask.status >= 400)) {
        status = ask.stream ? 400 : ask.status;
        message = ask.stream ? "a batch cannot stream" : "the mock was told to fail";
    }
    if (status != 0)
        return shape->error(body, status, message) == 0 ? status : 500;
    ask.batch = b->id;
    ask.key = b->key;
    mock_answer_init(&answer, worker, &ask);
    if (shape->answer(body, &answer) != 0)
        return 500;
    mock_bill_write(worker, &answer, mock_output(&ask), "whole");
    b->input_tokens += ask.prompt_tokens;
    b->cached_tokens += ask.cached_tokens;
    b->output_tokens += mock_output(&ask);
    return 200;
}

static void end_line(struct mock_worker *worker, struct mock_batch *b, const char *line, size_t n,
                     bool done)
{
    const bool of_anthropic = b->endpoint == MOCK_MESSAGES;
    yyjson_doc *doc = yyjson_read(line, n, 0);
    yyjson_val *root = yyjson_doc_get_root(doc);
    char *custom_id = yyjson_val_write(yyjson_obj_get(root, "custom_id"), 0, NULL);
    struct base_buf body;
    struct mock_result r = {.custom_id = custom_id ? custom_id : "null", .body = &body};
    base_buf_init(&body, 0);
    if (done)
        r.status =
            answer_line(worker, b, yyjson_obj_get(root, of_anthropic ? "params" : "body"), &body);
    while (base_buf_len(&body) > 0 && body.base[body.end - 1] == '\n')
        body.end--;
    b->succeeded += r.status == 200;
    b->errored += r.status > 200;
    if (b->write(b, &r) != 0)
        base_log(BASE_LOG_ERROR, "result_not_written", BASE_S("batch", b->id), NULL);
    base_buf_close(&body);
    free(custom_id);
    yyjson_doc_free(doc);
}

void mock_batch_end(struct mock_worker *worker, struct mock_batch *b, enum mock_batch_state state,
                    uint32_t done)
{
    const char *line;
    b->state = state;
    b->ended = time(NULL);
    if (state == MOCK_FAILED && b->endpoint != MOCK_MESSAGES)
        return;
    for (size_t at = 0, n, i = 0; next_line(&b->input->bytes, &at, &line, &n); i++)
        end_line(worker, b, line, n, i < done);
}

void mock_batch_begin(struct mock_worker *worker, struct mock_batch *b)
{
    if (!store.wait)
        mock_batch_end(worker, b, MOCK_COMPLETED, b->lines);
}

/* ---- answers ---- */

/* "": the query has none. Ids and numbers need no decoding. */
static const char *parameter(const struct http_request *req, const char *name,
                             char out[MOCK_ID_MAX])
{
    const size_t n = strlen(name);
    *out = '\0';
    for (const char *p = http_request_query(req); *p; p += strcspn(p, "&"), p += *p == '&')
        if (strncmp(p, name, n) == 0 && p[n] == '=')
            (void)snprintf(out, MOCK_ID_MAX, "%.*s", (int)strcspn(p + n + 1, "&"), p + n + 1);
    return out;
}

const char *mock_batch_split(const char *path, char id[MOCK_ID_MAX])
{
    const size_t n = strcspn(++path, "/");
    (void)snprintf(id, MOCK_ID_MAX, "%.*s", (int)n, path);
    return path + n;
}

void mock_batch_reply(struct http_request *req, const struct mock_batch *b, mock_batch_print *print)
{
    struct base_buf json;
    base_buf_init(&json, 0);
    mock_reply_json(req, 200, &json, print(&json, b, req));
}

static const struct mock_batch *at_or_before(const struct mock_batch *b, bool of_anthropic)
{
    while (b && !is_of(b, of_anthropic))
        b = b->older;
    return b;
}

void mock_batch_list(struct http_request *req, bool of_anthropic, const char *cursor,
                     mock_batch_print *print)
{
    char text[MOCK_ID_MAX];
    struct base_buf json;
    const long limit = strtol(parameter(req, "limit", text), NULL, 10);
    const struct mock_batch *after = mock_batch_find(parameter(req, cursor, text), of_anthropic);
    const struct mock_batch *b = at_or_before(after ? after->older : store.latest, of_anthropic);
    const struct mock_batch *first = b, *last = NULL;
    base_buf_init(&json, 0);
    int rv = mock_printf(&json, "{%s\"data\":[", of_anthropic ? "" : "\"object\":\"list\",");
    for (long i = 0; rv == 0 && b && i < (limit > 0 ? limit : PAGE_ROWS); i++) {
        rv = mock_printf(&json, "%s", last ? "," : "") || print(&json, b, req);
        last = b;
        b = at_or_before(b->older, of_anthropic);
    }
    if (rv == 0 && last)
        rv = mock_printf(&json, "],\"first_id\":\"%s\",\"last_id\":\"%s\",\"has_more\":%s}",
                         first->id, last->id, b ? "true" : "false");
    else if (rv == 0)
        rv = mock_printf(&json, "],\"first_id\":null,\"last_id\":null,\"has_more\":false}");
    mock_reply_json(req, 200, &json, rv);
}

/* ---- downloads ---- */

struct download {
    const char *p;
    size_t left;
};

void mock_batch_writable(struct http_request *req)
{
    struct download *d = http_request_user(req);
    while (d->left > 0) {
        const size_t n = d->left < PIECE_BYTES ? d->left : PIECE_BYTES;
        const size_t queued = http_write(req, d->p, n);
        d->p += n;
        d->left -= n;
        if (queued >= HTTP_HIGH_WATER)
            return;
    }
    free(d);
    http_end(req, NULL, 0);
}

void mock_batch_gone(struct http_request *req)
{
    free(http_request_user(req));
    http_abort(req);
}

void mock_file_send(struct http_request *req, struct mock_file *file)
{
    const struct http_header type = {"Content-Type", "application/octet-stream"};
    struct download *d = malloc(sizeof *d);
    if (!d) {
        mock_reply_error(req, 500, "no memory");
        return;
    }
    *d = (struct download){base_buf_at(&file->bytes), base_buf_len(&file->bytes)};
    http_request_set_user(req, d);
    http_begin(req, 200, &type, 1, (int64_t)d->left, NULL);
    mock_batch_writable(req);
}

/* ---- for tests ---- */

static void end_by_request(struct mock_worker *worker, const struct http_request *req)
{
    char id[MOCK_ID_MAX], expire[MOCK_ID_MAX], fail[MOCK_ID_MAX];
    parameter(req, "id", id);
    parameter(req, "expire", expire);
    parameter(req, "fail", fail);
    for (struct mock_batch *b = store.oldest; b; b = b->newer) {
        if (b->state != MOCK_RUNS || (*id && strcmp(id, b->id) != 0))
            continue;
        if (*fail)
            mock_batch_end(worker, b, MOCK_FAILED, 0);
        else if (*expire)
            mock_batch_end(worker, b, MOCK_EXPIRED, (uint32_t)strtoul(expire, NULL, 10));
        else
            mock_batch_end(worker, b, MOCK_COMPLETED, b->lines);
    }
}

void mock_batch_control(struct mock_worker *worker, struct http_request *req, const char *rest)
{
    static const char *const names[] = {"running", "completed", "expired", "cancelled", "failed"};
    struct base_buf json;
    if (strcmp(rest, "/wait") == 0)
        store.wait = true;
    else if (strcmp(rest, "/end") == 0)
        end_by_request(worker, req);
    base_buf_init(&json, 0);
    int rv = mock_printf(&json, "[");
    for (const struct mock_batch *b = store.oldest; b && rv == 0; b = b->newer)
        rv = mock_printf(&json, "{\"id\":\"%s\",\"status\":\"%s\",\"lines\":%u,\"done\":%u}%s",
                         b->id, names[b->state], b->lines, b->succeeded, b->newer ? "," : "");
    mock_reply_json(req, 200, &json, rv || mock_printf(&json, "]\n"));
}
