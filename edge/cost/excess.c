/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/cost/excess.h"

#include <sys/param.h>

/* Returns the caller's entry, or else the one that expires first. */
static unsigned place_of(const struct edge_excesses *t, uint64_t caller)
{
    unsigned oldest = 0;
    for (unsigned i = 0; i < EDGE_EXCESS_CALLERS; i++) {
        if (t->e[i].caller == caller)
            return i;
        if (t->e[i].until_ms < t->e[oldest].until_ms)
            oldest = i;
    }
    return oldest;
}

void edge_excess_note(struct edge_excesses *t, uint64_t caller, int64_t nanos, uint64_t now_ms)
{
    struct edge_excess *e = &t->e[place_of(t, caller)];
    if (e->caller != caller || now_ms >= e->until_ms)
        *e = (struct edge_excess){.caller = caller};
    e->nanos = MAX(e->nanos, MIN(nanos, INT64_MAX / 2));
    e->until_ms = now_ms + EDGE_EXCESS_MS;
}

int64_t edge_excess_allowance(const struct edge_excesses *t, uint64_t caller, uint64_t now_ms)
{
    const struct edge_excess *e = &t->e[place_of(t, caller)];
    if (e->caller != caller || now_ms >= e->until_ms)
        return 0;
    return 2 * e->nanos;
}
