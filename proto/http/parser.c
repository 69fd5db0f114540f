/* SPDX-License-Identifier: Apache-2.0
 * The head is stored as NUL-terminated strings. What llhttp accepts and we do not is in rules.c.
 */
#include "proto/http/parser.h"

#include "proto/http/rules.h"

#include <string.h>
#include <strings.h>

/* All callbacks return 0, or -1 to stop llhttp. */
static int refuse(struct http_parser *p, int status, const char *reason)
{
    p->status = status;
    p->reason = reason;
    return -1;
}

static int no_memory(struct http_parser *p)
{
    p->no_memory = true;
    return -1;
}

static int head_add(struct http_parser *p, const char *bytes, size_t n)
{
    return base_buf_add(&p->req->head, bytes, n) == 0 ? 0 : no_memory(p);
}

/* Chunk extensions and trailers are read and dropped. */
static int overhead(struct http_parser *p, size_t n)
{
    p->overhead_bytes += n;
    if (p->overhead_bytes > HTTP_OVERHEAD_BYTES)
        return refuse(p, 400, "too many chunk extensions or trailers");
    return 0;
}

static int on_url(llhttp_t *ll, const char *bytes, size_t n)
{
    struct http_parser *p = ll->data;
    if (base_buf_len(&p->req->head) + n > p->limits->url_bytes)
        return refuse(p, 414, "URL too long");
    return head_add(p, bytes, n);
}

static int on_url_complete(llhttp_t *ll)
{
    struct http_parser *p = ll->data;
    p->url_complete = true;
    return head_add(p, "", 1);
}

/* For some methods llhttp also accepts RTSP/1.0 and ICE/1.0, and does not say which it saw. So this
 * looks at the bytes before the version's digits. */
static int on_version(llhttp_t *ll, const char *digits, size_t n)
{
    static const char HTTP[] = "HTTP/";
    struct http_parser *p = ll->data;
    (void)n;
    if (p->version_seen)
        return 0;
    p->version_seen = true;
    size_t here = (size_t)(digits - p->feed);
    here = here < HTTP_PROTOCOL_BYTES ? here : HTTP_PROTOCOL_BYTES;
    size_t before = HTTP_PROTOCOL_BYTES - here;
    if (memcmp(p->tail + here, HTTP, before) != 0 ||
        memcmp(digits - here, HTTP + before, here) != 0)
        return refuse(p, 505, "only HTTP/1.1 and HTTP/1.0 are served");
    return 0;
}

/* Keeps the last bytes that were fed, for on_version. */
static void keep_tail(struct http_parser *p, const char *bytes, size_t n)
{
    size_t added = n < HTTP_PROTOCOL_BYTES ? n : HTTP_PROTOCOL_BYTES;
    memmove(p->tail, p->tail + added, HTTP_PROTOCOL_BYTES - added);
    memcpy(p->tail + HTTP_PROTOCOL_BYTES - added, bytes + n - added, added);
}

static int on_field(llhttp_t *ll, const char *bytes, size_t n)
{
    struct http_parser *p = ll->data;
    struct http_request *req = p->req;
    if (p->head_complete)
        return overhead(p, n);
    if (!p->in_field) {
        if (req->fields_count == HTTP_HEADERS_MAX)
            return refuse(p, 431, "too many header fields");
        req->fields[req->fields_count].name = (uint32_t)base_buf_len(&req->head);
        p->in_field = true;
    }
    return head_add(p, bytes, n);
}

static int on_field_complete(llhttp_t *ll)
{
    struct http_parser *p = ll->data;
    struct http_request *req = p->req;
    if (p->head_complete)
        return overhead(p, 2);
    if (head_add(p, "", 1) != 0)
        return -1;
    req->fields[req->fields_count].value = (uint32_t)base_buf_len(&req->head);
    const char *name = base_buf_at(&req->head) + req->fields[req->fields_count].name;
    if (strcasecmp(name, "transfer-encoding") == 0)
        p->transfer_encodings++;
    return 0;
}

static int on_value(llhttp_t *ll, const char *bytes, size_t n)
{
    struct http_parser *p = ll->data;
    return p->head_complete ? overhead(p, n) : head_add(p, bytes, n);
}

static int on_value_complete(llhttp_t *ll)
{
    struct http_parser *p = ll->data;
    struct http_request *req = p->req;
    if (p->head_complete)
        return overhead(p, 2);
    size_t start = req->fields[req->fields_count].value;
    const char *head = base_buf_at(&req->head);
    while (req->head.end > start &&
           (head[req->head.end - 1] == ' ' || head[req->head.end - 1] == '\t'))
        req->head.end--;
    req->fields_count++;
    p->in_field = false;
    return head_add(p, "", 1);
}

/* Expect: 100-continue is the only expectation there is (RFC 9110 10.1.1). */
static int check_expect(struct http_parser *p)
{
    const char *expect = http_request_header(p->req, "expect");
    if (!expect || p->req->http10)
        return 0;
    if (strcasecmp(expect, "100-continue") != 0)
        return refuse(p, 417, "unknown expectation");
    p->expects_continue = p->ll.content_length || (p->ll.flags & F_CHUNKED);
    return 0;
}

static int on_head_complete(llhttp_t *ll)
{
    struct http_parser *p = ll->data;
    const char *reason = NULL;
    int status = http_rules_check(p->req, ll, &reason);
    if (status)
        return refuse(p, status, reason);
    ll->upgrade = 0; /* Upgrade is an offer, which we do not take */
    p->req->keep_alive = llhttp_should_keep_alive(ll) != 0;
    if (check_expect(p) != 0)
        return -1;
    p->req->body_announced = (ll->flags & F_CHUNKED) ? HTTP_BODY_UNTOLD : ll->content_length;
    p->head_complete = true;
    return HPE_PAUSED;
}

/* Returns how many more bytes of the body the client may send. */
static size_t body_room(const struct http_request *req)
{
    if (req->compressed)
        return req->body_limit + req->body_taken - req->compressed_bytes;
    return req->body_limit - base_buf_len(&req->body);
}

static int on_chunk_header(llhttp_t *ll)
{
    struct http_parser *p = ll->data;
    if (ll->content_length > body_room(p->req))
        return refuse(p, 413, "request body too large");
    return 0;
}

static int on_chunk_extension(llhttp_t *ll, const char *bytes, size_t n)
{
    (void)bytes;
    return overhead(ll->data, n + 1);
}

static int on_body(llhttp_t *ll, const char *bytes, size_t n)
{
    struct http_parser *p = ll->data;
    struct http_request *req = p->req;
    if (n > body_room(req))
        return refuse(p, 413, "request body too large");
    if (http_request_add_body(req, bytes, n) != 0)
        return no_memory(p);
    return 0;
}

static int on_complete(llhttp_t *ll)
{
    (void)ll;
    return HPE_PAUSED;
}

static const llhttp_settings_t SETTINGS = {
    .on_url = on_url,
    .on_url_complete = on_url_complete,
    .on_version = on_version,
    .on_header_field = on_field,
    .on_header_field_complete = on_field_complete,
    .on_header_value = on_value,
    .on_header_value_complete = on_value_complete,
    .on_headers_complete = on_head_complete,
    .on_chunk_header = on_chunk_header,
    .on_chunk_extension_name = on_chunk_extension,
    .on_chunk_extension_value = on_chunk_extension,
    .on_body = on_body,
    .on_message_complete = on_complete,
};

void http_parser_start(struct http_parser *p, struct http_request *req,
                       const struct http_limits *limits)
{
    *p = (struct http_parser){.req = req, .limits = limits};
    llhttp_init(&p->ll, HTTP_REQUEST, &SETTINGS);
    p->ll.data = p;
    req->body_limit = limits->body_bytes;
}

/* llhttp's own errors as statuses. */
static void refuse_error(struct http_parser *p, llhttp_errno_t code)
{
    const llhttp_t *ll = &p->ll;
    bool known_version = ll->http_major == 1 && ll->http_minor <= 1; /* then its line end is bad */
    if (code == HPE_PAUSED_H2_UPGRADE || (code == HPE_INVALID_VERSION && !known_version))
        refuse(p, 505, "only HTTP/1.1 and HTTP/1.0 are served");
    else if (code == HPE_INVALID_TRANSFER_ENCODING && p->transfer_encodings == 1 &&
             !(ll->flags & F_CONTENT_LENGTH))
        refuse(p, 501, "transfer coding other than chunked");
    else
        refuse(p, 400, llhttp_get_error_reason(ll));
    if (!p->reason || !*p->reason)
        p->reason = "malformed request";
}

/* All bytes are parsed, and the request is not complete. */
static enum http_parsed part(struct http_parser *p, const char *bytes, size_t n)
{
    if (!p->version_seen)
        keep_tail(p, bytes, n);
    if (p->head_complete || p->head_bytes < p->limits->head_bytes)
        return HTTP_PARSED_PART;
    if (p->url_complete)
        refuse(p, 431, "request head too large");
    else
        refuse(p, 414, "URL too long");
    return HTTP_PARSED_REFUSED;
}

size_t http_parser_feed(struct http_parser *p, const char *bytes, size_t n,
                        enum http_parsed *outcome)
{
    const bool in_head = !p->head_complete;
    if (in_head) {
        size_t room = p->limits->head_bytes - p->head_bytes;
        n = n < room ? n : room;
        p->head_bytes += n;
    }
    p->feed = bytes;
    llhttp_resume(&p->ll);
    llhttp_errno_t code = llhttp_execute(&p->ll, bytes, n);
    if (code == HPE_OK) {
        *outcome = part(p, bytes, n);
        return n;
    }
    if (code == HPE_PAUSED) {
        *outcome = in_head ? HTTP_PARSED_HEAD : HTTP_PARSED_REQUEST;
        return (size_t)(llhttp_get_error_pos(&p->ll) - bytes);
    }
    if (!p->no_memory && !p->status)
        refuse_error(p, code);
    *outcome = p->no_memory ? HTTP_PARSED_NO_MEMORY : HTTP_PARSED_REFUSED;
    return n;
}
