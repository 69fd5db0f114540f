/* SPDX-License-Identifier: Apache-2.0
 * The promises of docs/reference/holds.md about the output bound of a call that holds all of it: the
 * minimum, the optional part beyond that, and what an estimate may charge for that part.
 */
#include "tests/sim/money_sim.h"

#include <sys/param.h>

enum {
    MINIMUM_OUTPUT = 16384,
    MINIMUM_TEXT = 4096, /* The minimum leaves so much beyond the thinking budget. */
    OPTIONAL_PART = 4,
    HIDDEN_PART = 32, /* A hold is rounded down by up to this part, to hide the exact remainder. */
    STRICT_PART = 20,
    STRICT_STEPS = 16,
    NOTICE_S = 3, /* An estimate may add so many seconds, in which the provider stops. */
};

bool limit_is_held(const struct client *client)
{
    return !client->streams || check_is_unstoppable();
}

int64_t limit_full(const struct client *client)
{
    return client->own_bound > 0 ? client->own_bound : world.model_output;
}

/* The strict ceiling has its own rule for a call without a bound. */
static bool has_strict_default(const struct client *client)
{
    return world.is_strict && client->own_bound == 0;
}

int64_t limit_minimum(const struct client *client)
{
    int64_t tokens = MINIMUM_OUTPUT;
    if (!has_strict_default(client))
        tokens = MAX(tokens, client_thinking_budget(client) + MINIMUM_TEXT);
    return MIN(tokens, limit_full(client));
}

/* Returns whether most_hold() is true of the call. */
static bool is_plain(const struct call *c)
{
    return c->client->searches == 0 && !c->had[MISHAP_grown] && !c->had[MISHAP_late_note] &&
           !world.bound_was_ignored;
}

/* Returns the most that a call with this bound may have to hold without a count, with the fee. */
static int64_t most_hold(const struct call *c, int64_t tokens)
{
    return with_fee(check_uncounted_input(c) + tokens * world.output_price) + ROUNDING_NANOS;
}

static int64_t free_nanos(const struct call *c)
{
    return c->unspent_nanos - c->open_nanos;
}

/* Returns the largest hold with which all open holds stay within this part of the unspent money. */
static int64_t room_within(const struct call *c, int64_t part)
{
    return c->unspent_nanos / part - c->open_nanos;
}

/* The ledger keeps up to half of the open holds free for their growth. */
static int64_t growth_room(const struct call *c)
{
    return check_is_unstoppable() && world.vendor != VENDOR_ROUTER ? 0 : c->open_nanos / 2;
}

/* ---- the reserve ---- */

void check_kept_out(const struct call *c)
{
    if (!limit_is_held(c->client) || !is_plain(c) || proto_code_http(c->result.code) != 402)
        return;
    const int64_t needed = most_hold(c, limit_minimum(c->client));
    if (needed <= free_nanos(c) - growth_room(c))
        check_fail("limit: a call whose minimum needs $%.4f is kept out, and $%.4f are free",
                   dollars(needed), dollars(free_nanos(c)));
}

/* ---- the bound that is sent ---- */

static void check_below_minimum(const struct call *c)
{
    const struct client *client = c->client;
    world.figures[FIGURE_below_minimum]++;
    if (!client->streams && client->own_bound > 0)
        check_fail("limit: a client's bound is lowered to %lld tokens", (long long)c->bound);
    if (!is_plain(c) || wait_was_in_vain(c))
        return;
    const int64_t output_nanos = limit_minimum(client) * world.output_price;
    const int64_t needed = with_fee(check_counted_input(c) + output_nanos) + ROUNDING_NANOS;
    if (needed <= c->unspent_nanos)
        check_fail("limit: a call gets %lld tokens after %llu ms, but $%.4f buy its minimum",
                   (long long)c->bound, (unsigned long long)c->waited_ms,
                   dollars(c->unspent_nanos));
}

static void check_above_minimum(const struct call *c)
{
    const struct client *client = c->client;
    bool is_ample = c->reserved_nanos <= room_within(c, OPTIONAL_PART);
    world.figures[FIGURE_above_minimum]++;
    if (c->bound == client->own_bound)
        is_ample |= c->reserved_nanos <= free_nanos(c) / OPTIONAL_PART;
    if (has_strict_default(client))
        is_ample = client->streams && world.vendor != VENDOR_BILLS_ALL &&
                   c->reserved_nanos <= room_within(c, STRICT_PART);
    if (!is_ample)
        check_fail("limit: a bound of %lld tokens holds $%.4f, beside $%.4f, of $%.4f",
                   (long long)c->bound, dollars(c->reserved_nanos), dollars(c->open_nanos),
                   dollars(c->unspent_nanos));
}

/* Returns whether the money is ample for a higher bound than the call has got. */
static bool deserves_more(const struct call *c)
{
    const struct client *client = c->client;
    if (has_strict_default(client)) {
        const int64_t higher = MAX(c->bound, MINIMUM_OUTPUT) + world.model_output / STRICT_STEPS;
        return client->streams && world.vendor != VENDOR_BILLS_ALL &&
               most_hold(c, higher) <= room_within(c, STRICT_PART);
    }
    const int64_t own_room = (free_nanos(c) - growth_room(c)) / OPTIONAL_PART;
    if (client->own_bound > 0 && most_hold(c, client->own_bound) <= own_room)
        return true;
    const int64_t room = room_within(c, OPTIONAL_PART) - growth_room(c) / OPTIONAL_PART;
    return most_hold(c, c->bound + 1) <= room - room / HIDDEN_PART;
}

void check_limit(const struct call *c)
{
    const struct client *client = c->client;
    if (c->bound != c->money.bound.max_output || c->bound > limit_full(client))
        check_fail("limit: the request has a bound of %lld tokens, and the edge assumes %lld",
                   (long long)c->bound, (long long)c->money.bound.max_output);
    if (!limit_is_held(client) || client->is_neighbour)
        return;
    if (provider_count(&c->work) * world.cached_price + c->bound * world.output_price >
        c->held_nanos)
        check_fail("limit: $%.4f do not hold a bound of %lld tokens", dollars(c->held_nanos),
                   (long long)c->bound);
    if (c->bound < limit_minimum(client))
        check_below_minimum(c);
    if (c->bound > limit_minimum(client))
        check_above_minimum(c);
    if (c->bound < limit_full(client) && is_plain(c) && deserves_more(c))
        check_fail("limit: a call gets only %lld tokens, beside $%.4f, under $%.4f",
                   (long long)c->bound, dollars(c->open_nanos), dollars(c->unspent_nanos));
}

/* ---- the end ---- */

/* A client's bound that was kept counts in full, unless the edge can see a stream's text. */
int64_t limit_assumed(const struct call *c)
{
    const bool is_unseen = !c->client->streams || world.vendor == VENDOR_BILLS_ALL;
    if (c->bound == c->client->own_bound && is_unseen)
        return c->bound;
    return MIN(c->bound, limit_minimum(c->client));
}

/* Text counts up to twice on a new route. In Messages, the bound applies to each round. */
void check_optional_charge(const struct call *c)
{
    if (!c->estimated || !limit_is_held(c->client) || world.bound_was_ignored)
        return;
    const int64_t ms = (int64_t)(world.now_ms - c->work.sent_ms);
    const int64_t text = c->meter.text_bytes / TOKEN_BYTES;
    const int64_t shown = 2 * text + (ms / 1000 + 1 + NOTICE_S) * c->output.route_pace;
    const int64_t rounds = world.vendor == VENDOR_MESSAGES ? 1 + c->client->searches : 1;
    if (c->charged_output > MAX(rounds * limit_assumed(c), shown))
        check_fail("estimate: %lld tokens of a bound of %lld are charged after %lld ms",
                   (long long)c->charged_output, (long long)c->bound, (long long)ms);
}

void check_shortened(const struct call *c)
{
    const struct work *w = &c->work;
    const int64_t full = limit_full(c->client);
    const bool is_error = c->ending == ENDED_SHORTENED || c->ending == ENDED_CUT;
    if (c->ending == ENDED_WHOLE && w->made < MIN(w->wanted, full))
        check_fail("harm: an answer that the edge has shortened ends as a success");
    if (is_error && c->meter.done && w->made == full && c->bound == full)
        check_fail("harm: an answer that reaches its own limit ends with an error");
    if (c->ending == ENDED_SHORTENED && !limit_is_held(c->client))
        check_fail("harm: a stream whose hold grows is shortened, and does not lack money");
}
