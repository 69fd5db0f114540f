/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/stored_context.h"

#include "proto/base/bytes.h"
#include "proto/wire/hash.h"

#include <sys/param.h>

enum {
    MODEL_BITS = 10,              /* The other bits of a context count its tokens. */
    CONTEXT_TOKENS_MAX = 4194303, /* So many tokens stand for a context without a bound. */
    OTHER_MODEL_FACTOR = 4,       /* Another model may cut the same text into more tokens. */
    OTHER_IMAGE_FACTOR = 64,      /* It may count an image far higher than that. */
    /* The lowest of the model's bits is a flag, whose meaning depends on the API. */
    ALL_TURNS_BIT = 1, /* The response has had all earlier reasoning. */
    SEARCH_BIT = 1,    /* The interaction could use Google's Search. */
    MAPS_BIT = 2,      /* The same for Maps. Only a context without a bound has this flag. */
    /* Such a context needs no model, so its other bits can have a rough size. 0: it is unknown. */
    ROUGH_SHIFT = 2,
    ROUGH_MAX = (1 << (MODEL_BITS - ROUGH_SHIFT)) - 1,
    ROUGH_UNIT_TOKENS = 1024,
    CHECK_BITS = 8,
    /* A history has its reasoning tokens plus one, or this number if it is opaque. */
    HISTORY_OPAQUE = INT32_MAX >> CHECK_BITS,
};
_Static_assert(CONTEXT_TOKENS_MAX == UINT32_MAX >> MODEL_BITS, "a context has 32 bits");

/* Each of Gemini's resolutions counts stored media as another model would. */
struct exchange_reader exchange_reader_of(const struct edge_call *call,
                                          const struct edge_route *route)
{
    const char *name = edge_route_model(route, call->model);
    struct proto_sha256 h;
    struct proto_hash hash;
    proto_sha256_init(&h);
    proto_sha256_add(&h, name, strlen(name));
    proto_sha256_add(&h, call->resolution, strlen(call->resolution));
    proto_sha256_out(&h, &hash);
    const uint32_t bits = (uint32_t)base_get_be(hash.b, sizeof(uint32_t)) >> (32 - MODEL_BITS);
    return (struct exchange_reader){.call = call,
                                    .model_bits = bits & ~(uint32_t)ALL_TURNS_BIT,
                                    .check = hash.b[sizeof(uint32_t)]};
}

/* ---- writing ---- */

static uint8_t check_of(const struct exchange_reader *r)
{
    return r->call->current_turn ? (uint8_t)~r->check : r->check;
}

/* Returns 0 if `tokens` is 0 or too high. */
static uint32_t context_with(const struct exchange_reader *r, int64_t tokens)
{
    if (tokens == 0 || tokens >= CONTEXT_TOKENS_MAX)
        return 0;
    const uint32_t flag = r->call->all_turns ? ALL_TURNS_BIT : 0;
    return (uint32_t)tokens << MODEL_BITS | r->model_bits | flag;
}

/* An edge that does not know rough sizes holds the window for the result. */
static uint32_t rough_context(int64_t tokens, int64_t reasoning)
{
    const uint32_t context = (uint32_t)CONTEXT_TOKENS_MAX << MODEL_BITS;
    const int64_t units = howmany(tokens + reasoning, ROUGH_UNIT_TOKENS);
    if (tokens == 0 || reasoning == EXCHANGE_OPAQUE || units > ROUGH_MAX)
        return context;
    return context | (uint32_t)units << ROUGH_SHIFT;
}

uint32_t exchange_context_for_ids(const struct exchange_reader *r, int64_t tokens,
                                  int64_t reasoning)
{
    const struct edge_parts *parts = &r->call->parts;
    uint32_t context = 0;
    if (tokens > 0)
        context = context_with(r, tokens + (uint8_t)(check_of(r) - tokens));
    if (parts->by_maps || (parts->by_search && context == 0))
        context = rough_context(tokens, reasoning);
    if (parts->by_search)
        context |= SEARCH_BIT;
    if (parts->by_maps)
        context |= MAPS_BIT;
    return context;
}

struct exchange_size exchange_size_of(const struct exchange_reader *r, int64_t tokens,
                                      int64_t reasoning)
{
    uint32_t code = HISTORY_OPAQUE;
    if (reasoning != EXCHANGE_OPAQUE && reasoning < HISTORY_OPAQUE)
        code = (uint32_t)reasoning + 1;
    return (struct exchange_size){.context = context_with(r, tokens),
                                  .history = code << CHECK_BITS | check_of(r)};
}

/* ---- reading ---- */

static bool has_bound(uint32_t context)
{
    return context != 0 && context >> MODEL_BITS != CONTEXT_TOKENS_MAX;
}

static int64_t reasoning_of(uint32_t history)
{
    const uint32_t code = history >> CHECK_BITS;
    if (code == 0 || code == HISTORY_OPAQUE)
        return EXCHANGE_OPAQUE;
    return code - 1;
}

/* A model's default reads at least the current turn's reasoning, and at most that of all turns. */
static bool reads_more(const struct edge_call *call, uint32_t context, bool had_current_turn)
{
    if (call->all_turns)
        return (context & ALL_TURNS_BIT) == 0;
    return had_current_turn && !call->current_turn;
}

struct exchange_stored exchange_stored_of(const struct exchange_reader *r, uint32_t stated,
                                          struct exchange_size size)
{
    const uint32_t context = size.context != 0 ? size.context : stated;
    struct exchange_stored s = {.tokens = context >> MODEL_BITS,
                                .reasoning = reasoning_of(size.history),
                                .match = EXCHANGE_OTHER_MODEL};
    if (!has_bound(context)) {
        s.tokens = (int64_t)(context >> ROUGH_SHIFT & ROUGH_MAX) * ROUGH_UNIT_TOKENS;
        s.match = EXCHANGE_ANY_MODEL;
        return s;
    }
    if ((context ^ r->model_bits) % (1U << MODEL_BITS) > ALL_TURNS_BIT)
        return s;
    const bool has_history = size.history != 0;
    const uint8_t check = (uint8_t)(has_history ? size.history : stated >> MODEL_BITS);
    const bool had_current_turn = (check ^ r->check) == UINT8_MAX;
    if ((has_history || has_bound(stated)) && (check == r->check || had_current_turn)) {
        s.match = EXCHANGE_SAME_READER;
        if (reads_more(r->call, context, had_current_turn))
            s.match = EXCHANGE_SAME_MODEL;
    } else if (!has_history) {
        s.match = EXCHANGE_UNCHECKED;
    }
    return s;
}

int64_t exchange_text_tokens(const struct exchange_stored *s)
{
    if (s->match == EXCHANGE_SAME_READER || s->match == EXCHANGE_SAME_MODEL)
        return s->tokens;
    return s->tokens * OTHER_MODEL_FACTOR;
}

/* Only the family of the model that wrote reasoning can read it, so its tokens need no factor. */
int64_t exchange_conversation_tokens(const struct exchange_stored *s)
{
    if (s->match == EXCHANGE_SAME_READER || s->match == EXCHANGE_ANY_MODEL)
        return exchange_text_tokens(s);
    if (s->reasoning == EXCHANGE_OPAQUE)
        return 0;
    return exchange_text_tokens(s) + s->reasoning;
}

int64_t exchange_largest_item(const struct exchange_stored *s)
{
    return s->match == EXCHANGE_OTHER_MODEL ? s->tokens * OTHER_IMAGE_FACTOR : s->tokens;
}

void exchange_context_add_grounding(uint32_t stated, struct edge_parts *parts)
{
    if ((stated & SEARCH_BIT) != 0)
        parts->by_search = true;
    if (!has_bound(stated) && (stated & MAPS_BIT) != 0)
        parts->by_maps = true;
}
