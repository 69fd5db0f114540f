/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/host/own_edge.h"

#include "proto/base/str.h"
#include "proto/base/url.h"
#include "tools/certs/names.h"
#include "tools/ctl/host/reach.h"

#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { API_PORT_DEFAULT = 8443 };

static void print_address(char out[OWN_URL_MAX], const char *before, const char *host,
                          uint16_t port)
{
    if (strchr(host, ':'))
        (void)snprintf(out, OWN_URL_MAX, "%s[%s]:%u", before, host, port);
    else
        (void)snprintf(out, OWN_URL_MAX, "%s%s:%u", before, host, port);
}

static const char *scheme_of(const struct own_port *p)
{
    return p->cert[0] ? "https://" : "http://";
}

static void find_local_url(struct own_port *p)
{
    struct base_url named;
    const char *host = reach_local(p->listen);
    print_address(p->connect_to, "::", host, p->port);
    if (p->cert[0] && !certs_has_name(p->cert, host) && base_url_parse(&named, p->url))
        host = named.host;
    print_address(p->local_url, scheme_of(p), host, p->port);
}

static int read_port(struct own_port *p, struct base_conf *conf, const char *section,
                     const char *tls_section, char *error)
{
    char *cert = NULL;
    int rc = 0;
    if (base_conf_get(conf, section, "listen"))
        rc = base_conf_address(conf, section, "listen", p->listen, sizeof p->listen, &p->port,
                               error);
    if (rc == 0)
        rc = base_conf_path_of(conf, tls_section, "cert", false, &cert, error);
    if (!cert)
        return rc;
    (void)snprintf(p->cert, sizeof p->cert, "%s", cert);
    if (strstr(cert, "certs/edge-"))
        (void)snprintf(p->ca, sizeof p->ca, "%s/web-ca.crt", dirname(cert));
    free(cert);
    return 0;
}

static int read_edge(struct own_edge *e, struct base_conf *conf, char *error)
{
    int rc = read_port(&e->api, conf, "edge", "tls", error);
    if (rc == 0)
        rc = read_port(&e->web, conf, "web", "web", error);
    if (rc == 0)
        rc = base_conf_text(conf, "web", "url", e->web.url, sizeof e->web.url, error);
    if (rc == 0)
        rc = base_conf_text(conf, "web", "api_url", e->api.url, sizeof e->api.url, error);
    if (rc != 0)
        return rc;
    e->proxied = base_starts_with(e->web.url, "https://") && !e->web.cert[0];
    e->exposed = e->proxied || (e->api.url[0] && e->web.cert[0]);
    struct base_url web;
    const char *host = base_url_parse(&web, e->web.url) ? web.host : reach_local(e->api.listen);
    if (!e->api.url[0])
        print_address(e->api.url, scheme_of(&e->api), host, e->api.port);
    find_local_url(&e->api);
    find_local_url(&e->web);
    return 0;
}

int own_edge_read(struct own_edge *out, const char *dir, char error[BASE_CONF_ERROR])
{
    char path[PATH_MAX + sizeof "/edge.conf"];
    struct base_conf *conf;
    *out = (struct own_edge){.api = {.listen = "127.0.0.1", .port = API_PORT_DEFAULT}};
    (void)snprintf(path, sizeof path, "%s/edge.conf", dir);
    int rc = base_conf_load(&conf, path, error);
    if (rc != 0)
        return rc;
    rc = read_edge(out, conf, error);
    base_conf_free(conf);
    return rc;
}

bool own_edge_find(struct own_edge *out, const char *ctl_conf)
{
    char path[PATH_MAX], error[BASE_CONF_ERROR];
    (void)snprintf(path, sizeof path, "%s", ctl_conf);
    return own_edge_read(out, dirname(path), error) == 0 && out->web.listen[0] != '\0';
}
