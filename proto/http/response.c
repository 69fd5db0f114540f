/* SPDX-License-Identifier: Apache-2.0
 * Everything is queued and leaves on the loop's next turn; nothing here touches a socket or calls a
 * handler.
 */
#include "proto/http/response.h"

#include "proto/base/check.h"
#include "proto/http/response_head.h"

void http_reply(struct http_request *req, int status, const struct http_header *headers,
                size_t headers_count, const void *body, size_t len)
{
    struct http_connection *c = http_connection_of(req);
    CHECK(req->held);
    if (c->state != CONN_CLOSED) {
        CHECK(c->state == CONN_WORK || c->state == CONN_BODY_IN || c->state == CONN_HELD);
        http_response_head(c, status, headers, headers_count, (int64_t)len, NULL);
        if (req->framing == HTTP_FRAME_LENGTH)
            http_transport_add(&c->transport, body, len);
    }
    http_connection_complete(c, HTTP_AFTER_KEEP);
}

void http_reply_buf(struct http_request *req, int status, const struct http_header *headers,
                    size_t headers_count, struct base_buf *body)
{
    struct http_connection *c = http_connection_of(req);
    const size_t len = base_buf_len(body);
    if (len <= HTTP_ANSWER_PIECE || c->state == CONN_CLOSED) {
        http_reply(req, status, headers, headers_count, len > 0 ? base_buf_at(body) : "", len);
        return;
    }
    CHECK(req->held && c->state == CONN_WORK);
    http_response_head(c, status, headers, headers_count, (int64_t)len, NULL);
    if (req->framing == HTTP_FRAME_LENGTH) {
        c->rest = *body;
        base_buf_init(body, body->limit);
    }
    http_connection_complete(c, HTTP_AFTER_KEEP);
}

void http_begin(struct http_request *req, int status, const struct http_header *headers,
                size_t headers_count, int64_t content_length, const char *trailer)
{
    struct http_connection *c = http_connection_of(req);
    CHECK(req->held);
    if (c->state == CONN_CLOSED)
        return;
    CHECK(c->state == CONN_WORK);
    http_response_head(c, status, headers, headers_count, content_length, trailer);
    http_connection_set_state(c, CONN_STREAM);
    http_connection_mark(c);
}

static void add_chunk(struct http_transport *t, const void *bytes, size_t len)
{
    char line[2 * sizeof len + 2], *const end = line + sizeof line, *p = end;
    *--p = '\n';
    *--p = '\r';
    for (size_t rest = len; rest > 0; rest >>= 4) /* snprintf is dear for each event of a stream */
        *--p = "0123456789abcdef"[rest & 15];
    http_transport_add(t, p, (size_t)(end - p));
    http_transport_add(t, bytes, len);
    http_transport_add(t, "\r\n", 2);
}

size_t http_write(struct http_request *req, const void *bytes, size_t len)
{
    struct http_connection *c = http_connection_of(req);
    CHECK(req->held);
    if (c->state == CONN_CLOSED)
        return 0;
    CHECK(c->state == CONN_STREAM);
    if (len == 0 || req->framing == HTTP_FRAME_NONE)
        return http_transport_queued(&c->transport);
    if (req->framing == HTTP_FRAME_LENGTH) {
        if (len > req->remaining) { /* more than was announced: the connection is cut */
            c->transport.broken = true;
            len = (size_t)req->remaining;
        }
        req->remaining -= len;
    }
    if (req->framing == HTTP_FRAME_CHUNKED)
        add_chunk(&c->transport, bytes, len);
    else
        http_transport_add(&c->transport, bytes, len);
    http_connection_mark(c);
    size_t queued = http_transport_queued(&c->transport);
    if (queued >= HTTP_HIGH_WATER)
        req->over_high_water = true;
    return queued;
}

void http_end(struct http_request *req, const struct http_header *trailers, size_t trailers_count)
{
    struct http_connection *c = http_connection_of(req);
    CHECK(req->held);
    if (c->state != CONN_CLOSED) {
        CHECK(c->state == CONN_STREAM);
        if (req->framing == HTTP_FRAME_LENGTH && req->remaining) {
            http_abort(req);
            return;
        }
        if (req->framing == HTTP_FRAME_CHUNKED) {
            http_transport_add(&c->transport, "0\r\n", 3);
            if (req->trailer_announced)
                http_response_fields(c, trailers, trailers_count);
            http_transport_add(&c->transport, "\r\n", 2);
        }
    }
    http_connection_complete(c, HTTP_AFTER_KEEP);
}

void http_abort(struct http_request *req)
{
    struct http_connection *c = http_connection_of(req);
    CHECK(req->held);
    bool shows_its_end = c->state == CONN_STREAM &&
                         (req->framing == HTTP_FRAME_CHUNKED || req->framing == HTTP_FRAME_LENGTH);
    http_connection_complete(c, shows_its_end ? HTTP_AFTER_CUT : HTTP_AFTER_RESET);
}
