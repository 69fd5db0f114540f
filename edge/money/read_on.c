/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/money/read_on.h"

#include "edge/money/charge.h"

#include <sys/param.h>

enum {
    LINGER_MS = 60000, /* A stream whose rest costs at most linger_cost is read so long. */
    BACKLOG_MS = 1000, /* So long is a stream read whose end may be on its way. */
    TOKEN_BYTES = 4,   /* Usual text has so many bytes for each token. */
    REST_FACTOR = 2,   /* A long answer is likely to add so many times its present length. */
};

static enum edge_reading_basis basis_of(const struct edge_try *t, const struct edge_answer *a)
{
    if (edge_answer_has_input(t, a))
        return EDGE_READING_BY_REPORT;
    if (edge_try_counted(t) > 0)
        return EDGE_READING_BY_COUNT;
    return EDGE_READING_BY_BYTES;
}

/* Gemini's early reports have the input, but only its last one tells the cached part. */
static struct proto_units reported_units(const struct edge_try *t, const struct edge_answer *a)
{
    struct proto_units units;
    edge_usage_units(&a->meter->usage, &units);
    if (t->upstream->action != NULL && units.n[PROTO_UNIT_cache_read] == 0) {
        units.n[PROTO_UNIT_cache_read] = MIN(t->bound->billed.known, units.n[PROTO_UNIT_input]);
        units.n[PROTO_UNIT_input] -= units.n[PROTO_UNIT_cache_read];
    }
    return units;
}

/* Returns the first round's input. What an earlier call has sent is probably in the cache. */
static struct proto_units likely_input(const struct edge_try *t, const struct edge_answer *a)
{
    const struct edge_bound *b = t->bound;
    const enum edge_reading_basis basis = basis_of(t, a);
    if (basis == EDGE_READING_BY_REPORT)
        return reported_units(t, a);
    int64_t tokens = b->round_input;
    if (basis == EDGE_READING_BY_COUNT)
        tokens = MIN(tokens, edge_try_counted(t));
    const int64_t cached = MIN(b->billed.known, tokens);
    int64_t rest = tokens - cached;
    if (basis == EDGE_READING_BY_BYTES)
        rest /= TOKEN_BYTES;
    struct proto_units units = {.n = {[PROTO_UNIT_cache_read] = cached, [PROTO_UNIT_request] = 1}};
    units.n[b->dearest.input] += rest;
    return units;
}

/* Returns what the provider is likely to bill for an answer with so many tokens of output. */
static int64_t likely_bill(const struct edge_try *t, const struct edge_answer *a,
                           const struct edge_price *price, int64_t output)
{
    struct proto_units units = likely_input(t, a);
    const int64_t unreported = MIN(output, t->bound->cover.most) - edge_units_output(&units);
    units.n[t->bound->dearest.output] += MAX(unreported, 0);
    units.n[PROTO_UNIT_web_search] =
        MAX(units.n[PROTO_UNIT_web_search], a->meter->usage.begun_searches);
    return edge_units_cost(price, PROTO_CLASS_standard, &units);
}

/* Returns what closing the stream now would be charged, at the prices of likely_bill. */
static int64_t estimate(const struct edge_try *t, const struct edge_answer *a,
                        const struct edge_price *price)
{
    struct edge_answer closed = *a;
    closed.running = false;
    edge_end_note(&closed.end, (struct edge_end){.provider = EDGE_PROVIDER_CLOSED});
    struct proto_settle settle;
    struct edge_uncounted unpriced;
    (void)edge_charge(t, &closed, &(struct edge_charge){.settle = &settle, .unpriced = &unpriced});
    struct proto_units units = {{0}};
    for (uint32_t i = 0; i < settle.units.n; i++)
        units.n[settle.units.e[i].unit] = settle.units.e[i].n;
    return edge_units_cost(price, PROTO_CLASS_standard, &units);
}

static bool has_cheap_rest(const struct edge_try *t, const struct edge_answer *a)
{
    const struct edge_cover *cover = &t->bound->cover;
    const int64_t made = edge_output_tokens(a->output, a->until_ms);
    const int64_t cheap_nanos = t->config->linger_cost_nanos;
    return cheap_nanos > 0 && cover->most_nanos - edge_cover_nanos(cover, made) <= cheap_nanos;
}

static int64_t likely_length(const struct edge_try *t, const struct edge_answer *a)
{
    const int64_t made = edge_output_likely(a->output, a->until_ms);
    const int64_t usual = t->call->choices * edge_profile_usual(a->output->profile);
    return made + MAX(usual, REST_FACTOR * made);
}

static struct edge_reading plan(const struct edge_try *t, const struct edge_answer *a,
                                const struct edge_price *price)
{
    struct edge_reading r = {.basis = basis_of(t, a), .limit_nanos = estimate(t, a, price)};
    const bool may_be_final = r.basis == EDGE_READING_BY_REPORT && !a->meter->opens;
    if (has_cheap_rest(t, a))
        r.until_ms = a->until_ms + LINGER_MS;
    else if (a->stalled || may_be_final)
        r.until_ms = a->until_ms + BACKLOG_MS;
    if (r.basis == EDGE_READING_BY_REPORT &&
        likely_bill(t, a, price, likely_length(t, a)) > r.limit_nanos)
        r.limit_nanos = 0;
    return r;
}

static bool has_fixed_charge(const struct edge_try *t)
{
    const struct edge_cover *cover = &t->bound->cover;
    return cover->most_nanos == 0 ||
           (cover->most_nanos == cover->input_nanos && !t->call->bounds_output);
}

static bool needs_end(const struct edge_try *t)
{
    return edge_try_is_unstoppable(t) || (edge_try_has_open_cost(t) && !t->bound->host_cancels);
}

bool edge_reads_on(const struct edge_try *t, const struct edge_answer *a, struct edge_reading *r)
{
    if (a->meter->done) /* Only the end of the provider's response is missing. */
        return true;
    if (has_fixed_charge(t))
        return false;
    if (needs_end(t))
        return true;
    const struct edge_price *price = edge_prices_find(t->prices, t->bound->price_model);
    if (price == NULL) /* The catalogue has lost the row since the call began. */
        return false;
    if (r->basis != basis_of(t, a))
        *r = plan(t, a, price);
    const int64_t made = edge_output_likely(a->output, a->until_ms);
    return a->until_ms < r->until_ms || likely_bill(t, a, price, made) < r->limit_nanos;
}
