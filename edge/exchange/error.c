/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/error.h"

#include "edge/exchange/exchange_state.h"

/* The views of a refusal point into their error, so the copy gets its own. */
bool exchange_record_error(struct edge_exchange *x, const struct edge_error *error)
{
    struct edge_error *e = &x->recorded_error;
    *e = *error;
    e->budget.instance.p = e->limit.instance.p = e->instance;
    e->budget.label.p = e->label;
    return false;
}

/* An error has a status, so a call that meets none saves the copy. */
void exchange_forget_error(struct edge_exchange *x)
{
    static const struct edge_error none;
    if (x->error.status != 0)
        (void)exchange_record_error(x, &none);
}

void exchange_fail(struct edge_exchange *x, int status, const char *type, const char *code,
                   const char *message)
{
    struct edge_error error;
    edge_error_set(&error, status, type, code, "%s", message);
    (void)exchange_record_error(x, &error);
}

bool exchange_fail_for_memory(struct edge_exchange *x)
{
    struct edge_error error;
    (void)edge_error_no_memory(&error);
    return exchange_record_error(x, &error);
}

void exchange_blame_ledger(struct edge_exchange *x, enum ledger_outcome outcome)
{
    struct edge_error error;
    edge_error_of_ledger(&error, outcome);
    (void)exchange_record_error(x, &error);
}

void exchange_blame_client(struct edge_exchange *x)
{
    exchange_fail(x, 502, "provider_error", "provider_stopped", "The client has left.");
}

bool exchange_open_call(struct edge_exchange *x)
{
    struct edge_error error;
    return edge_call_reopen(&x->request.call, &error) || exchange_record_error(x, &error);
}
