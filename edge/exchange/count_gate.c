/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/count_gate.h"

#include "edge/dialect/counter.h"
#include "edge/exchange/exchange_state.h"
#include "proto/message/tentative.h"

#include <sys/param.h>

/* A key that the worker does not know yet has no org, until the ledger grants it a hold. */
static struct edge_futile_who who_of(const struct edge_exchange *x)
{
    const struct edge_request *r = &x->request;
    const char *const names[] = {r->call.customer, r->user, r->agent, r->env, r->session};
    struct proto_sha256 h;
    struct proto_hash sender;
    proto_sha256_init(&h);
    proto_sha256_add(&h, r->cred.b, sizeof r->cred.b);
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        proto_sha256_add(&h, names[i], strlen(names[i]) + 1);
    proto_sha256_out(&h, &sender);
    const uint8_t *random_half = x->room.org.b + sizeof(uint64_t);
    return (struct edge_futile_who){.of = {base_get_le(sender.b, sizeof(uint64_t)), r->caller,
                                           base_get_le(random_half, sizeof(uint64_t))},
                                    .has_file = r->call.parts.windows > 0};
}

void exchange_set_count_gate(struct edge_exchange *x)
{
    const struct edge_futile_counts *futile = &x->ctx->futile_counts;
    const uint64_t now_ms = uv_now(x->ctx->loop);
    x->count_gate.is_closed = false;
    if (now_ms >= futile->until_ms || exchange_try(x).count.asked)
        return;
    x->count_gate.is_closed = edge_futile_bars(futile, who_of(x), x->count_gate.is_hopeful, now_ms);
}

void exchange_judge_count(struct edge_exchange *x, const struct proto_result *r)
{
    const struct edge_try t = exchange_try(x);
    const struct edge_bound *b = t.bound;
    const int64_t tokens =
        edge_futile_guess(&x->ctx->futile_counts, who_of(x), (int64_t)t.call->body_len, t.now_ms);
    const int64_t needed_nanos = edge_refusal_needed(&x->error);
    const __int128 input_nanos = /* with the fee */
        (__int128)MIN(b->cover.input_nanos, b->amount_nanos) * needed_nanos /
        MAX(b->amount_nanos, 1);
    const __int128 saving_nanos =
        input_nanos * MAX(b->round_input - tokens, 0) / MAX(b->round_input, 1);
    const int64_t nanos = (int64_t)MIN(proto_unspent(r) + saving_nanos, needed_nanos);
    x->count_gate.is_hopeful = edge_remedy_would_fit(&t, needed_nanos, nanos);
    x->count_gate.is_judged = true;
}

bool exchange_hopes_for_count(struct edge_exchange *x)
{
    const struct edge_request *r = &x->request;
    if (!exchange_awaits_judgement(&x->count_gate) || r->call.parts.windows == 0 ||
        edge_counter_of(&r->call, r->route) == NULL)
        return false;
    x->count_gate.is_hopeful = x->count_gate.is_judged = true;
    return true;
}

/* Below that level, the hold for the count keeps its places in the rate limits. */
void exchange_note_futile_count(struct edge_exchange *x)
{
    const struct edge_target_count *count = &x->money.counts.asked[x->money.counts.n - 1];
    if (ledger_client_level(x->ctx->ledger) < PROTO_LEVEL_RATE_PLACES)
        return;
    edge_futile_note(&x->ctx->futile_counts, who_of(x), x->count_gate.is_hopeful,
                     (struct edge_futile_sample){count->tokens, count->body_bytes},
                     uv_now(x->ctx->loop));
}
