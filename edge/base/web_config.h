/* SPDX-License-Identifier: Apache-2.0
 * The section [web] of an edge's configuration: the port of the dashboard and of /admin/v1.
 */
#ifndef HOLDFAST_EDGE_BASE_WEB_CONFIG_H
#define HOLDFAST_EDGE_BASE_WEB_CONFIG_H

#include "proto/base/conf.h"
#include "proto/secret/vault.h"

struct http_tls;

struct edge_web_config {
    char host[256]; /* "": this edge has no such port */
    uint16_t port;
    char url[256];        /* as browsers write it in Origin, and then a proxy's path prefix */
    char api_url[272];    /* of the port for LLM calls, as clients write it; without /v1 */
    bool secure;          /* it begins with https */
    struct http_tls *tls; /* NULL: plain HTTP */
    char *cert_file;      /* NULL: the same */
    char issuer[401];     /* the operator's name and address on statements */
    bool show_links;      /* whoever invites sees the link */
    char operator_org[PROTO_NAME_MAX + 1]; /* a UUID or name; its owners see the providers */
    char *api_ca;            /* the PEM text of edge/tls/own_ca.h; NULL: clients need no CA of ours */
    char api_ca_sha256[100]; /* its fingerprint, as OpenSSL prints it */
    bool has_vault;
    struct vault vault;
};

/* proxied: the edge has trusted_proxies. Close *c also after a failure. */
__attribute__((warn_unused_result)) int edge_web_config_read(struct edge_web_config *c,
                                                             struct base_conf *conf, bool proxied,
                                                             char error[BASE_CONF_ERROR]);
/* After that, for api_url. tls, port: those of the edge's port for LLM calls. */
__attribute__((warn_unused_result)) int edge_web_config_read_api(struct edge_web_config *c,
                                                                 struct base_conf *conf, bool tls,
                                                                 uint16_t port,
                                                                 char error[BASE_CONF_ERROR]);
void edge_web_config_close(struct edge_web_config *c);

#endif
