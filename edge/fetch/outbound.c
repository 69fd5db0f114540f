/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/fetch/outbound.h"

#include "edge/fetch/trust.h"
#include "proto/base/proxy_login.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* A version is never changed or freed, so that a call needs no lock and no reference count. Only a
 * reload that changes the settings adds a version. */
struct version {
    struct base_outbound settings;
    struct fetch_proxy proxy; /* It points into `settings`. */
    const struct version *earlier;
};

static const struct version *_Atomic newest;

int fetch_outbound_set(const struct base_outbound *settings)
{
    const struct version *earlier = newest;
    if (earlier == NULL && !base_outbound_is_set(settings))
        return 0;
    if (earlier != NULL && memcmp(&earlier->settings, settings, sizeof *settings) == 0)
        return 0;
    struct version *v = calloc(1, sizeof *v);
    if (v == NULL)
        return -ENOMEM;
    v->settings = *settings;
    v->earlier = earlier;
    struct base_proxy *proxy = &v->settings.proxy;
    v->proxy.url = proxy->url;
    if (proxy->user[0] != '\0' || proxy->password[0] != '\0') {
        v->proxy.user = proxy->user;
        v->proxy.password = proxy->password;
    }
    if (proxy->ca_file[0] != '\0')
        v->proxy.ca_file = proxy->ca_file;
    fetch_trust_set_extra(base_outbound_is_set(settings) ? v->settings.extra_ca : NULL);
    newest = v;
    return 0;
}

const struct fetch_proxy *fetch_outbound_proxy(const char *url)
{
    const struct version *v = newest;
    struct base_url parsed;
    if (v == NULL || v->proxy.url[0] == '\0')
        return NULL;
    (void)base_url_parse(&parsed, url);
    return base_outbound_is_proxied(&v->settings, &parsed) ? &v->proxy : NULL;
}

void fetch_outbound_name_ignored(const char *url, char *why, size_t cap)
{
    const struct version *v = newest;
    const bool has_proxy = v != NULL && v->proxy.url[0] != '\0';
    const char *variable = base_outbound_variable();
    struct base_url parsed;
    if (variable == NULL || has_proxy || !base_url_parse(&parsed, url) ||
        base_outbound_is_local(&parsed))
        return;
    const size_t n = strlen(why);
    (void)snprintf(why + n, cap - n, "; the edge ignores $%s, and [outbound] has no proxy",
                   variable);
}

static bool set_login(CURL *easy, const struct fetch_proxy *proxy)
{
    char login[BASE_PROXY_LOGIN_BYTES];
    if (proxy->user == NULL && proxy->password == NULL)
        return curl_easy_setopt(easy, CURLOPT_PROXYUSERPWD, NULL) == CURLE_OK;
    base_proxy_encode_login(login, proxy->user, proxy->password);
    const CURLcode code = curl_easy_setopt(easy, CURLOPT_PROXYUSERPWD, login);
    explicit_bzero(login, strlen(login));
    return code == CURLE_OK;
}

/* Always a tunnel, also for http://, so that a proxy's refusal is not taken for the server's. Only
 * a proxy that inspects TLS answers inside the tunnel: see proto/base/web_page.h. */
bool fetch_proxy_apply(CURL *easy, const struct fetch_proxy *proxy)
{
    /* The empty texts switch off the environment's http_proxy and no_proxy. */
    if (proxy == NULL)
        return curl_easy_setopt(easy, CURLOPT_PROXY, "") == CURLE_OK;
    curl_easy_setopt(easy, CURLOPT_HTTPPROXYTUNNEL, 1L);
    curl_easy_setopt(easy, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
    return curl_easy_setopt(easy, CURLOPT_PROXY, proxy->url) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_NOPROXY, "") == CURLE_OK && set_login(easy, proxy);
}
