/* SPDX-License-Identifier: Apache-2.0
 * Waits for a run's final cost, and prints it.
 *
 * It waits up to 10 seconds for open calls, and warns if the cost is not final. For a child key,
 * `calls` leaves out failures that cost nothing. `refused` may miss the last second's refusals.
 */
#include "tools/run/run.h"

#include "proto/base/clock.h"
#include "proto/base/terminal.h"
#include "proto/text/printed.h"

#include <err.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>
#include <unistd.h>

enum { OPEN_CALLS_MS = 10000, FIRST_PAUSE_MS = 100, LONGEST_PAUSE_MS = 900 };

bool run_cost_await(const struct run *r, run_cost_reader *read_cost, struct run_cost *cost)
{
    const uint64_t until_ms = base_mono_ms() + OPEN_CALLS_MS;
    unsigned pause_ms = FIRST_PAUSE_MS;
    bool has_told = false;
    while (read_cost(r, cost)) {
        if (cost->held_nanos == 0 || base_mono_ms() >= until_ms)
            return true;
        if (pause_ms == LONGEST_PAUSE_MS && !has_told && base_is_for_person(STDERR_FILENO)) {
            warnx("waiting up to %d seconds for open calls to end", OPEN_CALLS_MS / 1000);
            has_told = true;
        }
        (void)usleep(pause_ms * 1000);
        pause_ms = MIN(2 * pause_ms, LONGEST_PAUSE_MS);
    }
    return false;
}

static void print_held(const struct run *r, int64_t held_nanos)
{
    const struct proto_printed held = proto_dollars(held_nanos);
    if (r->as_child)
        warnx("$%s more is held for open calls; later, see GET %s/v1/keys/%" PRIu64, held.text,
              r->url, r->child);
    else
        warnx("$%s more is held for open calls; later, see 'holdfastctl usage --key %s'", held.text,
              r->name);
}

/* A child counts no call that has failed without a cost. */
static void print_unused(const struct run *r)
{
    if (r->as_child)
        warnx("no call used the key, or all have failed. If the command got answers, its own "
              "settings have another address or key");
    else
        warnx("no call used the key: check --url, its CA, and the command's own settings");
}

void run_cost_print(const struct run *r, const struct run_cost *cost, bool command_ran)
{
    char counts[80] = "";
    if (!command_ran && base_is_for_person(STDERR_FILENO))
        return;
    if (cost->has_counts)
        (void)snprintf(counts, sizeof counts, "; calls: %" PRIu64 ", refused: %" PRIu64,
                       cost->calls, cost->refused);
    if (command_ran && cost->expired)
        warnx("the key expired before the command ended; see --expires");
    if (cost->cut_short > 0)
        warnx("responses that a budget or limit has cut short: %" PRIu64, cost->cut_short);
    if (cost->written_off_nanos > 0)
        warnx("calls cost more than they were charged: $%s of the budget went to write-offs",
              proto_dollars(cost->written_off_nanos).text);
    warnx("%s spent $%s of $%s%s", r->name, proto_dollars(cost->spent_nanos).text,
          proto_dollars(cost->budget_nanos).text, counts);
    if (cost->held_nanos > 0)
        print_held(r, cost->held_nanos);
    else if (command_ran && !cost->expired && cost->has_counts && cost->calls + cost->refused == 0)
        print_unused(r);
}
