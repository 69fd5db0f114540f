/* SPDX-License-Identifier: Apache-2.0
 * These functions build and check the messages of OpenID Connect's authorization code flow, which
 * the edge uses for single sign-on. The edge is the OIDC client, and has a client secret.
 * "Provider" here means the identity provider.
 *
 * The functions do no I/O and read no clock. Those that return `const char *` return NULL on
 * success, and otherwise a static error message.
 */
#ifndef HOLDFAST_EDGE_OIDC_OIDC_H
#define HOLDFAST_EDGE_OIDC_OIDC_H

#include "proto/text/text.h"

#include <yyjson.h>

enum {
    OIDC_URL_MAX = 1024,    /* The URL of an issuer or endpoint may have this many bytes. */
    OIDC_TEXT_MAX = 512,    /* A client's id, secret and scopes may each have this many bytes. */
    OIDC_CODE_MAX = 8192,   /* An authorization code may have this many bytes. */
    OIDC_SUBJECT_MAX = 255, /* OIDC Core, section 2, limits the claim `sub` to this length. */
    OIDC_RANDOM_TEXT = 44,  /* This size holds 32 bytes in base64url, and a NUL. */
    OIDC_STATE_TEXT = 80,
    /* An ID token is accepted for this long after it expires, to allow for clock skew. */
    OIDC_SKEW_S = 60,
    /* This size is enough for an authorization URL, a token request, or its Authorization
     * header. */
    OIDC_MESSAGE_MAX = 3 * (OIDC_CODE_MAX + OIDC_URL_MAX + 2 * OIDC_TEXT_MAX),
};

struct oidc_client {
    char issuer[OIDC_URL_MAX + 1], redirect[OIDC_URL_MAX + 1];
    char id[OIDC_TEXT_MAX + 1], scopes[OIDC_TEXT_MAX + 1];
    char *secret; /* Never log the client secret. */
};

/* These settings come from the provider's discovery document. */
struct oidc_endpoints {
    char authorization[OIDC_URL_MAX + 1], token[OIDC_URL_MAX + 1];
    char userinfo[OIDC_URL_MAX + 1]; /* This URL is "" if the provider has no UserInfo endpoint. */
    /* The client authenticates with client_secret_post instead of client_secret_basic. */
    bool post;
    /* The provider says that it supports the claim email_verified. */
    bool verifies;
};

/* These unguessable values protect one sign-in. */
struct oidc_secrets {
    char state[OIDC_STATE_TEXT], nonce[OIDC_RANDOM_TEXT], verifier[OIDC_RANDOM_TEXT];
};

/* Returns the text of a JSON string, or an empty text for any other value. */
static inline struct proto_str oidc_text(yyjson_val *value)
{
    const char *text = yyjson_get_str(value);
    return (struct proto_str){text, text ? (uint32_t)yyjson_get_len(value) : 0};
}

/* Returns true if `url` is an https URL without credentials, fragment or spaces. If `plain` is
 * true, http is also accepted for loopback hosts. */
bool oidc_url_valid(const char *url, bool plain);

void oidc_put_discovery_url(struct proto_text *t, const struct oidc_client *client);
bool oidc_is_google(const struct oidc_client *client);
bool oidc_is_issuer(const struct oidc_client *client, yyjson_val *value);
/* Reads the endpoints from a discovery document. The caller must first check the document's
 * `issuer`. *out is written only on success. */
const char *oidc_discovery_read(const struct oidc_client *client, yyjson_val *document,
                                struct oidc_endpoints *out);

void oidc_put_authorization_url(struct proto_text *t, const struct oidc_client *client,
                                const struct oidc_endpoints *at, const struct oidc_secrets *s);
/* Writes the token request's form to `body`. If the provider uses HTTP Basic authentication, the
 * function also writes the Authorization header to `field`. */
void oidc_put_token_request(struct proto_text *body, struct proto_text *field,
                            const struct oidc_client *client, const struct oidc_endpoints *at,
                            const struct oidc_secrets *s, const char *code);

/* Returns the claims of a JWT, or NULL if the JWT is malformed. The caller frees the result. The
 * signature is not checked, so the token must come straight from the token endpoint (OIDC Core
 * 3.1.3.7, step 6). */
yyjson_doc *oidc_token_claims(struct proto_str jwt);
const char *oidc_token_check(const struct oidc_client *client, yyjson_val *claims,
                             const char *nonce, int64_t now_s);

#endif
