/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/proxy.h"

#include "proto/base/str.h"
#include "proto/base/typed.h"
#include "proto/base/url.h"

#include <curl/curl.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

/* ---- the URL ---- */

/* A percent sign without two hex digits stands for itself. Returns false if memory runs out. */
static bool decode(char *out, const char *p, const char *end)
{
    int n;
    *out = '\0';
    if (p >= end)
        return true;
    char *decoded = curl_easy_unescape(NULL, p, (int)(end - p), &n);
    if (decoded == NULL)
        return false;
    memcpy(out, decoded, (size_t)n + 1);
    explicit_bzero(decoded, (size_t)n);
    curl_free(decoded);
    return true;
}

struct scheme {
    const char *prefix, *default_port;
};

/* The defaults are curl's. Returns NULL for an unknown scheme. */
static const struct scheme *take_scheme(const char **text)
{
    static const struct scheme schemes[] = {{"http://", ":1080"},
                                            {"https://", ":443"},
                                            {"socks5://", ":1080"},
                                            {"socks5h://", ":1080"}};
    if (!base_url_has_scheme(*text))
        return &schemes[0];
    for (size_t i = 0; i < sizeof schemes / sizeof *schemes; i++) {
        const size_t n = strlen(schemes[i].prefix);
        if (strncasecmp(*text, schemes[i].prefix, n) == 0) {
            *text += n;
            return &schemes[i];
        }
    }
    return NULL;
}

/* Writes SCHEME://HOST:PORT. Returns false if the `n` bytes of `address` are not HOST[:PORT]. */
static bool write_url(char url[BASE_PROXY_TEXT_MAX + 1], const struct scheme *scheme,
                      const char *address, size_t n)
{
    struct base_url parsed;
    const int length =
        snprintf(url, BASE_PROXY_TEXT_MAX + 1, "%s%.*s", scheme->prefix, (int)n, address);
    if ((size_t)length + strlen(scheme->default_port) > BASE_PROXY_TEXT_MAX ||
        url[length - 1] == ':' || strpbrk(url, "\"';,\\<>") != NULL ||
        !base_url_parse(&parsed, url))
        return false;
    if (!parsed.has_port)
        memcpy(url + length, scheme->default_port, strlen(scheme->default_port) + 1);
    return true;
}

/* The login is cut off before the parser sees the URL, because a password may hold a bare @. */
bool base_proxy_parse(struct base_proxy *p, const char *text)
{
    char url[sizeof p->url];
    for (size_t i = 0; text[i] != '\0'; i++)
        if (i == BASE_PROXY_TEXT_MAX || (unsigned char)text[i] <= ' ')
            return false;
    const char *login = text;
    const struct scheme *scheme = take_scheme(&login);
    if (scheme == NULL)
        return false;
    const char *end = base_url_path(text);
    if (*end != '\0' && strcmp(end, "/") != 0)
        return false;
    const char *at = strrchr(login, '@');
    const char *host = at != NULL ? at + 1 : login;
    /* A bare word or number, such as "off" or "3128", is rarely meant as a host. */
    const bool has_scheme = login != text;
    if (!has_scheme && strpbrk(host, ".:") == NULL)
        return false;
    if (!write_url(url, scheme, host, (size_t)(end - host)))
        return false;
    if (at != NULL) {
        const char *user_end = MIN(login + strcspn(login, ":"), at);
        if (!decode(p->user, login, user_end) || !decode(p->password, user_end + 1, at))
            return false;
    }
    memcpy(p->url, url, strlen(url) + 1);
    return true;
}

/* ---- the keys ---- */

/* A password may really begin or end with blanks or quotes, so they stay. */
static void keep_first_line(char *password, struct base_conf *conf, const char *section,
                            const char *key)
{
    const char *p = password;
    const size_t line = strcspn(p, "\n");
    size_t n = line;
    explicit_bzero(password + line, strlen(password + line));
    base_typed_trim(&p, &n);
    if (n == 0)
        base_conf_warn(conf, section, key, "the first line of the file has no password");
    else if (n < line || base_typed_unquote(&p, &n))
        base_conf_warn(conf, section, key,
                       "the blanks or quotes at the ends of the file's first line count as part of "
                       "the password");
}

static int read_password(struct base_proxy *p, struct base_conf *conf, const char *section,
                         char *error)
{
    static const char key[] = "proxy_password_file";
    char *file, why[BASE_TYPED_WHY];
    int rc = base_conf_path_of(conf, section, key, false, &file, error);
    if (rc < 0 || file == NULL)
        return rc;
    const char *url = base_conf_get(conf, section, "proxy");
    if (url == NULL || strchr(url, '@') == NULL || p->password[0] != '\0') {
        free(file);
        return base_conf_fail(
            conf, section, key, error,
            "expected a proxy with a user and no password: http://USER@HOST:PORT");
    }
    char *password = base_typed_read_loose(file, BASE_PROXY_TEXT_MAX, NULL, why);
    if (password == NULL) {
        rc = base_conf_fail(conf, section, key, error, "%s: %s", file, why);
    } else {
        keep_first_line(password, conf, section, key);
        (void)snprintf(p->password, sizeof p->password, "%s", password);
    }
    base_typed_free(password);
    free(file);
    return rc;
}

int base_proxy_read(struct base_proxy *p, struct base_conf *conf, const char *section,
                    char error[BASE_CONF_ERROR])
{
    char *ca_file = NULL;
    const char *text = base_conf_get(conf, section, "proxy");
    if (text != NULL && !base_proxy_parse(p, text))
        return base_conf_fail(conf, section, "proxy", error,
                              BASE_PROXY_EXPECTED
                              ". A host without a dot needs a scheme or a port");
    const int rc = base_conf_path_of(conf, section, "proxy_ca", false, &ca_file, error);
    if (rc < 0)
        return rc;
    if (ca_file != NULL)
        (void)snprintf(p->ca_file, sizeof p->ca_file, "%s", ca_file);
    free(ca_file);
    if (p->ca_file[0] != '\0' && !base_starts_with(p->url, "https:"))
        return base_conf_fail(conf, section, "proxy_ca", error, "expected a proxy with https://");
    return read_password(p, conf, section, error);
}
