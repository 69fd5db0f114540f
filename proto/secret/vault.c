/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/secret/vault.h"

#include "proto/base/check.h"
#include "proto/base/typed.h"
#include "proto/text/text.h"

#include <errno.h>
#include <sodium.h>
#include <stdio.h>

enum { NONCE = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES };
_Static_assert(VAULT_OVERHEAD == NONCE + crypto_aead_xchacha20poly1305_ietf_ABYTES, "overhead");
_Static_assert(sizeof((struct vault *)0)->key == crypto_aead_xchacha20poly1305_ietf_KEYBYTES,
               "key");

/* HMAC-SHA-256. `use` keeps results for different uses apart. */
static void derive(const struct vault *v, const char *use, struct proto_str a, struct proto_str b,
                   uint8_t out[crypto_auth_hmacsha256_BYTES])
{
    crypto_auth_hmacsha256_state h;
    crypto_auth_hmacsha256_init(&h, v->key, sizeof v->key);
    crypto_auth_hmacsha256_update(&h, (const uint8_t *)use, strlen(use) + 1);
    crypto_auth_hmacsha256_update(&h, (const uint8_t *)a.p, a.n);
    crypto_auth_hmacsha256_update(&h, (const uint8_t *)b.p, b.n);
    crypto_auth_hmacsha256_final(&h, out);
    sodium_memzero(&h, sizeof h);
}

static struct proto_str id_of(const struct proto_uuid *u)
{
    return (struct proto_str){(const char *)u->b, sizeof u->b};
}

/* ---- the file ---- */

void vault_make(char text[VAULT_FILE_TEXT])
{
    uint8_t key[32];
    CHECK(sodium_init() >= 0);
    randombytes_buf(key, sizeof key);
    struct proto_text t = proto_text_over(text, VAULT_FILE_TEXT);
    proto_text_hex(&t, key, sizeof key);
    proto_text_put(&t, "\n");
    sodium_memzero(key, sizeof key);
}

int vault_read(struct vault *out, const char *path, char error[VAULT_ERROR])
{
    CHECK(sodium_init() >= 0); /* chooses the fastest code for this processor */
    char why[BASE_TYPED_WHY], *text = base_typed_key_file(path, 4096, why);
    if (text == NULL) {
        const int code = errno;
        snprintf(error, VAULT_ERROR, "%s: %s", path, why);
        return code > 0 ? -code : -EIO;
    }
    const bool valid = proto_hex_parse(proto_str_of(text), out->key, sizeof out->key);
    base_typed_free(text);
    if (!valid)
        snprintf(error, VAULT_ERROR, "%s: expected 64 hex digits, as holdfastctl init writes them",
                 path);
    return valid ? 0 : -EINVAL;
}

void vault_wipe(struct vault *v)
{
    sodium_memzero(v, sizeof *v);
}

/* ---- texts ---- */

size_t vault_seal(const struct vault *v, const struct proto_uuid *command, struct proto_str text,
                  uint8_t out[VAULT_SEALED_MAX])
{
    uint8_t mac[crypto_auth_hmacsha256_BYTES];
    if (text.n > VAULT_TEXT_MAX)
        return 0;
    derive(v, "seal", id_of(command), text, mac);
    memcpy(out, mac, NONCE);
    (void)crypto_aead_xchacha20poly1305_ietf_encrypt(out + NONCE, NULL, (const uint8_t *)text.p,
                                                     text.n, NULL, 0, NULL, out, v->key);
    return text.n + VAULT_OVERHEAD;
}

bool vault_open(const struct vault *v, struct proto_str sealed, char out[VAULT_TEXT_MAX + 1])
{
    const uint8_t *p = (const uint8_t *)sealed.p;
    if (sealed.n < VAULT_OVERHEAD || sealed.n > VAULT_SEALED_MAX ||
        crypto_aead_xchacha20poly1305_ietf_decrypt((uint8_t *)out, NULL, NULL, p + NONCE,
                                                   sealed.n - NONCE, NULL, 0, p, v->key) != 0)
        return false;
    out[sealed.n - VAULT_OVERHEAD] = '\0';
    return true;
}

/* ---- codes and secrets ---- */

void vault_code(const struct vault *v, struct proto_str sealed, char out[VAULT_CODE_TEXT])
{
    static const char letters[] = "abcdefghijkmnpqrstuvwxyz23456789"; /* none that look alike */
    uint8_t mac[crypto_auth_hmacsha256_BYTES];
    derive(v, "code", sealed, (struct proto_str){"", 0}, mac);
    for (unsigned i = 0; i < VAULT_CODE_TEXT - 1; i++)
        out[i] = i == 5 ? '-' : letters[mac[i] & 31];
    out[VAULT_CODE_TEXT - 1] = '\0';
}

void vault_secret(const struct vault *v, const struct proto_uuid *command,
                  char out[VAULT_SECRET_TEXT])
{
    static const char prefix[] = "whsec_";
    uint8_t mac[crypto_auth_hmacsha256_BYTES];
    derive(v, "secret", id_of(command), (struct proto_str){"", 0}, mac);
    memcpy(out, prefix, sizeof prefix);
    sodium_bin2base64(out + sizeof prefix - 1, VAULT_SECRET_TEXT - sizeof prefix + 1, mac,
                      sizeof mac, sodium_base64_VARIANT_ORIGINAL);
    sodium_memzero(mac, sizeof mac);
}

/* ---- people ---- */

static const struct proto_str nothing = {"", 0};

static struct proto_str bytes_of(const struct proto_hash *h)
{
    return (struct proto_str){(const char *)h->b, sizeof h->b};
}

void vault_proof(const struct vault *v, struct proto_hash *out)
{
    derive(v, "proof", nothing, nothing, out->b);
}

void vault_address_id(const struct vault *v, struct proto_str address, struct proto_hash *out)
{
    derive(v, "address", address, nothing, out->b);
}

void vault_identity_id(const struct vault *v, struct proto_str issuer, struct proto_str subject,
                       struct proto_hash *out)
{
    struct proto_hash of_issuer; /* has a fixed length, so no two pairs give the same bytes */
    derive(v, "issuer", issuer, nothing, of_issuer.b);
    derive(v, "identity", bytes_of(&of_issuer), subject, out->b);
}

void vault_link_seed(const struct vault *v, const struct proto_uuid *org,
                     const struct proto_uuid *command, const struct proto_hash *person,
                     struct proto_hash *out)
{
    const struct proto_uuid ids[2] = {*org, *command};
    derive(v, "seed", (struct proto_str){(const char *)ids, sizeof ids}, bytes_of(person), out->b);
}

void vault_link(const struct vault *v, const struct proto_hash *seed,
                char out[PROTO_OPERATOR_TEXT_LEN + 1])
{
    uint8_t mac[crypto_auth_hmacsha256_BYTES];
    derive(v, "link", bytes_of(seed), nothing, mac);
    proto_web_make(mac, out);
    sodium_memzero(mac, sizeof mac);
}

void vault_for(const struct vault *v, const char *use, struct vault *out)
{
    derive(v, "vault", proto_str_of(use), nothing, out->key);
}
