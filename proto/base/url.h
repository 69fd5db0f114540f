/* SPDX-License-Identifier: Apache-2.0
 * Takes apart the base URLs of an installation, such as https://example.com:8443/holdfast.
 */
#ifndef HOLDFAST_PROTO_BASE_URL_H
#define HOLDFAST_PROTO_BASE_URL_H

#include <stdbool.h>
#include <stddef.h>

enum { BASE_URL_PREFIX_MAX = 64 }; /* Bytes of the path under which a proxy serves an edge. */

/* Returns what follows the host and the port, which may be "". */
const char *base_url_path(const char *url);
/* Copies the host, without IPv6 brackets. Returns false if the URL has none. */
bool base_url_host(const char *url, char *host, size_t cap);
/* Returns whether `path` is "" or a path prefix such as "/a/b". A prefix needs no escaping in a
 * URL, a cookie or a shell, and has no slash at its end. */
bool base_url_is_prefix(const char *path);

#endif
