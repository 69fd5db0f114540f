/* SPDX-License-Identifier: Apache-2.0
 * The promises of docs/reference/holds.md about how long a call waits for open holds.
 */
#include "tests/sim/money_sim.h"

#include <sys/param.h>

enum { HOST_WAIT_MS = 30000 }; /* A stream at OpenRouter may wait so long without hold_wait_ms. */

static bool may_wait_long(const struct call *c)
{
    return limit_is_held(c->client) && world.hold_wait_ms > 0 && world.hold_wait_max_ms > 0;
}

bool wait_was_in_vain(const struct call *c)
{
    const int64_t most_ms = may_wait_long(c) ? world.hold_wait_max_ms : world.hold_wait_ms;
    return c->waited_ms > 0 && c->waited_ms >= (uint64_t)most_ms;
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
    if (is_kept_out && may_wait_long(c) && !mishap_may_stop(c) && !wait_was_in_vain(c))
        check_fail("harm: a call is refused after %llu ms", (unsigned long long)c->waited_ms);
}

void check_waited(const struct call *c)
{
    if (c->waited_ms > (uint64_t)world.hold_wait_ms)
        world.figures[FIGURE_waited_long]++;
    if (c->ending == ENDED_REFUSED)
        check_refusal(c);
}
