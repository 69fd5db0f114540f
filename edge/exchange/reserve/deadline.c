/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/reserve/deadline.h"

#include "edge/money/grow.h"

enum {
    RENEW_MS = 120000, /* The deadline is moved when it is this near. */
    TERM_MS = 180000,  /* It is then this far away. */
    STOP_MS = 30000,   /* The call is stopped when the deadline is this near. */
    TRY_MS = 10000,    /* for the ledger's answer, and between two tries */
};

static void on_renewed(void *arg, const struct ledger_answer *a)
{
    struct exchange_deadline *d = arg;
    if (a->outcome != LEDGER_ANSWERED || a->result == NULL)
        return;
    if (a->result->code == PROTO_OK) {
        d->at_ms = d->asked_ms + TERM_MS;
        exchange_lease_renewed(d->lease, d->asked_ms);
    } else if (!edge_grow_refusal_may_pass(a->result->code)) {
        d->refusal = a->result->code;
    }
}

void exchange_begin_deadline(struct exchange_deadline *d, struct exchange_lease *lease,
                             uint64_t runs_until_ms)
{
    *d = (struct exchange_deadline){.at_ms = runs_until_ms + EDGE_HOLD_MARGIN_MS,
                                    .renewal = {.done = on_renewed, .arg = d},
                                    .lease = lease};
}

static void explain(const struct exchange_deadline *d, struct edge_error *error)
{
    if (d->refusal != PROTO_OK)
        edge_error_of_code(error, d->refusal);
    else
        edge_error_set(error, 503, "ledger_unavailable", "ledger_unavailable",
                       "The ledger cannot be reached, so this call's hold cannot last longer.");
}

bool exchange_keep_deadline(struct exchange_deadline *d, const struct edge_reserve *hold,
                            uint64_t now_ms, struct edge_error *error)
{
    if (now_ms + STOP_MS >= d->at_ms) {
        explain(d, error);
        return false;
    }
    const bool due = now_ms + RENEW_MS >= d->at_ms && now_ms - d->asked_ms >= TRY_MS;
    if (due && d->renewal.sent == NULL && d->refusal == PROTO_OK) {
        const struct proto_extend term = {.ttl_us = TERM_MS * INT64_C(1000)};
        d->asked_ms = now_ms;
        (void)exchange_extend_send(&d->renewal, hold, term, TRY_MS);
    }
    return true;
}
