/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/url.h"

#include "proto/base/loopback.h"
#include "proto/base/str.h"

#include <curl/curl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- the parser ---- */

static bool has_part(CURLU *parsed, CURLUPart part)
{
    char *text = NULL;
    const bool has = curl_url_get(parsed, part, &text, 0) == CURLUE_OK;
    curl_free(text);
    return has;
}

/* Returns false if the part is missing or does not fit. */
static bool copy_part(CURLU *parsed, CURLUPart part, char *out, size_t cap)
{
    char *text = NULL;
    const bool fits =
        curl_url_get(parsed, part, &text, CURLU_DEFAULT_PORT) == CURLUE_OK && strlen(text) < cap;
    if (fits)
        memcpy(out, text, strlen(text) + 1);
    curl_free(text);
    return fits;
}

static bool take_parts(struct base_url *url, CURLU *parsed)
{
    char port[sizeof "65535"];
    if (!copy_part(parsed, CURLUPART_SCHEME, url->scheme, sizeof url->scheme) ||
        !copy_part(parsed, CURLUPART_HOST, url->host, sizeof url->host))
        return false;
    if (url->host[0] == '[') {
        const size_t n = strcspn(url->host + 1, "]");
        memmove(url->host, url->host + 1, n);
        url->host[n] = '\0';
    }
    if (copy_part(parsed, CURLUPART_PORT, port, sizeof port))
        url->port = (uint16_t)strtoul(port, NULL, 10);
    url->has_port = has_part(parsed, CURLUPART_PORT);
    url->has_login = has_part(parsed, CURLUPART_USER) || has_part(parsed, CURLUPART_PASSWORD);
    return true;
}

bool base_url_parse(struct base_url *url, const char *text)
{
    *url = (struct base_url){.text = text, .path = base_url_path(text)};
    /* libcurl also accepts one or three slashes before the host. `path` would be wrong then. */
    if (!base_url_has_scheme(text) || url->path == base_url_after_scheme(text))
        return false;
    struct base_url read = *url;
    CURLU *parsed = curl_url();
    const bool ok =
        parsed != NULL &&
        curl_url_set(parsed, CURLUPART_URL, text, CURLU_NON_SUPPORT_SCHEME) == CURLUE_OK &&
        take_parts(&read, parsed);
    curl_url_cleanup(parsed);
    if (ok)
        *url = read;
    return ok;
}

const char *base_url_address(const struct base_url *url, char out[BASE_URL_ADDRESS_BYTES])
{
    const bool is_ipv6 = strchr(url->host, ':') != NULL;
    const int n = snprintf(out, BASE_URL_ADDRESS_BYTES, is_ipv6 ? "[%s]" : "%s", url->host);
    if (url->has_port)
        (void)snprintf(out + n, BASE_URL_ADDRESS_BYTES - (size_t)n, ":%u", url->port);
    return out;
}

bool base_url_is_loopback(const struct base_url *url)
{
    return base_is_loopback(url->host);
}

/* ---- the text ---- */

const char *base_url_after_scheme(const char *text)
{
    const char *rest = base_after(text + strcspn(text, ":/?#@"), "://");
    return rest != NULL ? rest : text;
}

bool base_url_has_scheme(const char *text)
{
    return base_url_after_scheme(text) != text;
}

bool base_url_is_http(const char *text)
{
    return base_starts_with(text, "http://") || base_url_is_https(text);
}

bool base_url_is_https(const char *text)
{
    return base_starts_with(text, "https://");
}

const char *base_url_path(const char *text)
{
    const char *authority = base_url_after_scheme(text);
    return authority + strcspn(authority, "/?#");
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
