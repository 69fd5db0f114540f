/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/money/bound.h"

#include <stdio.h>
#include <sys/param.h>

enum {
    BYTES_PER_TOKEN = 4,    /* in a usual request */
    LONG_TOKEN_BYTES = 6,   /* Hardly any request has more. */
    SAMPLE_TOKENS = 1000,   /* The price of output is found from the cost of so many. */
    OPEN_INPUT = 100000000, /* An input of so many tokens has the prices of the last tier. */
};

static void check_prices(struct edge_call *call, const struct edge_price *price)
{
    static const char without_end[] =
        "an output without an end, of a model whose longest answer is not known";
    if (call->parts.searches > 0 && edge_unit_price(price, PROTO_UNIT_web_search) < 0)
        call->unbounded = "a web search, for which this model has no price";
    if (price->max_output != 0 || price->max_input != 0)
        return;
    if (call->lifted_output < 0)
        edge_call_blame(call, without_end, call->lifted_by);
    else if (call->amends.endless)
        call->unbounded = without_end;
}

/* Each byte counts as a token, unless a bill for the same beginning shows that there are fewer. */
void edge_bound_input(struct edge_bound *b, struct edge_call *call, const struct edge_route *route,
                      const struct edge_price *price, size_t bytes, int64_t known)
{
    const int64_t most = (int64_t)bytes + route->input_overhead_tokens + call->input_tokens;
    const uint32_t window = price != NULL ? price->max_input : 0;
    if (price != NULL)
        check_prices(call, price);
    b->flags = call->unbounded != NULL ? PROTO_RESERVE_UNBOUNDED : 0;
    b->likely_input = known < most ? known : most / BYTES_PER_TOKEN;
    b->round_input = MIN(known, most);
    b->input_tokens = edge_call_hosted_input(call, b->round_input, b->max_output, window);
    b->most_output = b->allowed_output = b->max_output;
}

/* Finds the tokens that each answer may have, and those that are held for it. An answer is never
 * longer than the model's context window. */
static void find_output(struct edge_bound *b, const struct edge_call *call,
                        const struct edge_route *route, const struct edge_price *price,
                        int64_t learnt)
{
    const int64_t longest = price->max_output > 0 ? price->max_output : price->max_input;
    if (call->dialect->writes_unbound)
        b->most_output = MAX((int64_t)price->max_output - call->extra_output, 0);
    if (!call->bounds_output)
        return;
    int64_t told = MAX(b->max_output, call->lifted_output);
    if (call->amends.no_bound || call->lifted_output < 0)
        told = MAX(told, longest);
    const int64_t most = longest > 0 ? MAX(told, longest) : INT64_MAX;
    b->allowed_output = told + edge_call_allowance(call, route, price->model);
    b->most_output = MIN(b->allowed_output + learnt, most);
}

/* Finds the highest prices for an input of up to so many tokens. `call` has no costs beside its tokens
 * and `fixed_nanos`. Returns false on overflow. */
static bool find_rates(const struct edge_call *call, const struct edge_price *p, int64_t input,
                       int64_t fixed_nanos, struct edge_rates *rates)
{
    int64_t read_nanos, written_nanos;
    if (edge_call_bound(call, input, 0, p->points, p->n_points, &read_nanos) < 0 ||
        edge_call_bound(call, input, SAMPLE_TOKENS, p->points, p->n_points, &written_nanos) < 0)
        return false;
    rates->input_nanos = (read_nanos - fixed_nanos) / input + 1;
    rates->output_nanos = (written_nanos - read_nanos) / SAMPLE_TOKENS + 1;
    return true;
}

/* Returns the longest input, up to `most`, that has the same prices as one of `least` tokens. */
static int64_t end_of_tier(const struct edge_price *p, int64_t least, int64_t most)
{
    for (uint32_t i = 0; i < p->n_points; i++)
        if (p->points[i].above >= least)
            most = MIN(most, p->points[i].above);
    return most;
}

/* The rounds after hosted tools are nearly all of a call's bound, and most of them never come. So the
 * cover prices any number of them, with any output. In Messages, each may write max_output tokens. */
static bool cover_rounds(struct edge_bound *b, struct edge_call call, const struct edge_price *p,
                         uint32_t window)
{
    struct edge_cover *c = &b->cover;
    struct edge_cover_rounds *r = &c->rounds;
    r->sizes = (struct edge_round_sizes){b->round_input, call.parts.found, b->max_output, window};
    r->summaries = call.parts.summaries;
    r->tools = r->most_tools = call.parts.hosted - call.parts.summaries;
    r->searches = call.parts.searches;
    r->is_open = call.uncaps_tools;
    if (edge_unit_price(p, PROTO_UNIT_web_search) > 0)
        r->search_nanos = (edge_unit_price(p, PROTO_UNIT_web_search) - 1) / EDGE_PRICE_UNITS + 1;
    r->tool_output = call.bounds_round ? b->max_output : 0;
    c->most += r->tools * r->tool_output;
    c->beside -= r->tools * r->tool_output;
    const int64_t least = edge_rounds_input(&r->sizes, r->summaries + MIN(r->tools, 1), 0);
    int64_t most = edge_rounds_input(&r->sizes, call.parts.hosted, c->most);
    if (r->is_open)
        most = MAX(most, OPEN_INPUT);
    r->short_input = end_of_tier(p, least, most);
    call.choices = 1;
    call.extra_output = call.parts.searches = 0;
    return edge_call_bound(&call, 0, 0, p->points, p->n_points, &c->input_nanos) == 0 &&
           find_rates(&call, p, r->short_input, c->input_nanos, &r->short_rates) &&
           find_rates(&call, p, most, c->input_nanos, &r->long_rates);
}

bool edge_bound_cover(struct edge_bound *b, const struct edge_call *call,
                      const struct edge_route *route, const struct edge_price *price,
                      uint32_t window, int64_t learnt)
{
    struct edge_cover *c = &b->cover;
    find_output(b, call, route, price, learnt);
    const int64_t input = b->input_tokens, output = b->most_output;
    *c = (struct edge_cover){.beside = call->extra_output};
    b->watch = (struct edge_round_watch){0};
    if (edge_call_bound(call, input, 0, price->points, price->n_points, &c->input_nanos) < 0 ||
        edge_call_bound(call, input, output, price->points, price->n_points, &c->most_nanos) < 0 ||
        __builtin_mul_overflow(call->choices, output, &c->most))
        return false;
    if (call->parts.hosted > 0 && output > 0 && !cover_rounds(b, *call, price, window))
        return false;
    c->tokens = c->first = c->most;
    return true;
}

int64_t edge_bound_least_input(const struct edge_bound *b, const struct edge_call *call)
{
    const int64_t bytes = (int64_t)call->body_len + MIN(call->parts.tokens, 0);
    return MAX(MIN(bytes / LONG_TOKEN_BYTES, b->likely_input), 1);
}

int64_t edge_bound_cost(const struct edge_bound *b, const struct edge_call *call,
                        const struct edge_price *price)
{
    int64_t nanos;
    const int64_t output = b->default_output > 0 ? b->default_output : b->max_output;
    const int rc =
        edge_call_bound(call, b->input_tokens, output, price->points, price->n_points, &nanos);
    return rc < 0 ? INT64_MAX : nanos;
}

const struct edge_price *edge_row_joined(const struct edge_prices *prices, const char *first,
                                         char sign, const char *second)
{
    char name[PROTO_NAME_MAX + 1];
    const int n = snprintf(name, sizeof name, "%s%c%s", first, sign, second);
    return n <= PROTO_NAME_MAX ? edge_prices_find(prices, name) : NULL;
}
