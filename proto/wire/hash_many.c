/* SPDX-License-Identifier: Apache-2.0
 * FIPS 180-4, sections 5.1.1 and 6.2.2, with a vector in place of each word. The compiler makes the
 * code for each width of registers from the same source.
 */
#include "proto/wire/hash_many.h"

#include "proto/base/bytes.h"
#include "proto/base/check.h"

#if defined(__x86_64__)
#include <sys/platform/x86.h>
#endif

enum {
    LANES = PROTO_HASH_LANES,
    BLOCK = 64,     /* bytes */
    BLOCKS_MAX = 8, /* of a message with its padding; a longer one is hashed singly */
    PADDING = 9,    /* bytes at least */
};

/* ---- the compression function ---- */
/* Aligned to 16 bytes only: the stack of GCC's address sanitizer does not align to 64. */
typedef uint32_t words __attribute__((vector_size(LANES * sizeof(uint32_t)), aligned(16)));

static const uint32_t initial[8] = {0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a,
                                    0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19};
static const uint32_t constants[64] = {
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
    0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
    0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
    0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
    0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
    0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
    0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
    0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2};

#define ROTATE(x, n) ((x) >> (n) | (x) << (32 - (n)))

/* w: the block of each lane, as it lies in memory. It is overwritten. */
__attribute__((always_inline)) static inline void compress(words state[8], words w[16])
{
    words a = state[0], b = state[1], c = state[2], d = state[3];
    words e = state[4], f = state[5], g = state[6], h = state[7];
    for (unsigned t = 0; t < 64; t += 16) {
#pragma GCC unroll 16
        for (unsigned i = 0; i < 16; i++) {
            const words x = w[(i + 1) % 16], y = w[(i + 14) % 16];
            if (t == 0) /* to big-endian */
                w[i] = (ROTATE(w[i], 8) & 0xff00ff00) | (ROTATE(w[i], 24) & 0x00ff00ff);
            else
                w[i] += (ROTATE(x, 7) ^ ROTATE(x, 18) ^ x >> 3) + w[(i + 9) % 16] +
                        (ROTATE(y, 17) ^ ROTATE(y, 19) ^ y >> 10);
            const words t1 = h + (ROTATE(e, 6) ^ ROTATE(e, 11) ^ ROTATE(e, 25)) +
                             (g ^ (e & (f ^ g))) + constants[t + i] + w[i];
            const words t2 =
                (ROTATE(a, 2) ^ ROTATE(a, 13) ^ ROTATE(a, 22)) + (b ^ ((a ^ b) & (b ^ c)));
            h = g, g = f, f = e, e = d + t1;
            d = c, c = b, b = a, a = t1 + t2;
        }
    }
    state[0] += a, state[1] += b, state[2] += c, state[3] += d;
    state[4] += e, state[5] += f, state[6] += g, state[7] += h;
}

typedef void compressor(words state[8], words w[16]);

static void compress_plain(words state[8], words w[16])
{
    compress(state, w);
}

/* ---- which way ---- */
#if defined(__x86_64__)
__attribute__((target("avx2"))) static void compress_avx2(words state[8], words w[16])
{
    compress(state, w);
}

__attribute__((target("avx512f"))) static void compress_avx512(words state[8], words w[16])
{
    compress(state, w);
}

static compressor *const compressors[] = {[PROTO_HASH_PLAIN] = compress_plain,
                                          [PROTO_HASH_AVX2] = compress_avx2,
                                          [PROTO_HASH_AVX512] = compress_avx512};

enum proto_hash_way proto_hash_widest(void)
{
    if (CPU_FEATURE_ACTIVE(AVX512F))
        return PROTO_HASH_AVX512;
    return CPU_FEATURE_ACTIVE(AVX2) ? PROTO_HASH_AVX2 : PROTO_HASH_PLAIN;
}

/* Empty lanes take as long as full ones. */
static enum proto_hash_way fastest(unsigned n)
{
    const enum proto_hash_way widest = proto_hash_widest();
    const bool instructions = CPU_FEATURE_ACTIVE(SHA);
    if (widest == PROTO_HASH_AVX512)
        return n >= (instructions ? 8 : 3) ? widest : PROTO_HASH_SINGLY;
    return !instructions && n >= (widest == PROTO_HASH_AVX2 ? 6 : 12) ? widest : PROTO_HASH_SINGLY;
}
#else
static compressor *const compressors[] = {[PROTO_HASH_PLAIN] = compress_plain};

enum proto_hash_way proto_hash_widest(void)
{
    return PROTO_HASH_PLAIN;
}

/* Servers with arm64 have SHA instructions. */
static enum proto_hash_way fastest(unsigned n)
{
    (void)n;
    return PROTO_HASH_SINGLY;
}
#endif

/* ---- messages ---- */
static void hash_singly(const struct proto_hash_job *job, struct proto_hash *out)
{
    struct proto_sha256 h;
    proto_sha256_init(&h);
    for (unsigned i = 0; i < PROTO_HASH_PARTS; i++)
        if (job->part[i].n > 0)
            proto_sha256_add(&h, job->part[i].p, job->part[i].n);
    proto_sha256_out(&h, out);
}

struct lane {
    uint32_t text[BLOCKS_MAX][16];
    size_t blocks; /* 0: the message is too long */
    struct proto_hash hash;
};

static void fill(struct lane *lane, const struct proto_hash_job *job)
{
    uint8_t *p = (uint8_t *)lane->text;
    uint64_t n = 0;
    for (unsigned i = 0; i < PROTO_HASH_PARTS; i++)
        n += job->part[i].n;
    lane->blocks = (n + PADDING + BLOCK - 1) / BLOCK;
    if (lane->blocks > BLOCKS_MAX) {
        lane->blocks = 0;
        hash_singly(job, &lane->hash);
        return;
    }
    memset(lane->text[n / BLOCK], 0, BLOCK);
    memset(lane->text[lane->blocks - 1], 0, BLOCK);
    base_put_be(p + lane->blocks * BLOCK - 8, n * 8, 8);
    for (unsigned i = 0; i < PROTO_HASH_PARTS; i++)
        if (job->part[i].n > 0)
            p = mempcpy(p, job->part[i].p, job->part[i].n);
    *p = 0x80;
}

static void hash_lanes(compressor *with, struct lane *lanes, unsigned n, size_t blocks)
{
    _Alignas(sizeof(words)) words state[8], w[16];
    memset(w, 0, sizeof w);
    for (unsigned i = 0; i < 8; i++)
        state[i] = (words){0} + initial[i];
    for (size_t block = 0; block < blocks; block++) {
        for (unsigned k = 0; k < n; k++)
            if (block < lanes[k].blocks)
#pragma GCC unroll 16
                for (unsigned i = 0; i < 16; i++)
                    w[i][k] = lanes[k].text[block][i];
        with(state, w);
        for (unsigned k = 0; k < n; k++)
            if (block + 1 == lanes[k].blocks)
#pragma GCC unroll 8
                for (size_t i = 0; i < 8; i++)
                    base_put_be(lanes[k].hash.b + 4 * i, state[i][k], 4);
    }
}

void proto_hash_many_by(enum proto_hash_way way, const struct proto_hash_job *jobs, unsigned n)
{
    _Static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "compress turns the bytes");
    struct lane lanes[LANES];
    size_t blocks = 0;
    CHECK(n <= LANES);
    if (way == PROTO_HASH_SINGLY) {
        for (unsigned k = 0; k < n; k++)
            hash_singly(&jobs[k], jobs[k].out);
        return;
    }
    for (unsigned k = 0; k < n; k++) {
        fill(&lanes[k], &jobs[k]);
        blocks = lanes[k].blocks > blocks ? lanes[k].blocks : blocks;
    }
    hash_lanes(compressors[way], lanes, n, blocks);
    for (unsigned k = 0; k < n; k++)
        *jobs[k].out = lanes[k].hash;
}

void proto_hash_many(const struct proto_hash_job *jobs, unsigned n)
{
    proto_hash_many_by(fastest(n), jobs, n);
}
