/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/http/request_state.h"

#include "proto/base/pages.h"
#include "proto/http/decoder.h"
#include "proto/http/discard.h"

#include <errno.h>
#include <llhttp.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

enum { GROWTH = 16 }; /* of the buffer for a body whose length is known */
enum { PREFAULT_BYTES = 128 << 10 };

enum http_method http_request_method(const struct http_request *req)
{
    switch (req->method) {
    case HTTP_GET:
        return HTTP_METHOD_GET;
    case HTTP_HEAD:
        return HTTP_METHOD_HEAD;
    case HTTP_POST:
        return HTTP_METHOD_POST;
    case HTTP_PUT:
        return HTTP_METHOD_PUT;
    case HTTP_PATCH:
        return HTTP_METHOD_PATCH;
    case HTTP_DELETE:
        return HTTP_METHOD_DELETE;
    case HTTP_OPTIONS:
        return HTTP_METHOD_OPTIONS;
    default:
        return HTTP_METHOD_OTHER;
    }
}

const char *http_request_method_name(const struct http_request *req)
{
    return llhttp_method_name((llhttp_method_t)req->method);
}

static const char *head_at(const struct http_request *req, uint32_t offset)
{
    return req->head.base + req->head.off + offset;
}

const char *http_request_path(const struct http_request *req)
{
    const char *path = head_at(req, req->path);
    return *path ? path : "/"; /* "http://host" has none */
}

const char *http_request_query(const struct http_request *req)
{
    return head_at(req, req->query);
}

const char *http_request_host(const struct http_request *req)
{
    return req->host ? head_at(req, req->host) : "";
}

const char *http_request_header(const struct http_request *req, const char *name)
{
    for (size_t i = 0; i < req->fields_count; i++) {
        if (strcasecmp(head_at(req, req->fields[i].name), name) == 0)
            return head_at(req, req->fields[i].value);
    }
    return NULL;
}

size_t http_request_header_count(const struct http_request *req)
{
    return req->fields_count;
}

void http_request_header_at(const struct http_request *req, size_t i, const char **name,
                            const char **value)
{
    *name = head_at(req, req->fields[i].name);
    *value = head_at(req, req->fields[i].value);
}

char *http_request_body(struct http_request *req, size_t *len)
{
    static char none;
    *len = base_buf_len(&req->body);
    return *len ? base_buf_at(&req->body) : &none;
}

uint64_t http_request_body_announced(const struct http_request *req)
{
    return req->body_announced;
}

void http_request_limit_body(struct http_request *req, size_t bytes)
{
    if (bytes < req->body_limit)
        req->body_limit = bytes;
}

size_t http_request_body_limit(const struct http_request *req)
{
    return req->body_limit;
}

const char *http_request_peer(const struct http_request *req)
{
    return req->peer;
}

bool http_request_is_tls(const struct http_request *req)
{
    return req->is_tls;
}

bool http_request_is_gone(const struct http_request *req)
{
    return req->gone;
}

void http_request_note_field(struct http_request *req, const char *name, const char *value)
{
    const size_t n = strnlen(value, sizeof req->noted_value - 1);
    req->noted_name = name;
    memcpy(req->noted_value, value, n);
    req->noted_value[n] = '\0';
}

void http_request_set_user(struct http_request *req, void *user)
{
    req->user = user;
}

void *http_request_user(const struct http_request *req)
{
    return req->user;
}

size_t http_request_body_memory(const struct http_request *req)
{
    return req->body_counted;
}

/* Room far behind the bytes takes no memory: its pages have not been touched. */
void http_request_count_body(struct http_request *req)
{
    size_t bytes = MIN(req->body.cap, MAX(2 * req->body.end, HTTP_BUFFER_KEPT));
    if (req->decoder != NULL)
        bytes += http_decoder_memory(req->decoder);
    *req->body_total += bytes - req->body_counted;
    req->body_counted = bytes;
}

enum http_coding http_request_coding(const struct http_request *req)
{
    const char *name = http_request_header(req, "content-encoding");
    if (name == NULL || strcasecmp(name, "identity") == 0)
        return HTTP_CODING_NONE;
    if (strcasecmp(name, "gzip") == 0 || strcasecmp(name, "x-gzip") == 0)
        return HTTP_CODING_GZIP;
    if (strcasecmp(name, "zstd") == 0)
        return HTTP_CODING_ZSTD;
    return HTTP_CODING_OTHER;
}

static int add_compressed(struct http_request *req, const char *bytes, size_t n)
{
    if (req->decoder == NULL)
        req->decoder = http_decoder_new(http_request_coding(req));
    if (req->decoder == NULL)
        return -ENOMEM;
    const int rc = http_decoder_add(req->decoder, bytes, n);
    req->compressed_bytes += n;
    http_request_count_body(req);
    return rc;
}

void http_request_drop_decoder(struct http_request *req)
{
    http_decoder_free(req->decoder);
    req->decoder = NULL;
    req->body_arrived = false;
}

/* A long buffer has fresh pages. Whenever n more bytes reach a new slice, it is mapped as a whole. */
static void prefault(const struct base_buf *body, size_t n)
{
    const size_t slice = (body->end + n) / PREFAULT_BYTES * PREFAULT_BYTES;
    if (body->cap >= HTTP_DISCARD_LONG && slice > body->end && slice < body->cap)
        base_pages_prefault(body->base + slice, MIN(PREFAULT_BYTES, body->cap - slice));
}

/* The buffer grows in few steps, of which the last one ends at the announced length. So hardly a byte
 * moves, and a client that only announces a long body gets no room for it. */
int http_request_add_body(struct http_request *req, const char *bytes, size_t n)
{
    if (req->compressed)
        return add_compressed(req, bytes, n);
    const size_t needed = req->body.end + n;
    int rc = 0;
    if (needed > req->body.cap && req->on_body_news == NULL &&
        req->body_announced != HTTP_BODY_UNTOLD) {
        size_t cap = (size_t)req->body_announced;
        while (cap / GROWTH >= needed)
            cap /= GROWTH;
        rc = base_buf_grow(&req->body, cap);
    }
    prefault(&req->body, n);
    if (rc == 0)
        rc = base_buf_add(&req->body, bytes, n);
    http_request_count_body(req);
    return rc;
}

void http_request_drop_body(struct http_request *req)
{
    base_buf_close(&req->body);
    http_request_drop_decoder(req);
    http_request_count_body(req);
}

static void reuse(struct base_buf *buf)
{
    base_buf_clear(buf);
    if (buf->cap > HTTP_BUFFER_KEPT)
        base_buf_close(buf);
}

void http_request_clear(struct http_request *req)
{
    reuse(&req->head);
    reuse(&req->body);
    http_request_drop_decoder(req);
    http_request_count_body(req);
    memset(&req->fields_count, 0, sizeof *req - offsetof(struct http_request, fields_count));
}

void http_request_free(struct http_request *req)
{
    base_buf_close(&req->head);
    http_request_drop_body(req);
}
