/* SPDX-License-Identifier: Apache-2.0
 * Brings the records that the next commands will need into the processor's cache. A reserve touches
 * some forty cache lines one after the other, and memory takes 100 to 200 ns for each. Here several
 * commands take one step each in turn, so that they wait for memory together.
 *
 *   reserve:         credential -> org, key, budget indexes -> team's index, budgets -> counters
 *   settle, release: org, hold -> counters
 *   under limits:    org, key, team -> the steps of their rates
 *
 * Speed only: it changes nothing, and what it finds may be wrong and decides nothing.
 */
#ifndef HOLDFAST_LEDGER_CORE_PREFETCH_H
#define HOLDFAST_LEDGER_CORE_PREFETCH_H

#include "ledger/core/state.h"

enum {
    CORE_PREFETCH_COMMANDS = 16, /* at once: their records must fit the first-level cache */
    CORE_PREFETCH_RECORDS = 64,  /* with fewer lasting records in memory it does not pay */
};

/* c[0..n), n <= CORE_PREFETCH_COMMANDS. Those that are not `decoded` are left out. */
void core_prefetch(struct core_machine *m, const struct proto_command *c, const bool *decoded,
                   uint32_t n);

#endif
