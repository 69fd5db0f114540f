/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/net/revocation.h"

/* No certificate begins with this text, so neither signature can stand for the other. */
static void digest(const struct net_revocation *r, uint8_t out[br_sha256_SIZE])
{
    static const char purpose[] = "holdfast revocation";
    br_sha256_context sha;
    br_sha256_init(&sha);
    br_sha256_update(&sha, purpose, sizeof purpose);
    br_sha256_update(&sha, r->key, sizeof r->key);
    br_sha256_out(&sha, out);
}

bool net_revocation_sign(struct net_revocation *r, const struct net_identity *ca)
{
    uint8_t hash[br_sha256_SIZE];
    const br_ec_private_key *key = br_skey_decoder_get_ec(&ca->key);
    if (!key || key->curve != BR_EC_secp256r1)
        return false;
    digest(r, hash);
    return br_ecdsa_sign_raw_get_default()(br_ec_get_default(), &br_sha256_vtable, hash, key,
                                           r->signature) == sizeof r->signature;
}

bool net_revocation_verify(const struct net_revocation *r, const struct net_anchors *cas)
{
    uint8_t hash[br_sha256_SIZE];
    digest(r, hash);
    for (size_t i = 0; i < cas->n; i++) {
        const br_x509_pkey *key = &cas->anchor[i].pkey;
        if (key->key_type == BR_KEYTYPE_EC && key->key.ec.curve == BR_EC_secp256r1 &&
            br_ecdsa_vrfy_raw_get_default()(br_ec_get_default(), hash, sizeof hash, &key->key.ec,
                                            r->signature, sizeof r->signature))
            return true;
    }
    return false;
}
