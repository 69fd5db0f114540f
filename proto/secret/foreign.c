/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/secret/foreign.h"

#include "proto/base/bytes.h"
#include "proto/text/str.h"

#include <sodium.h>

bool foreign_is_key(struct proto_str text)
{
    return proto_str_starts_with(text, "sk-") && !proto_str_starts_with(text, "sk-hf-") &&
           text.n <= FOREIGN_TEXT_MAX;
}

static bool is_well_known(const struct proto_hash *token)
{
    static const uint64_t known[] = {
        /* the first eight bytes of the hash */
        UINT64_C(0x0f2c10bf3d128c71), /* sk-1 */
        UINT64_C(0xacb42a4fa3d3621a), /* sk-123 */
        UINT64_C(0x88dc28d0f030c55e), /* sk-1234 */
        UINT64_C(0xc11e7177eb60c80c), /* sk-12345 */
        UINT64_C(0x16d87a742d37f455), /* sk-123456 */
        UINT64_C(0x581d30b4caecfdba), /* sk-1234567890 */
        UINT64_C(0x8edfe16c7404914c), /* sk-5678 */
        UINT64_C(0x572dd8e317e4855b), /* sk-key */
        UINT64_C(0x3cb505849f43c352), /* sk-api-key */
        UINT64_C(0xf3abf2a6cc4f0098), /* sk-test */
        UINT64_C(0x751967509a31f737), /* sk-litellm */
        UINT64_C(0xb38a1ada71473daf), /* sk-litellm-key */
        UINT64_C(0x11cf06246bff0936), /* sk-new-key */
        UINT64_C(0x18fa14705d96ca3c), /* sk-xxxxx */
        UINT64_C(0xd5345c0ecc68ae62), /* sk-test-example-key-123 */
        /* three keys that look random, from the descriptions of its routes */
        UINT64_C(0x971d630133b8b43d),
        UINT64_C(0x6ae3fb244ca2b0ed),
        UINT64_C(0xaebd495f557d3e0e),
    };
    const uint64_t first = base_get_be(token->b, sizeof first);
    for (size_t i = 0; i < sizeof known / sizeof *known; i++)
        if (known[i] == first)
            return true;
    return false;
}

/* The public part is keyed, too. A piece of the plain hash would let a reader of logs test guesses
 * at a key that a person has chosen. */
bool foreign_key_of(const struct vault *secret, const struct proto_hash *token,
                    struct foreign_key *out)
{
    static const char alphabet[] = "0123456789abcdefghijkmnpqrstvwxz";
    uint8_t mac[crypto_auth_hmacsha512_BYTES];
    _Static_assert(sizeof secret->key == crypto_auth_hmacsha512_KEYBYTES, "key");
    if (is_well_known(token))
        return false;
    crypto_auth_hmacsha512(mac, token->b, sizeof token->b, secret->key);
    memcpy(out->cred.b, mac, sizeof out->cred.b);
    memcpy(out->public_part, "ll", 2);
    for (size_t i = 2; i < PROTO_KEY_PUBLIC_LEN; i++)
        out->public_part[i] = alphabet[mac[sizeof out->cred.b + i] & 31];
    out->public_part[PROTO_KEY_PUBLIC_LEN] = '\0';
    sodium_memzero(mac, sizeof mac);
    return true;
}
