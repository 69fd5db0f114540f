/* SPDX-License-Identifier: Apache-2.0
 * SHA-256 (FIPS 180-4). These functions allocate nothing and cannot fail. Only hash.c knows the
 * library.
 */
#ifndef HOLDFAST_PROTO_WIRE_HASH_H
#define HOLDFAST_PROTO_WIRE_HASH_H

#include "proto/base/types.h"

enum { PROTO_SHA256_STATE_WORDS = 14 };

/* A copy of this struct continues the same hash. */
struct proto_sha256 {
    uint64_t state[PROTO_SHA256_STATE_WORDS];
};

void proto_sha256_init(struct proto_sha256 *h);
void proto_sha256_add(struct proto_sha256 *h, const void *p, size_t n);
/* Ends the hash. h can then be used for another one. */
void proto_sha256_out(struct proto_sha256 *h, struct proto_hash *out);
void proto_sha256_of(const void *p, size_t n, struct proto_hash *out);

#endif
