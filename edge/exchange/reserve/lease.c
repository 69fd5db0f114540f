/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/reserve/lease.h"

#include "edge/exchange/exchange_state.h"
#include "proto/lease.h"

#include <stdlib.h>

enum {
    TRY_MS = 10000,  /* The edge waits this long for the ledger's answer. */
    RETRY_MS = 1000, /* Two tries begin at least this far apart. */
};

/* It outlives the exchange if the ledger answers late. */
struct exchange_lease_renewal {
    struct edge_exchange *x; /* NULL: the lease has ended. */
    uint64_t asked_ms;
};

void exchange_begin_lease(struct edge_exchange *x)
{
    x->lease.due_ms = uv_now(x->ctx->loop) + PROTO_LEASE_RENEW_MS;
}

void exchange_lease_renewed(struct edge_exchange *x, uint64_t asked_ms)
{
    if (x->lease.due_ms != 0)
        x->lease.due_ms = asked_ms + PROTO_LEASE_RENEW_MS;
}

void exchange_end_lease(struct edge_exchange *x)
{
    if (x->lease.renewal != NULL)
        x->lease.renewal->x = NULL;
    x->lease = (struct exchange_lease){0};
}

static void on_renewed(void *arg, const struct ledger_answer *a)
{
    struct exchange_lease_renewal *renewal = arg;
    struct edge_exchange *x = renewal->x;
    const uint64_t asked_ms = renewal->asked_ms;
    free(renewal);
    if (x == NULL)
        return;
    x->lease.renewal = NULL;
    if (a->outcome != LEDGER_ANSWERED || a->result == NULL)
        return;
    if (a->result->code == PROTO_OK)
        exchange_lease_renewed(x, asked_ms);
    else if (!exchange_refusal_may_pass(a->result->code))
        exchange_end_lease(x);
}

void exchange_keep_lease(struct edge_exchange *x)
{
    const uint64_t now_ms = uv_now(x->ctx->loop);
    if (x->lease.due_ms == 0 || now_ms < x->lease.due_ms || x->lease.renewal != NULL)
        return;
    x->lease.due_ms = now_ms + RETRY_MS;
    struct exchange_lease_renewal *renewal = malloc(sizeof *renewal);
    if (renewal == NULL)
        return;
    *renewal = (struct exchange_lease_renewal){x, now_ms};
    struct proto_command command = exchange_extend_command(x);
    command.body.extend.ttl_us = 0;
    if (ledger_client_submit(x->ctx->ledger, &command, TRY_MS, true, on_renewed, renewal) == 0)
        x->lease.renewal = renewal;
    else
        free(renewal);
}
