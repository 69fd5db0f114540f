/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/base/web_config.h"

#include "edge/target/connection.h"
#include "proto/base/loopback.h"
#include "proto/base/url.h"
#include "proto/http/server_tls.h"

#include <stdio.h>
#include <stdlib.h>

enum { HTTP_PORT = 80, HTTPS_PORT = 443 };

static const char section[] = "web";

static int read_url(struct edge_web_config *c, struct base_url *parsed, struct base_conf *conf,
                    bool proxied, char *error)
{
    const char *url;
    int rc = base_conf_need(conf, section, "url", &url, error);
    if (rc < 0)
        return rc;
    c->secure = base_url_is_https(url);
    if (!edge_url_read(parsed, url) || !base_url_is_prefix(parsed->path))
        return base_conf_fail(
            conf, section, "url", error,
            "expected an address without a path, as https://holdfast.example.com. Behind a proxy "
            "it may have a plain path of at most %d bytes, without / at its end",
            BASE_URL_PREFIX_MAX);
    if (*parsed->path != '\0' && !proxied)
        return base_conf_fail(
            conf, section, "url", error,
            "expected an address without a path, as https://holdfast.example.com. A path needs a "
            "proxy that removes it, and [edge] trusted_proxies");
    if (strpbrk(parsed->host, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != NULL ||
        (parsed->has_port && parsed->port == (c->secure ? HTTPS_PORT : HTTP_PORT)))
        base_conf_warn(conf, section, "url",
                       "browsers write it in lower case and without the default port. It is "
                       "compared letter for letter");
    return base_conf_text(conf, section, "url", c->url, sizeof c->url, error);
}

static int read_tls(struct edge_web_config *c, struct base_conf *conf, char *error)
{
    char *cert = NULL, *key = NULL, why[BASE_CONF_ERROR];
    int rc = base_conf_path_of(conf, section, "key", false, &key, error);
    if (rc == 0)
        rc = base_conf_path_of(conf, section, "cert", key != NULL, &cert, error);
    if (rc == 0 && cert != NULL && (key == NULL || !c->secure))
        rc = base_conf_fail(conf, section, "cert", error, "TLS needs a key and a url with https");
    if (rc == 0 && cert != NULL && http_tls_new(&c->tls, cert, key, why, sizeof why) < 0)
        rc = base_conf_fail(conf, section, "cert", error, "%s", why);
    c->cert_file = cert;
    free(key);
    return rc;
}

static int read_vault(struct edge_web_config *c, struct base_conf *conf, char *error)
{
    char *path = NULL, why[VAULT_ERROR];
    int rc = base_conf_path_of(conf, section, "vault", false, &path, error);
    c->has_vault = path != NULL;
    if (c->has_vault && vault_read(&c->vault, path, why) < 0)
        rc = base_conf_fail(conf, section, "vault", error, "%s", why);
    free(path);
    return rc;
}

/* A container's port that is published on its host's loopback. The url says that browsers come
 * from there; the edge cannot see it. */
static int read_forwarded(const struct base_url *url, struct base_conf *conf, bool *forwarded,
                          char *error)
{
    int rc = base_conf_bool(conf, section, "forwarded", forwarded, error);
    if (rc < 0 || !*forwarded)
        return rc;
    if (!base_url_is_https(url->text) && base_url_is_loopback(url))
        return 0;
    return base_conf_fail(conf, section, "forwarded", error,
                          "it needs a url on loopback, as http://127.0.0.1:7480");
}

int edge_web_config_read(struct edge_web_config *c, struct base_conf *conf, bool proxied,
                         char error[BASE_CONF_ERROR])
{
    if (!base_conf_get(conf, section, "listen") && !base_conf_get(conf, section, "url"))
        return 0;
    bool forwarded = false;
    struct base_url url;
    int rc = base_conf_address(conf, section, "listen", c->host, sizeof c->host, &c->port, error);
    if (rc == 0)
        base_warn_of_loopback("[web] listen", c->host, c->port, false);
    if (rc == 0)
        rc = read_url(c, &url, conf, proxied, error);
    if (rc == 0)
        rc = base_conf_text(conf, section, "issuer", c->issuer, sizeof c->issuer, error);
    if (rc == 0)
        rc = base_conf_text(conf, section, "operator_org", c->operator_org, sizeof c->operator_org,
                            error);
    if (rc == 0)
        rc = read_tls(c, conf, error);
    if (rc == 0)
        rc = read_forwarded(&url, conf, &forwarded, error);
    if (rc == 0 && c->tls == NULL && !base_is_loopback(c->host) && !forwarded &&
        !(proxied && c->secure))
        rc = base_conf_fail(conf, section, "listen", error,
                            "plain HTTP is for loopback only. Give cert and key; or, behind a "
                            "proxy that ends TLS, [edge] trusted_proxies and a url with https");
    return rc == 0 ? read_vault(c, conf, error) : rc;
}

/* People paste it into a shell, so it has no character that a shell would act on. */
static bool is_base_url(const char *url)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                                "0123456789-._%:/[]";
    const size_t n = strlen(url);
    struct base_url parsed;
    return edge_url_read(&parsed, url) && strspn(url, plain) == n && url[n - 1] != '/' &&
           strcmp(url + n - 3, "/v1") != 0;
}

int edge_web_config_read_api(struct edge_web_config *c, struct base_conf *conf, bool tls,
                             uint16_t port, char error[BASE_CONF_ERROR])
{
    if (c->host[0] == '\0')
        return 0;
    const char *given = base_conf_get(conf, section, "api_url");
    if (given != NULL && !is_base_url(given))
        return base_conf_fail(conf, section, "api_url", error,
                              "expected an address without / or /v1 at its end, as "
                              "https://llm.example.com");
    if (given != NULL)
        return base_conf_text(conf, section, "api_url", c->api_url, sizeof c->api_url, error);
    /* The host is copied as it is written, because `url` may have one that the parser refuses. */
    const char *host = base_url_after_scheme(c->url);
    const size_t n = host[0] == '[' ? strcspn(host, "]") + 1 : strcspn(host, ":/");
    (void)snprintf(c->api_url, sizeof c->api_url, "%s://%.*s:%u", tls ? "https" : "http", (int)n,
                   host, port);
    return 0;
}

void edge_web_config_close(struct edge_web_config *c)
{
    http_tls_free(c->tls);
    free(c->cert_file);
    free(c->api_ca);
    vault_wipe(&c->vault);
}
