/* SPDX-License-Identifier: Apache-2.0
 * What a hold covers: the input, so many tokens of output, and so many calls of hosted tools. The
 * hold of a stream starts small and grows until it covers the most that the call can cost. Pure.
 */
#ifndef HOLDFAST_EDGE_COST_COVER_H
#define HOLDFAST_EDGE_COST_COVER_H

#include "edge/dialect/rounds.h"

#include <stdbool.h>

/* An open cover grows to so many calls of hosted tools. Providers end a call long before that. */
enum { EDGE_OPEN_TOOLS_MAX = 1000 };

/* The most that one token costs. */
struct edge_rates {
    int64_t input_nanos, output_nanos;
};

/* The rounds that hosted tools and summaries add to a call. All zeros: it has none. */
struct edge_cover_rounds {
    struct edge_round_sizes sizes;
    int64_t summaries;              /* Their rounds are always covered. */
    int64_t tools, most_tools;      /* Calls of hosted tools: covered now, and allowed. */
    int64_t searches, search_nanos; /* So many of the allowed calls can cost this fee. */
    int64_t tool_output;            /* Each call allows so many more tokens of output. */
    /* The request allows any number of calls. most_tools and most_nanos are then only what the call
     * was sized for, and rise with `tools`. Such a cover is never whole. */
    bool is_open;
    /* Many models have higher prices for a long input, and the input of all rounds adds up. */
    int64_t short_input;
    struct edge_rates short_rates, long_rates;
};

struct edge_cover {
    int64_t input_nanos;  /* The part of the cost that depends on neither output nor rounds. */
    int64_t most_nanos;   /* The most that the call can cost. */
    int64_t most;         /* The most tokens of output, with the tools that are covered now. */
    int64_t tokens;       /* Tokens of output that are covered now. */
    int64_t first;        /* Tokens that were covered at first. */
    int64_t beside;       /* Tokens of other output, which is always covered. */
    int64_t spared_nanos; /* Held for the input, and given to the output. */
    struct edge_cover_rounds rounds;
};

/* What a hold for so many tokens of output must be. */
int64_t edge_cover_nanos(const struct edge_cover *c, int64_t tokens);
/* The most tokens of output that a hold of this amount covers. */
int64_t edge_cover_tokens(const struct edge_cover *c, int64_t nanos);
/* Returns the tokens of input that a cover with rounds has now. */
int64_t edge_cover_input(const struct edge_cover *c);
/* Covers so many calls of hosted tools, or all that are allowed if those are fewer. */
void edge_cover_set_tools(struct edge_cover *c, int64_t tools);
/* Covers the most that the call can cost. */
void edge_cover_fill(struct edge_cover *c);
/* Multiplies a new cover by so many millionths, unless they are 0. Returns false on overflow. */
bool edge_cover_scale(struct edge_cover *c, uint32_t factor_ppm);
/* Raises a new cover to the prices of `other`, which is a new cover of the same tokens. Returns false
 * on overflow. */
bool edge_cover_raise(struct edge_cover *c, const struct edge_cover *other);

static inline bool edge_cover_has_rounds(const struct edge_cover *c)
{
    return c->rounds.summaries + c->rounds.most_tools > 0;
}

/* Returns the most calls of hosted tools that the cover can ever have. */
static inline int64_t edge_cover_allowed_tools(const struct edge_cover *c)
{
    return c->rounds.is_open ? EDGE_OPEN_TOOLS_MAX : c->rounds.most_tools;
}

static inline bool edge_cover_has_all_tools(const struct edge_cover *c)
{
    return !c->rounds.is_open && c->rounds.tools == c->rounds.most_tools;
}

static inline bool edge_cover_is_whole(const struct edge_cover *c)
{
    return c->tokens >= c->most && edge_cover_has_all_tools(c);
}

#endif
