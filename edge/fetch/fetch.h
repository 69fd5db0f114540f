/* SPDX-License-Identifier: Apache-2.0
 * Outbound HTTP, by libcurl's multi interface on a uv_loop. One struct fetcher per loop; everything
 * runs on that loop's thread. It knows nothing of models, providers or money.
 *
 * A call has one callback, on_progress. It comes whenever there is news: the answer's head, bytes,
 * a missed deadline, the end; one callback may stand for several of these. The owner reads the fields of struct
 * fetch_call, takes bytes from `in`, and frees the call whenever it likes, in the callback too.
 * Freeing a call that has not ended stops it.
 *
 * Back-pressure: libcurl is paused while `in` holds FETCH_IN_HIGH bytes or the owner has called
 * fetch_pause. A head larger than FETCH_HEAD_MAX ends the call.
 *
 * Deadlines are in struct fetch_server. A call that misses one ends if nothing was sent.
 * Otherwise timed_out is set and the call goes on, because the server may still tell what it did;
 * the owner may free the call. It ends FETCH_LATE_MS after request_timeout_ms.
 *
 * A call sends its request at most once. libcurl would repeat it if the server had closed a kept
 * connection; here that ends the call as FETCH_UNKNOWN, unless nothing was sent yet.
 */
#ifndef HOLDFAST_EDGE_FETCH_FETCH_H
#define HOLDFAST_EDGE_FETCH_FETCH_H

#include "edge/fetch/fault.h"
#include "proto/base/buf.h"

#include <stdbool.h>
#include <stdint.h>
#include <sys/queue.h>
#include <sys/uio.h>
#include <uv.h>

enum {
    FETCH_IN_HIGH = 256 * 1024,
    FETCH_IN_SCARCE = 8 * 1024, /* It replaces FETCH_IN_HIGH while *call->scarce is set. */
    FETCH_HEAD_MAX = 64 * 1024,
    FETCH_URL_MAX = 4096,
    FETCH_POOL_MAX = 256,  /* idle curl handles kept; more are freed */
    FETCH_FIELDS_MAX = 24, /* request fields of one call */
    FETCH_SWEEP_MS = 100,  /* how late a deadline can be noticed */
    FETCH_LATE_MS = 30000,
};

enum fetch_end {
    FETCH_RUNNING,
    FETCH_COMPLETE, /* a whole answer, whatever its status */
    FETCH_NOT_SENT, /* failed, and the server cannot have acted on the request */
    FETCH_UNKNOWN,  /* failed after something was sent: the server may have acted on it */
};

struct fetcher;
struct fetch_call;
typedef void fetch_progress(void *arg, struct fetch_call *call);

struct proto_hash;
struct sockaddr;

/* An egress proxy. It is asked for a tunnel to the server, and resolves the server's name. */
struct fetch_proxy {
    char *url;             /* "http://HOST:PORT", https or socks5h; no login. NULL: no proxy */
    char *user, *password; /* never log them. NULL: no login */
    char *ca_file;         /* for https; NULL: the system's authorities */
    struct fetch_authorities *authorities; /* as in struct fetch_server */
};

/* Whom to call, and how. Must live as long as the call. */
struct fetch_server {
    char *base_url;           /* without a slash at its end: "https://api.openai.com/v1" */
    char *ca_file;            /* the only authorities that count; NULL: the system's */
    /* What ca_file held earlier (trust.h). They count while the file cannot be read. NULL: none */
    struct fetch_authorities *authorities;
    char *credential;         /* a request field that holds a secret: never log it. NULL: none */
    struct fetch_proxy proxy; /* It overrides the proxy of the process (outbound.h). */
    bool http2;
    bool is_direct; /* The proxy of the process is not used. */
    /* Without ca_file, $SSL_CERT_FILE and $SSL_CERT_DIR add CAs even without [outbound]. */
    bool trusts_variables;
    int64_t connect_timeout_ms;
    int64_t first_byte_timeout_ms; /* to the answer's head; not counted while paused */
    int64_t idle_timeout_ms;       /* without a byte of the body; not counted while paused */
    int64_t request_timeout_ms;    /* for the whole call */
    int64_t keep_alive_ms;         /* an idle connection is used again within this time; 0: never */
    struct fetch_timeouts {
        int64_t first_byte_ms, idle_ms, request_ms;
    } patient; /* They replace the three timeouts above for a request that is `patient`. */
    /* Whether the first two deadlines hold for a whole answer too: see fetch_request.whole. */
    bool first_byte_for_whole, idle_for_whole;
    /* Whether it may connect to an address that the name has led to. NULL: to any. It is not
     * asked about a call through a proxy, which hides the address; see is_direct. */
    bool (*may_connect)(void *arg, const struct sockaddr *address);
    void *may_arg;
    /* Set if requests bring their own `proof`. It gets the start time of each call that is answered
     * with status 401, by the monotonic clock. */
    _Atomic uint64_t *refused_ms;
};

struct fetch_request {
    const struct fetch_server *server;
    const char *method; /* of a request without a body: "GET", "DELETE". NULL: POST */
    const char *path;   /* behind base_url */
    const char *base_url,
        *credential;    /* instead of the server's, at the same host; NULL: its own */
    const void *body;   /* must live as long as the call, or until fetch_body_sent */
    size_t body_len;
    const int *body_file; /* if set, the body is the first body_len bytes of this descriptor */
    /* If set, the body is these pieces, as many as make body_len bytes. They live as `body` does. */
    const struct iovec *pieces;
    /* The body's SHA-256, if it is known. A signature needs it for pieces. */
    const struct proto_hash *body_hash;
    const char *fields[FETCH_FIELDS_MAX]; /* "Name: value"; copied; NULL ends the list */
    const char *const *proof; /* more of them, in place of the credential. NULL: that is sent */
    /* The server sends nothing until its whole answer is made. So once the request has been sent,
     * first_byte_timeout_ms and idle_timeout_ms do not apply, unless the server's fields say so. */
    bool whole;
    bool patient; /* A model works on the answer: see fetch_server.patient. */
    /* Called before the first byte leaves, and again if the connection turned out to be dead before
     * that. NULL: nothing is called. */
    void (*on_sending)(void *arg);
};

struct fetch_call {
    /* for the owner to read */
    enum fetch_end end;
    bool timed_out;     /* it missed a deadline; with RUNNING: it goes on */
    bool too_large;     /* The body has exceeded the limit that fetch_whole was given. */
    char why[160];      /* timed out, NOT_SENT or UNKNOWN: the cause, for logs and people */
    int status;         /* 0 until the head is complete */
    struct base_buf in; /* bytes of the body; the owner takes them */
    const bool *scarce; /* The owner may set it. It tells whether memory is scarce. */
    struct fetch_fault fault; /* the cause that `why` describes */
    /* private */
    struct fetcher *fetcher;
    struct fetch_lane *lane;
    void *easy; /* CURL */
    struct curl_slist *fields;
    const struct fetch_server *server;
    const struct fetch_proxy *proxy; /* NULL: the call is direct. */
    struct fetch_timeouts timeouts;
    fetch_progress *on_progress;
    fetch_progress *done; /* Only fetch_collect sets this and most_bytes. */
    size_t most_bytes;
    void (*on_sending)(void *arg);
    void *arg;
    struct base_buf head; /* "name\0value\0" ..., names in lower case */
    bool whole;           /* as in the request */
    bool head_open;       /* fields that arrive belong to the head */
    bool added;           /* to the multi handle */
    bool is_dirty;        /* on_progress is due */
    bool pause_asked;     /* by the owner */
    bool paused;          /* libcurl is */
    bool resend_refused;  /* libcurl wanted to send the request a second time */
    bool address_refused; /* by may_connect */
    bool is_waiting;      /* for its turn to begin */
    bool is_reusing;      /* the request is written to a kept connection */
    unsigned handshakes;  /* TLS handshakes begun on its newest socket */
    int opened[2];        /* its newest socket for IPv4, and for IPv6 */
    uint64_t link;        /* the connection that the request is written to; 0: none yet */
    long tunnel_bytes;    /* what libcurl had sent before the request: CONNECT */
    size_t body_len;
    int body_file;
    const struct iovec *pieces;
    off_t body_at;                       /* in that file, or in those pieces */
    uint64_t started_ms, quiet_since_ms; /* of the loop's clock */
    TAILQ_ENTRY(fetch_call) all, dirty, waiting;
    LIST_ENTRY(fetch_call) in_lane;
};

/* Returns the proxy that a call to the server would use now, or NULL. */
const struct fetch_proxy *fetch_server_proxy(const struct fetch_server *server);
/* Parses the server's CAs before its first call needs them. That is slow, so call it outside the
 * loops. */
void fetch_server_preload(const struct fetch_server *server);

/* 0 or a negative errno. */
__attribute__((warn_unused_result)) int fetch_new(struct fetcher **out, uv_loop_t *loop,
                                                  unsigned connections);
/* All calls must have been freed. on_closed (may be NULL) comes from the loop. */
void fetch_close(struct fetcher *f, void (*on_closed)(void *arg), void *arg);

/* 0 or -ENOMEM. on_progress is not called before this returns. */
__attribute__((warn_unused_result)) int fetch_start(struct fetcher *f,
                                                    const struct fetch_request *request,
                                                    fetch_progress *on_progress, void *arg,
                                                    struct fetch_call **out);
/* Like fetch_start, but `done` is called only once, when the call has ended. With FETCH_COMPLETE,
 * `in` holds the whole body. A missed deadline ends the call at once, and so does a body of more
 * than most_bytes. The owner still frees the call. */
__attribute__((warn_unused_result)) int fetch_whole(struct fetcher *f,
                                                    const struct fetch_request *request,
                                                    size_t most_bytes, fetch_progress *done,
                                                    void *arg, struct fetch_call **out);
/* Makes a call that fetch_start has just returned behave like a call of fetch_whole. */
void fetch_collect(struct fetch_call *call, size_t most_bytes);
void fetch_free(struct fetch_call *call); /* call may be NULL. */
/* true: take no more bytes for now. false: go on; may call on_progress before it returns, so the
 * call may be freed by then. */
void fetch_pause(struct fetch_call *call, bool paused);

/* The value of an answer's field (name in lower case), or NULL. */
const char *fetch_field(const struct fetch_call *call, const char *name);
/* For how long the server has sent nothing. 0 while the call is paused. */
int64_t fetch_silent_ms(const struct fetch_call *call);
/* Whether any part of the request has been sent. */
bool fetch_was_sent(const struct fetch_call *call);
/* Whether all of it has been sent: its body is not read again. */
bool fetch_body_sent(const struct fetch_call *call);

#endif
