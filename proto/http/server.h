/* SPDX-License-Identifier: Apache-2.0
 * HTTP/1.1 server on a uv_loop: listener, connections, limits, deadlines, drain.
 *
 * One http_server per loop. Every call and every callback happens on that loop's thread, and a
 * connection stays on the loop that accepted it. Several loops can serve one port (share_port).
 * Only a struct http_tls is shared between loops. The layer knows HTTP and nothing above it.
 *
 * A connection has one request at a time. For each the handler sees, in this order:
 *
 *   on_head?  ->  on_request  ->  [on_client_gone]  ->  exactly one completion by the handler
 *
 *   on_head      optional. The head is complete and legal, and nothing of the body is kept yet. The
 *                handler may read the head, call http_request_limit_body, or refuse with http_reply
 *                before it returns; after that answer the connection closes. It must keep nothing
 *                for the request: if the body then fails (413, 408, reset), no other call follows.
 *                Or it calls http_request_hold_body, to decide later. It may then stream the body.
 *   on_request   head and body are complete. The handler owns the request until it completes it
 *                with http_reply, http_end or http_abort (response.h), in the callback or at any
 *                later time.
 *   on_client_gone  at most once, between on_request and the completion: the client left (end of
 *                stream, reset, stalled write) or the server was closed. The request stays readable
 *                (head, body, user pointer) and must still be completed. Whatever is written from
 *                now on is dropped.
 *   on_writable  the queue of a streamed answer fell to HTTP_LOW_WATER after an http_write had
 *                returned HTTP_HIGH_WATER or more.
 *
 * The handler's calls (http_reply, http_begin, http_write, http_end, http_abort) never call back.
 * Output is collected and written once per turn of the loop, in a prepare handle. So a handler may
 * answer from any callback of that loop, also from one of libcurl's.
 *
 * The layer itself refuses the following, and then closes the connection: malformed or ambiguous
 * requests 400, CONNECT and TRACE 405, head or body too late 408, body too large 413, URL too long
 * 414, unknown Expect 417, head too large 431, transfer codings other than chunked 501, server full
 * 503, other versions of HTTP 505. The rules are listed in rules.c.
 */
#ifndef HOLDFAST_PROTO_HTTP_SERVER_H
#define HOLDFAST_PROTO_HTTP_SERVER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

struct http_header;
struct http_memory;
struct http_request;
struct http_server;
struct http_tls;

/* Fixed bounds.
 * HEADERS_MAX    fields in a head; one more: 431.
 * HIGH_WATER     bytes queued for a client at which the producer should pause.
 * LOW_WATER      bytes queued at which on_writable is called.
 * QUEUE_MAX      bytes queued past which the connection is cut. Enough for an answer of 64 MiB with
 *                its head, behind earlier answers that are still queued.
 * PIPELINE_MAX   bytes kept of the requests that follow the one under way. At this bound reading
 *                stops until that request is answered. Meanwhile the kernel is asked every 100 ms
 *                whether the client has left; it may not know while unread bytes fill its buffer.
 * BUFFER_KEPT    a connection's buffer that is larger is freed between two requests. */
#define HTTP_HEADERS_MAX 100
#define HTTP_HIGH_WATER ((size_t)262144)
#define HTTP_LOW_WATER ((size_t)65536)
#define HTTP_QUEUE_MAX ((size_t)68157440)
#define HTTP_PIPELINE_MAX ((size_t)65536)
#define HTTP_BUFFER_KEPT ((size_t)8192)

/* limits.pipelined for a port that strangers reach. Such requests are answered in one turn of the
 * loop, and all other clients wait meanwhile. */
#define HTTP_PIPELINED_FEW 8

#define HTTP_COMMON_FIELDS_MAX 4
#define HTTP_GUEST_PARTS 6

/* With the defaults. */
struct http_limits {
    size_t head_bytes;       /* request line and fields; 32 KiB; may be 256 B to 1 MiB */
    size_t url_bytes;        /* 8 KiB */
    size_t body_bytes;       /* of one request; 8 MiB */
    size_t body_total_bytes; /* of all requests of this server; 512 MiB. Past this an unfinished
                                body is refused with 503: that with the most bytes x time */
    size_t connections;      /* 10000; past these one without a request makes room (places.h). If
                                all are busy, the next 64 are answered 503, any more are reset */
    size_t pipelined;        /* requests in a row that did not wait for the answer before them; any
                                number. The answer to the last one closes the connection */

    uint64_t head_ms;  /* for the TLS handshake, a first byte, then the rest of the head; 10 s */
    uint64_t body_ms;  /* from the end of the head to the end of the body; 60 s */
    uint64_t idle_ms;  /* between requests; 75 s */
    uint64_t write_ms; /* without the client taking a byte of the answer; then cut; 60 s */
};

struct http_handler {
    void (*on_head)(void *context, struct http_request *req); /* may be NULL */
    void (*on_request)(void *context, struct http_request *req);
    void (*on_client_gone)(void *context, struct http_request *req); /* may be NULL */
    void (*on_writable)(void *context, struct http_request *req);    /* may be NULL */
    /* May be NULL. Whether on_head gets a request whose body is longer than body_bytes. */
    bool (*may_stream)(void *context, const struct http_request *req);
    /* Writes the body of a refusal by the layer itself to out, at most cap bytes (a few KiB).
     * Returns its length and may set *content_type to a static string. NULL: the reason as
     * text/plain. req is NULL if its head is incomplete or illegal. */
    size_t (*refusal_body)(void *context, const struct http_request *req, int status,
                           const char *reason, char *out, size_t cap, const char **content_type);
    /* May be NULL. Asked for every answer, also for a refusal by the layer itself. Writes at most
     * HTTP_COMMON_FIELDS_MAX more header fields to out, and returns their number. It may read only
     * the header fields of the request. Of a refused head, these are the fields read so far. */
    size_t (*common_fields)(void *context, const struct http_request *req, int status,
                            struct http_header *out);
};

struct http_config {
    const char *address;  /* IPv4 or IPv6 address, or a name; default 127.0.0.1 */
    uint16_t port;        /* 0: chosen by the system, see http_server_port */
    bool share_port;      /* other servers may listen there, too (SO_REUSEPORT) */
    struct http_tls *tls; /* NULL: plain HTTP; must outlive the server */
    /* A full server may cut any slow answer. Else only one to a client that is not vouched for. */
    bool answers_make_room;
    /* The budget in which connections count (memory.h). It must outlive the server. NULL: the server
     * has no budget. Connections whose claim has no org may take 1/HTTP_GUEST_PARTS of it. Beyond that,
     * they make room. A long body that does not fit into its key's share is refused with 503. */
    struct http_memory *memory;
    struct http_limits limits;
    struct http_handler handler;
    void *context; /* handed to every callback */
};

struct http_stats {
    uint64_t accepted;   /* connections */
    uint64_t overloaded; /* connections refused because the server was full */
    uint64_t displaced;  /* connections ended to make room */
    uint64_t requests;   /* handed to on_request */
    uint64_t refused;    /* requests answered by the layer itself */
    uint64_t gone;       /* on_client_gone calls */
    size_t connections;  /* open now, including closed ones whose request is not completed */
    size_t body_bytes;   /* body memory held now */
};

/* Every field at its default, no handler, no TLS. */
void http_config_init(struct http_config *config);

/* Binds and listens. If SIGPIPE has its default action, it is ignored from now on. 0 or a negative
 * errno (-EINVAL for a bad limit, -EADDRNOTAVAIL, -EADDRINUSE ...); *out is written on success
 * only. The loop must outlive the server. */
__attribute__((warn_unused_result)) int http_server_new(struct http_server **out, uv_loop_t *loop,
                                                        const struct http_config *config);

/* 0 if nobody listens there, else a negative errno. Servers that share a port would also share it
 * with an old process that somebody forgot to stop: ask this first. */
__attribute__((warn_unused_result)) int http_port_free(const char *address, uint16_t port);
uint16_t http_server_port(const struct http_server *server);
void http_server_stats(const struct http_server *server, struct http_stats *out);

/* From now on every answer has `Connection: close`. The server still accepts connections. */
void http_server_end_keep_alive(struct http_server *server);

/* Like http_server_drain, but it closes a connection only when that has been idle for idle_ms, which
 * is at most limits.idle_ms. A request that arrives before then is served. That matters for an
 * answer whose head has promised to keep the connection: its client may use it again at once.
 * http_server_drain may follow. */
void http_server_drain_slowly(struct http_server *server, uint64_t idle_ms,
                              void (*on_drained)(void *arg), void *arg);

/* Graceful end: stops accepting, closes idle connections, sends `Connection: close` with the
 * answers under way. on_drained (may be NULL) is called once, from the loop, when no connection is
 * left. A second call replaces on_drained, and calls it at once if no connection is left already.
 */
void http_server_drain(struct http_server *server, void (*on_drained)(void *arg), void *arg);

/* Closes every connection at once, with on_client_gone for the requests under way. The server frees
 * itself when the handler has completed the last request, and then calls on_closed (may be NULL).
 * The pointer must not be used after this call. */
void http_server_close(struct http_server *server, void (*on_closed)(void *arg), void *arg);

#endif
