/* SPDX-License-Identifier: Apache-2.0
 * BearSSL calls these hooks on the threads of all workers. They change no shared state.
 */
#include "edge/curves.h"

#include "proto/base/check.h"
#include "proto/http/tls_curves.h"

#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/params.h>
#include <pthread.h>
#include <sodium.h>
#include <stdbool.h>
#include <string.h>

enum { X25519_BYTES = 32, P256_BYTES = 32, P256_SIGNATURE_MAX = 72 };

/* ---- the key exchange ---- */

/* BearSSL's handshake makes its secret as a big-endian number, and libsodium reads little-endian.
 * Points have the same encoding in both. */
static void reverse_secret(unsigned char out[X25519_BYTES], const unsigned char *secret, size_t len)
{
    CHECK(len == X25519_BYTES);
    for (size_t i = 0; i < X25519_BYTES; i++)
        out[i] = secret[X25519_BYTES - 1 - i];
}

/* Writes our public point, and returns its length. BearSSL expects no failure here. */
static size_t multiply_generator(unsigned char *point, const unsigned char *secret,
                                 size_t secret_len, int curve)
{
    if (curve != BR_EC_curve25519)
        return br_ec_get_default()->mulgen(point, secret, secret_len, curve);
    unsigned char scalar[X25519_BYTES];
    reverse_secret(scalar, secret, secret_len);
    const int rc = crypto_scalarmult_curve25519_base(point, scalar);
    explicit_bzero(scalar, sizeof scalar);
    CHECK(rc == 0);
    return X25519_BYTES;
}

/* Replaces the client's point with the shared secret, and returns 1. Returns 0 if the point has a
 * wrong length or a small order. BearSSL then takes a random secret, so the handshake fails. */
static uint32_t multiply(unsigned char *point, size_t point_len, const unsigned char *secret,
                         size_t secret_len, int curve)
{
    if (curve != BR_EC_curve25519)
        return br_ec_get_default()->mul(point, point_len, secret, secret_len, curve);
    if (point_len != X25519_BYTES)
        return 0;
    unsigned char scalar[X25519_BYTES], theirs[X25519_BYTES];
    reverse_secret(scalar, secret, secret_len);
    memcpy(theirs, point, sizeof theirs); /* libsodium writes its output before it reads this */
    const int rc = crypto_scalarmult_curve25519(point, scalar, theirs);
    explicit_bzero(scalar, sizeof scalar);
    return rc == 0;
}

/* ---- the signature ---- */

/* An OSSL_PARAM holds a number in the processor's byte order. */
static bool to_native_order(unsigned char out[P256_BYTES], const br_ec_private_key *key)
{
    BIGNUM *number = BN_bin2bn(key->x, (int)key->xlen, NULL);
    const bool ok = number != NULL && BN_bn2nativepad(number, out, P256_BYTES) == P256_BYTES;
    BN_clear_free(number);
    return ok;
}

/* Returns libcrypto's copy of the key, or NULL. EVP_PKEY_free wipes it. */
static EVP_PKEY *import_p256(const br_ec_private_key *key)
{
    char group[] = "prime256v1";
    unsigned char secret[P256_BYTES];
    OSSL_PARAM params[] = {
        OSSL_PARAM_utf8_string(OSSL_PKEY_PARAM_GROUP_NAME, group, sizeof group - 1),
        OSSL_PARAM_BN(OSSL_PKEY_PARAM_PRIV_KEY, secret, sizeof secret),
        OSSL_PARAM_END,
    };
    EVP_PKEY *copy = NULL;
    EVP_PKEY_CTX *ctx = EVP_PKEY_CTX_new_from_name(NULL, "EC", NULL);
    const bool ok = ctx != NULL && to_native_order(secret, key) &&
                    EVP_PKEY_fromdata_init(ctx) == 1 &&
                    EVP_PKEY_fromdata(ctx, &copy, EVP_PKEY_KEYPAIR, params) == 1;
    EVP_PKEY_CTX_free(ctx);
    explicit_bzero(secret, sizeof secret);
    if (ok)
        return copy;
    EVP_PKEY_free(copy);
    ERR_clear_error();
    return NULL;
}

/* Threads may share an EVP_PKEY that none of them changes, but not a context. */
static size_t sign_p256(void *key, const void *digest, size_t digest_len, void *signature)
{
    size_t len = P256_SIGNATURE_MAX;
    EVP_PKEY_CTX *ctx = EVP_PKEY_CTX_new_from_pkey(NULL, key, NULL);
    if (ctx == NULL || EVP_PKEY_sign_init(ctx) != 1 ||
        EVP_PKEY_sign(ctx, signature, &len, digest, digest_len) != 1) {
        len = 0;
        ERR_clear_error(); /* libcurl reads the same thread's errors */
    }
    EVP_PKEY_CTX_free(ctx);
    return len;
}

static void wipe_p256(void *key)
{
    EVP_PKEY_free(key);
}

/* The import can fail because of the machine's openssl.cnf. Then BearSSL signs. */
static struct net_signer signer_of(const br_ec_private_key *key)
{
    if (key->curve != BR_EC_secp256r1)
        return (struct net_signer){.key = NULL};
    return (struct net_signer){.key = import_p256(key), .sign = sign_p256, .wipe = wipe_p256};
}

/* ---- installing the hooks ---- */

static br_ec_impl curves;

static void init_curves(void)
{
    CHECK(sodium_init() >= 0); /* chooses the fastest code for this processor */
    curves = *br_ec_get_default();
    curves.mulgen = multiply_generator;
    curves.mul = multiply;
}

void edge_curves_install(struct http_tls *tls)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    if (tls == NULL)
        return;
    pthread_once(&once, init_curves);
    http_tls_set_curves(tls, &curves, signer_of);
}
