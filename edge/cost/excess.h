/* SPDX-License-Identifier: Apache-2.0
 * No request can limit the queries of Gemini's grounding, and OpenRouter may choose a host that
 * costs more than the catalogue says. Such a call can cost more than its hold. A worker remembers
 * that for the API key and the model, and the key's later calls of this kind hold twice the excess
 * on top. Other keys are not affected. Times come from the event loop's clock.
 */
#ifndef HOLDFAST_EDGE_COST_EXCESS_H
#define HOLDFAST_EDGE_COST_EXCESS_H

#include <stdint.h>

enum {
    EDGE_EXCESS_MS = 3600000, /* An excess is forgotten this long after the key's last one. */
    EDGE_EXCESS_CALLERS =
        16, /* Beyond so many keys, the one with the oldest excess is forgotten. */
};

/* All zeros mean that no call has exceeded its hold. */
struct edge_excesses {
    struct edge_excess {
        uint64_t caller;
        uint64_t until_ms;
        int64_t nanos;
    } e[EDGE_EXCESS_CALLERS];
};

/* Records that a call has cost `nanos` more than it would have held without an allowance. */
void edge_excess_note(struct edge_excesses *t, uint64_t caller, int64_t nanos, uint64_t now_ms);
/* Returns the nano-dollars that the caller's next call holds on top of its bound. */
int64_t edge_excess_allowance(const struct edge_excesses *t, uint64_t caller, uint64_t now_ms);

#endif
