/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/reply/lowered.h"

#include "edge/dialect/length.h"
#include "edge/exchange/exchange_state.h"

static bool is_below_bound(const struct edge_exchange *x)
{
    return edge_meter_is_below_bound(&x->request.call, &x->money.bound, &x->reply.meter);
}

bool exchange_hide_lowered_end(struct edge_exchange *x, const char *data, size_t n)
{
    struct exchange_reply *r = &x->reply;
    const struct edge_dialect *dialect = x->request.call.dialect;
    if (r->at_bound)
        return r->end_hidden;
    if (!edge_says_at_bound(dialect, data, n) || is_below_bound(x))
        return false;
    r->at_bound = true;
    r->end_hidden = !edge_bound_ends_like_cut(dialect) || x->ctx->config->nm_exact;
    return !edge_bound_ends_like_cut(dialect);
}

/* A non-streaming answer passes as it is, because it names its bound in a header. Only the reports
 * count it as cut. A stream gets this error unless the ledger names the ceiling
 * (edge/money/machine.c). */
void exchange_end_lowered(struct edge_exchange *x)
{
    struct exchange_reply *r = &x->reply;
    const struct edge_call *call = &x->request.call;
    const struct proto_str answer = edge_buf_str(&r->answer);
    if (r->mode != RELAY_STREAM)
        r->at_bound = edge_says_at_bound(call->dialect, answer.p, answer.n);
    if (!r->end_hidden && is_below_bound(x)) /* A chat's report follows its reason. */
        r->at_bound = false;
    /* Some providers name another reason, for example within a tool call. More tokens than the bound
     * show only that it has not stopped the answer. */
    r->at_bound |= r->meter.usage.completion == call->choices * x->money.bound.max_output;
    if (!r->at_bound || x->finish != FINISH_STREAM)
        return;
    x->finish = FINISH_CUT;
    edge_metrics_hold(x->ctx->metrics, EDGE_HOLD_CUT);
    struct edge_error usual, error;
    edge_error_of_code(&usual, PROTO_BUDGET_EXCEEDED);
    edge_error_set(&error, usual.status, usual.type, usual.code,
                   "The answer ends after %lld tokens, because the money did not cover more when "
                   "it began.",
                   (long long)x->money.bound.max_output);
    error.ceiling = usual.ceiling;
    error.no_retry = true;
    (void)exchange_record_error(x, &error);
}
