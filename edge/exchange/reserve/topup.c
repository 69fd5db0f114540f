/* SPDX-License-Identifier: Apache-2.0
 * A refusal for lack of credit tells how the org's auto-topup stands (F41). One question to the
 * ledger serves all of the org's calls for a second. Without an answer the refusal stays as it is.
 *
 * Only that state is remembered, never the refusal: a payment must let the very next call through.
 */
#include "edge/exchange/reserve/topup.h"

#include "edge/exchange/exchange_state.h"
#include "proto/base/clock.h"

#include <stdlib.h>

struct question {
    struct edge_context *ctx;
    struct proto_uuid org;
    void (*on_told)(void *x);
};

static struct edge_topup *place_of(struct edge_context *ctx, const struct proto_uuid *org)
{
    return &ctx->topups.orgs[org->b[sizeof org->b - 1] % EDGE_TOPUP_ORGS];
}

static void tell(struct edge_exchange *x, const struct proto_topup_row *row)
{
    edge_error_add_topup(&x->error, row, edge_config_dashboard(x->ctx->config), base_wall_us());
}

struct proto_topup_row edge_topup_row_of(const struct ledger_answer *a)
{
    struct proto_topup_row row, unknown = {0};
    struct proto_str bytes;
    if (a->outcome != LEDGER_ANSWERED || a->answer == NULL || !proto_answer_row(a->answer, &bytes))
        return unknown;
    struct proto_reader r = proto_reader_over(bytes.p, bytes.n);
    return proto_topup_row_get(&r, &row) ? row : unknown;
}

static void on_answer(void *arg, const struct ledger_answer *a)
{
    struct question *q = arg;
    struct edge_exchange *x, *next;
    const struct proto_topup_row row = edge_topup_row_of(a);
    *place_of(q->ctx, &q->org) = (struct edge_topup){
        .org = q->org, .until_ms = uv_now(q->ctx->loop) + EDGE_TOPUP_MS, .row = row};
    for (x = TAILQ_FIRST(&q->ctx->exchanges); x != NULL; x = next) {
        next = TAILQ_NEXT(x, entry);
        if (x->state == EX_TOPUP && proto_uuid_eq(&x->refusal.short_org, &q->org)) {
            tell(x, &row);
            q->on_told(x);
        }
    }
    free(q);
}

static bool ask(struct edge_exchange *x, void (*on_told)(void *x))
{
    const struct proto_query query = {
        .head = {.kind = PROTO_QUERY_topup, .org = x->refusal.short_org, .cred = x->request.cred}};
    struct question *q = malloc(sizeof *q);
    if (q == NULL)
        return false;
    *q = (struct question){x->ctx, x->refusal.short_org, on_told};
    if (ledger_client_query(x->ctx->ledger, &query, false, EDGE_TOPUP_MS, on_answer, q) == 0)
        return true;
    free(q);
    return false;
}

enum exchange_state exchange_topup(struct edge_exchange *x, void (*on_told)(void *x))
{
    struct edge_topup *known = place_of(x->ctx, &x->refusal.short_org);
    const bool ours = proto_uuid_eq(&known->org, &x->refusal.short_org);
    if (ours && known->asking)
        return EX_TOPUP;
    /* The state `on` is not reused, because this very refusal may have started a payment. */
    if (ours && uv_now(x->ctx->loop) < known->until_ms && known->row.state != PROTO_TOPUP_on) {
        tell(x, &known->row);
        return EX_DONE;
    }
    if (ledger_client_level(x->ctx->ledger) < PROTO_LEVEL_BILLING || !ask(x, on_told))
        return EX_DONE;
    *known = (struct edge_topup){.org = x->refusal.short_org, .asking = true};
    return EX_TOPUP;
}
