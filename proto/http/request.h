/* SPDX-License-Identifier: Apache-2.0
 * What a handler can read of a request. Valid from on_head or on_request until the request is
 * completed (response.h); every pointer returned here lives as long as the request. Strings end
 * with NUL and hold none inside: such bytes are refused before a handler sees them.
 */
#ifndef HOLDFAST_PROTO_HTTP_REQUEST_H
#define HOLDFAST_PROTO_HTTP_REQUEST_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct base_buf;
struct http_claim;
struct http_request;
struct proto_uuid;

enum http_method {
    HTTP_METHOD_GET,
    HTTP_METHOD_HEAD,
    HTTP_METHOD_POST,
    HTTP_METHOD_PUT,
    HTTP_METHOD_PATCH,
    HTTP_METHOD_DELETE,
    HTTP_METHOD_OPTIONS,
    HTTP_METHOD_OTHER, /* any other method that the parser knows; see the name */
};

enum http_method http_request_method(const struct http_request *req);
const char *http_request_method_name(const struct http_request *req);

/* The path as sent, still percent-encoded. Starts with '/', or is "*" (OPTIONS only). If the client
 * sent a whole URL, the path in it. */
const char *http_request_path(const struct http_request *req);
/* What follows the first '?', or "". */
const char *http_request_query(const struct http_request *req);
/* The host that the request is for, with the port, as sent: from the URL if the client sent a whole
 * one, else from the Host field. "" for an HTTP/1.0 request without any. */
const char *http_request_host(const struct http_request *req);

/* Value of the first field of that name (any case), without surrounding blanks; NULL: none. */
const char *http_request_header(const struct http_request *req, const char *name);
/* Number of fields, and the i-th as sent (i < count). */
size_t http_request_header_count(const struct http_request *req);
void http_request_header_at(const struct http_request *req, size_t i, const char **name,
                            const char **value);

/* The whole body, without transfer coding and without a NUL at its end; empty before on_request.
 * The handler may change the bytes (to parse in place): the layer does not read them again. */
char *http_request_body(struct http_request *req, size_t *len);
/* Replaces the whole body by a copy of these bytes. After a negative errno, the body is empty. */
__attribute__((warn_unused_result)) int http_request_replace_body(struct http_request *req,
                                                                  const char *bytes, size_t len);
/* The bytes allocated for the body. They count towards the server's body_total_bytes. */
size_t http_request_body_memory(const struct http_request *req);
/* What the head says of the body's length; HTTP_BODY_UNTOLD: it comes in chunks. */
#define HTTP_BODY_UNTOLD UINT64_MAX
uint64_t http_request_body_announced(const struct http_request *req);

/* For on_head: a smaller (never a larger) limit for this request's body. */
void http_request_limit_body(struct http_request *req, size_t bytes);
size_t http_request_body_limit(const struct http_request *req); /* that is in force */
/* For on_head: nothing of the body is read until the handler has decided. From now on it owns the
 * request, as after on_request (on_client_gone may follow), until it calls http_request_read_body
 * or completes the request: that refuses the body. */
void http_request_hold_body(struct http_request *req);
/* After on_head has returned: the held body is read, and on_request follows. If the client has left,
 * the request is completed. Never calls back. */
void http_request_read_body(struct http_request *req);

/* ---- a compressed body ---- */

enum http_coding { HTTP_CODING_NONE, HTTP_CODING_GZIP, HTTP_CODING_ZSTD, HTTP_CODING_OTHER };

/* Returns what the header Content-Encoding names. */
enum http_coding http_request_coding(const struct http_request *req);
/* For on_head: a body in gzip or zstd reaches the handler decoded, also if it is streamed. Its limit
 * and its memory count the decoded bytes. Invalid data gets 400. Returns whether the body has such a
 * coding; the announced length then says nothing about its size. */
bool http_request_decode_body(struct http_request *req);

/* ---- a body that does not stand in memory ---- */

enum { HTTP_BODY_PIECE = 256 * 1024 };

/* status 0: HTTP_BODY_PIECE bytes or more are there. Nothing is read until the handler takes them.
 * 200: the body has ended; its last bytes are there. Else: it has failed (400, 408, 413, 503) for
 * that reason, and the handler answers. */
typedef void http_body_news(void *arg, int status, const char *reason);
/* In place of http_request_read_body, unless the client has left. The handler goes on owning the
 * request, and on_news comes instead of on_request. `limit` replaces the server's; the handler checks
 * the announced length itself. body_ms counts for each piece. Never calls back. */
void http_request_stream_body(struct http_request *req, size_t limit, http_body_news *on_news,
                              void *arg);
/* Moves the bytes that are there into *out, which is empty before. Never calls back. */
void http_request_take_body(struct http_request *req, struct base_buf *out);

/* The peer's IP address as text, without port ("127.0.0.1", "::1"). */
const char *http_request_peer(const struct http_request *req);
bool http_request_is_tls(const struct http_request *req);
/* True after on_client_gone. */
bool http_request_is_gone(const struct http_request *req);

/* Marks the connection as that of an authenticated client of `org`. A full server then closes it only
 * by the rules in places.h. The pointer is not kept. Do not call this in on_head. */
void http_request_vouch(struct http_request *req, const struct proto_uuid *org);

/* The answer gets this header field, whoever writes it. A second call replaces the first. The name
 * must outlive the request. The value is copied, and cut to HTTP_NOTED_BYTES with its NUL. */
enum { HTTP_NOTED_BYTES = 32 };
void http_request_note_field(struct http_request *req, const char *name, const char *value);

/* The claim that counts the connection with its body and its queued answer (memory.h). The handler
 * assigns it to an org. It returns to the server when the connection has been idle for a moment. */
struct http_claim *http_request_claim(struct http_request *req);
/* Brings that claim up to date. The request may have been completed in this turn of the loop. */
void http_request_count(struct http_request *req);
/* Returns whether the client's socket is full, so that further bytes would wait in memory. */
bool http_request_is_behind(const struct http_request *req);

/* A pointer of the handler's; NULL at the start of each request. */
void http_request_set_user(struct http_request *req, void *user);
void *http_request_user(const struct http_request *req);

#endif
