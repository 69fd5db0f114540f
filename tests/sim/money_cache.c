/* SPDX-License-Identifier: Apache-2.0
 * What the provider's cache has of each conversation, and what docs/reference/charging.md promises
 * about the input of a call that ends without a report.
 */
#include "tests/sim/money_sim.h"

#include <sys/param.h>

enum {
    LOOKBACK_MESSAGES = 12, /* A cache mark surely finds the prefix so many messages before it. */
    CACHED_BYTES = 6000,    /* A prompt with so much prose is surely long enough for a cache. */
};

static bool has_discount(const struct call *c)
{
    return !world.is_strict && world.vendor != VENDOR_BILLS_ALL && c->estimated &&
           c->meter.usage.prompt == 0;
}

static bool is_left_after_report(const struct call *c)
{
    return c->left_unreported && !c->client->reported.is_replaced &&
           c->work.sent_ms < c->client->reported.until_ms;
}

/* An incomplete report replaces the last complete one only for repeats of its own request, and
 * only until one of them breaks off without a report. */
static bool may_use_complete_report(const struct call *c)
{
    const struct client *client = c->client;
    return !client->was_reported && client->reported.in_cache > 0 &&
           c->work.sent_ms < client->reported.until_ms;
}

bool cache_allows_reads(const struct call *c)
{
    const struct client *client = c->client;
    if (!has_discount(c))
        return false;
    if (c->left_unreported)
        return (is_left_after_report(c) || may_use_complete_report(c)) && client->has_used_cache;
    return check_is_broken_off(c) && (client->has_used_cache || client->was_unreported) &&
           c->work.sent_ms - client->missed_ms < CACHE_MS;
}

int64_t cache_due_reads(const struct call *c)
{
    const struct client *client = c->client;
    if (!has_discount(c) || client->lost_thinking)
        return 0;
    const bool is_closed = c->ending == ENDED_LEFT && is_left_after_report(c);
    if (!is_closed && !check_is_broken_off(c))
        return 0;
    const bool is_long = client->body_bytes - client->punctuation_bytes >= CACHED_BYTES;
    const bool repeats_first = !is_closed && client->was_unreported && !client->has_used_cache;
    const bool asks_for_cache = world.vendor != VENDOR_MESSAGES || world.cache == CACHE_WRITES;
    if (repeats_first && is_long && asks_for_cache &&
        c->work.sent_ms - client->missed_ms < CACHE_MS)
        return INT64_MAX;
    const bool is_near = client->n_messages - client->reported.n_messages <= LOOKBACK_MESSAGES;
    if (c->work.sent_ms >= client->reported.until_ms || !is_near)
        return 0;
    return client->reported.in_cache;
}

static void note_break(struct client *client, const struct call *c)
{
    const bool is_first = !client->was_unreported && cache_due_reads(c) == 0;
    if (is_first || c->work.sent_ms - client->missed_ms >= CACHE_MS)
        client->missed_ms = c->work.sent_ms;
    client->was_unreported = true;
    client->was_reported = false;
}

void cache_note(struct client *client, const struct call *c)
{
    const struct work *w = &c->work;
    const int64_t tokens = world.cache == CACHE_WRITES ? w->input : w->cached;
    const bool has_report = c->meter.usage.prompt > 0;
    client->in_cache = w->input - w->hidden;
    client->cached_ms = w->sent_ms;
    if (client->stored_tokens > 0) /* The edge learns no bill and no discount from such a call. */
        return;
    if (has_report && tokens > 0) {
        client->has_used_cache = true;
        client->missed_ms = w->sent_ms;
    } else if (has_report) {
        client->was_unreported = false;
    } else if (check_is_broken_off(c)) {
        note_break(client, c);
    }
    /* A report adds up all rounds, and only a stream shows that there was just one. */
    const bool has_one_round = client->searches == 0 || (client->streams && !w->searched);
    /* A repeat goes by its own opening report, which may lack the last turn's hidden input. */
    if (c->ending == ENDED_FAILED && has_report && tokens > 0) {
        client->reported.in_cache = MIN(client->reported.in_cache, tokens);
        client->reported.is_replaced |= has_one_round;
        client->was_reported = true;
    }
    if (!c->answer.whole || !has_report)
        return;
    client->reported.tokens = w->input;
    client->reported.bytes = (int64_t)client->body_bytes;
    client->reported.in_cache = has_one_round ? tokens : 0;
    client->reported.until_ms = w->sent_ms + CACHE_MS;
    client->reported.n_messages = client->n_messages;
    if (has_one_round)
        client->reported.is_replaced = tokens == 0;
}

void cache_forget(struct client *client)
{
    client->in_cache = client->reported.in_cache = 0;
    client->has_used_cache = false;
}
