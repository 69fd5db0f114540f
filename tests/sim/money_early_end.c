/* SPDX-License-Identifier: Apache-2.0
 * A call that ends early is charged at most three times its bill and a cent, on a route with a known
 * pace. Each exception is a function that returns the most that it may add to the charge. The table
 * "When a charge is far above the bill" of docs/reference/special-cases.md has the same rows.
 */
#include "tests/sim/money_sim.h"

#include "proto/money.h"

#include <sys/param.h>

enum {
    BILLS_MAX = 3,
    STOP_MS = 2000, /* An estimate gives the provider this time to stop. */
    COUNT_MARGIN_TOKENS = 64,
    HEADLESS_MS = 30000, /* After this time without a head, a relay may hide hosted tools. */
    SEARCH_PROMPT_TOKENS = 8192, /* A provider may tell its model so much about a search. */
    RATIO_PERCENT = 125,         /* Text counts with this part of the learnt tokens a byte. */
    LONG_TOKENS = 200,           /* A shorter answer teaches no tokens a byte. */
};

/* After its client has left, a call is read until that has cost what an estimate would overcharge.
 * So its input needs no exception, unless the money has ended the reading, or the provider hangs. */
static bool lacks_input(const struct call *c)
{
    const bool was_read_on =
        c->ending == ENDED_LEFT && !c->extension.failed && c->work.fault != FAULT_HANG;
    return !c->meter.usage.seen && !was_read_on;
}

/* The provider has read its cache, but nothing lets the edge rely on that. */
static int64_t unseen_hit(const struct call *c)
{
    if (!lacks_input(c))
        return 0;
    return MAX(c->work.cached - check_cache_reads(c), 0) * (world.input_price - world.cached_price);
}

/* Text that no report has shown costs its count and a margin, or else a token for each byte. */
static int64_t uncounted_input(const struct call *c)
{
    if (!lacks_input(c))
        return 0;
    if (provider_has_counter() && c->client->searches == 0)
        return COUNT_MARGIN_TOKENS * world.input_price;
    return MAX(check_bytes_bound(c->client) - c->work.input, 0) * world.input_price;
}

/* The edge cannot tell a provider that thinks from one that reads, hangs or has stopped. */
static int64_t idle_time(const struct call *c)
{
    int64_t ms = READ_MS + STOP_MS;
    const bool is_free = provider_promises_head(c->client->streams) && check_is_broken_off(c);
    if (c->work.fault == FAULT_HANG && !is_free)
        ms = (int64_t)(world.now_ms - c->work.sent_ms) + STOP_MS;
    return ms * c->output.route_pace / 1000 * world.output_price;
}

/* The provider may go on to the output bound, and nobody reads its answer. In Messages, that bound
 * applies to each round, and each search adds a round. */
static int64_t unread_answer(const struct call *c)
{
    const bool is_dropped = c->ending == ENDED_FAILED && provider_breaks_off(&c->work);
    const bool may_go_on =
        !c->client->streams || (world.vendor == VENDOR_ROUTER && !c->bound.host_cancels);
    if (world.vendor != VENDOR_BILLS_ALL && (is_dropped || !may_go_on))
        return 0;
    int64_t rounds = 1;
    if (world.vendor == VENDOR_MESSAGES)
        rounds += c->client->searches;
    return (rounds * c->bound.max_output - c->work.made) * world.output_price;
}

/* A search counts with the most that it can find. Those that have not begun count only if they may
 * have run unseen. */
static int64_t hosted_tools(const struct call *c)
{
    const struct client *client = c->client;
    const struct work *w = &c->work;
    if (client->searches == 0)
        return 0;
    const bool has_shown = c->answer.status == 200 || world.now_ms - w->sent_ms < HEADLESS_MS;
    const bool is_seen = client->streams && check_is_broken_off(c) && has_shown;
    if (!is_seen && !c->meter.usage.seen)
        return (c->bound.input_tokens - w->input) * world.input_price;
    const int64_t round = SEARCH_PROMPT_TOKENS + check_bytes_bound(client) - w->input;
    int64_t tokens = c->meter.usage.seen ? 0 : SEARCH_PROMPT_TOKENS;
    if (w->searched)
        tokens += round + FOUND_MAX - w->found;
    return tokens * world.input_price;
}

/* Silent thinking looks like thinking in the answer's text, if that has two bytes for each token.
 * The route then learns too many tokens a byte. Three bills cover that for the text itself, but not
 * for the time to stop, which counts at the pace of the text. */
static int64_t unmarked_thinking(const struct call *c)
{
    if (c->output.text_bytes == 0)
        return 0;
    const int64_t tokens = STOP_MS * world.pace / 1000 * RATIO_PERCENT / 100;
    return tokens * world.unmarked_percent / 100 * world.output_price;
}

static void note_unmarked_thinking(const struct call *c)
{
    const struct work *w = &c->work;
    const bool fits_text = 2 * w->made <= w->text * TOKEN_BYTES;
    if (c->answer.whole && world.thinking == THINKING_SILENT && w->made >= LONG_TOKENS && fits_text)
        world.unmarked_percent = MAX(world.unmarked_percent, w->silent * 100 / w->text);
}

void check_early_end(const struct call *c)
{
    static const struct {
        enum figure figure;
        int64_t (*most_nanos)(const struct call *c);
    } exceptions[] = {
        {FIGURE_idle_time, idle_time},
        {FIGURE_unseen_hit, unseen_hit},
        {FIGURE_uncounted_input, uncounted_input},
        {FIGURE_unread_answer, unread_answer},
        {FIGURE_hosted_tools, hosted_tools},
        {FIGURE_unmarked_thinking, unmarked_thinking},
    };
    note_unmarked_thinking(c);
    if (!c->estimated || !world.pace_is_known)
        return;
    world.figures[FIGURE_early_ends]++;
    const int64_t bill = provider_bill(&c->work);
    int64_t most = BILLS_MAX * bill + PROTO_CENT;
    for (size_t i = 0; i < sizeof exceptions / sizeof *exceptions; i++) {
        const int64_t nanos = exceptions[i].most_nanos(c);
        most += nanos;
        if (c->cost_nanos <= most && c->cost_nanos > most - nanos)
            world.figures[exceptions[i].figure]++;
    }
    if (c->cost_nanos > most)
        check_fail("early end: $%.4f are charged for a bill of $%.4f (vendor %d, ending %d, fault "
                   "%d, %s)",
                   dollars(c->cost_nanos), dollars(bill), world.vendor, c->ending, c->work.fault,
                   c->client->searches > 0 ? "with a hosted tool" : "plain");
}
