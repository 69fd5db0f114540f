/* SPDX-License-Identifier: Apache-2.0
 * The hold under which a call is counted before it is sent. It proves that keys, pauses, limits and
 * guardrails let the call pass, and that some money is left. It does not bound the call's cost, so
 * it never leads to EX_FORWARD. A new reserve replaces it, because only a reserve applies strict
 * token limits, downgrades and throttles.
 */
#include "edge/exchange/count.h"

#include <sys/param.h>

enum { SPARSE_TOKEN_BYTES = 12 }; /* Hardly any text has more bytes for each token. */

static bool counts_text(const struct edge_exchange *x)
{
    return x->request.route->provider->counts_text;
}

static bool needs_count(const struct edge_exchange *x)
{
    const bool has_new_file =
        x->request.call.parts.windows > 0 && x->estimate.known_input == INT64_MAX;
    return (has_new_file || (x->count.lacked_money && counts_text(x))) && exchange_may_count(x);
}

static int64_t input_of_count_hold(const struct edge_exchange *x, size_t bytes)
{
    const struct edge_call *call = &x->request.call;
    int64_t text = (int64_t)bytes + call->input_tokens - call->parts.windows * x->estimate.window;
    if (counts_text(x))
        text /= SPARSE_TOKEN_BYTES;
    if (x->bound.billed.text_bound > 0)
        text = MIN(text, x->bound.billed.text_bound);
    return MAX(text, 1);
}

int64_t exchange_known_input(struct edge_exchange *x, size_t bytes)
{
    if (!x->hold.open) /* A redaction bounds the call again, but its hold keeps its purpose. */
        x->bound.for_count = needs_count(x);
    if (x->bound.for_count)
        return input_of_count_hold(x, bytes);
    const int64_t counted = exchange_counted_round(x);
    x->bound.counted = counted > 0;
    return x->bound.counted ? MIN(counted, x->estimate.known_input) : x->estimate.known_input;
}

void exchange_shrink_count_hold(struct edge_exchange *x)
{
    struct edge_bound *b = &x->bound;
    if (!b->for_count)
        return;
    b->cover.tokens = MIN(b->cover.tokens, PROFILE_USUAL_ASSUMED);
    b->likely_input = exchange_least_input(x);
}

bool exchange_counts_if_refused(const struct edge_exchange *x)
{
    return !x->count.lacked_money && !x->bound.for_count && counts_text(x) && exchange_may_count(x);
}

bool exchange_count_instead(struct edge_exchange *x)
{
    if (!x->error.has_budget && !x->error.has_credit)
        return false;
    if (!exchange_counts_if_refused(x))
        return false;
    x->count.lacked_money = true;
    exchange_withdraw_refusal(x);
    return true;
}

enum exchange_state exchange_cleared(const struct edge_exchange *x)
{
    return x->bound.for_count ? EX_COUNT : EX_FORWARD;
}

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
    x->repriced = false;
    x->reserve.stale_until_ms = 0;
    x->plan.again = true;
    return EX_PLAN;
}
