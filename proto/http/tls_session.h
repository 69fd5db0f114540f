/* SPDX-License-Identifier: Apache-2.0
 * Private to proto/http: the TLS engine of one connection, about 37 KiB. It moves bytes between
 * buffers; transport.c does the I/O.
 */
#ifndef HOLDFAST_PROTO_HTTP_TLS_SESSION_H
#define HOLDFAST_PROTO_HTTP_TLS_SESSION_H

#include <bearssl.h>
#include <stddef.h>

struct http_tls;

struct http_tls_session {
    br_ssl_server_context server;
    struct net_keys *keys; /* a reference: the engine points into them */
    size_t sending; /* bytes of the engine's record that a uv_write is sending */
    unsigned char in[BR_SSL_BUFSIZE_INPUT];
    unsigned char out[BR_SSL_BUFSIZE_OUTPUT];
};

/* NULL: no memory, or no randomness. */
struct http_tls_session *http_tls_session_new(struct http_tls *tls);
void http_tls_session_free(struct http_tls_session *session);

#endif
