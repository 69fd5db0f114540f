/* SPDX-License-Identifier: Apache-2.0
 * The hold under which a call is counted before it is sent. It proves that keys, pauses, limits and
 * guardrails let the call pass, and that some money is left. It does not bound the call's cost, so
 * it never leads to EX_FORWARD. A new reserve replaces it, because only a reserve applies strict
 * token limits, downgrades and throttles.
 */
#include "edge/exchange/exchange_state.h"

#include "edge/exchange/linger.h"

enum exchange_state exchange_count_hold_ended(struct edge_exchange *x)
{
    if (x->client_gone) {
        exchange_blame_client(x);
        return EX_DELAY;
    }
    if (x->plan.ended || !x->hold.decided || x->hold.code != PROTO_OK) {
        if (x->error.status == 0)
            edge_error_of_ledger(&x->error, LEDGER_UNAVAILABLE);
        return EX_DELAY;
    }
    /* If the next reserve is refused, the client gets no receipt for this hold. */
    x->hold = (struct exchange_hold){0};
    if (x->plan.failure != NULL) {
        x->hold = x->failed_hold;
        x->plan.charged_nanos -= x->hold.charged_nanos;
    }
    if (x->plan.tries == 0)
        x->org = (struct proto_uuid){{0}};
    edge_remedy_renew(&x->constraints);
    x->reserve.stale_until_ms = 0;
    x->plan.again = true;
    return EX_PLAN;
}
