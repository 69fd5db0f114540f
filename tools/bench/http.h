/* SPDX-License-Identifier: Apache-2.0
 * Calls to an edge. Every thread has connections of its own, and runs the loop of http_plain.c.
 */
#ifndef HOLDFAST_TOOLS_BENCH_HTTP_H
#define HOLDFAST_TOOLS_BENCH_HTTP_H

#include "tools/bench/conversation.h"
#include "tools/bench/crew.h"
#include "tools/bench/stamp.h"

#include <netdb.h>
#include <openssl/types.h>
#include <stddef.h>

enum http_latency { HTTP_WHOLE, HTTP_FIRST, HTTP_GAP, HTTP_DELAY, HTTP_LATENCIES };

struct http_load {
    const struct bench_options *o;
    bool tls;
    bool streams; /* they stay open: chunks are measured, not calls */
    char host[256], port[8], path[300];
    const struct addrinfo *address;
    SSL_CTX *context; /* with TLS */
    char *key, *body;
    size_t body_n;
    char *request; /* head and body */
    size_t request_n;
    size_t head_n; /* without the value of Content-Length, which is its last field */
    struct conversation_plan plan; /* with --turns */
    uint64_t start_ns;
};

struct http_figures {
    struct crew_figures common;
    uint64_t last_ok_ns;
    uint64_t status[600]; /* by status; [0]: all that are not below 600 */
    uint64_t open;        /* streams: those with at least one chunk, at the end */
    bool measuring;       /* the measured time has begun */
    uint64_t connect_failed, broken, bad_answer, incomplete, timeouts, unfinished;
};

void http_plain_run(const struct http_load *load, unsigned thread, struct http_figures *f);

/* ---- http_tls.c ---- */
/* Makes load->context. 0, or BENCH_FAILED with the cause on stderr. */
int http_tls_init(struct http_load *load) __attribute__((warn_unused_result));
SSL *http_tls_new(const struct http_load *load, int fd); /* NULL: no memory */
/* Takes bytes that were read from the socket. False: no memory. */
bool http_tls_feed(SSL *ssl, const char *p, size_t n);
/* These fail with -1 and errno: EAGAIN, EKEYREJECTED for the server's certificate, or EPROTO. */
int http_tls_shake(SSL *ssl);
ssize_t http_tls_write(SSL *ssl, const char *p, size_t n);
ssize_t http_tls_read(SSL *ssl, char *p, size_t cap);

/* http_request.c: fills the load from its options. 0, or BENCH_FAILED with the cause on stderr. */
int http_request_make(struct http_load *load) __attribute__((warn_unused_result));
void http_request_free(struct http_load *load); /* also after a failure */
/* Writes the head of a request, so that it ends where `body` begins. Returns its start. The room
 * before `body` must have load->head_n + HTTP_LENGTH_ROOM bytes. */
enum { HTTP_LENGTH_ROOM = 32 };
char *http_request_head(const struct http_load *load, char *body, size_t body_n);

/* ---- http_count.c ---- */
/* A call has its whole answer. */
void http_answered(struct http_figures *f, const struct http_load *l, const struct load_schedule *s,
                   unsigned status, uint64_t due_ns, uint64_t now_ns);
struct http_chunk {
    struct stamp_scan stamps;
    uint64_t at_ns; /* when the last chunk came; 0: none yet */
};
/* A piece of the body of a 2xx answer has come. */
void http_chunk_came(struct http_figures *f, const struct http_load *l,
                     const struct load_schedule *s, struct http_chunk *c, uint64_t due_ns,
                     const char *p, size_t n, uint64_t now_ns);
/* How many of the connections are this thread's. */
unsigned http_share(const struct bench_options *o, unsigned thread);
/* Whether the answer has each text of --expect. */
bool http_is_expected(const struct bench_options *o, const struct base_buf *answer);

#endif
