/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/billing/counts.h"

#include <stdatomic.h>

static _Atomic int64_t requests[STRIPE_END_COUNT], events[BILLING_EVENT_END_COUNT];
static _Atomic int64_t tries[BILLING_TRY_ENDS];
static atomic_bool troubled;

const char *billing_try_end_name(unsigned end)
{
#define X(number, name) [number] = #name,
    static const char *const names[] = {
        [BILLING_TRY_LOST] = "lost", [BILLING_TRY_MISMATCH] = "mismatch", PROTO_FINDINGS(X)};
#undef X
    return names[end];
}

void billing_count_request(enum stripe_end end)
{
    requests[end]++;
}

void billing_count_event(enum billing_event_end end)
{
    events[end]++;
}

void billing_count_try(unsigned end)
{
    tries[end]++;
}

void billing_count_trouble(bool has_trouble)
{
    troubled = has_trouble;
}

static void put_end(struct metrics_text *t, const char *name, const char *end, int64_t count)
{
    metrics_sample(t, name, (struct metrics_label[]){{"end", end}, {NULL, NULL}}, count);
}

void billing_counts_put(struct metrics_text *t)
{
    static const char of_requests[] = "holdfast_edge_stripe_requests_total";
    static const char of_events[] = "holdfast_edge_stripe_events_total";
    static const char of_tries[] = "holdfast_edge_payment_tries_total";
    metrics_family(t, of_requests, METRICS_COUNTER, "Requests to Stripe, by their end.");
    for (unsigned i = 0; i < STRIPE_END_COUNT; i++)
        put_end(t, of_requests, stripe_end_name(i), requests[i]);
    metrics_family(t, of_events, METRICS_COUNTER, "Requests to Stripe's webhook, by their end.");
#define X(name) put_end(t, of_events, #name, events[BILLING_EVENT_##name]);
    BILLING_EVENT_ENDS(X)
#undef X
    metrics_family(t, of_tries, METRICS_COUNTER, "Tries of payments, by their end.");
    for (unsigned i = PROTO_FOUND_waiting; i < BILLING_TRY_ENDS; i++)
        put_end(t, of_tries, billing_try_end_name(i), tries[i]);
    metrics_one(t, "holdfast_edge_payments_unavailable", METRICS_GAUGE,
                "1 while the ledger does not let this edge work on payments.", troubled);
}
