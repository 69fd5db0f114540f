/* SPDX-License-Identifier: Apache-2.0
 * A flow is the state of an SSO sign-in while the user is at the identity provider. The browser
 * keeps it in an encrypted cookie, so the edge stores nothing and any edge can finish the sign-in.
 * This file does no I/O.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_SSO_FLOW_H
#define HOLDFAST_EDGE_PEOPLE_SSO_FLOW_H

#include "edge/oidc/sso_config.h"
#include "proto/secret/vault.h"

enum { SSO_FLOW_S = 600, SSO_FLOW_TEXT = 208 };

/* The purpose says why the user was sent to the identity provider:
 *
 *   SSO_SIGN_IN  The user signs in.
 *   SSO_ATTACH   A user who is already signed in links an SSO identity to their account.
 *   SSO_ACCEPT   The user accepts an invitation with an SSO identity. */
enum sso_purpose { SSO_SIGN_IN, SSO_ATTACH, SSO_ACCEPT };

/* All fields consist of single bytes, so the struct's layout does not depend on the machine that
 * decrypts the cookie. */
struct sso_flow {
    uint8_t random[32];
    uint8_t expires_s[8];
    /* This hash identifies the user account to which the SSO identity will be linked. For
     * SSO_ATTACH, it is the hash of the user's session token. For SSO_ACCEPT, it is the hash of the
     * invitation. SSO_SIGN_IN does not use it. */
    struct proto_hash attach;
    uint8_t purpose;
    char name[SSO_NAME_MAX + 1]; /* This is the NAME of the section [sso NAME]. */
};

/* Sets flow->expires_s, and encrypts the flow into a cookie value. */
void sso_flow_seal(struct sso_flow *flow, const struct vault *vault, int64_t now_s,
                   char out[SSO_FLOW_TEXT]);
/* Decrypts a cookie value. Returns false if it is damaged, has expired, or was encrypted with a key
 * other than the one in `vault`. */
bool sso_flow_open(struct sso_flow *out, const struct vault *vault, int64_t now_s,
                   struct proto_str text);
/* Derives the OIDC state, nonce and PKCE verifier from the flow. The OIDC state consists of
 * flow->name, a dot, and random text. */
void sso_flow_secrets(const struct sso_flow *flow, struct oidc_secrets *out);

#endif
