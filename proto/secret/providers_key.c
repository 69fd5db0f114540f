/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/secret/providers_key.h"

#include "proto/base/bytes.h"
#include "proto/base/random.h"
#include "proto/text/text.h"

#include <sodium.h>
#include <stdlib.h>

enum { NONCE = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES, HALF = 16, PREFIX = 6 };
_Static_assert(PROTO_PROVIDERS_SEALED_MAX == PROTO_PROVIDERS_TEXT_MAX + VAULT_OVERHEAD, "overhead");

/* ---- the edit token ---- */

static void token_of(const struct vault *key, const uint8_t half[HALF],
                     char out[PROTO_OPERATOR_TEXT_LEN + 1])
{
    struct vault derived;
    uint8_t secret[HALF + crypto_auth_hmacsha256_BYTES];
    vault_for(key, "edit token", &derived);
    memcpy(secret, half, HALF);
    (void)crypto_auth_hmacsha256(secret + HALF, half, HALF, derived.key);
    proto_service_make(secret, out);
    sodium_memzero(secret, sizeof secret);
    vault_wipe(&derived);
}

void providers_token_make(const struct vault *key, char out[PROTO_OPERATOR_TEXT_LEN + 1])
{
    uint8_t half[HALF];
    base_random(half, sizeof half);
    token_of(key, half, out);
    sodium_memzero(half, sizeof half);
}

bool providers_token_is_valid(const struct vault *key, struct proto_str token)
{
    uint8_t secret[2 * HALF];
    char expected[PROTO_OPERATOR_TEXT_LEN + 1];
    if (token.n != PROTO_OPERATOR_TEXT_LEN ||
        sodium_base642bin(secret, sizeof secret, token.p + PREFIX, token.n - PREFIX, NULL, NULL,
                          NULL, sodium_base64_VARIANT_URLSAFE_NO_PADDING) != 0)
        return false;
    token_of(key, secret, expected);
    const bool valid = sodium_memcmp(expected, token.p, token.n) == 0;
    sodium_memzero(secret, sizeof secret);
    sodium_memzero(expected, sizeof expected);
    return valid;
}

/* ---- sealing ---- */

static size_t seal(const struct vault *key, const char *use, uint32_t version,
                   struct proto_str text, uint8_t *out)
{
    struct vault derived;
    uint8_t associated[sizeof version];
    vault_for(key, use, &derived);
    base_put_be(associated, version, sizeof associated);
    base_random(out, NONCE);
    (void)crypto_aead_xchacha20poly1305_ietf_encrypt(out + NONCE, NULL, (const uint8_t *)text.p,
                                                     text.n, associated, sizeof associated, NULL,
                                                     out, derived.key);
    vault_wipe(&derived);
    return text.n + VAULT_OVERHEAD;
}

static bool unseal(const struct vault *key, const char *use, uint32_t version,
                   struct proto_str sealed, uint8_t *out)
{
    const uint8_t *nonce = (const uint8_t *)sealed.p;
    struct vault derived;
    uint8_t associated[sizeof version];
    if (sealed.n < VAULT_OVERHEAD)
        return false;
    vault_for(key, use, &derived);
    base_put_be(associated, version, sizeof associated);
    const int rc = crypto_aead_xchacha20poly1305_ietf_decrypt(
        out, NULL, NULL, nonce + NONCE, sealed.n - NONCE, associated, sizeof associated, nonce,
        derived.key);
    vault_wipe(&derived);
    return rc == 0;
}

size_t providers_seal(const struct vault *key, uint32_t version, struct proto_str text,
                      uint8_t *out)
{
    return seal(key, "document", version, text, out);
}

char *providers_open(const struct vault *key, uint32_t version, struct proto_str sealed)
{
    char *text = calloc(1, (size_t)sealed.n + 1);
    if (text != NULL && unseal(key, "document", version, sealed, (uint8_t *)text))
        return text;
    free(text);
    return NULL;
}

size_t providers_seal_report(const struct vault *key, struct proto_str report, uint8_t *out)
{
    return seal(key, "report", 0, report, out);
}

bool providers_open_report(const struct vault *key, struct proto_str sealed, uint8_t *out)
{
    return unseal(key, "report", 0, sealed, out);
}

void providers_id_secret(char out[PROVIDERS_ID_SECRET_TEXT])
{
    uint8_t secret[PROVIDERS_ID_SECRET_TEXT / 2];
    base_random(secret, sizeof secret);
    struct proto_text t = proto_text_over(out, PROVIDERS_ID_SECRET_TEXT);
    proto_text_hex(&t, secret, sizeof secret);
    sodium_memzero(secret, sizeof secret);
}
