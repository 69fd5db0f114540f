/* SPDX-License-Identifier: Apache-2.0
 * SIMD helpers that test a block of 64 bytes at once, for scans over a whole request body. They use
 * the compiler's 16-byte vectors, which become SSE2 on x86-64 and NEON on arm64. A lane is one byte
 * of a vector. A test is a callback that decides which byte positions match (edge_block_test).
 */
#ifndef HOLDFAST_EDGE_DIALECT_BLOCK_H
#define HOLDFAST_EDGE_DIALECT_BLOCK_H

#include <endian.h>
#include <stdint.h>
#include <string.h>

enum {
    EDGE_LANES = 16,
    EDGE_BLOCK = 64,
    EDGE_BLOCK_AHEAD = 16, /* A test may read this many bytes past the position that it tests. */
};

/* This is the result of comparing two vectors: each lane is -1 for true, or 0 for false. */
typedef char edge_lanes __attribute__((vector_size(EDGE_LANES)));
typedef unsigned char edge_bytes __attribute__((vector_size(EDGE_LANES)));

static inline edge_bytes edge_bytes_at(const char *p)
{
    edge_bytes v;
    memcpy(&v, p, sizeof v);
    return v;
}

/* Returns a mask of the highest bit of each lane. Bit 0 comes from the first lane. */
static inline uint64_t edge_lanes_bits(edge_lanes v)
{
#ifdef __SSE2__
    return (unsigned)__builtin_ia32_pmovmskb128(v);
#else
    const uint64_t high = UINT64_C(0x8080808080808080), gather = UINT64_C(0x0002040810204081);
    uint64_t half[2];
    memcpy(half, &v, sizeof half);
    return (le64toh(half[0]) & high) * gather >> 56 | (le64toh(half[1]) & high) * gather >> 56 << 8;
#endif
}

/* A function of this type tests the 16 positions that start at p. It sets the highest bit of each
 * lane whose position matches. */
typedef edge_lanes edge_block_test(const char *p, const void *arg);

/* Tests the 64 positions that start at p, and returns a mask whose bit i is the result for p + i.
 * All bytes that the test reads must be readable. */
__attribute__((always_inline)) static inline uint64_t
edge_block_whole(const char *p, edge_block_test *test, const void *arg)
{
    uint64_t bits = 0;
#pragma GCC unroll 4
    for (unsigned i = 0; i < EDGE_BLOCK; i += EDGE_LANES)
        bits |= edge_lanes_bits(test(p + i, arg)) << i;
    return bits;
}

/* Works like edge_block_whole when only `left` bytes are readable. `test` sees zeros in place of
 * the bytes beyond p[left - 1]. */
__attribute__((always_inline)) static inline uint64_t
edge_block_bits(const char *p, size_t left, edge_block_test *test, const void *arg)
{
    char padded[EDGE_BLOCK + EDGE_BLOCK_AHEAD];
    if (__builtin_expect(left < sizeof padded, 0))
        p = memcpy(memset(padded, 0, sizeof padded), p, left);
    return edge_block_whole(p, test, arg);
}

/* Skips blocks without a match, starting at offset `at`. Returns the offset of the first block that
 * has a match, or that is too near the end of the text to be read in full. This function is fast
 * for tests that seldom match. */
__attribute__((always_inline)) static inline size_t
edge_block_skip(const char *text, size_t n, size_t at, edge_block_test *test, const void *arg)
{
    for (; at + EDGE_BLOCK + EDGE_BLOCK_AHEAD <= n; at += EDGE_BLOCK) {
        edge_lanes any = {0};
#pragma GCC unroll 4
        for (unsigned i = 0; i < EDGE_BLOCK; i += EDGE_LANES)
            any |= test(text + at + i, arg);
        if (edge_lanes_bits(any) != 0)
            break;
    }
    return at;
}

/* This test matches each byte that equals the byte to which `arg` points. */
static inline edge_lanes edge_block_is(const char *p, const void *arg)
{
    return (edge_lanes)(edge_bytes_at(p) == *(const unsigned char *)arg);
}

/* Returns the index of the lowest set bit. `bits` must not be 0. */
static inline size_t edge_block_first(uint64_t bits)
{
    return (unsigned)__builtin_ctzll(bits);
}

#endif
