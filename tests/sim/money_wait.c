/* SPDX-License-Identifier: Apache-2.0
 * The promises of docs/reference/holds.md about a call that lacks money: how long it waits for open
 * holds, and when a non-streaming call gets less than its own output bound.
 */
#include "tests/sim/money_sim.h"

#include <sys/param.h>

enum {
    OWN_FLOOR = 16384,
    STALL_MS = 60000,
    HOST_WAIT_MS = 30000, /* A stream at OpenRouter may wait so long without hold_wait_ms. */
    LAG_MS = 1000,        /* A waiting call learns within this time what has happened. */
};

int64_t wait_own_floor(const struct client *client)
{
    return MIN(client->own_bound, OWN_FLOOR);
}

static bool may_wait_long(const struct call *c)
{
    return !c->client->streams && world.hold_wait_ms > 0 && world.hold_wait_max_ms > 0;
}

void check_waiting(const struct call *c)
{
    int64_t most_ms = world.hold_wait_ms;
    if (may_wait_long(c))
        most_ms = world.hold_wait_max_ms;
    else if (c->client->streams && world.vendor == VENDOR_ROUTER)
        most_ms = MAX(most_ms, HOST_WAIT_MS);
    if (c->waited.total_ms >= (uint64_t)most_ms)
        check_fail("wait: a call goes on waiting after %lld ms", (long long)most_ms);
    if (MIN(c->waited.total_ms, world.now_ms - world.freed_ms) > STALL_MS + LAG_MS)
        check_fail("wait: a call goes on waiting although no hold has ended for a minute");
}

static void check_refusal(const struct call *c)
{
    const unsigned code = c->result.code;
    const bool is_kept_out = code == PROTO_BUDGET_IN_FLIGHT || code == PROTO_CREDIT_IN_FLIGHT;
    if (!is_kept_out || !may_wait_long(c) || mishap_may_stop(c) ||
        c->waited.total_ms >= (uint64_t)world.hold_wait_max_ms)
        return;
    const uint64_t quiet_ms = world.now_ms - world.paid_ms;
    if (c->waited.total_ms < STALL_MS || (quiet_ms > LAG_MS && quiet_ms < STALL_MS))
        check_fail("harm: a call is refused after %llu ms, and a hold has ended %llu ms ago",
                   (unsigned long long)c->waited.total_ms, (unsigned long long)quiet_ms);
}

static void check_own_bound(const struct call *c)
{
    const int64_t bound = c->money.bound.max_output;
    if (c->client->streams || bound >= c->client->own_bound)
        return;
    world.figures[FIGURE_own_lowered]++;
    if (bound < wait_own_floor(c->client))
        check_fail("harm: a client's bound is lowered to %lld tokens", (long long)bound);
    const bool has_waited =
        world.hold_wait_ms > 0 && c->waited.total_ms >= (uint64_t)world.hold_wait_ms;
    if (!c->lacked_money && !has_waited)
        check_fail("harm: a client's bound is lowered although waiting might have served it");
}

void check_waited(const struct call *c)
{
    if (c->money.constraints.waits_long)
        world.figures[FIGURE_waited_long]++;
    if (c->ending == ENDED_REFUSED)
        check_refusal(c);
    else
        check_own_bound(c);
}
