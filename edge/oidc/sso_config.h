/* SPDX-License-Identifier: Apache-2.0
 * The sections [sso NAME]: each is one OIDC provider for one org. docs/sso.md has their keys. Reading
 * them calls nobody, so an edge starts while a provider is down.
 */
#ifndef HOLDFAST_EDGE_OIDC_SSO_CONFIG_H
#define HOLDFAST_EDGE_OIDC_SSO_CONFIG_H

#include "edge/fetch/fetch.h"
#include "edge/oidc/oidc.h"
#include "edge/oidc/sso_rules.h"
#include "proto/base/conf.h"

enum { SSO_SECTIONS_MAX = 64, SSO_NAME_MAX = 32 };

#define SSO_CALLBACK "/sso/callback/" /* and the section's name */

struct sso_section {
    char name[SSO_NAME_MAX + 1];
    char label[PROTO_NAME_MAX + 1]; /* on the button */
    char org[PROTO_NAME_MAX + 1];   /* its name or UUID */
    struct oidc_client client;
    struct fetch_server server; /* without base_url */
    struct sso_rules rules;
};

struct sso_config {
    unsigned n;
    struct sso_section *section[SSO_SECTIONS_MAX];
};

/* url: that of [web]; NULL: the edge has no [people]. 0, or a negative errno with "FILE:LINE: cause"
 * in error. *c is zero before; close it in either case. */
__attribute__((warn_unused_result)) int sso_config_read(struct sso_config *c,
                                                        struct base_conf *conf, const char *url,
                                                        char error[BASE_CONF_ERROR]);
void sso_config_close(struct sso_config *c); /* wipes the secrets */

#endif
