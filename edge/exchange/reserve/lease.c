/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/reserve/lease.h"

#include "edge/money/grow.h"
#include "proto/rules/lease.h"

enum {
    TRY_MS = 10000,  /* The edge waits this long for the ledger's answer. */
    RETRY_MS = 1000, /* Two tries begin at least this far apart. */
};

void exchange_lease_renewed(struct exchange_lease *lease, uint64_t asked_ms)
{
    if (lease->due_ms != 0)
        lease->due_ms = asked_ms + PROTO_LEASE_RENEW_MS;
}

void exchange_end_lease(struct exchange_lease *lease)
{
    exchange_extend_forget(&lease->renewal);
    lease->due_ms = 0;
}

static void on_renewed(void *arg, const struct ledger_answer *a)
{
    struct exchange_lease *lease = arg;
    if (a->outcome != LEDGER_ANSWERED || a->result == NULL)
        return;
    if (a->result->code == PROTO_OK)
        exchange_lease_renewed(lease, lease->asked_ms);
    else if (!edge_grow_refusal_may_pass(a->result->code))
        exchange_end_lease(lease);
}

void exchange_begin_lease(struct exchange_lease *lease, uint64_t now_ms)
{
    *lease = (struct exchange_lease){.due_ms = now_ms + PROTO_LEASE_RENEW_MS,
                                     .renewal = {.done = on_renewed, .arg = lease}};
}

void exchange_keep_lease(struct exchange_lease *lease, const struct edge_reserve *hold,
                         uint64_t now_ms)
{
    if (lease->due_ms == 0 || now_ms < lease->due_ms || lease->renewal.sent != NULL)
        return;
    lease->asked_ms = now_ms;
    lease->due_ms = now_ms + RETRY_MS;
    (void)exchange_extend_send(&lease->renewal, hold, (struct proto_extend){0}, TRY_MS);
}
