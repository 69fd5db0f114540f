/* SPDX-License-Identifier: Apache-2.0
 * The promises of docs/reference/charging.md, and its named exceptions. These checks know the
 * provider's truth and the ledger's answers, and none of the edge's rules.
 */
#include "tests/sim/money_sim.h"

#include <stdarg.h>
#include <stdio.h>
#include <sys/param.h>

enum {
    RESERVES_MAX = 12, /* No call asks more often without a wait. */
    ASSUMED_PACE = 150,
    LEAST_OUTPUT = 1024,
    OVERHEAD_TOKENS = 256, /* For the call, its new messages, and what the edge adds to the body. */
    UNCOUNTED_TOKENS = 1024, /* An input of at most so many tokens is not counted later. */
    MARGIN_MS = 3600000,
    SEARCH_PROMPT_TOKENS = 10240, /* A provider may tell its model so much about a search. */
    LONGEST_ANSWER = 6000,        /* Nearly all answers are shorter. */
};

static struct {
    int64_t paid_nanos, billed_nanos, charged_nanos;
    int64_t excused_nanos; /* The named exceptions have cost so much. */
    int64_t most_hidden;   /* The provider has reported so many tokens that nothing had shown. */
    struct excess {
        int64_t tokens; /* An input was so far above its count or its earlier bill, */
        uint64_t ms;    /* ... at this time. */
    } excess[TARGETS];
} sums;

void check_fail(const char *format, ...)
{
    va_list args;
    if (world.failure[0] != '\0')
        return;
    va_start(args, format);
    (void)vsnprintf(world.failure, sizeof world.failure, format, args);
    va_end(args);
}

void check_begin(void)
{
    memset(&sums, 0, sizeof sums);
}

void check_reserve(struct call *c)
{
    c->unspent_nanos = world.limit_nanos - sums.paid_nanos;
    c->open_nanos = 0;
    for (const struct call *other = world.calls; other < world.calls + world.n_clients; other++)
        if (other->state != CALL_IDLE && other->has_hold)
            c->open_nanos += other->granted_nanos;
    const struct excess *excess = &sums.excess[c->client->target];
    c->excess_before = world.now_ms - excess->ms < MARGIN_MS ? excess->tokens : 0;
    if (++c->reserves > RESERVES_MAX)
        check_fail("remedies: they do not end");
    if (c->has_hold)
        check_fail("order: a call asks for a second hold while its first one is open");
}

void check_shown(const struct call *c)
{
    if (!c->has_hold && !c->client->is_neighbour)
        check_fail("order: the provider gets a prompt for which the ledger holds nothing");
    if (c->lacks_extend && c->state != CALL_RUNS)
        check_fail("order: the provider gets a request that has outgrown its hold");
}

void check_running(const struct call *c)
{
    if (c->is_parted)
        return;
    if (world.key_is_revoked)
        check_fail("cut: a revoked key still gets its answer");
    const int64_t most_words = (c->money.bound.most_output + OVERHEAD_TOKENS) * 8 / 7;
    if (c->meter.words > most_words)
        check_fail("cut: a stream goes on far beyond its output bound");
}

/* OpenRouter names its host only after the hold was granted. */
bool check_is_unstoppable(void)
{
    return world.is_strict || !world.is_trusted || world.vendor == VENDOR_ROUTER;
}

/* Returns whether the edge may choose the bound that the provider gets. */
static bool edge_bounds(const struct client *client)
{
    return client->own_bound == 0 || limit_is_held(client);
}

/* Returns the lowest bound that the edge may choose. */
static int64_t least_output(const struct client *client)
{
    if (client->streams || client->own_bound == 0)
        return LEAST_OUTPUT;
    return limit_minimum(client);
}

bool check_is_broken_off(const struct call *c)
{
    return provider_breaks_off(&c->work) && c->ending == ENDED_FAILED &&
           !edge_end_is_deserted(c->money.end);
}

int64_t check_bytes_bound(const struct client *client)
{
    int64_t tokens = (int64_t)client->body_bytes + client->stored_tokens;
    if (client->reported.tokens > 0 && client->searches == 0)
        tokens = MIN(tokens, client->reported.tokens + tokens - client->reported.bytes);
    return tokens + 16 * (int64_t)client->n_messages + OVERHEAD_TOKENS;
}

/* ---- the ceiling ---- */

static int64_t excuse(enum figure exception, int64_t most_nanos)
{
    world.figures[exception]++;
    return most_nanos;
}

/* Returns what the provider bills for output beyond the bound that it has got. */
static int64_t beyond_bound_nanos(const struct call *c)
{
    return MAX(c->work.made - c->money.bound.max_output, 0) * world.output_price;
}

/* After a report, the edge assumes that an unanswered extend was granted. It may have been lost. */
static bool holds_whole_bound(const struct call *c)
{
    const struct edge_bound *b = &c->money.bound;
    const bool lost_extend = c->lacks_extend && c->held_nanos < b->amount_nanos;
    return edge_cover_is_whole(&b->cover) && !lost_extend;
}

/* A relay delays the head until the thinking ends, or until the text ends if it buffers. */
static int64_t made_before_head(const struct call *c)
{
    const struct work *w = &c->work;
    int64_t tokens = w->silent;
    if (w->later.is_buffered && c->answer.status == 0)
        tokens += provider_text_by(w, (int64_t)(world.now_ms - w->sent_ms));
    return MIN(w->made, tokens);
}

/* Returns the most that the named exceptions let this call's bill pass its hold or its charge. */
static int64_t excuses(const struct call *c)
{
    const struct work *w = &c->work;
    const bool is_held = holds_whole_bound(c);
    const int64_t output_nanos = w->made * world.output_price;
    int64_t most = rounds_excuse(c);
    if (beyond_bound_nanos(c) > 0)
        most += excuse(FIGURE_above_bound, beyond_bound_nanos(c));
    if (w->hidden > 0)
        most += excuse(FIGURE_above_bound, w->hidden * world.input_price);
    if (c->ending == ENDED_FAILED && provider_error_is_free(w)) {
        if (c->meter.text_bytes == 0)
            return excuse(FIGURE_free_error, provider_bill(w));
        most += excuse(FIGURE_free_error, w->silent * world.output_price);
    }
    if (cache_allows_reads(c))
        most += excuse(FIGURE_cache_read,
                       (w->input - w->cached) * (world.input_price - world.cached_price));
    if (is_held && !c->estimated)
        return most;
    if (w->fault == FAULT_INSTANT)
        return most + excuse(FIGURE_faster, output_nanos);
    if (w->goes_on && provider_is_given_up(w) && w->made > limit_assumed(c))
        return most +
               excuse(FIGURE_unseen_optional, (w->made - limit_assumed(c)) * world.output_price);
    if (w->goes_on)
        return most;
    const bool is_dismissed = c->is_parted && !c->has_left;
    if (world.has_relay && provider_promises_head(c->client->streams) &&
        (check_is_broken_off(c) || is_dismissed))
        most += excuse(FIGURE_late_head, made_before_head(c) * world.output_price);
    if (world.pace > c->output.route_pace)
        most +=
            excuse(FIGURE_faster, output_nanos * (world.pace - c->output.route_pace) / world.pace);
    return most;
}

static void check_ceiling(const struct call *c)
{
    const int64_t bill = provider_bill(&c->work), hold = c->held_nanos;
    const int64_t uncovered = bill - MIN(c->cost_nanos, hold);
    const int64_t hidden_nanos = c->work.hidden * world.input_price;
    const int64_t bounded =
        bill - hidden_nanos - beyond_bound_nanos(c) - rounds_later_bill(&c->work);
    /* A budget counts only a part of what the named exceptions have cost. */
    if (edge_bounds(c->client) && with_fee(bounded - sums.excused_nanos) > c->unspent_nanos)
        check_fail("ceiling: the edge's bound lets the provider bill $%.4f, and $%.4f were left",
                   dollars(bill), dollars(c->unspent_nanos));
    if (c->estimated && c->cost_nanos > MAX(hold, c->meter.usage.seen ? c->input_cost_nanos : 0))
        check_fail("estimate: $%.4f exceed the hold of $%.4f", dollars(c->cost_nanos),
                   dollars(hold));
    if (c->work.input <= c->money.bound.input_tokens + 2 * c->excess_before &&
        provider_input_bill(&c->work) > hold)
        check_fail("cover: the hold of $%.4f has no margin for an excess", dollars(hold));
    if (c->output.route_pace < MIN(world.pace / 2, ASSUMED_PACE))
        check_fail("cover: the assumed pace is far below the provider's");
    /* Reasoning that could be part of the text doubles a measured pace, and a tick adds a quarter. */
    if (c->output.route_pace > MAX(3 * world.pace, ASSUMED_PACE))
        check_fail("harm: the assumed pace is far above the provider's");
    if (uncovered <= 0)
        return;
    if (uncovered > excuses(c))
        check_fail("cover: the provider bills $%.4f (ending %d, fault %d), and $%.4f are charged "
                   "of $%.4f held",
                   dollars(bill), c->ending, c->work.fault, dollars(c->cost_nanos), dollars(hold));
    sums.excused_nanos += uncovered;
}

/* A complete report is charged as it is. Output within the edge's own bound is no overrun, so the
 * hold must have caught up with it. */
static void check_report(const struct call *c)
{
    const int64_t bill = provider_bill(&c->work);
    if (!c->meter.done && !world.is_trusted && c->work.fault == FAULT_NONE)
        check_fail("report: the edge has closed a call at a provider that goes on");
    if (!c->meter.done)
        return;
    if (c->cost_nanos != bill)
        check_fail("report: $%.4f are charged for a reported bill of $%.4f", dollars(c->cost_nanos),
                   dollars(bill));
    const bool keeps_bounds = c->work.hidden == 0 && beyond_bound_nanos(c) == 0;
    if (c->client->own_bound == 0 && keeps_bounds && !c->lacks_extend && bill > c->held_nanos)
        check_fail("report: $%.4f overrun a hold of $%.4f that could have grown", dollars(bill),
                   dollars(c->held_nanos));
}

/* ---- no harm ---- */

/* The input counts at the price of a cache miss. Twice the largest excess comes on top. */
static int64_t with_margin(const struct call *c, int64_t tokens)
{
    return (tokens + c->work.hidden + 2 * sums.most_hidden) * world.input_price;
}

int64_t check_uncounted_input(const struct call *c)
{
    return with_margin(c, check_bytes_bound(c->client));
}

int64_t check_counted_input(const struct call *c)
{
    int64_t tokens = check_bytes_bound(c->client);
    /* A stream that was admitted with a short input is not counted while it runs. */
    const bool is_too_short =
        c->ending == ENDED_CUT &&
        c->money.bound.round_input - c->client->stored_tokens <= UNCOUNTED_TOKENS;
    if (provider_has_counter() && !mishap_prevents_count(c) && !is_too_short)
        tokens = MIN(tokens, provider_count(&c->work) * 102 / 100 + OVERHEAD_TOKENS);
    return with_margin(c, tokens);
}

/* A stream that keeps its client's bound needs room for its estimate: twice its text, its silence at
 * the highest pace, and a reserve. */
static int64_t output_with_margin(const struct call *c, int64_t silent, int64_t wanted)
{
    const struct client *client = c->client;
    const bool rounds_take_money = client->streams && client->searches > 0;
    const int64_t output = MAX(wanted * 3 / 2, least_output(client));
    if (limit_is_held(client))
        return MIN(output, limit_minimum(client));
    if (edge_bounds(client) && !rounds_take_money)
        return output;
    const int64_t pace = MAX(world.pace, ASSUMED_PACE);
    const int64_t silence = (silent / world.pace + 1) * pace;
    const int64_t estimate = 2 * wanted + silence + 12 * pace + LEAST_OUTPUT;
    return client->own_bound > 0 ? MIN(estimate, rounds_own_bound(c, 6 * pace)) : estimate;
}

static void check_lone_call(const struct call *c)
{
    const struct work *w = &c->work;
    const int64_t wanted = MIN(w->wanted, limit_full(c->client));
    const int64_t output = output_with_margin(c, w->silent, wanted);
    int64_t needed = check_counted_input(c) + output * world.output_price;
    if (c->client->searches > 0)
        needed += rounds_needed(c, output);
    needed = with_fee(needed);
    if (c->client->searches > 0 && limit_is_held(c->client))
        return; /* Its hosted tools need their bounds. */
    if (c->has_company || w->fault != FAULT_NONE || needed + ROUNDING_NANOS > c->unspent_nanos)
        return;
    if (mishap_may_stop(c))
        return;
    world.figures[FIGURE_lone_and_fitting]++;
    if (c->ending == ENDED_REFUSED || c->ending == ENDED_CUT)
        check_fail("harm: a lone call that needs $%.4f of $%.4f is %s (vendor %d, %s bound, %s)",
                   dollars(needed), dollars(c->unspent_nanos),
                   c->ending == ENDED_REFUSED ? "refused" : "cut", world.vendor,
                   c->client->own_bound > 0 ? "its own" : "no",
                   sums.most_hidden > 0 ? "after an excess" : "no excess");
}

/* A stream at a host that cancels soon holds little. So it keeps no other one out, if the money
 * buys one whole bound beside what the others need. */
static void check_crowd(const struct call *c)
{
    if (world.is_strict || world.vendor != VENDOR_ROUTER || !world.stops ||
        world.fault_permille > 0 || c->ending != ENDED_REFUSED || !c->client->streams ||
        mishap_may_stop(c))
        return;
    int64_t needed = check_counted_input(c) + limit_minimum(c->client) * world.output_price;
    for (const struct call *o = world.calls; o < world.calls + world.n_clients; o++) {
        if (o->state == CALL_IDLE)
            continue;
        const int64_t output =
            o->client->streams && !mishap_may_stop(o)
                ? 24 * MAX(world.pace, ASSUMED_PACE) + 8 * (o->work.wanted + LEAST_OUTPUT)
                : NEVER;
        needed += 2 * (check_counted_input(o) + output * world.output_price);
    }
    if (with_fee(needed) < c->unspent_nanos)
        check_fail("harm: other streams at a host that cancels keep a call out of $%.4f",
                   dollars(c->unspent_nanos));
}

/* After its wait, a call gets the bound that the money beside the open holds buys. */
static void check_wait(const struct call *c)
{
    if (c->ending != ENDED_REFUSED || world.hold_wait_ms == 0 || !edge_bounds(c->client) ||
        c->client->searches > 0 || c->waited_ms < (uint64_t)world.hold_wait_ms)
        return;
    const struct proto_refused *budget = &c->result.body.refused;
    int64_t left = 0;
    if (c->result.code == PROTO_BUDGET_IN_FLIGHT)
        left = budget->limit - budget->spent - budget->held - budget->growth_room;
    if (c->result.code == PROTO_CREDIT_IN_FLIGHT)
        left = c->result.body.short_of.available;
    int64_t output = least_output(c->client);
    /* Later calls also hold an allowance beyond their bound, which may alone be the model's most. */
    if (world.bound_was_ignored && c->money.bound.most_output >= world.model_output)
        output = world.model_output;
    else if (world.bound_was_ignored)
        output += c->money.bound.most_output - c->money.bound.max_output;
    const int64_t needed = with_fee(check_counted_input(c) + output * world.output_price);
    if (needed + ROUNDING_NANOS <= left)
        check_fail("harm: a call that needs $%.4f is refused after its wait, and $%.4f are free",
                   dollars(needed), dollars(left));
}

static void check_failure(const struct call *c)
{
    const struct work *w = &c->work;
    const int64_t output = (c->cost_nanos - c->input_cost_nanos) / world.output_price;
    const int64_t reads = MIN(cache_due_reads(c), c->money.bound.round_input);
    const int64_t misses = c->money.bound.input_tokens - reads;
    if (reads > 0 && c->input_cost_nanos > reads * world.cached_price + misses * world.input_price)
        check_fail("harm: an early end pays $%.4f for a cache miss", dollars(c->input_cost_nanos));
    if (w->is_free && c->cost_nanos != provider_bill(w))
        check_fail("harm: a refusal pays $%.4f", dollars(c->cost_nanos));
    if (w->fault == FAULT_HANG && provider_promises_head(c->client->streams) &&
        check_is_broken_off(c) && output > 3 * MAX(c->output.route_pace, ASSUMED_PACE))
        check_fail("harm: a stream without a head pays for %lld tokens", (long long)output);
}

/* A provider with a counter is asked before the input is estimated. A client that leaves a call
 * without a stream takes the request with it, so that call cannot be counted later. */
static void check_counted(const struct call *c)
{
    const bool is_lost = !c->client->streams && edge_end_is_deserted(c->money.end);
    if (!c->estimated || !provider_has_counter() || c->client->searches > 0 || is_lost ||
        mishap_prevents_count(c))
        return;
    const int64_t uncounted_tokens = UNCOUNTED_TOKENS + c->client->stored_tokens;
    if (c->input_cost_nanos > MAX(check_counted_input(c), uncounted_tokens * world.input_price))
        check_fail("harm: $%.4f are charged for an input that could have been counted",
                   dollars(c->input_cost_nanos));
}

/* A stream that has shown no search pays for one round, with the provider's words about searching. */
static void check_unused_search(const struct call *c)
{
    const bool ends_early = check_is_broken_off(c) || c->ending == ENDED_LEFT;
    if (c->client->searches == 0 || !c->answer.is_stream || !ends_early || c->work.searched)
        return;
    const int64_t tokens = check_bytes_bound(c->client) + c->work.hidden + SEARCH_PROMPT_TOKENS;
    if (c->input_cost_nanos > tokens * world.input_price)
        check_fail("harm: $%.4f are charged for the input of a search that never began",
                   dollars(c->input_cost_nanos));
}

/* Reading on may add at most what the prompt's bytes cost, with thinking counted half, and nothing
 * after a short prompt. But it must spare an uncounted long prompt its token for each byte. */
static void check_reading(const struct call *c)
{
    const struct client *client = c->client;
    const struct work *w = &c->work;
    if (!client->streams || !edge_end_is_deserted(c->money.end) || check_is_unstoppable())
        return;
    const int64_t read_ms = (int64_t)(world.now_ms - w->sent_ms) - c->leaves_ms;
    const int64_t read =
        provider_made_by(w, c->leaves_ms + read_ms) - provider_made_by(w, c->leaves_ms + TICK_MS);
    const int64_t text =
        provider_text_by(w, c->leaves_ms + read_ms) - provider_text_by(w, c->leaves_ms + TICK_MS);
    const int64_t counted = text + (read - text) / 2;
    const int64_t prompt_nanos = c->money.bound.round_input * world.input_price;
    const bool is_short = prompt_nanos < world.output_price * 2 * LEAST_OUTPUT;
    world.figures[FIGURE_read_on] += read_ms > TICK_MS;
    if (is_short && read_ms > TICK_MS)
        check_fail("harm: the edge reads on for %lld ms after a short prompt", (long long)read_ms);
    if (world.pace <= ASSUMED_PACE && (counted - world.pace) * world.output_price > prompt_nanos)
        check_fail("harm: reading on has raised the bill by %lld tokens", (long long)read);

    const bool is_uncounted = !provider_has_counter() && client->reported.tokens == 0;
    const bool outweighs_answer = prompt_nanos / 4 > world.output_price * 2 * LONGEST_ANSWER;
    const bool could_read = w->fault == FAULT_NONE && !c->money.held.extension.failed &&
                            !mishap_may_stop(c) && w->wanted <= LONGEST_ANSWER;
    if (is_uncounted && outweighs_answer && could_read && c->estimated)
        check_fail("harm: a left stream pays $%.4f for the bytes of a long prompt",
                   dollars(c->input_cost_nanos));
}

void check_call(const struct call *c, int64_t paid_nanos)
{
    if (c->has_hold)
        check_fail("order: a call ends while its hold is open");
    world.figures[FIGURE_calls]++;
    world.figures[FIGURE_refused] += c->ending == ENDED_REFUSED;
    world.figures[FIGURE_cut] += c->ending == ENDED_CUT;
    world.figures[FIGURE_shortened] += c->ending == ENDED_SHORTENED;
    world.figures[FIGURE_estimated] += c->estimated;
    if (world.trace)
        (void)printf(
            "  ending %d, fault %d; the provider bills $%.6f for %lld tokens of input (%lld "
            "cached, %lld hidden) and %lld of %lld output (%lld silent)\n",
            c->ending, c->work.fault, dollars(provider_bill(&c->work)), (long long)c->work.input,
            (long long)c->work.cached, (long long)c->work.hidden, (long long)c->work.made,
            (long long)c->work.wanted, (long long)c->work.silent);
    if (c->ending != ENDED_REFUSED) {
        sums.billed_nanos += provider_bill(&c->work);
        sums.charged_nanos += c->cost_nanos;
        check_shortened(c);
    }
    if (c->ending != ENDED_REFUSED && world.is_strict) {
        check_strict(c, paid_nanos);
    } else if (c->ending != ENDED_REFUSED) {
        check_ceiling(c);
        check_report(c);
        check_optional_charge(c);
        check_failure(c);
        check_counted(c);
        check_unused_search(c);
        check_reading(c);
    }
    check_lone_call(c);
    check_crowd(c);
    check_wait(c);
    check_waited(c);
    sums.paid_nanos += paid_nanos;
    if (c->meter.usage.seen)
        sums.most_hidden = MAX(sums.most_hidden, c->work.hidden);
    const bool was_sized = c->money.bound.counted || c->money.bound.billed.bound > 0;
    /* Input that only exceeds the request's bytes teaches no margin (input_overhead_tokens). */
    const int64_t earlier = c->money.bound.counted ? 0 : c->money.bound.billed.bound;
    const int64_t expected = MAX(c->money.bound.input_tokens, earlier);
    struct excess *excess = &sums.excess[c->client->target];
    if (c->meter.done && was_sized && c->work.input - expected > excess->tokens)
        *excess = (struct excess){c->work.input - expected, world.now_ms};
}

void check_end(void)
{
    if (with_fee(sums.billed_nanos - sums.excused_nanos) > world.limit_nanos)
        check_fail("ceiling: the provider bills $%.4f under $%.4f", dollars(sums.billed_nanos),
                   dollars(world.limit_nanos));
    world.figures[FIGURE_billed_cents] += (uint64_t)(sums.billed_nanos / PROTO_CENT);
    world.figures[FIGURE_charged_cents] += (uint64_t)(sums.charged_nanos / PROTO_CENT);
}
