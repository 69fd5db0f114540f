/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/money/read_on.h"

#include "edge/dialect/counter.h"
#include "edge/money/broken.h"

#include <sys/param.h>

enum {
    LINGER_MS = 60000, /* A stream whose rest costs at most linger_cost is read so long. */
    BACKLOG_MS = 1000, /* So long is a stream read whose end may be on its way. */
    TOKEN_BYTES = 4,   /* Usual text has so many bytes for each token. */
    REST_LEAST = 1024, /* The rest of an answer is taken to have at least so many tokens. */
    CLEAR_FACTOR = 2,  /* Reading on begins if the estimate adds so many times more. */
};

/* ---- the prompt ---- */

static int64_t prompt_nanos(const struct edge_try *t, const struct edge_price *price,
                            int64_t cached, int64_t uncached)
{
    struct proto_units units = {.n[PROTO_UNIT_cache_read] = cached};
    units.n[t->bound->dearest.input] += uncached;
    return edge_units_cost(price, PROTO_CLASS_standard, &units);
}

/* Returns what an exact count of usual text would show beyond the `known` tokens of earlier turns. */
static int64_t usual_count(const struct edge_try *t, int64_t known)
{
    const struct edge_bound *b = t->bound;
    const int64_t bytes = MAX(b->round_input - known - b->stored_tokens, 0);
    int64_t tokens = b->stored_tokens + bytes / TOKEN_BYTES;
    if (t->call->parts.hosted > 0)
        tokens += EDGE_COUNT_SEARCH_TOKENS;
    return tokens;
}

/* Returns by how much an estimate is likely to overcharge the input of the first round. */
static int64_t overcharge_nanos(const struct edge_try *t, const struct edge_answer *a,
                                const struct edge_reading *r, const struct edge_price *price)
{
    struct proto_units reported;
    edge_usage_units(&a->meter->usage, &reported);
    if (!edge_answer_lacks_cache(t, a, &reported))
        return 0;
    const struct edge_bound *b = t->bound;
    const int64_t told = edge_units_input(&reported);
    int64_t tokens = b->round_input;
    if (told > 0)
        tokens = told;
    else if (t->count.tokens > 0)
        tokens = MIN(t->count.tokens, tokens);

    const int64_t charged_reads = MIN(r->cached, tokens);
    const int64_t likely_reads = MIN(b->billed.known, tokens);
    int64_t likely_rest = tokens - likely_reads;
    if (told == 0 && t->count.tokens == 0)
        likely_rest /= TOKEN_BYTES;
    else if (told == 0 && !edge_count_is_exact(t))
        likely_rest = MIN(likely_rest, usual_count(t, likely_reads));
    return prompt_nanos(t, price, charged_reads, tokens - charged_reads) -
           prompt_nanos(t, price, likely_reads, likely_rest);
}

/* ---- the rest of the answer ---- */

/* An estimate counts silent thinking at the route's highest pace. Half of that pace is more likely,
 * and a reading that ends too soon pays for both the thinking and the cache miss. */
static int64_t likely_output(const struct edge_answer *a)
{
    const int64_t text = a->output->text_bytes / TOKEN_BYTES;
    const int64_t unseen = edge_output_likely(a->output, a->until_ms) - text;
    return text + unseen / 2;
}

/* Free output counts as input, so that a short prompt never outweighs it. */
static int64_t rest_nanos(const struct edge_try *t, const struct edge_answer *a,
                          const struct edge_reading *r, const struct edge_price *price)
{
    const struct edge_bound *b = t->bound;
    const int64_t usual = t->call->choices * edge_profile_usual(a->output->profile);
    const int64_t expected = MIN(usual, b->cover.most - r->made);
    const int64_t read = likely_output(a) - r->made;
    const int64_t tokens = MAX(MAX(expected, read), REST_LEAST);
    const int64_t nanos = edge_unit_cost(price, b->dearest.output, tokens);
    return nanos > 0 ? nanos : edge_unit_cost(price, b->dearest.input, tokens);
}

static bool is_cheaper(const struct edge_try *t, const struct edge_answer *a,
                       const struct edge_reading *r)
{
    const struct edge_price *price = edge_prices_find(t->prices, t->bound->price_model);
    if (price == NULL) /* The catalogue has lost the row since the call began. */
        return false;
    const int64_t factor = r->has_begun ? 1 : CLEAR_FACTOR;
    return rest_nanos(t, a, r, price) < overcharge_nanos(t, a, r, price) / factor;
}

/* ---- the decision ---- */

static bool has_cheap_rest(const struct edge_try *t, const struct edge_answer *a)
{
    const struct edge_cover *cover = &t->bound->cover;
    const int64_t made = edge_output_tokens(a->output, a->until_ms);
    const int64_t cheap_nanos = t->config->linger_cost_nanos;
    return cheap_nanos > 0 && cover->most_nanos - edge_cover_nanos(cover, made) <= cheap_nanos;
}

struct edge_reading edge_reading_begin(const struct edge_try *t, const struct edge_answer *a)
{
    struct edge_reading r = {.cached = edge_broken_claim(t, a), .made = likely_output(a)};
    if (has_cheap_rest(t, a))
        r.until_ms = a->until_ms + LINGER_MS;
    else if (a->stalled)
        r.until_ms = a->until_ms + BACKLOG_MS;
    return r;
}

/* Under the strict ceiling, a stream without its report pays the hold, whatever its output is. */
static bool has_fixed_charge(const struct edge_try *t)
{
    const struct edge_cover *cover = &t->bound->cover;
    const bool has_free_output = cover->most_nanos == cover->input_nanos && !t->call->bounds_output;
    return cover->most_nanos == 0 || (has_free_output && !t->strict_ceiling);
}

static bool needs_end(const struct edge_try *t)
{
    return edge_try_is_unstoppable(t) || (edge_try_has_open_cost(t) && !t->bound->host_cancels);
}

/* Many clients leave at the reason for the answer's end, which comes just before the report. */
static bool seems_complete(const struct edge_try *t, const struct edge_answer *a)
{
    struct proto_units reported;
    edge_usage_units(&a->meter->usage, &reported);
    const bool may_be_final = !a->meter->opens && !edge_answer_lacks_cache(t, a, &reported);
    return may_be_final || edge_meter_has_end(a->meter);
}

bool edge_reads_on(const struct edge_try *t, const struct edge_answer *a, struct edge_reading *r)
{
    if (a->meter->done) /* Only the end of the provider's response is missing. */
        return true;
    if (has_fixed_charge(t))
        return false;
    if (needs_end(t))
        return true;
    if (!r->awaits_end && seems_complete(t, a)) {
        r->awaits_end = true;
        r->until_ms = MAX(r->until_ms, a->until_ms + BACKLOG_MS);
    }
    if (a->until_ms < r->until_ms)
        return true;
    r->has_begun = is_cheaper(t, a, r);
    return r->has_begun;
}
