/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/cost/cover.h"

#include "proto/rules/price.h"

/* ---- a call with rounds ---- */

static int64_t rounds_input(const struct edge_cover_rounds *r, int64_t tokens)
{
    return edge_rounds_input(&r->sizes, r->summaries + r->tools, tokens);
}

static int64_t nanos_at_rates(const struct edge_cover *c, int64_t tokens)
{
    const struct edge_cover_rounds *r = &c->rounds;
    const int64_t input = rounds_input(r, tokens);
    const struct edge_rates *rates = input <= r->short_input ? &r->short_rates : &r->long_rates;
    const __int128 nanos = c->input_nanos + (__int128)input * rates->input_nanos +
                           (__int128)(tokens + c->beside) * rates->output_nanos +
                           (__int128)MIN(r->tools, r->searches) * r->search_nanos;
    return (int64_t)MIN(nanos, INT64_MAX);
}

static int64_t nanos_with_rounds(const struct edge_cover *c, int64_t tokens)
{
    const int64_t nanos = nanos_at_rates(c, tokens);
    return MIN(nanos, c->most_nanos);
}

/* The inverse of nanos_with_rounds, by bisection. */
static int64_t tokens_with_rounds(const struct edge_cover *c, int64_t nanos)
{
    int64_t low = 0, high = c->most;
    while (low < high) {
        const int64_t middle = high - (high - low) / 2;
        if (nanos_with_rounds(c, middle) <= nanos)
            low = middle;
        else
            high = middle - 1;
    }
    return low;
}

int64_t edge_cover_input(const struct edge_cover *c)
{
    return rounds_input(&c->rounds, c->tokens);
}

void edge_cover_set_tools(struct edge_cover *c, int64_t tools)
{
    struct edge_cover_rounds *r = &c->rounds;
    tools = MIN(tools, edge_cover_allowed_tools(c));
    c->most += (tools - r->tools) * r->tool_output;
    c->tokens = MIN(c->tokens, c->most);
    r->tools = tools;
    if (tools <= r->most_tools)
        return;
    if (r->searches > 0)
        r->searches += tools - r->most_tools;
    r->most_tools = tools;
    c->most_nanos = MAX(c->most_nanos, nanos_at_rates(c, c->most));
}

/* ---- any call ---- */

int64_t edge_cover_nanos(const struct edge_cover *c, int64_t tokens)
{
    tokens = MIN(MAX(tokens, 0), c->most);
    if (edge_cover_has_rounds(c))
        return nanos_with_rounds(c, tokens);
    if (tokens == c->most)
        return c->most_nanos;
    if (tokens == 0)
        return c->input_nanos;
    const __int128 output_nanos = c->most_nanos - c->input_nanos;
    return c->input_nanos + (int64_t)((output_nanos * tokens + c->most - 1) / c->most);
}

int64_t edge_cover_tokens(const struct edge_cover *c, int64_t nanos)
{
    if (nanos >= c->most_nanos)
        return c->most;
    if (edge_cover_has_rounds(c))
        return tokens_with_rounds(c, nanos);
    if (nanos <= c->input_nanos)
        return 0;
    const __int128 spare_nanos = nanos - c->input_nanos;
    return (int64_t)(spare_nanos * c->most / (c->most_nanos - c->input_nanos));
}

void edge_cover_fill(struct edge_cover *c)
{
    edge_cover_set_tools(c, c->rounds.most_tools);
    c->tokens = c->most;
}

bool edge_cover_scale(struct edge_cover *c, uint32_t factor_ppm)
{
    if (factor_ppm == 0)
        return true;
    struct edge_cover_rounds *r = &c->rounds;
    int64_t *const amounts[] = {&c->input_nanos,
                                &c->most_nanos,
                                &r->search_nanos,
                                &r->short_rates.input_nanos,
                                &r->short_rates.output_nanos,
                                &r->long_rates.input_nanos,
                                &r->long_rates.output_nanos};
    for (size_t i = 0; i < sizeof amounts / sizeof *amounts; i++)
        if (proto_fee(*amounts[i], factor_ppm, amounts[i]) != 0)
            return false;
    return true;
}

static void raise_rates(struct edge_rates *rates, const struct edge_rates *other)
{
    rates->input_nanos = MAX(rates->input_nanos, other->input_nanos);
    rates->output_nanos = MAX(rates->output_nanos, other->output_nanos);
}

bool edge_cover_raise(struct edge_cover *c, const struct edge_cover *other)
{
    struct edge_cover_rounds *r = &c->rounds;
    const int64_t rest_nanos =
        MAX(c->most_nanos - c->input_nanos, other->most_nanos - other->input_nanos);
    c->input_nanos = MAX(c->input_nanos, other->input_nanos);
    r->search_nanos = MAX(r->search_nanos, other->rounds.search_nanos);
    r->short_input = MIN(r->short_input, other->rounds.short_input);
    raise_rates(&r->short_rates, &other->rounds.short_rates);
    raise_rates(&r->long_rates, &other->rounds.long_rates);
    return !__builtin_add_overflow(c->input_nanos, rest_nanos, &c->most_nanos);
}
