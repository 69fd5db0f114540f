/* SPDX-License-Identifier: Apache-2.0
 * Tests 64 bytes of a text at once, for the passes over a whole body. The compiler's vectors of 16
 * bytes become SSE2 or NEON, which every x86-64 and arm64 has. Pure.
 */
#ifndef HOLDFAST_EDGE_DIALECT_BLOCK_H
#define HOLDFAST_EDGE_DIALECT_BLOCK_H

#include <endian.h>
#include <stdint.h>
#include <string.h>

enum {
    EDGE_LANES = 16,
    EDGE_BLOCK = 64,
    EDGE_BLOCK_AHEAD = 16, /* bytes behind its place that a test may read */
};

/* A comparison gives -1 in each lane where it holds, and 0 in the others. */
typedef char edge_lanes __attribute__((vector_size(EDGE_LANES)));
typedef unsigned char edge_bytes __attribute__((vector_size(EDGE_LANES)));

static inline edge_bytes edge_bytes_at(const char *p)
{
    edge_bytes v;
    memcpy(&v, p, sizeof v);
    return v;
}

/* The highest bit of each lane; bit 0 is the first lane's. */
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

/* Tests the 16 places from p on. A lane's highest bit is the result. */
typedef edge_lanes edge_block_test(const char *p, const void *arg);

/* Bit i is the result for p + i. All bytes that the test reads must be there. */
__attribute__((always_inline)) static inline uint64_t
edge_block_whole(const char *p, edge_block_test *test, const void *arg)
{
    uint64_t bits = 0;
#pragma GCC unroll 4
    for (unsigned i = 0; i < EDGE_BLOCK; i += EDGE_LANES)
        bits |= edge_lanes_bits(test(p + i, arg)) << i;
    return bits;
}

/* The same where only `left` bytes are there. The test sees zeros behind them. */
__attribute__((always_inline)) static inline uint64_t
edge_block_bits(const char *p, size_t left, edge_block_test *test, const void *arg)
{
    char padded[EDGE_BLOCK + EDGE_BLOCK_AHEAD];
    if (__builtin_expect(left < sizeof padded, 0))
        p = memcpy(memset(padded, 0, sizeof padded), p, left);
    return edge_block_whole(p, test, arg);
}

/* For a test that seldom holds: passes over the blocks from `at` on in which it does not, and returns
 * the place of the next block. It leaves the text's last block to the caller. */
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

/* A test for the byte at `arg`. */
static inline edge_lanes edge_block_is(const char *p, const void *arg)
{
    return (edge_lanes)(edge_bytes_at(p) == *(const unsigned char *)arg);
}

/* The place of the lowest bit; there must be one. */
static inline size_t edge_block_first(uint64_t bits)
{
    return (unsigned)__builtin_ctzll(bits);
}

#endif
