/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/parting.h"

#include "edge/exchange/answer.h"
#include "edge/exchange/exchange_state.h"

enum {
    LINGERING_MAX = 1000, /* calls of one worker; any more are closed */
    SCARCE = 500,         /* from here on a key with many such calls gets no more */
};

/* One key cannot take all places: it leaves as many free as it has. */
bool exchange_has_place(const struct edge_exchange *x)
{
    unsigned n = x->ctx->n_lingering;
    const struct edge_exchange *other;
    if (n < SCARCE)
        return true;
    TAILQ_FOREACH(other, &x->ctx->exchanges, entry)
    {
        n += exchange_lingers(other) && exchange_caller(other) == exchange_caller(x);
    }
    return n < LINGERING_MAX;
}

void exchange_part(struct edge_exchange *x, enum exchange_finish of_stream)
{
    x->finish = x->reply.began ? of_stream : FINISH_ERROR;
    x->hold.pending = x->plan.may_be_billed = true;
    exchange_answer(x);
    x->hold.pending = false;
    x->client_gone = true;
}

bool exchange_reads_past_cut(struct edge_exchange *x, bool awaits_review)
{
    const bool had_client = !exchange_lingers(x);
    const bool has_place = had_client && exchange_has_place(x);
    const struct edge_event event = {
        .kind = EDGE_ON_cut,
        .parting = {.may_read_on = has_place && fetch_body_sent(x->reply.fetch),
                    .awaits_review = awaits_review}};
    x->reply.lacked_place |= had_client && !has_place && exchange_guard_refuses(x);
    if (exchange_start_action(x, exchange_tell(x, &event)) == EDGE_DO_stop)
        return false;
    if (!exchange_lingers(x)) {
        exchange_forget_error(x);
    } else if (had_client) {
        x->ctx->n_lingering++;
        if (!exchange_guard_refuses(x))
            edge_metrics_hold(x->ctx->metrics, EDGE_HOLD_CUT);
        exchange_part(x, x->error.status == 503 ? FINISH_BROKEN : FINISH_CUT);
    }
    return true;
}
