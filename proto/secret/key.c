/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/secret/key.h"

#include "proto/wire/hash.h"

#include <sodium/utils.h>

enum { SECRET_BYTES = 32 };

static void put_secret(const uint8_t secret[SECRET_BYTES], char *out)
{
    const int variant = sodium_base64_VARIANT_URLSAFE_NO_PADDING;
    sodium_bin2base64(out, sodium_base64_encoded_len(SECRET_BYTES, variant), secret, SECRET_BYTES,
                      variant);
}

void proto_key_make(const uint8_t random_public[8], const uint8_t random_secret[32],
                    char out[PROTO_KEY_TEXT_LEN + 1])
{
    static const char alphabet[] =
        "0123456789abcdefghijkmnpqrstvwxz"; /* 32 that do not look alike */
    memcpy(out, "sk-hf-0000", 10);
    for (int i = 0; i < 8; i++)
        out[10 + i] = alphabet[random_public[i] & 31];
    out[18] = '-';
    put_secret(random_secret, out + 19);
}

void proto_operator_make(const uint8_t random_secret[32], char out[PROTO_OPERATOR_TEXT_LEN + 1])
{
    memcpy(out, "op-hf-", 6);
    put_secret(random_secret, out + 6);
}

void proto_service_make(const uint8_t random_secret[32], char out[PROTO_OPERATOR_TEXT_LEN + 1])
{
    memcpy(out, "sv-hf-", 6);
    put_secret(random_secret, out + 6);
}

void proto_admin_make(const uint8_t random_public[8], const uint8_t random_secret[32],
                      char out[PROTO_KEY_TEXT_LEN + 1])
{
    proto_key_make(random_public, random_secret, out);
    out[0] = 'a';
    out[1] = 'd';
}

void proto_scim_make(const uint8_t random_public[8], const uint8_t random_secret[32],
                     char out[PROTO_KEY_TEXT_LEN + 1])
{
    proto_key_make(random_public, random_secret, out);
    out[1] = 'c';
}

void proto_web_make(const uint8_t random_secret[32], char out[PROTO_OPERATOR_TEXT_LEN + 1])
{
    memcpy(out, "wb-hf-", 6);
    put_secret(random_secret, out + 6);
}

bool proto_key_public(struct proto_str key, struct proto_str *public_part)
{
    if (key.n != PROTO_KEY_TEXT_LEN || memcmp(key.p, "sk-hf-", 6) != 0 || key.p[18] != '-')
        return false;
    for (int i = 6; i < 18; i++)
        if (!((key.p[i] >= '0' && key.p[i] <= '9') || (key.p[i] >= 'a' && key.p[i] <= 'z')))
            return false;
    *public_part = (struct proto_str){key.p + 6, PROTO_KEY_PUBLIC_LEN};
    return true;
}

void proto_key_hash(struct proto_str text, struct proto_hash *out)
{
    proto_sha256_of(text.p, text.n, out);
}
