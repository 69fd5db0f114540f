/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/http/response_head.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <time.h>

static void add(struct http_connection *c, const void *p, size_t n)
{
    http_transport_add(&c->transport, p, n);
}

static void add_text(struct http_connection *c, const char *text)
{
    add(c, text, strlen(text));
}

static const char *status_text(int status)
{
    static const struct {
        int status;
        const char *text;
    } TEXTS[] = {
        {200, "OK"},
        {201, "Created"},
        {202, "Accepted"},
        {204, "No Content"},
        {301, "Moved Permanently"},
        {302, "Found"},
        {303, "See Other"},
        {304, "Not Modified"},
        {307, "Temporary Redirect"},
        {400, "Bad Request"},
        {401, "Unauthorized"},
        {402, "Payment Required"},
        {403, "Forbidden"},
        {404, "Not Found"},
        {405, "Method Not Allowed"},
        {408, "Request Timeout"},
        {409, "Conflict"},
        {410, "Gone"},
        {412, "Precondition Failed"},
        {413, "Content Too Large"},
        {414, "URI Too Long"},
        {415, "Unsupported Media Type"},
        {417, "Expectation Failed"},
        {422, "Unprocessable Content"},
        {425, "Too Early"},
        {429, "Too Many Requests"},
        {431, "Request Header Fields Too Large"},
        {500, "Internal Server Error"},
        {501, "Not Implemented"},
        {502, "Bad Gateway"},
        {503, "Service Unavailable"},
        {504, "Gateway Timeout"},
        {505, "HTTP Version Not Supported"},
        {529, "Overloaded"},
    };
    for (size_t i = 0; i < sizeof TEXTS / sizeof TEXTS[0]; i++) {
        if (TEXTS[i].status == status)
            return TEXTS[i].text;
    }
    return ""; /* legal: clients read only the number */
}

/* Fields that only this layer may set. */
static bool is_ours(const char *name, size_t len)
{
    static const struct {
        const char *name;
        size_t len;
    } OURS[] = {
#define OURS(name) {name, sizeof name - 1}
        OURS("connection"), OURS("keep-alive"), OURS("proxy-connection"),  OURS("content-length"),
        OURS("trailer"),    OURS("upgrade"),    OURS("transfer-encoding"), OURS("date"),
#undef OURS
    };
    for (size_t i = 0; i < sizeof OURS / sizeof OURS[0]; i++) {
        if (len == OURS[i].len && strncasecmp(name, OURS[i].name, len) == 0)
            return true;
    }
    return false;
}

/* 0: name is not a token (RFC 9110 5.6.2). */
static size_t token_length(const char *name)
{
    size_t n = 0;
    for (; name[n]; n++) {
        const unsigned char ch = (unsigned char)name[n];
        if ((ch >= 'a' && ch <= 'z') || ch == '-') /* Most names have nothing else. */
            continue;
        if (!((ch >= 'A' && ch <= 'Z') || (ch >= '0' && ch <= '9') || strchr("!#$%&'*+.^_`|~", ch)))
            return 0;
    }
    return n;
}

/* No control byte except the tab: a value that comes from a provider must not start another field.
 */
static bool is_field_value(const char *value, size_t *len)
{
    size_t n = 0;
    while (value[n] >= ' ' && value[n] <= '~') /* Most values have nothing else. */
        n++;
    for (; value[n]; n++) {
        unsigned char ch = (unsigned char)value[n];
        if ((ch < 0x20 && ch != '\t') || ch == 0x7f)
            return false;
    }
    *len = n;
    return true;
}

static void add_field(struct http_connection *c, const struct http_header *h)
{
    size_t name = h->name && h->value ? token_length(h->name) : 0, value;
    if (name == 0 || is_ours(h->name, name) || !is_field_value(h->value, &value))
        return;
    struct http_transport *t = &c->transport;
    if (t->broken || base_buf_reserve(&t->out, name + value + 4) != 0) {
        t->broken = true;
        return;
    }
    char *p = t->out.base + t->out.end;
    memcpy(p, h->name, name);
    memcpy(p + name, ": ", 2);
    memcpy(p + name + 2, h->value, value);
    memcpy(p + name + 2 + value, "\r\n", 2);
    t->out.end += name + value + 4;
}

void http_response_fields(struct http_connection *c, const struct http_header *fields, size_t n)
{
    for (size_t i = 0; i < n; i++)
        add_field(c, &fields[i]);
}

static void add_common_fields(struct http_connection *c, int status)
{
    const struct http_config *config = &c->server->config;
    struct http_header fields[HTTP_COMMON_FIELDS_MAX];
    if (c->req.noted_name)
        add_field(c, &(struct http_header){c->req.noted_name, c->req.noted_value});
    if (config->handler.common_fields)
        http_response_fields(
            c, fields, config->handler.common_fields(config->context, &c->req, status, fields));
}

static bool has_no_body(int status)
{
    return status < 200 || status == 204 || status == 304;
}

static const char *date_now(struct http_server *server)
{
    time_t now = time(NULL);
    if (now != server->date_second) {
        struct tm tm;
        gmtime_r(&now, &tm);
        (void)strftime(server->date, sizeof server->date, "%a, %d %b %Y %H:%M:%S GMT", &tm);
        server->date_second = now;
    }
    return server->date;
}

static void add_status(struct http_connection *c, int status)
{
    const char code[] = {(char)('0' + status / 100), (char)('0' + status / 10 % 10),
                         (char)('0' + status % 10), ' '};
    add_text(c, "HTTP/1.1 ");
    add(c, code, sizeof code); /* known_status: three digits */
    add_text(c, status_text(status));
    add_text(c, "\r\nDate: ");
    add_text(c, date_now(c->server));
    add(c, "\r\n", 2);
}

static void add_framing(struct http_connection *c, int status, int64_t content_length)
{
    char line[64];
    struct http_request *req = &c->req;
    if (content_length >= 0 && !has_no_body(status)) {
        int n = snprintf(line, sizeof line, "Content-Length: %lld\r\n", (long long)content_length);
        add(c, line, (size_t)n);
    } else if (req->framing == HTTP_FRAME_CHUNKED) {
        add_text(c, "Transfer-Encoding: chunked\r\n");
    }
}

/* Decides whether the connection goes on after this answer, and tells the client. */
static void add_connection(struct http_connection *c)
{
    struct http_request *req = &c->req;
    if (!req->keep_alive || c->server->last_answers || req->framing == HTTP_FRAME_CLOSE ||
        c->pipelined >= c->server->config.limits.pipelined)
        c->after = c->after > HTTP_AFTER_LINGER ? c->after : HTTP_AFTER_LINGER;
    if (c->after != HTTP_AFTER_KEEP)
        add_text(c, "Connection: close\r\n");
    else if (req->http10)
        add_text(c, "Connection: keep-alive\r\n");
}

static void add_trailer_names(struct http_connection *c, const char *names)
{
    struct http_request *req = &c->req;
    size_t len;
    if (!names || !req->trailers || req->framing != HTTP_FRAME_CHUNKED ||
        !is_field_value(names, &len))
        return;
    req->trailer_announced = true;
    add_text(c, "Trailer: ");
    add(c, names, len);
    add(c, "\r\n", 2);
}

static void choose_framing(struct http_connection *c, int status, int64_t content_length)
{
    struct http_request *req = &c->req;
    if (req->method == HTTP_HEAD || has_no_body(status)) {
        req->framing = HTTP_FRAME_NONE;
    } else if (content_length >= 0) {
        req->framing = HTTP_FRAME_LENGTH;
        req->remaining = (uint64_t)content_length;
    } else {
        req->framing = req->http10 ? HTTP_FRAME_CLOSE : HTTP_FRAME_CHUNKED;
    }
}

/* A provider may send a status that HTTP does not know: the client gets 502. */
static int known_status(int status)
{
    return status >= 200 && status <= 599 ? status : 502;
}

void http_response_head(struct http_connection *c, int status, const struct http_header *headers,
                        size_t headers_count, int64_t content_length, const char *trailer)
{
    status = known_status(status);
    choose_framing(c, status, content_length);
    add_status(c, status);
    http_response_fields(c, headers, headers_count);
    add_common_fields(c, status);
    add_framing(c, status, content_length);
    add_trailer_names(c, trailer);
    add_connection(c);
    add(c, "\r\n", 2);
}
