/* SPDX-License-Identifier: Apache-2.0
 * Decides whether a call may be counted before it is sent (reserve/futile_counts.h).
 *
 * While the gate is closed, the call is sized as if its target had no counter. Its first refusal for
 * money is tentative, and shows how much is unspent. The call is then judged and sized again, and the
 * gate opens if the call is hopeful.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_COUNT_GATE_H
#define HOLDFAST_EDGE_EXCHANGE_COUNT_GATE_H

#include "edge/exchange/step.h"

/* The gate is set for each reserve, and opens when the ledger grants one. */
struct exchange_count_gate {
    bool is_closed;
    bool is_judged, is_hopeful;
};

/* Call this before the call is sized for a reserve. */
void exchange_set_count_gate(struct edge_exchange *x);
/* x->error tells the tentative refusal `r`. The call must have waited for this judgement. */
void exchange_judge_count(struct edge_exchange *x, const struct proto_result *r);
/* A limit has refused the call's size, or a budget has downgraded the call. If the cause may be a
 * file that the gate has left uncounted, this judges the call hopeful and returns true. */
bool exchange_hopes_for_count(struct edge_exchange *x);
/* The call ends without having been sent, although it was counted. */
void exchange_note_futile_count(struct edge_exchange *x);

static inline bool exchange_awaits_judgement(const struct exchange_count_gate *gate)
{
    return gate->is_closed && !gate->is_judged;
}

#endif
