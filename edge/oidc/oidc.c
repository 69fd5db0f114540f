/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/oidc/oidc.h"

#include "edge/fetch/encode.h"
#include "edge/target/connection.h"
#include "proto/text/each.h"
#include "proto/wire/hash.h"

#include <sodium.h>
#include <stdlib.h>

/* ---- texts ---- */

bool oidc_url_valid(const char *url, bool plain)
{
    struct base_url parsed;
    if (!edge_url_read(&parsed, url) ||
        !(base_url_is_https(url) || (plain && base_url_is_loopback(&parsed))))
        return false;
    for (const char *p = url; *p != '\0'; p++)
        if (*p <= ' ' || *p > '~' || *p == '#' || *p == '\\')
            return false;
    return strlen(url) <= OIDC_URL_MAX;
}

static bool lists(yyjson_val *array, const char *text)
{
    JSON_EACH_ITEM (item, array)
        if (yyjson_equals_str(item, text))
            return true;
    return false;
}

/* ---- discovery ---- */

void oidc_put_discovery_url(struct proto_text *t, const struct oidc_client *client)
{
    const size_t n = strlen(client->issuer);
    proto_text_raw(t, client->issuer, n - (client->issuer[n - 1] == '/'));
    proto_text_put(t, "/.well-known/openid-configuration");
}

bool oidc_is_google(const struct oidc_client *client)
{
    return strcmp(client->issuer, "https://accounts.google.com") == 0;
}

/* Google documents both spellings. */
bool oidc_is_issuer(const struct oidc_client *client, yyjson_val *value)
{
    return (oidc_is_google(client) && yyjson_equals_str(value, "accounts.google.com")) ||
           yyjson_equals_str(value, client->issuer);
}

static bool read_endpoint(const struct oidc_client *client, yyjson_val *value,
                          char out[OIDC_URL_MAX + 1])
{
    const char *url = yyjson_get_str(value);
    if (url == NULL || !oidc_url_valid(url, !oidc_url_valid(client->issuer, false)))
        return false;
    memcpy(out, url, strlen(url) + 1);
    return true;
}

const char *oidc_discovery_read(const struct oidc_client *client, yyjson_val *document,
                                struct oidc_endpoints *out)
{
    struct oidc_endpoints at = {0};
    yyjson_val *userinfo = yyjson_obj_get(document, "userinfo_endpoint");
    yyjson_val *methods = yyjson_obj_get(document, "token_endpoint_auth_methods_supported");
    if (!read_endpoint(client, yyjson_obj_get(document, "authorization_endpoint"),
                       at.authorization))
        return "its authorization_endpoint is no https URL";
    if (!read_endpoint(client, yyjson_obj_get(document, "token_endpoint"), at.token))
        return "its token_endpoint is no https URL";
    if (userinfo && !yyjson_is_null(userinfo) && !read_endpoint(client, userinfo, at.userinfo))
        return "its userinfo_endpoint is no https URL";
    at.post = yyjson_arr_size(methods) > 0 && !lists(methods, "client_secret_basic");
    if (at.post && !lists(methods, "client_secret_post"))
        return "it takes neither client_secret_basic nor client_secret_post";
    at.verifies = lists(yyjson_obj_get(document, "claims_supported"), "email_verified");
    *out = at;
    return NULL;
}

/* ---- requests ---- */

void oidc_put_authorization_url(struct proto_text *t, const struct oidc_client *client,
                                const struct oidc_endpoints *at, const struct oidc_secrets *s)
{
    struct proto_hash challenge;
    proto_sha256_of(s->verifier, strlen(s->verifier), &challenge);
    proto_text_put(t, at->authorization);
    proto_text_put(t, strchr(at->authorization, '?') != NULL ? "&" : "?");
    fetch_put_parameter(t, "response_type=code&client_id=", client->id);
    fetch_put_parameter(t, "&redirect_uri=", client->redirect);
    fetch_put_parameter(t, "&scope=", client->scopes);
    fetch_put_parameter(t, "&state=", s->state);
    fetch_put_parameter(t, "&nonce=", s->nonce);
    proto_text_put(t, "&code_challenge_method=S256&code_challenge=");
    fetch_put_base64url(t, challenge.b, sizeof challenge.b);
}

/* RFC 6749, section 2.3.1: both parts are percent-encoded first. */
static void put_basic(struct proto_text *field, const struct oidc_client *client)
{
    char login[2 * (3 * OIDC_TEXT_MAX + 1)];
    struct proto_text t = proto_text_over(login, sizeof login);
    fetch_put_parameter(&t, "", client->id);
    fetch_put_parameter(&t, ":", client->secret);
    proto_text_put(field, "Authorization: Basic ");
    fetch_put_base64(field, login, t.n);
    explicit_bzero(login, sizeof login);
}

void oidc_put_token_request(struct proto_text *body, struct proto_text *field,
                            const struct oidc_client *client, const struct oidc_endpoints *at,
                            const struct oidc_secrets *s, const char *code)
{
    fetch_put_parameter(body, "grant_type=authorization_code&code=", code);
    fetch_put_parameter(body, "&redirect_uri=", client->redirect);
    fetch_put_parameter(body, "&code_verifier=", s->verifier);
    if (at->post) {
        fetch_put_parameter(body, "&client_id=", client->id);
        fetch_put_parameter(body, "&client_secret=", client->secret);
    } else {
        put_basic(field, client);
    }
}

/* ---- the ID token ---- */

yyjson_doc *oidc_token_claims(struct proto_str jwt)
{
    const char *dot = jwt.n > 0 ? memchr(jwt.p, '.', jwt.n) : NULL;
    const char *end = dot != NULL ? memchr(dot + 1, '.', (size_t)(jwt.p + jwt.n - dot - 1)) : NULL;
    char *json = end != NULL ? malloc(jwt.n) : NULL;
    yyjson_doc *doc = NULL;
    size_t n;
    if (json != NULL &&
        sodium_base642bin((uint8_t *)json, jwt.n, dot + 1, (size_t)(end - dot - 1), "=", &n, NULL,
                          sodium_base64_VARIANT_URLSAFE_NO_PADDING) == 0)
        doc = yyjson_read(json, n, 0);
    free(json);
    return doc;
}

const char *oidc_token_check(const struct oidc_client *client, yyjson_val *claims,
                             const char *nonce, int64_t now_s)
{
    yyjson_val *audience = yyjson_obj_get(claims, "aud"), *party = yyjson_obj_get(claims, "azp");
    const struct proto_str subject = oidc_text(yyjson_obj_get(claims, "sub"));
    if (!oidc_is_issuer(client, yyjson_obj_get(claims, "iss")))
        return "the ID token is from another issuer (iss)";
    if (!yyjson_equals_str(audience, client->id) && !lists(audience, client->id))
        return "the ID token is for another client (aud)";
    if ((party != NULL || yyjson_arr_size(audience) > 1) && !yyjson_equals_str(party, client->id))
        return "the ID token was given to another client (azp)";
    if (yyjson_get_num(yyjson_obj_get(claims, "exp")) <= (double)(now_s - OIDC_SKEW_S))
        return "the ID token has expired (exp), or a clock is wrong";
    if (!yyjson_equals_str(yyjson_obj_get(claims, "nonce"), nonce))
        return "the ID token is of another sign-in (nonce)";
    if (subject.n == 0 || subject.n > OIDC_SUBJECT_MAX)
        return "the ID token names no person (sub)";
    return NULL;
}
