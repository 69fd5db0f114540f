/* SPDX-License-Identifier: Apache-2.0
 * The quick hash for tables and comparisons in memory. It is not cryptographic. Its values may
 * change with any release, so never store or send one, and never use it in ledger/core.
 */
#ifndef HOLDFAST_PROTO_BASE_HASH_H
#define HOLDFAST_PROTO_BASE_HASH_H

#include "proto/base/bytes.h"

static inline uint64_t base_hash_fold(uint64_t word)
{
    const uint64_t golden_ratio = UINT64_C(0x9e3779b97f4a7c15);
    const __uint128_t product = (__uint128_t)word * golden_ratio;
    return (uint64_t)(product >> 64) ^ (uint64_t)product;
}

/* All bits of the result are well mixed. `seed` is 0, the hash of earlier parts, or a secret random
 * number if strangers choose the keys of a table. `p` may be NULL if n is 0. */
static inline uint64_t base_hash(uint64_t seed, const void *p, size_t n)
{
    const uint8_t *bytes = p;
    uint64_t hash = base_hash_fold(seed + n), tail = 0;
    for (; n >= sizeof hash; bytes += sizeof hash, n -= sizeof hash)
        hash = base_hash_fold(hash ^ base_get_le(bytes, sizeof hash));
    for (size_t i = 0; i < n; i++)
        tail = tail << 8 | bytes[i];
    return base_hash_fold(base_hash_fold(hash ^ tail));
}

static inline uint64_t base_hash_text(uint64_t seed, const char *text)
{
    return base_hash(seed, text, strlen(text));
}

#endif
