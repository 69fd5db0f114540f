/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/money/read_on.h"

#include "edge/money/charge.h"
#include "edge/money/hold.h"

#include <sys/param.h>

enum {
    LINGER_MS =
        60000,        /* For a stream that works unseen, or whose rest costs at most linger_cost. */
    COUNTED_PART = 8, /* Reading on may cost this part of a counted input. */
    TOKEN_BYTES = 4,  /* Usual text has so many bytes for each token. */
};

/* Returns the tokens of output that cost so much. */
static int64_t as_output(const struct edge_try *t, const struct edge_price *price, int64_t nanos)
{
    const int64_t thousand = MAX(edge_unit_cost(price, t->bound->dearest.output, 1000), 1);
    const __int128 tokens = (__int128)MAX(nanos, 0) * 1000 / thousand;
    return (int64_t)MIN(tokens, EDGE_TOKENS_MAX);
}

/* Returns by how much an estimate would now overcharge the input, in tokens of output. What an
 * earlier call has sent is probably in the provider's cache. */
static int64_t input_overcharge(const struct edge_try *t, const struct edge_answer *a,
                                const struct edge_price *price)
{
    struct proto_units reported, estimated = {{0}}, likely = {{0}};
    edge_usage_units(&a->meter->usage, &reported);
    if (price == NULL || edge_units_input(&reported) > 0)
        return 0;
    const int64_t input = edge_estimate_input(t, a);
    const int64_t cached = MIN(t->bound->billed.known, input);
    estimated.n[t->bound->dearest.input] = input;
    likely.n[PROTO_UNIT_cache_read] = cached;
    likely.n[PROTO_UNIT_input] = input - cached;
    if (edge_try_counted(t) == 0)
        likely.n[PROTO_UNIT_input] /= TOKEN_BYTES;
    return as_output(t, price,
                     edge_units_cost(price, PROTO_CLASS_standard, &estimated) -
                         edge_units_cost(price, PROTO_CLASS_standard, &likely));
}

/* Google's early report is as good as a count. */
static bool is_counted(const struct edge_try *t, const struct edge_answer *a)
{
    const bool at_google =
        t->upstream->action != NULL && (t->route->provider->counters & EDGE_COUNTS_GEMINI) != 0;
    return edge_try_counted(t) > 0 ||
           (at_google && edge_hold_may_count(t) && edge_answer_has_input(t, a));
}

/* The overcharge for output is used up as the estimate grows. While a route is new, that is much
 * faster than the bill. */
bool edge_reading_plan(const struct edge_try *t, const struct edge_answer *a,
                       struct edge_reading *r)
{
    const struct edge_cover *cover = &t->bound->cover;
    const struct edge_price *price = edge_prices_find(t->prices, t->bound->price_model);
    const uint64_t now_ms = a->until_ms;
    const int64_t input = input_overcharge(t, a, price);
    if (cover->most_nanos == cover->input_nanos && (input == 0 || !t->call->bounds_output))
        return false; /* Nothing would be overcharged. */
    /* Many of OpenRouter's hosts also bill the whole answer, whoever still listens. */
    if (t->route->provider->bills_all || (edge_try_has_open_cost(t) && !t->bound->host_cancels))
        return true;
    const int64_t likely = edge_output_likely(a->output, now_ms);
    const int64_t at_most = edge_output_at_most(a->output, now_ms);
    const int64_t rest_nanos =
        cover->most_nanos - edge_cover_nanos(cover, edge_output_tokens(a->output, now_ms));
    const int64_t cheap_nanos = t->config->linger_cost_nanos;
    const bool is_cheap = cheap_nanos > 0 && rest_nanos <= cheap_nanos;
    if (is_counted(t, a) && !is_cheap) {
        const int64_t counted_nanos = edge_unit_cost(price, PROTO_UNIT_input, edge_try_counted(t));
        const int64_t more = MIN(input, as_output(t, price, counted_nanos) / COUNTED_PART);
        *r = (struct edge_reading){.until_ms = now_ms, .at_most = more > 0 ? at_most + more : 0};
        return true;
    }
    const bool is_guess =
        a->meter->usage.begun_tools > 0 || edge_output_is_hidden(a->output, now_ms);
    *r = (struct edge_reading){.until_ms = is_guess || is_cheap ? now_ms + LINGER_MS : now_ms,
                               .likely = likely + input,
                               .at_most = at_most + input + (at_most - likely)};
    return true;
}

/* If the whole output costs less than the overcharge, the stream is read to its end. */
bool edge_reading_is_over(const struct edge_reading *r, const struct edge_bound *b,
                          const struct edge_answer *a)
{
    return r->until_ms != 0 && a->until_ms >= r->until_ms && !a->meter->done &&
           r->likely < b->cover.most && edge_output_likely(a->output, a->until_ms) >= r->likely &&
           edge_output_at_most(a->output, a->until_ms) >= r->at_most;
}
