/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/connection.h"

#include "edge/fetch/trust.h"
#include "proto/base/proxy.h"
#include "proto/base/typed.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Providers' docs often show the whole address of a call. */
static void warn_of_path(struct base_conf *conf, const char *section, const char *url, size_t n)
{
    static const char *const paths[] = {"/chat/completions", "/completions", "/responses",
                                        "/messages",         "/embeddings",  "/moderations",
                                        "/analyze",          "/rerank"};
    for (size_t i = 0; i < sizeof paths / sizeof *paths; i++) {
        const size_t size = strlen(paths[i]);
        if (n > size && memcmp(url + n - size, paths[i], size) == 0) {
            base_conf_warn(conf, section, "base_url",
                           "it ends with %s, and the edge adds the path of each call to it",
                           paths[i]);
            return;
        }
    }
}

bool edge_url_read(struct base_url *url, const char *text)
{
    (void)base_url_parse(url, text);
    const char *address = base_url_after_scheme(text);
    return base_url_is_http(text) && address < url->path &&
           address + strcspn(address, "@ ") >= url->path;
}

static int read_url(struct base_conf *conf, const char *section, const char *text,
                    struct fetch_server *server, struct base_url *url, char *error)
{
    size_t n = strlen(text);
    while (n > 0 && text[n - 1] == '/')
        n--;
    server->base_url = strndup(text, n);
    if (server->base_url == NULL)
        return -ENOMEM;
    if (!edge_url_read(url, server->base_url) || strpbrk(url->path, "@?# ") != NULL)
        return base_conf_fail(conf, section, "base_url", error,
                              "expected http(s)://HOST[:PORT][/PATH]");
    if (url->host[0] == '\0')
        base_conf_warn(conf, section, "base_url", "it is not a valid URL, so every call will fail");
    warn_of_path(conf, section, text, n);
    return 0;
}

/* Whoever is on the way could read a key that is sent without TLS, and spend with it. */
int edge_connection_check(const struct fetch_server *server, const struct base_url *url,
                          struct base_conf *conf, const char *section, const char *key,
                          char error[BASE_CONF_ERROR])
{
    bool allowed = false;
    int rc = base_conf_bool(conf, section, "allow_plain_http", &allowed, error);
    const bool has_secret = server->credential != NULL || server->refused_ms != NULL;
    if (rc < 0 || allowed || !has_secret || base_url_is_https(server->base_url))
        return rc;
    if (server->proxy.url != NULL)
        return base_conf_fail(conf, section, key, error,
                              "http:// would show the API key to the proxy in clear text: use "
                              "https://, or set allow_plain_http = true if you trust the proxy");
    if (base_url_is_loopback(url))
        return 0;
    return base_conf_fail(conf, section, key, error,
                          "http:// would send the API key over the network in clear text: use "
                          "https://, or set allow_plain_http = true if you trust that network");
}

/* ---- the proxy ---- */

/* An empty text leaves *out NULL. Returns false if memory runs out. */
static bool keep(char **out, const char *text)
{
    if (*text == '\0')
        return true;
    *out = strdup(text);
    return *out != NULL;
}

int edge_connection_read_proxy(struct fetch_proxy *proxy, struct base_conf *conf,
                               const char *section, char error[BASE_CONF_ERROR])
{
    struct base_proxy read = {0};
    const int rc = base_proxy_read(&read, conf, section, error);
    const bool kept = keep(&proxy->url, read.url) && keep(&proxy->ca_file, read.ca_file) &&
                      keep(&proxy->user, read.user) && keep(&proxy->password, read.password);
    explicit_bzero(&read, sizeof read);
    return kept ? rc : -ENOMEM;
}

/* ---- the section ---- */

/* The defaults for requests on which no model works, such as those for files and batches. A hold's
 * first deadline also follows from SHORT_REQUEST_MS. */
enum { SHORT_QUIET_MS = 120000, SHORT_REQUEST_MS = 600000 };

static void set_timeouts(struct fetch_server *s, const struct schema_provider_values *v)
{
    const bool sets_request = v->request_timeout_ms.text != NULL;
    s->connect_timeout_ms = v->connect_timeout_ms.number;
    s->keep_alive_ms = v->keep_alive_ms.number;
    s->patient.first_byte_ms = v->first_byte_timeout_ms.number;
    s->patient.idle_ms = v->idle_timeout_ms.number;
    s->patient.request_ms = v->request_timeout_ms.number;
    s->first_byte_for_whole = v->first_byte_timeout_ms.text != NULL;
    s->idle_for_whole = v->idle_timeout_ms.text != NULL;
    s->first_byte_timeout_ms = s->first_byte_for_whole ? s->patient.first_byte_ms : SHORT_QUIET_MS;
    s->idle_timeout_ms = s->idle_for_whole ? s->patient.idle_ms : SHORT_QUIET_MS;
    s->request_timeout_ms = sets_request ? s->patient.request_ms : SHORT_REQUEST_MS;
}

int edge_connection_read_way(struct fetch_server *server, struct base_conf *conf,
                             const char *section, char error[BASE_CONF_ERROR])
{
    const int rc = base_conf_path_of(conf, section, "ca", false, &server->ca_file, error);
    return rc == 0 ? edge_connection_read_proxy(&server->proxy, conf, section, error) : rc;
}

int edge_connection_read(struct fetch_server *server, struct base_url *url,
                         const struct schema_provider_values *v, struct base_conf *conf,
                         const char *section, char error[BASE_CONF_ERROR])
{
    server->http2 = v->http2.number;
    server->trusts_variables = true;
    set_timeouts(server, v);
    const int rc = read_url(conf, section, v->base_url.text, server, url, error);
    if (rc < 0)
        return rc;
    return edge_connection_read_way(server, conf, section, error);
}

void edge_connection_close(struct fetch_server *server)
{
    free(server->base_url);
    free(server->ca_file);
    fetch_authorities_free(server->authorities);
    fetch_authorities_free(server->proxy.authorities);
    free(server->proxy.url);
    free(server->proxy.ca_file);
    base_typed_free(server->proxy.user);
    base_typed_free(server->proxy.password);
}
