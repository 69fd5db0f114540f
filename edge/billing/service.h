/* SPDX-License-Identifier: Apache-2.0
 * The edge as a service with the right `billing`: what worker, webhook and routes share. Private to
 * edge/billing.
 */
#ifndef HOLDFAST_EDGE_BILLING_SERVICE_H
#define HOLDFAST_EDGE_BILLING_SERVICE_H

#include "edge/admin/call.h"
#include "edge/billing/stripe.h"
#include "edge/service/service.h"

/* port->billing; NULL without the section. */
struct billing {
    struct edge_service *service;
    struct edge_billing_secrets secrets;
    struct stripe stripe;
    /* routes.c. By the last byte of an org's id: when its ration is whole again */
    uint64_t ration_ms[UINT8_MAX + 1];
};

/* Sends payment_wake. event: "" if no event has caused it. The same result as edge_service_submit. */
bool billing_wake(struct billing *b, struct proto_str id, const char *event, ledger_done *done,
                  void *arg);

/* ---- calls. false: the call has failed ---- */
/* Whether this edge has the section. */
bool billing_call_is_offered(struct admin_call *c);
/* Whether the ledger lets it work. */
bool billing_call_is_served(struct admin_call *c);

#endif
