/* SPDX-License-Identifier: Apache-2.0
 * Reads the single sign-on settings from the edge's configuration file (docs/guides/sign-in.md). Each section
 * [sso NAME] configures one OpenID Connect identity provider for one org. This code makes no
 * network request, so an edge can start while an identity provider is down.
 */
#ifndef HOLDFAST_EDGE_OIDC_SSO_CONFIG_H
#define HOLDFAST_EDGE_OIDC_SSO_CONFIG_H

#include "edge/fetch/fetch.h"
#include "edge/oidc/oidc.h"
#include "edge/oidc/sso_rules.h"
#include "proto/base/conf.h"

enum { SSO_SECTIONS_MAX = 64, SSO_NAME_MAX = 32 };

/* After a sign-in, the identity provider redirects the browser to this path followed by the NAME of
 * [sso NAME]. */
#define SSO_CALLBACK "/sso/callback/"

struct sso_section {
    char name[SSO_NAME_MAX + 1];
    char label[PROTO_NAME_MAX + 1]; /* The sign-in button shows this text. */
    char org[PROTO_NAME_MAX + 1];   /* The org is given by its name or its UUID. */
    struct oidc_client client;
    /* These are the settings for connections to the identity provider. server.base_url is not set,
     * because each request has its own URL. */
    struct fetch_server server;
    struct sso_rules rules;
};

struct sso_config {
    unsigned n;
    struct sso_section *section[SSO_SECTIONS_MAX];
};

/* Reads all sections into *c, which must be zeroed. Call sso_config_close afterwards, even on
 * failure. `url` is the dashboard's URL, or NULL if [people] is not configured. Returns 0, or a
 * negative errno with "FILE:LINE: cause" in `error`. */
__attribute__((warn_unused_result)) int sso_config_read(struct sso_config *c,
                                                        struct base_conf *conf, const char *url,
                                                        char error[BASE_CONF_ERROR]);
void sso_config_close(struct sso_config *c); /* Frees the sections and wipes their secrets. */

#endif
