/* SPDX-License-Identifier: Apache-2.0
 * Loads libcurl at run time, for the holdfastctl commands that use HTTP. If holdfastctl were linked
 * with libcurl, every command would have to wait for libcurl's many dependencies to load.
 */
#ifndef HOLDFAST_TOOLS_CTL_LIBCURL_H
#define HOLDFAST_TOOLS_CTL_LIBCURL_H

#include <curl/curl.h>

#define LIBCURL_FUNCTIONS(X)                                                                       \
    X(easy_cleanup)                                                                                \
    X(easy_getinfo)                                                                                \
    X(easy_init)                                                                                   \
    X(easy_perform)                                                                                \
    X(easy_setopt) X(easy_strerror) X(free) X(url) X(url_cleanup) X(url_get) X(url_set)

struct libcurl {
#define X(name) __typeof__(curl_##name) *(name);
    LIBCURL_FUNCTIONS(X)
#undef X
};
extern struct libcurl libcurl;

/* Loads the library and fills `libcurl`. Returns NULL on success, or else the reason for the
 * failure. */
const char *libcurl_load(void);

/* Classifies a URL by how safe a connection to it is. LIBCURL_HTTPS is any HTTPS URL.
 * LIBCURL_LOOPBACK is plain HTTP to this machine. All other URLs are LIBCURL_UNSAFE. */
enum libcurl_way { LIBCURL_UNSAFE, LIBCURL_LOOPBACK, LIBCURL_HTTPS };
/* Parses `text` into `url`, and returns how safe a connection to that URL would be. Returns
 * LIBCURL_UNSAFE if `text` is not a URL. */
enum libcurl_way libcurl_set_url(CURLU *url, const char *text);
/* Makes the handle trust the CAs in `file`. An unreadable or invalid file is not reported here; the
 * handle's request fails instead. */
void libcurl_trust(CURL *easy, const char *file);

#endif
