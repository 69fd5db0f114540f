/* SPDX-License-Identifier: Apache-2.0
 * How a handler answers. Called on the server's loop thread only, and never calls back (server.h).
 * None of these functions can fail. If the client is gone or memory runs out, on_client_gone says
 * so; until the request is completed all calls stay legal and do nothing.
 *
 * Exactly one of http_reply(_buf), http_end and http_abort completes a request. After that the pointer
 * must not be used.
 *
 * The layer owns the framing. It leaves out the handler's fields named Connection, Keep-Alive,
 * Proxy-Connection, Content-Length, Transfer-Encoding, Trailer, Upgrade and Date, and every field
 * whose name is not a token or whose value has a control character. So a handler can pass on a
 * provider's fields without filtering them. HEAD, 204 and 304 get no body, whatever the handler
 * gives. All bytes are copied before the function returns.
 */
#ifndef HOLDFAST_PROTO_HTTP_RESPONSE_H
#define HOLDFAST_PROTO_HTTP_RESPONSE_H

#include <stddef.h>
#include <stdint.h>

struct base_buf;
struct http_request;

struct http_header {
    const char *name;
    const char *value; /* NULL: the field is left out */
};

#define HTTP_LENGTH_UNKNOWN ((int64_t)-1)

/* The whole answer. A status outside 200..599 is sent as 502. */
void http_reply(struct http_request *req, int status, const struct http_header *headers,
                size_t headers_count, const void *body, size_t len);

/* The same, but a long body is not copied: its memory is taken, and *body is left empty. */
void http_reply_buf(struct http_request *req, int status, const struct http_header *headers,
                    size_t headers_count, struct base_buf *body);

/* Starts a streamed answer. With HTTP_LENGTH_UNKNOWN the body is chunked for HTTP/1.1 and ended by
 * closing for HTTP/1.0. `trailer` (may be NULL) names the fields that http_end will send as
 * trailers, comma-separated; it is announced only to a client that takes trailers. */
void http_begin(struct http_request *req, int status, const struct http_header *headers,
                size_t headers_count, int64_t content_length, const char *trailer);

/* Adds to the streamed body. Returns how many bytes are now queued for the client (0 if it is
 * gone). At HTTP_HIGH_WATER or more the producer should pause until on_writable. Past
 * HTTP_QUEUE_MAX, or past the content length, the connection is cut. */
size_t http_write(struct http_request *req, const void *bytes, size_t len);

/* Completes a streamed answer. Trailers are sent only if http_begin announced them. If the body has
 * fewer bytes than the content length, this is http_abort. */
void http_end(struct http_request *req, const struct http_header *trailers, size_t trailers_count);

/* Completes an answer that broke off, so that the client notices. What is queued is still sent;
 * then the connection closes without the last chunk, or with bytes missing. It is reset if a close
 * would look like the proper end (HTTP/1.0), or if no answer was begun. */
void http_abort(struct http_request *req);

#endif
