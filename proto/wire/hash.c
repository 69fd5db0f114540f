/* SPDX-License-Identifier: Apache-2.0
 * OpenSSL uses the processor's SHA instructions, which BearSSL and libsodium do not. Its EVP
 * interface allocates memory, can fail, and reads openssl.cnf. The ledger's core may do none of
 * that, so this file calls the low-level functions, which OpenSSL 3 has deprecated.
 */
#define OPENSSL_SUPPRESS_DEPRECATED

#include "proto/wire/hash.h"

#include <openssl/sha.h>

_Static_assert(sizeof(SHA256_CTX) <= sizeof(struct proto_sha256), "the state fits");
_Static_assert(_Alignof(SHA256_CTX) <= _Alignof(struct proto_sha256), "the state is aligned");
_Static_assert(sizeof((struct proto_hash *)0)->b == SHA256_DIGEST_LENGTH, "the hash fits");

static SHA256_CTX *context_of(struct proto_sha256 *h)
{
    return (SHA256_CTX *)h->state;
}

void proto_sha256_init(struct proto_sha256 *h)
{
    SHA256_Init(context_of(h));
}

void proto_sha256_add(struct proto_sha256 *h, const void *p, size_t n)
{
    SHA256_Update(context_of(h), p, n);
}

void proto_sha256_out(struct proto_sha256 *h, struct proto_hash *out)
{
    SHA256_Final(out->b, context_of(h));
    SHA256_Init(context_of(h));
}

void proto_sha256_of(const void *p, size_t n, struct proto_hash *out)
{
    SHA256_CTX context;
    SHA256_Init(&context);
    SHA256_Update(&context, p, n);
    SHA256_Final(out->b, &context);
}
