/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/url.h"

#include <stdio.h>
#include <string.h>

const char *base_url_path(const char *url)
{
    const char *slashes = strstr(url, "://");
    if (slashes)
        url = slashes + strlen("://");
    return url + strcspn(url, "/?#");
}

bool base_url_host(const char *url, char *host, size_t cap)
{
    const char *at = strstr(url, "://"), *ends = ":/";
    if (!at)
        return false;
    at += strlen("://");
    if (*at == '[') {
        at++;
        ends = "]";
    }
    const size_t n = strcspn(at, ends);
    (void)snprintf(host, cap, "%.*s", (int)n, at);
    return n > 0;
}

bool base_url_is_prefix(const char *path)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
    if (strlen(path) > BASE_URL_PREFIX_MAX)
        return false;
    while (*path == '/') {
        const size_t n = strspn(path + 1, plain);
        if (n == 0 || path[1] == '.')
            return false;
        path += 1 + n;
    }
    return *path == '\0';
}
