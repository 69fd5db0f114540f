/* SPDX-License-Identifier: Apache-2.0
 * Calls of money-sim with several searches: what the provider does after its first search, and the
 * promises about such calls. Later searches begin at once, in quick succession, or seconds apart.
 */
#include "tests/sim/money_sim.h"

#include <sys/param.h>

enum {
    /* An announcement takes a tick, a refused extend another one, and the provider 1.5 s to stop. */
    STOPPED_MS = 2 * TICK_MS + 1500,
    LATE_HEAD_MS = 10000,
    SEARCH_MS = 5000,    /* A broken non-streaming call pays for one search in this time. */
    ROOM_S = 12,         /* A hold may be so far ahead of its stream. */
    TOOLS_TOKENS = 2048, /* The provider explains its tools in at most so many tokens. */
};

/* ---- the provider ---- */

void rounds_draw(struct work *w, const struct client *client)
{
    static const int64_t gaps_ms[] = {0, 300, 2500, 2500, 4000, 9000};
    struct sim_random r = {sim_random(&world.random)};
    if (!sim_permille(&r, 500))
        return;
    w->found = FOUND_MAX - sim_below(&r, FOUND_MAX / 4);
    w->later.wanted = sim_below(&r, (unsigned)client->searches);
    w->later.gap_ms = gaps_ms[sim_below(&r, sizeof gaps_ms / sizeof *gaps_ms)];
    w->later.is_buffered = world.has_relay && sim_permille(&r, 500);
    w->wanted += w->later.wanted * w->later.gap_ms * world.pace / 1000;
}

void rounds_take(struct work *w, int64_t first_ms)
{
    w->later.first_ms = first_ms;
    if (w->later.is_buffered && w->fault == FAULT_NONE)
        w->head_ms = w->end_ms;
}

/* Search 0 is the first one. */
static int64_t start_ms(const struct work *w, int64_t search)
{
    return w->later.first_ms + search * w->later.gap_ms;
}

int64_t rounds_later_by(const struct work *w, int64_t ms)
{
    int64_t n = 0;
    if (!provider_searches_by(w, ms))
        return 0;
    while (n < w->later.wanted && start_ms(w, n + 1) <= MIN(ms, MIN(w->fault_ms, w->end_ms)))
        n++;
    return n;
}

static int64_t input_after(const struct work *w, int64_t search)
{
    return provider_search_input(w) + search * w->found;
}

int64_t rounds_later_input(const struct work *w, int64_t searches)
{
    int64_t tokens = 0;
    for (int64_t search = 1; search <= searches; search++)
        tokens += input_after(w, search);
    return tokens;
}

int64_t rounds_later_bill(const struct work *w)
{
    const int64_t searches = w->later.billed;
    return searches * SEARCH_NANOS + rounds_later_input(w, searches) * world.input_price;
}

/* ---- the promises ---- */

/* Returns the bill for the searches of a broken non-streaming call that came faster than assumed. */
static int64_t unseen_quick_searches(const struct call *c)
{
    const struct work *w = &c->work;
    int64_t nanos = 0;
    if (!w->searched || !provider_breaks_off(w))
        return 0;
    for (int64_t search = w->fault_ms / SEARCH_MS; search <= w->later.billed; search++)
        nanos += SEARCH_NANOS + input_after(w, search) * world.input_price;
    if (nanos > 0)
        world.figures[FIGURE_quick_searches]++;
    return nanos;
}

int64_t rounds_excuse(const struct call *c)
{
    const struct work *w = &c->work;
    int64_t nanos = 0;
    if (w->goes_on)
        return 0;
    if (!c->client->streams)
        return unseen_quick_searches(c);
    const int64_t ended_ms = (int64_t)(world.now_ms - w->sent_ms);
    if (w->searched && c->answer.status == 0 && ended_ms < LATE_HEAD_MS)
        nanos += SEARCH_NANOS + input_after(w, 0) * world.input_price;
    for (int64_t search = 1; search <= w->later.billed; search++) {
        const int64_t ms = start_ms(w, search);
        const bool is_unseen = ms < MIN(w->head_ms, LATE_HEAD_MS) + STOPPED_MS || ms > ended_ms;
        if (w->later.gap_ms <= STOPPED_MS || is_unseen)
            nanos += SEARCH_NANOS + input_after(w, search) * world.input_price;
    }
    if (nanos > 0)
        world.figures[FIGURE_quick_searches]++;
    return nanos;
}

static int64_t searches_wanted(const struct work *w)
{
    return w->found > 0 ? 1 + w->later.wanted : 0;
}

/* In Messages, that bound applies to each round. Behind a relay, any number of them may have run. */
int64_t rounds_own_bound(const struct call *c, int64_t ahead)
{
    const struct client *client = c->client;
    if (world.vendor != VENDOR_MESSAGES || client->searches == 0)
        return client->own_bound;
    const int64_t searches = world.has_relay ? client->searches : searches_wanted(&c->work);
    return (1 + searches) * client->own_bound + ahead;
}

/* The edge's bound is what the money buys beside one search. Once a search has begun, the stream needs
 * money for its estimated output, as a stream with the client's own bound does. */
static int64_t estimate_room(const struct call *c)
{
    const struct work *w = &c->work;
    const int64_t pace = MAX(world.pace, c->output.route_pace);
    if (c->client->own_bound > 0 || (w->found == 0 && w->head_ms < LATE_HEAD_MS))
        return 0;
    return w->wanted + (w->silent / world.pace + ROOM_S) * pace;
}

int64_t rounds_needed(const struct call *c, int64_t output)
{
    const struct work *w = &c->work;
    const struct client *client = c->client;
    const int64_t request = check_bytes_bound(client) + TOOLS_TOKENS;
    int64_t searches = client->searches;
    if (client->streams && w->head_ms < LATE_HEAD_MS)
        searches = MIN(searches, searches_wanted(w) + 1);
    const int64_t room = estimate_room(c);
    int64_t tokens = request;
    for (int64_t i = 1; i <= searches; i++)
        tokens += request + i * FOUND_MAX + output + room;
    if (searches < client->searches)
        world.figures[FIGURE_fewer_searches]++;
    return searches * SEARCH_NANOS + tokens * (world.input_price + 1) + room * world.output_price;
}
