/* SPDX-License-Identifier: Apache-2.0
 * libcurl, for the commands that speak HTTP. It is loaded only for them: linked, its many libraries
 * would slow down every command.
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

/* Fills `libcurl`. NULL, or why it cannot be loaded. */
const char *libcurl_load(void);

enum libcurl_way { LIBCURL_UNSAFE, LIBCURL_LOOPBACK /* plain HTTP */, LIBCURL_HTTPS };
/* Sets the whole URL. Unsafe is also what is no URL. */
enum libcurl_way libcurl_set_url(CURLU *url, const char *text);
/* Trusts the authorities in that file. A fault of the file shows in the request. */
void libcurl_trust(CURL *easy, const char *file);

#endif
