/* SPDX-License-Identifier: Apache-2.0
 * EX_MODERATE: asks the moderators of the call's guardrails about the request, one after the other.
 * That happens after the reserve, so only a call that may run causes work for them.
 *
 * Those that name ranges come first. They all see the same texts, so the stricter action wins. Then
 * their ranges are redacted, and the others see the result. A placeholder can be longer than its
 * value. So the call is bounded again, and the hold is extended if it is too small.
 */
#include "edge/exchange/moderate.h"

#include "edge/exchange/exchange_state.h"

#include <stdlib.h>

static bool names_ranges(const struct edge_guardrail *rail)
{
    return rail->moderator->kind == EDGE_MODERATOR_PRESIDIO;
}

static void find_passages(struct edge_exchange *x)
{
    struct edge_guard *g = &x->guard->is;
    struct edge_texts texts = {0};
    bool ok = exchange_find_texts(x, &texts);
    for (size_t i = 0; ok && i < texts.n; i++)
        ok = edge_guard_check(g, edge_passages_add(&g->passages, &texts.e[i]));
    free(texts.e);
    edge_call_close(&x->request.call);
}

/* Asks the next moderator of that sort that has something to check. *next: its guardrail. */
static bool ask_next(struct edge_exchange *x, bool ranges, unsigned *next, fetch_progress *on_reply)
{
    struct edge_guard *g = &x->guard->is;
    while (edge_guard_ok(g) && *next < g->policy->n) {
        const struct edge_guardrail *rail = &g->policy->rails[(*next)++];
        if (rail->action[PROTO_DETECTOR_moderation] == PROTO_ACTION_off ||
            names_ranges(rail) != ranges)
            continue;
        if (ranges && g->passages.n == 0)
            find_passages(x);
        if (exchange_ask(x, rail, on_reply))
            return true;
    }
    return false;
}

enum exchange_state exchange_moderate(struct edge_exchange *x, fetch_progress *on_reply)
{
    struct exchange_guard *g = x->guard;
    if (x->client_gone) {
        exchange_blame_client(x);
        return exchange_give_up(x);
    }
    if (ask_next(x, true, &g->asked.for_ranges, on_reply))
        return EX_MODERATE;
    if (exchange_guard_redact(x)) {
        if (!exchange_bound_again(x))
            return exchange_give_up(x);
        const enum edge_action_kind action =
            exchange_start_action(x, exchange_tell_of(x, EDGE_ON_changed));
        if (action != EDGE_DO_check)
            return exchange_state_for(x, action);
    }
    if (ask_next(x, false, &g->asked.for_verdicts, on_reply))
        return EX_MODERATE;
    if (edge_guard_ok(&g->is))
        return exchange_cleared(x);
    (void)exchange_record_error(x, &g->is.error);
    return exchange_give_up(x);
}
