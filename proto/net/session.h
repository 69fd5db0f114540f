/* SPDX-License-Identifier: Apache-2.0
 * Private to proto/net: the TLS engine of one connection, for a client or a server. It moves bytes
 * between buffers and does no I/O (conn.c does). About 40 KiB each.
 */
#ifndef HOLDFAST_PROTO_NET_SESSION_H
#define HOLDFAST_PROTO_NET_SESSION_H

#include "proto/net/client_cert.h"
#include "proto/net/tls.h"

#include <bearssl.h>
#include <stdbool.h>

enum { NET_LEAF_HEAD = 1024 }; /* A certificate's dates follow the name of its issuer. */

struct net_session {
    union {
        br_ssl_client_context client;
        br_ssl_server_context server;
    } side;
    br_ssl_engine_context *engine; /* part of `side` */
    struct net_keys *keys;         /* a reference: the engine points into them */
    br_x509_minimal_context x509;
    br_x509_class checks;        /* of x509: BearSSL's, four of them extended */
    struct net_revoked *revoked; /* NULL: there is no list */
    unsigned revoked_version;    /* of the list that the other side's key was looked up in */
    unsigned char leaf[NET_LEAF_HEAD]; /* the start of the other side's certificate */
    size_t leaf_n;
    bool holds_leaf; /* The check has yet to get `leaf`. */
    /* Only a server sets these. Its engine finishes the handshake in spite of a refusal. */
    bool is_server;
    enum net_refusal refusal;
    br_name_element name_element;
    char common_name[NET_COMMON_NAME_MAX + 1]; /* of the other side's certificate */
    unsigned char in[BR_SSL_BUFSIZE_INPUT];
    unsigned char out[BR_SSL_BUFSIZE_OUTPUT];
};

/* server_name NULL: we are the server. Returns NULL if there is no memory or no randomness. */
struct net_session *net_session_new(const struct net_tls *tls, const char *server_name);
void net_session_free(struct net_session *s); /* wipes it */

/* After the handshake: the other side's key has been revoked since. */
bool net_session_revoked(struct net_session *s);

/* Why the engine closed, or why the finished handshake is refused: static text. */
const char *net_session_cause(const struct net_session *s);

/* Implements net_conn_edge_name (client_cert.h). */
void net_session_edge_name(const struct net_session *s, char *out, size_t size);

#endif
