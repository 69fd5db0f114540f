/* SPDX-License-Identifier: Apache-2.0
 * What must be known of a sign-in while the person is at the provider. The browser keeps it in a
 * sealed cookie, so strangers fill no table, and any edge can finish. Pure.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_SSO_FLOW_H
#define HOLDFAST_EDGE_PEOPLE_SSO_FLOW_H

#include "edge/oidc/sso_config.h"
#include "proto/vault.h"

enum { SSO_FLOW_S = 600, SSO_FLOW_TEXT = 208 };

enum sso_purpose { SSO_SIGN_IN, SSO_ATTACH, SSO_ACCEPT };

/* Only bytes, so it has the same layout on each edge. */
struct sso_flow {
    uint8_t random[32];
    uint8_t expires_s[8];
    struct proto_hash attach; /* as in sso_use */
    uint8_t purpose;
    char name[SSO_NAME_MAX + 1]; /* of the section */
};

/* Sets `expires_s`, too. */
void sso_flow_seal(struct sso_flow *flow, const struct vault *vault, int64_t now_s,
                   char out[SSO_FLOW_TEXT]);
/* false: it is damaged, of another vault, or has expired. */
bool sso_flow_open(struct sso_flow *out, const struct vault *vault, int64_t now_s,
                   struct proto_str text);
/* The state is NAME.RANDOM. */
void sso_flow_secrets(const struct sso_flow *flow, struct oidc_secrets *out);

#endif
