/* SPDX-License-Identifier: Apache-2.0
 * RSA is OpenSSL's, which libcurl brings along.
 */
#include "edge/cloud/google.h"

#include "edge/cloud/secret.h"
#include "edge/fetch/encode.h"
#include "proto/text/printed.h"

#include <inttypes.h>
#include <openssl/err.h>
#include <openssl/pem.h>

#define TOKEN_URL "https://oauth2.googleapis.com/token"

enum { LIFE_S = 3600, LIFE_MAX_S = 12 * 3600, RSA_BYTES_MAX = 512, ADDRESS_MAX = 256 };

/* ---- the key ---- */

/* NULL: the text is no such key. The empty password keeps OpenSSL from asking at the terminal. */
static EVP_PKEY *key_of(const char *pem)
{
    char password[] = "";
    BIO *in = BIO_new_mem_buf(pem, -1);
    EVP_PKEY *key = in != NULL ? PEM_read_bio_PrivateKey(in, NULL, NULL, password) : NULL;
    BIO_free(in);
    ERR_clear_error();
    if (key != NULL && EVP_PKEY_is_a(key, "RSA") && EVP_PKEY_get_size(key) <= RSA_BYTES_MAX)
        return key;
    EVP_PKEY_free(key);
    return NULL;
}

/* Signs what t has from `start` on. */
static bool put_signature(const char *pem, struct proto_text *t, size_t start)
{
    uint8_t signature[RSA_BYTES_MAX];
    size_t n = sizeof signature;
    EVP_PKEY *key = key_of(pem);
    EVP_MD_CTX *ctx = EVP_MD_CTX_new();
    const bool ok =
        key != NULL && ctx != NULL && EVP_DigestSignInit(ctx, NULL, EVP_sha256(), NULL, key) == 1 &&
        EVP_DigestSign(ctx, signature, &n, (const uint8_t *)t->base + start, t->n - start) == 1;
    EVP_MD_CTX_free(ctx);
    EVP_PKEY_free(key);
    ERR_clear_error();
    proto_text_put(t, ".");
    fetch_put_base64url(t, signature, ok ? n : 0);
    return ok;
}

bool cloud_google_assertion(const struct cloud_source *s, int64_t now_s, struct proto_text *t)
{
    static const char head[] = "{\"alg\":\"RS256\"}";
    char json[6 * ADDRESS_MAX + 256];
    struct proto_text claims = proto_text_over(json, sizeof json);
    const size_t start = t->n;
    proto_text_put(&claims, "{\"iss\":");
    proto_text_json(&claims, proto_str_of(s->client));
    proto_text_put(&claims,
                   ",\"scope\":\"" CLOUD_GOOGLE_SCOPE "\",\"aud\":\"" TOKEN_URL "\",\"exp\":");
    proto_text_printf(&claims, "%" PRId64 ",\"iat\":%" PRId64 "}", now_s + LIFE_S, now_s);
    fetch_put_base64url(t, head, sizeof head - 1);
    proto_text_put(t, ".");
    fetch_put_base64url(t, json, claims.n);
    return put_signature(s->secret, t, start);
}

/* ---- the file ---- */

/* otherwise: for a member that is missing; may be NULL. False: *out is NULL. */
static bool keep(char **out, yyjson_val *object, const char *name, const char *otherwise)
{
    const struct proto_str text = cloud_json_str(object, name);
    *out = text.n > 0 ? strdup(text.p) : otherwise != NULL ? strdup(otherwise) : NULL;
    return *out != NULL;
}

static const char *read_account(struct cloud_source *s, yyjson_val *root)
{
    s->kind = CLOUD_GOOGLE_KEY;
    if (!keep(&s->client, root, "client_email", NULL) || strlen(s->client) > ADDRESS_MAX ||
        !keep(&s->secret, root, "private_key", NULL) ||
        !keep(&s->url, root, "token_uri", TOKEN_URL))
        return "expected client_email and private_key";
    EVP_PKEY *key = key_of(s->secret);
    const bool usable = key != NULL;
    EVP_PKEY_free(key);
    return usable ? NULL : "expected a private_key of RSA, as PEM, of at most 4096 bits";
}

static const char *read_impersonation(struct cloud_source *s, yyjson_val *root)
{
    static const char url[] = "service_account_impersonation_url";
    yyjson_val *life = yyjson_obj_get(yyjson_obj_get(root, "service_account_impersonation"),
                                      "token_lifetime_seconds");
    s->impersonation_s = life != NULL ? yyjson_get_sint(life) : LIFE_S;
    if (s->impersonation_s < 1 || s->impersonation_s > LIFE_MAX_S)
        return "expected token_lifetime_seconds from 1 to 43200";
    if (yyjson_obj_get(root, url) != NULL && !keep(&s->impersonation_url, root, url, NULL))
        return "expected a URL in service_account_impersonation_url";
    return NULL;
}

static const char *read_workload(struct cloud_source *s, yyjson_val *root)
{
    yyjson_val *from = yyjson_obj_get(root, "credential_source");
    yyjson_val *format = yyjson_obj_get(from, "format");
    s->kind = CLOUD_GOOGLE_WORKLOAD;
    if (!keep(&s->file, from, "file", NULL))
        return "expected credential_source.file: the edge asks no metadata server, and runs no "
               "program";
    if (yyjson_equals_str(yyjson_obj_get(format, "type"), "json") &&
        !keep(&s->part, format, "subject_token_field_name", NULL))
        return "expected credential_source.format.subject_token_field_name";
    if (yyjson_obj_get(root, "client_id") != NULL ||
        yyjson_obj_get(root, "workforce_pool_user_project") != NULL)
        return "client_id and workforce_pool_user_project are not supported: use a pool for "
               "workloads";
    if (!keep(&s->scope, root, "audience", NULL) ||
        !keep(&s->token_type, root, "subject_token_type", NULL) ||
        !keep(&s->url, root, "token_url", "https://sts.googleapis.com/v1/token"))
        return "expected audience and subject_token_type";
    return read_impersonation(s, root);
}

const char *cloud_google_read(struct cloud_source *s, const char *json)
{
    yyjson_doc *doc = cloud_json_read(proto_str_of(json));
    yyjson_val *root = yyjson_doc_get_root(doc), *type = yyjson_obj_get(root, "type");
    const char *fault = "expected JSON with the type service_account or external_account";
    if (yyjson_equals_str(type, "service_account"))
        fault = read_account(s, root);
    else if (yyjson_equals_str(type, "external_account"))
        fault = read_workload(s, root);
    cloud_json_free(doc);
    return fault;
}
