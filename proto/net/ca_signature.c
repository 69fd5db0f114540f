/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/net/ca_signature.h"

#include <string.h>

/* No certificate begins with a purpose, so no signature can stand for another. */
static void digest(const char *purpose, const void *p, size_t n, uint8_t out[br_sha256_SIZE])
{
    br_sha256_context sha;
    br_sha256_init(&sha);
    br_sha256_update(&sha, purpose, strlen(purpose) + 1);
    br_sha256_update(&sha, p, n);
    br_sha256_out(&sha, out);
}

bool net_ca_sign(const struct net_identity *ca, const char *purpose, const void *p, size_t n,
                 uint8_t signature[NET_SIGNATURE_BYTES])
{
    uint8_t hash[br_sha256_SIZE];
    const br_ec_private_key *key = br_skey_decoder_get_ec(&ca->key);
    if (!key || key->curve != BR_EC_secp256r1)
        return false;
    digest(purpose, p, n, hash);
    return br_ecdsa_sign_raw_get_default()(br_ec_get_default(), &br_sha256_vtable, hash, key,
                                           signature) == NET_SIGNATURE_BYTES;
}

bool net_ca_verify(const struct net_anchors *cas, const char *purpose, const void *p, size_t n,
                   const uint8_t signature[NET_SIGNATURE_BYTES])
{
    uint8_t hash[br_sha256_SIZE];
    digest(purpose, p, n, hash);
    for (size_t i = 0; i < cas->n; i++) {
        const br_x509_pkey *key = &cas->anchor[i].pkey;
        if (key->key_type == BR_KEYTYPE_EC && key->key.ec.curve == BR_EC_secp256r1 &&
            br_ecdsa_vrfy_raw_get_default()(br_ec_get_default(), hash, sizeof hash, &key->key.ec,
                                            signature, NET_SIGNATURE_BYTES))
            return true;
    }
    return false;
}
