/* SPDX-License-Identifier: Apache-2.0
 * The blocking HTTP request of holdfastctl and holdfast-run. It can be sent again, and then reuses
 * its connection. Plain HTTP to loopback uses no proxy, which could read and change it. A redirect
 * may lead only to HTTPS, or from loopback to loopback. A request with a token, a cookie, headers
 * or a body follows no redirect.
 */
#ifndef HOLDFAST_TOOLS_REQUEST_REQUEST_H
#define HOLDFAST_TOOLS_REQUEST_REQUEST_H

#include "proto/base/buf.h"

#include <stdbool.h>
#include <stdio.h>

enum { REQUEST_HEADERS_MAX = 5, REQUEST_WHY_MAX = 256 };

enum request_outcome {
    REQUEST_ANSWERED, /* with any status */
    REQUEST_NO_SERVER,
    REQUEST_UNTRUSTED,
    REQUEST_BAD_CA_FILE,
    REQUEST_TOO_SLOW,
    REQUEST_CUT_OFF,
    REQUEST_TOO_LARGE,
    REQUEST_UNSAFE_REDIRECT,
    REQUEST_TOO_MANY_REDIRECTS,
    REQUEST_FAILED, /* for any other cause */
};

struct base_outbound;

struct request {
    /* The caller sets these. 0 and NULL mean none. */
    long connect_ms, idle_s, total_ms; /* Timeouts. The total includes all redirects. */
    unsigned redirects_max;
    bool is_direct;     /* The environment's proxy is not used. */
    bool is_download;   /* The request names holdfastctl as its user agent, and accepts gzip. */
    bool is_unverified; /* Any certificate is accepted. */
    char *connect_to;   /* HOST:PORT:OTHER_HOST:OTHER_PORT */
    FILE *output;       /* With status 200, the body goes here instead of into `response`. */
    size_t (*on_header)(char *line, size_t one, size_t n, void *arg); /* It returns n. */
    void *arg;

    /* request_send fills these. */
    struct base_buf response; /* The caller sets its limit, which counts unpacked bytes. */
    long status;
    const char *cause;         /* Why the transfer failed, in general words. */
    char why[REQUEST_WHY_MAX]; /* The same with details, such as the host. */

    /* These are private. */
    void *easy, *url;
    const char *ca_file;
    struct base_outbound *outbound;
    bool is_loopback, has_secret, is_too_large;
};

/* Its texts are not copied, so the caller can wipe them after request_send. */
struct request_message {
    const char *method; /* NULL: GET, or POST if there is a body. */
    const char *headers[REQUEST_HEADERS_MAX], *body;
};

enum request_cas {
    REQUEST_CAS_USUAL,    /* The file replaces the system's bundle, but not its folder of CAs. */
    REQUEST_CAS_ONLY,     /* It replaces both. */
    REQUEST_CAS_VERBATIM, /* Like USUAL, but libcurl reads the file, which must be plain PEM. */
};

/* Returns false if memory runs out. request_close is safe in both cases. */
bool request_open(struct request *r);
void request_close(struct request *r);

/* Returns whether the URL is safe for secrets: HTTPS, or HTTP to loopback. */
bool request_set_url(struct request *r, const char *url);
void request_set_path(struct request *r, const char *path);
void request_clear_query(struct request *r);
/* Appends NAME=VALUE to the query, and escapes it. */
void request_add_query(struct request *r, const char *parameter);
/* Writes the URL without user, password and query. Returns false if it cannot. */
bool request_show_url(const struct request *r, char *out, size_t cap);

/* These copy the secret, so the caller can wipe it at once. */
void request_set_token(struct request *r, const char *token);
void request_set_cookie(struct request *r, const char *cookie);
/* Trusts the CAs in `file`. If the file is unreadable or invalid, request_send fails. */
void request_trust(struct request *r, const char *file, enum request_cas how);
/* Takes a copy of a machine's settings. Their proxy, if they have one, replaces the environment's.
 * Their extra CAs are added to those of an earlier request_trust, whose file name must still be
 * valid, or else to those of the system and $SSL_CERT_FILE. Returns false if memory runs out. */
bool request_set_outbound(struct request *r, const struct base_outbound *outbound);
/* Returns the path of the system's bundle of CAs, or NULL. */
const char *request_system_cas(void);

enum request_outcome request_send(struct request *r, const struct request_message *m);

#endif
