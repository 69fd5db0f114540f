/* SPDX-License-Identifier: Apache-2.0
 * The promises of docs/reference/holds.md about a call that lacks money: how long it waits for open
 * holds, and when a non-streaming call gets less than its own output bound.
 */
#include "tests/sim/money_sim.h"

#include <sys/param.h>

enum {
    OWN_FLOOR = 16384,
    HOST_WAIT_MS = 30000, /* A stream at OpenRouter may wait so long without hold_wait_ms. */
};

int64_t wait_own_floor(const struct client *client)
{
    return MIN(client->own_bound, OWN_FLOOR);
}

static bool provider_lets_grow(const struct call *c)
{
    return c->client->streams && !world.is_strict && world.vendor != VENDOR_BILLS_ALL &&
           world.vendor != VENDOR_ROUTER;
}

static bool may_wait_long(const struct call *c)
{
    return !provider_lets_grow(c) && world.hold_wait_ms > 0 && world.hold_wait_max_ms > 0;
}

void check_waiting(const struct call *c)
{
    int64_t most_ms = world.hold_wait_ms;
    if (may_wait_long(c))
        most_ms = world.hold_wait_max_ms;
    else if (c->client->streams && world.vendor == VENDOR_ROUTER)
        most_ms = MAX(most_ms, HOST_WAIT_MS);
    if (c->waited_ms >= (uint64_t)most_ms)
        check_fail("wait: a call goes on waiting after %lld ms", (long long)most_ms);
}

static void check_refusal(const struct call *c)
{
    const unsigned code = c->result.code;
    const bool is_kept_out = code == PROTO_BUDGET_IN_FLIGHT || code == PROTO_CREDIT_IN_FLIGHT;
    if (!is_kept_out || !may_wait_long(c) || mishap_may_stop(c) ||
        c->waited_ms >= (uint64_t)world.hold_wait_max_ms)
        return;
    check_fail("harm: a call is refused after %llu ms", (unsigned long long)c->waited_ms);
}

static void check_own_bound(const struct call *c)
{
    const int64_t bound = c->money.bound.max_output;
    if (c->client->streams || bound >= c->client->own_bound)
        return;
    world.figures[FIGURE_own_lowered]++;
    if (bound < wait_own_floor(c->client))
        check_fail("harm: a client's bound is lowered to %lld tokens", (long long)bound);
}

void check_waited(const struct call *c)
{
    if (c->waited_ms > (uint64_t)world.hold_wait_ms)
        world.figures[FIGURE_waited_long]++;
    if (c->ending == ENDED_REFUSED)
        check_refusal(c);
    else
        check_own_bound(c);
}
