/* SPDX-License-Identifier: Apache-2.0
 * Calculates the charge of a try.
 *
 * Input that is neither reported nor counted costs what was held for it. The standard ceiling makes
 * an exception for text of at least 512 bytes, if the client cannot have caused the missing report.
 * Such text is charged at the rate billed for similar text from the same key (edge/cost/density.h),
 * plus 10%. usual_input() says when the tokens are guessed from the characters instead.
 */
#include "edge/money/charge.h"

#include "edge/dialect/counter.h"
#include "edge/dialect/embeddings.h"
#include "edge/money/broken.h"
#include "edge/money/error.h"
#include "edge/money/floor.h"
#include "edge/money/limit.h"
#include "edge/money/others.h"
#include "edge/money/price.h"
#include "edge/money/reported.h"
#include "edge/money/rounds.h"
#include "proto/base/invariant.h"

#include <sys/param.h>

/* Returns whether the try pays its hold if any part of its cost has to be estimated. A count of
 * embeddings bounds their whole cost, as it would for a hold. */
static bool assumes_worst(const struct edge_try *t, const struct edge_answer *a)
{
    if (t->count.tokens > 0 && edge_call_embeds_text(t->call))
        return false;
    return t->strict_ceiling && !edge_answer_is_refusal(a) && !edge_reported_is_known(t, a);
}

/* ---- the input ---- */

/* A guess is raised to this share, because some tokenizers need more tokens than OpenAI's. */
enum { GUESS_PERCENT = 150 };

/* Estimates the input from the key's bills for similar text. Other edges may have seen all of those
 * bills, so an edge without any guesses from the text. Crafted text can make that guess far too low,
 * so it needs a fault of the provider. A call that the gateway's own outage has cut pays at most the
 * plain guess. */
static int64_t usual_input(const struct edge_try *t, const struct edge_answer *a)
{
    const struct edge_billed_call *billed = &t->bound->billed;
    if (billed->text_bytes == 0)
        return INT64_MAX;
    const int64_t guess = edge_mix_tokens(&billed->mix, billed->text_bytes);
    int64_t text = edge_billed_estimate(t->billed, billed);
    if (text == INT64_MAX && edge_is_providers_break(a))
        text = guess * GUESS_PERCENT / 100;
    if (edge_answer_is_cut_by_outage(a))
        text = MIN(text, guess);
    if (text == INT64_MAX)
        return text;
    return text + t->call->input_tokens + t->route->input_overhead_tokens;
}

/* A stream reports the input of its first round at once or never, and that of later rounds only at its
 * end. Returns the input of the first round and of so many more. */
static int64_t with_rounds(const struct edge_try *t, const struct edge_answer *a, int64_t first,
                           int64_t rounds)
{
    struct edge_call begun = *t->call;
    begun.parts.hosted = MIN(rounds, begun.uncaps_tools ? EDGE_OPEN_TOOLS_MAX : begun.parts.hosted);
    int64_t written = t->bound->max_output;
    if (!t->strict_ceiling)
        written = MIN(edge_estimate_output(t, a), written);
    return edge_call_hosted_input(&begun, first, written, t->bound->window);
}

/* Returns the input of the first round. A client could make its text look cheaper than it is, so it
 * never gets a guess that it can provoke. The provider explains its search to the model, and only a
 * bill or a count includes those tokens. */
static int64_t first_input(const struct edge_try *t, const struct edge_answer *a)
{
    int64_t tokens = t->bound->round_input;
    if (!edge_count_is_exact(t) && !edge_may_be_provoked(a) && !t->strict_ceiling)
        tokens = MIN(tokens, usual_input(t, a));
    if (t->call->parts.hosted > 0 && t->call->parts.searches > 0 && t->bound->billed.bound == 0)
        tokens += EDGE_COUNT_SEARCH_TOKENS;
    return t->count.tokens > 0 ? MIN(tokens, t->count.tokens) : tokens;
}

int64_t edge_estimate_input(const struct edge_try *t, const struct edge_answer *a)
{
    const int64_t tools = MAX(edge_rounds_begun(a), edge_broken_unseen_tools(t, a));
    const int64_t tokens = with_rounds(t, a, first_input(t, a), tools + t->call->parts.summaries);
    return MIN(tokens, edge_bound_held_input(t->bound));
}

/* Returns the part of the estimated input that is charged as a cache read. Later rounds have none. */
static int64_t cached_input(const struct edge_try *t, const struct edge_answer *a, int64_t input)
{
    int64_t cached = edge_broken_cached(t, a);
    if (t->count.tokens > 0)
        cached = MIN(cached, t->count.tokens);
    return MIN(cached, MIN(input, t->bound->round_input));
}

/* A report may have the input without its cached part. Returns whether `units` have got one. */
static bool split_reported_input(const struct edge_try *t, const struct edge_answer *a,
                                 struct proto_units *units)
{
    if (!edge_answer_lacks_cache(t, a, units))
        return false;
    const int64_t cached = cached_input(t, a, units->n[PROTO_UNIT_input]);
    units->n[PROTO_UNIT_input] -= cached;
    units->n[PROTO_UNIT_cache_read] = cached;
    return cached > 0;
}

/* Each hosted tool that has begun causes one more round. */
static int64_t unreported_rounds(const struct edge_try *t, const struct edge_answer *a,
                                 const struct proto_units *units)
{
    const struct edge_usage *usage = &a->meter->usage;
    if (a->whole || usage->begun_tools == 0 || usage->searches + usage->fetches > 0)
        return 0;
    const int64_t first = edge_units_input(units);
    return MIN(with_rounds(t, a, first, usage->begun_tools) - first, EDGE_TOKENS_MAX);
}

/* ---- the output ---- */

/* Returns whether the edge has closed the call and left the provider at work. A stream's error event
 * has ended that work. */
static bool goes_on_unread(const struct edge_try *t, const struct edge_answer *a)
{
    if (a->end.provider != EDGE_PROVIDER_CLOSED)
        return false;
    return !t->call->stream || (edge_try_is_unstoppable(t) && !a->meter->failed);
}

/* Returns whether the provider may bill all the output that the edge has not read. */
static bool runs_to_end(const struct edge_try *t, const struct edge_answer *a)
{
    if (a->end.provider == EDGE_PROVIDER_PAST_BOUND || assumes_worst(t, a))
        return true;
    if (a->whole)
        return false;
    if (t->route->provider->bills_all)
        return true;
    if (edge_end_is_given_up(a->end))
        return !t->call->stream || edge_try_is_unstoppable(t);
    const bool may_be_usual = a->shut_down && a->end.client == EDGE_CLIENT_WAITS;
    return goes_on_unread(t, a) && !may_be_usual;
}

/* Returns whether the edge has had to close the call because of what its client did. A client must not
 * get an optional part for less that way. */
static bool is_closed_for_client(const struct edge_answer *a)
{
    return a->client_hinders && edge_end_is_closed(a->end) && !a->shut_down;
}

/* Returns the most tokens that the text and the time allow. */
static int64_t shown_output(const struct edge_answer *a)
{
    const struct edge_meter *meter = a->meter;
    if (a->is_stream && !a->whole) /* An event that did not end has text, too. */
        return edge_answer_at_most(a) + meter->text_bytes - a->output->text_bytes;
    const int64_t text =
        MAX(edge_profile_tokens_at_most(a->output->profile, meter->text_bytes, meter->plain_bytes),
            edge_output_least(meter->text_bytes, meter->plain_bytes, meter->words));
    if (a->whole)
        return text + edge_output_beside_text(a->output, a->until_ms);
    return MAX(text, edge_answer_at_most(a));
}

int64_t edge_estimate_output(const struct edge_try *t, const struct edge_answer *a)
{
    const struct edge_call *call = t->call;
    const struct edge_bound *b = t->bound;
    if (!call->bounds_output) /* The bytes of a summary, an image or speech do not tell its tokens. */
        return call->extra_output;
    if (a->meter->billed_error && a->status == 400) /* The provider has refused the prompt. */
        return 0;
    const int64_t added = edge_rounds_added_output(call, b, a->meter);
    const bool ignores_bound = edge_meter_least_output(call, b, a->meter) >
                               edge_call_all_output(call, b->allowed_output) + added;
    const int64_t each = ignores_bound ? b->most_output : b->allowed_output;
    const int64_t most = call->choices * each + call->extra_output + added;
    int64_t shown = shown_output(a);
    if (runs_to_end(t, a) && is_closed_for_client(a))
        return most;
    if (runs_to_end(t, a)) {
        const int64_t optional = b->max_output - edge_limit_assumed(t);
        shown = MAX(shown, most - optional * (call->choices + edge_limit_repeats(call)));
    } else if (!a->whole && goes_on_unread(t, a)) { /* Its rest is taken to be usual. */
        shown += call->choices * edge_profile_usual(a->output->profile);
    }
    return MIN(shown, most);
}

/* ---- prices ---- */

/* A provider that does not name the tier may have billed an expensive one that was asked for. It may
 * not have granted a cheap one. A reported cost tells what any tier has cost. */
static uint8_t class_of(const struct edge_try *t, const struct edge_answer *a,
                        const struct edge_price *price, const struct proto_units *units)
{
    const struct edge_tier *told = &a->meter->usage.tier;
    uint8_t dearest = PROTO_CLASS_priority;
    if (told->named && told->unknown[0] == '\0')
        return told->class;
    if ((!told->named && !t->call->priority) || edge_reported_is_known(t, a))
        return PROTO_CLASS_standard;
    /* That default was learnt from reports, so this provider names the tier where it applies. */
    if (!told->named && t->bound->priority_by_default && edge_answer_is_reported(t, a))
        return PROTO_CLASS_standard;
    for (unsigned other = 0; price != NULL && other < PROTO_CLASS_COUNT; other++)
        if (edge_units_cost(price, other, units) > edge_units_cost(price, dearest, units))
            dearest = (uint8_t)other;
    return dearest;
}

/* Takes back estimated tokens until the hold covers the cost. It may not: a report can have more
 * input than was held, or name a more expensive tier. */
static void fit_hold(const struct edge_try *t, const struct edge_price *price, unsigned class,
                     unsigned unit, int64_t estimated, struct proto_units *units)
{
    const int64_t over_nanos = edge_units_cost(price, class, units) - t->bound->amount_nanos;
    const int64_t each =
        proto_price_of(price->points, price->n_points, class, unit, edge_units_input(units));
    if (over_nanos <= 0 || each <= 0)
        return;
    const __int128 over = ((__int128)over_nanos * EDGE_PRICE_UNITS + each - 1) / each;
    units->n[unit] -= over < estimated ? (int64_t)over : estimated;
}

/* The ledger gets the fee of a billed error as output. */
static void add_error_fee(const struct edge_try *t, const struct edge_price *price, unsigned class,
                          struct proto_units *units)
{
    const int64_t missing = edge_try_error_fee(t) - edge_units_cost(price, class, units);
    const int64_t each = edge_unit_cost(price, PROTO_UNIT_output, 1);
    if (missing > 0 && each > 0)
        units->n[PROTO_UNIT_output] += (missing - 1) / each + 1;
}

/* ---- the charge ---- */

/* The price of an image or a character includes the output. */
static enum edge_charge_reason charge_pieces(const struct edge_try *t, const struct edge_answer *a,
                                             struct proto_settle *s)
{
    const struct edge_media *media = t->call->dialect->media;
    struct proto_units units = {
        .n = {[PROTO_UNIT_input] = a->meter->usage.prompt, [PROTO_UNIT_request] = 1}};
    units.n[media->piece] = edge_media_pieces(t->call, a->meter->pieces);
    const struct edge_usage *usage = &a->meter->usage;
    units.n[PROTO_UNIT_image_input] = MIN(usage->image_input, usage->prompt);
    units.n[PROTO_UNIT_input] -= units.n[PROTO_UNIT_image_input];
    const struct edge_price *price = edge_price_billed(t, usage, s);
    s->class = class_of(t, a, price, &units);
    if (price != NULL && usage->has_cost && edge_reported_is_least(t))
        (void)edge_reported_raise(t, usage, edge_units_cost(price, s->class, &units), s);
    edge_usage_list(&units, s);
    const bool known = a->whole && (!media->reported || a->meter->pieces > 0);
    return known ? EDGE_CHARGED_report : EDGE_CHARGED_estimate;
}

/* Output may have come after the last report. */
static int64_t unreported_output(const struct edge_try *t, const struct edge_answer *a,
                                 const struct proto_units *units)
{
    const int64_t covered = t->bound->cover.tokens + t->bound->cover.beside;
    const int64_t estimate = edge_estimate_output(t, a);
    const int64_t missing = MIN(estimate, covered) - edge_units_output(units);
    return MAX(missing, 0);
}

/* Nobody knows of which kind the estimated tokens are, so they are charged as the most expensive. */
static enum edge_charge_reason charge_tokens(const struct edge_try *t, const struct edge_answer *a,
                                             const struct edge_charge *out)
{
    struct proto_settle *s = out->settle;
    const struct edge_usage *usage = &a->meter->usage;
    const struct edge_dearest dearest = t->bound->dearest;
    struct proto_units units;
    edge_usage_units(usage, &units);
    const bool lacks_input = edge_answer_lacks_input(t, a, &units);
    const bool lacks_output = edge_answer_lacks_output(t, a, &units);
    const bool is_guess = (lacks_input || lacks_output) && !edge_reported_is_known(t, a);
    const struct edge_price *price =
        is_guess ? edge_price_estimated(t, usage, s) : edge_price_billed(t, usage, s);
    const int64_t input = lacks_input ? edge_estimate_input(t, a) : unreported_rounds(t, a, &units);
    const int64_t output = lacks_output ? unreported_output(t, a, &units) : 0;
    const int64_t cached = lacks_input ? cached_input(t, a, input) : 0;
    const bool has_cache_read = cached > 0 || (!lacks_input && split_reported_input(t, a, &units));
    INVARIANT(input >= 0 && output >= 0 && cached >= 0 && cached <= input);
    INVARIANT(!lacks_input || input <= edge_bound_held_input(t->bound));
    units.n[PROTO_UNIT_cache_read] += cached;
    units.n[dearest.input] += input - cached;
    units.n[dearest.output] += output;
    if (!a->whole || lacks_input)
        units.n[PROTO_UNIT_web_search] = MAX(units.n[PROTO_UNIT_web_search], usage->begun_searches);
    s->class = class_of(t, a, price, &units);
    struct edge_price_copy raised;
    if (price != NULL && edge_floor_may_apply(t, a))
        price = edge_floor_charge(t, a, price, &units, s, &raised);
    if (price != NULL && input + output > 0) {
        fit_hold(t, price, s->class, dearest.output, output, &units);
        fit_hold(t, price, s->class, dearest.input, input - cached, &units);
    }
    if (price != NULL && a->meter->billed_error)
        add_error_fee(t, price, s->class, &units);
    const bool guessed = edge_others_charge(t, a, price, &units, out);
    edge_usage_list(&units, s);
    if (has_cache_read)
        return EDGE_CHARGED_repeat;
    if (lacks_output && runs_to_end(t, a))
        return EDGE_CHARGED_whole_bound;
    if (lacks_input || lacks_output)
        return EDGE_CHARGED_estimate;
    return guessed ? EDGE_CHARGED_guessed_part : EDGE_CHARGED_report;
}

/* Of a model without a price, the ledger would charge the whole hold. */
static bool costs_nothing(const struct edge_bound *b, const struct edge_usage *u)
{
    const bool all_waived = u->waived && !u->fallback.ran && u->beside.completion == 0;
    return edge_bound_is_free(b) || ((b->flags & PROTO_RESERVE_UNPRICED) != 0 && all_waived);
}

static void charge_invariants(const struct edge_try *t, const struct edge_answer *a,
                              const struct proto_settle *s)
{
    INVARIANT(s->cost >= 0);
    INVARIANT(s->source != PROTO_COST_PROVIDER || a->meter->usage.has_cost);
    INVARIANT(s->source != PROTO_COST_HOLD || t->strict_ceiling);
    for (uint32_t i = 0; i < s->units.n; i++)
        INVARIANT(s->units.e[i].n >= 0);
}

enum edge_charge_reason edge_charge(const struct edge_try *t, const struct edge_answer *a,
                                    const struct edge_charge *out)
{
    const struct edge_usage *usage = &a->meter->usage;
    struct proto_settle *s = out->settle;
    *s = (struct proto_settle){.source = PROTO_COST_ESTIMATE};
    out->unpriced->names[0] = '\0';
    if (edge_reported_is_charge(t, a)) {
        s->source = PROTO_COST_PROVIDER;
        s->cost = usage->cost_nanos;
    }
    /* The ledger needs the units in any case, because the org may not allow a provider's cost. */
    enum edge_charge_reason reason =
        t->call->by_piece ? charge_pieces(t, a, s) : charge_tokens(t, a, out);
    if (s->source == PROTO_COST_PROVIDER) {
        reason = EDGE_CHARGED_provider_cost;
    } else if (reason == EDGE_CHARGED_report) {
        s->source = PROTO_COST_USAGE;
    } else if (assumes_worst(t, a)) {
        reason = EDGE_CHARGED_whole_hold;
        s->source = PROTO_COST_HOLD;
        s->others_known = false; /* The budgets of other models keep what they have held. */
        s->others.n = 0;
    }
    INVARIANTS(charge_invariants(t, a, s));
    return costs_nothing(t->bound, usage) ? EDGE_CHARGED_nothing : reason;
}
