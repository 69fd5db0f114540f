/* SPDX-License-Identifier: Apache-2.0
 * How a provider works on one call with --generate. All random values come from the request's id
 * and --seed, so the same call gets the same answer in every run.
 */
#include "proto/wire/hash.h"
#include "tools/mock/mock.h"

#include <string.h>

/* A number from 0 to n - 1. */
static uint32_t draw(struct mock_generation *g, uint32_t n)
{
    g->random ^= g->random << 13;
    g->random ^= g->random >> 7;
    g->random ^= g->random << 17;
    return (uint32_t)((g->random >> 16) % n);
}

/* Most answers are short and some are long: half to eight times the usual length. */
static uint32_t draw_length(struct mock_generation *g, uint32_t usual)
{
    uint64_t length = (usual + 1) / 2;
    for (unsigned i = 0; i < 4 && draw(g, 2) == 0; i++)
        length *= 2;
    length += draw(g, (uint32_t)length + 1) / 2;
    return length > TOKENS_MAX ? TOKENS_MAX : (uint32_t)length;
}

void mock_generation_draw(struct mock_ask *ask, uint64_t seed, uint32_t usual, uint32_t most)
{
    struct mock_generation *g = &ask->generation;
    struct proto_hash h;
    proto_sha256_of(ask->caller, strlen(ask->caller), &h);
    memcpy(&g->random, h.b, sizeof g->random);
    g->random ^= seed * UINT64_C(0x9e3779b97f4a7c15) + 1;
    g->notice_ms = draw(g, MOCK_NOTICE_MAX_MS + 1);
    if (g->pace > 0) { /* the request names pace and length */
        g->hidden = g->hidden < ask->tokens ? g->hidden : ask->tokens;
        return;
    }
    static const uint16_t paces[] = {5, 20, 60, 100, 300};
    g->pace = paces[draw(g, sizeof paces / sizeof *paces)];
    uint32_t length = draw_length(g, usual);
    ask->limited = length >= most;
    ask->tokens = length < most ? length : most;
    g->hidden = draw(g, 5) == 0 ? ask->tokens - (ask->tokens + 3) / 4 : 0;
}

uint32_t mock_generation_chunk(struct mock_generation *g, uint32_t left)
{
    uint32_t n = 1 + draw(g, 8);
    return n < left ? n : left;
}

int mock_generation_text(struct mock_generation *g, struct base_buf *out, uint32_t tokens)
{
    int rv = 0;
    if (g->sample)
        return mock_sample_write(g, out, tokens);
    for (uint32_t i = 0; rv == 0 && i < tokens; i++) {
        char token[12];
        uint32_t n = 1 + draw(g, sizeof token);
        for (uint32_t k = 0; k < n; k++)
            token[k] = (char)('a' + draw(g, 26));
        token[0] = n > 2 ? ' ' : token[0];
        rv = base_buf_add(out, token, n);
    }
    return rv;
}

uint64_t mock_generation_ms(const struct mock_generation *g, uint64_t tokens)
{
    return tokens * 1000 / g->pace;
}

uint32_t mock_generation_made(const struct mock_ask *ask, uint64_t worked_ms)
{
    uint64_t made = worked_ms * ask->generation.pace / 1000 + 1;
    return made < ask->tokens ? (uint32_t)made : ask->tokens;
}
