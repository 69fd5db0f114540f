/* SPDX-License-Identifier: Apache-2.0
 * Takes a URL apart. The parser is libcurl's, so a check of the host sees the host that libcurl
 * dials: http://127.1 and http://%6cocalhost are both on loopback. This file belongs to the library
 * holdfast_url, which a node does not link. Any thread may call these functions.
 */
#ifndef HOLDFAST_PROTO_BASE_URL_H
#define HOLDFAST_PROTO_BASE_URL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
    BASE_URL_PREFIX_MAX = 64, /* Bytes of the path under which a proxy serves an edge. */
    BASE_URL_SCHEME_BYTES = 48,
    BASE_URL_HOST_BYTES = 256,
    BASE_URL_ADDRESS_BYTES = BASE_URL_HOST_BYTES + sizeof "[]:65535",
};

struct base_url {
    const char *text; /* The whole URL, which must outlive this struct. */
    const char *path; /* The rest of `text` after the host and the port, with any query; or "". */
    char scheme[BASE_URL_SCHEME_BYTES]; /* In lower case. */
    char host[BASE_URL_HOST_BYTES];     /* An IPv6 address has neither brackets nor a zone. */
    uint16_t port;                      /* The URL's own, or else the scheme's default, or 0. */
    bool has_port;                      /* The URL names its port. */
    bool has_login;                     /* The URL has a user or a password. */
};

/* Reads SCHEME://[LOGIN@]HOST[:PORT][PATH]. Returns false for any other text, and if memory runs
 * out. Then only `text` and `path` are set, and the empty host passes no check. */
bool base_url_parse(struct base_url *url, const char *text);
/* Writes HOST[:PORT], with brackets around an IPv6 address. Returns `out`. */
const char *base_url_address(const struct base_url *url, char out[BASE_URL_ADDRESS_BYTES]);
/* Returns whether the host is on loopback, as base_is_loopback defines it. */
bool base_url_is_loopback(const struct base_url *url);

/* These look only at the text, and do not check it. */

/* Returns whether the text begins with SCHEME://. */
bool base_url_has_scheme(const char *text);
/* Returns whether the text begins with http:// or https://, in lower case. */
bool base_url_is_http(const char *text);
/* Returns whether the text begins with https://, in lower case. */
bool base_url_is_https(const char *text);
/* Returns what follows SCHEME://, or the whole text if it has no scheme. */
const char *base_url_after_scheme(const char *text);
/* Returns what base_url_parse gives as `path`. */
const char *base_url_path(const char *text);
/* Returns whether `path` is "" or a path prefix such as "/a/b". A prefix needs no escaping in a
 * URL, a cookie or a shell, and has no slash at its end. */
bool base_url_is_prefix(const char *path);

#endif
