/* SPDX-License-Identifier: Apache-2.0
 * This file reads the sections [sso NAME], each of which configures one OIDC provider for one org
 * (docs/sso.md). It makes no network request, so an edge can start while a provider is down.
 */
#ifndef HOLDFAST_EDGE_OIDC_SSO_CONFIG_H
#define HOLDFAST_EDGE_OIDC_SSO_CONFIG_H

#include "edge/fetch/fetch.h"
#include "edge/oidc/oidc.h"
#include "edge/oidc/sso_rules.h"
#include "proto/base/conf.h"

enum { SSO_SECTIONS_MAX = 64, SSO_NAME_MAX = 32 };

/* The redirect path is this prefix followed by the section's name. */
#define SSO_CALLBACK "/sso/callback/"

struct sso_section {
    char name[SSO_NAME_MAX + 1];
    char label[PROTO_NAME_MAX + 1]; /* The sign-in button shows this text. */
    char org[PROTO_NAME_MAX + 1];   /* The org is given by its name or its UUID. */
    struct oidc_client client;
    /* These connection settings have no base_url; each request sets its own. */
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
