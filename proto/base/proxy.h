/* SPDX-License-Identifier: Apache-2.0
 * Reads an egress proxy from a URL, or from the keys proxy, proxy_password_file and proxy_ca of a
 * section. No message quotes the URL, which may hold a password.
 */
#ifndef HOLDFAST_PROTO_BASE_PROXY_H
#define HOLDFAST_PROTO_BASE_PROXY_H

#include "proto/base/conf.h"

#include <limits.h>

#define BASE_PROXY_EXPECTED                                                                        \
    "expected [SCHEME://][USER[:PASSWORD]@]HOST[:PORT] with the scheme http, https, socks5 or "    \
    "socks5h, and the login percent-encoded"

enum { BASE_PROXY_TEXT_MAX = 4096 }; /* Bytes of a URL, and of a password. */

/* Zero-initialise this struct, and wipe it after use. A missing part is "". */
struct base_proxy {
    char url[BASE_PROXY_TEXT_MAX + 1]; /* "http://HOST:PORT", without the login */
    char user[BASE_PROXY_TEXT_MAX + 1], password[BASE_PROXY_TEXT_MAX + 1];
    char ca_file[PATH_MAX];
};

/* Returns false, and leaves *p as it is, if the text is not a proxy's URL. p->url always gets a
 * port and a lowercase scheme. */
bool base_proxy_parse(struct base_proxy *p, const char *text);
/* Returns 0, or a negative errno with "FILE:LINE: cause" in `error`. */
__attribute__((warn_unused_result)) int base_proxy_read(struct base_proxy *p,
                                                        struct base_conf *conf, const char *section,
                                                        char error[BASE_CONF_ERROR]);

#endif
