/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/usage/packer.h"

enum { LEVEL = -1, WORD = sizeof(uint32_t), HEAD = sizeof(struct usage_fact), WORDS = HEAD / WORD };
_Static_assert(WORDS <= 32, "a bit for each word");

static const struct proto_str nothing = {"", 0};

bool usage_packer_init(struct usage_packer *p)
{
    p->compressor = ZSTD_createCCtx();
    p->decompressor = ZSTD_createDCtx();
    return p->compressor && p->decompressor;
}

void usage_packer_close(struct usage_packer *p)
{
    ZSTD_freeCCtx(p->compressor);
    ZSTD_freeDCtx(p->decompressor);
}

static uint32_t word_at(const char *p)
{
    uint32_t word;
    memcpy(&word, p, WORD);
    return word;
}

static uint32_t size_of(const char *fact)
{
    return ((const struct usage_fact *)(const void *)fact)->size;
}

/* Returns the bytes written. */
static uint32_t put_changes(char *to, const char *fact, const char *before)
{
    uint32_t mask = 0, n = WORD;
#pragma GCC unroll 32
    for (size_t i = 0; i < WORDS; i++) {
        const uint32_t word = word_at(fact + i * WORD),
                       differs = word != word_at(before + i * WORD);
        memcpy(to + n, &word, WORD);
        n += differs * WORD;
        mask |= differs << i;
    }
    memcpy(to, &mask, WORD);
    return n;
}

struct proto_str usage_pack(struct usage_packer *p, struct proto_str facts)
{
    static const char zeros[HEAD];
    char *names = p->names;
    uint32_t at = WORD;
    for (const char *f = facts.p, *before = zeros; f < facts.p + facts.n;
         before = f, f += size_of(f)) {
        at += put_changes(p->out + at, f, before);
        names = mempcpy(names, f + HEAD, size_of(f) - HEAD);
    }
    memcpy(p->out, &at, WORD);
    const size_t n = ZSTD_compressCCtx(p->compressor, p->out + at, sizeof p->out - at, p->names,
                                       (size_t)(names - p->names), LEVEL);
    return ZSTD_isError(n) ? nothing : (struct proto_str){p->out, at + (uint32_t)n};
}

struct proto_str usage_unpack(struct usage_packer *p, struct proto_str packed)
{
    const uint32_t end = packed.n > WORD ? word_at(packed.p) : UINT32_MAX;
    uint32_t words[32] = {0}, n = 0, taken = 0;
    if (end > packed.n || end % WORD != 0)
        return nothing;
    const size_t names = ZSTD_decompressDCtx(p->decompressor, p->names, sizeof p->names,
                                             packed.p + end, packed.n - end);
    for (uint32_t at = WORD; at < end && !ZSTD_isError(names);) {
        uint32_t mask = word_at(packed.p + at);
        for (at += WORD; mask != 0 && at < end; mask &= mask - 1, at += WORD)
            words[__builtin_ctz(mask)] = word_at(packed.p + at);
        const uint32_t size = size_of(memcpy(p->out + n, words, HEAD));
        if (size <= HEAD || size % 8 != 0 || size - HEAD > names - taken ||
            n + size > USAGE_BLOCK_BYTES)
            return nothing;
        memcpy(p->out + n + HEAD, p->names + taken, size - HEAD);
        taken += size - HEAD;
        n += size;
    }
    return (struct proto_str){p->out, n};
}
