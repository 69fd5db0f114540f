/* SPDX-License-Identifier: Apache-2.0
 * Payments through Stripe (F41, docs/payments.md): the worker for due payments, the webhook, and the
 * routes /admin/v1/payment/. The edge tells the ledger as a service with the right `billing`. All on
 * the thread of the port of [web].
 */
#ifndef HOLDFAST_EDGE_BILLING_BILLING_H
#define HOLDFAST_EDGE_BILLING_BILLING_H

#include "edge/admin/port.h"
#include "edge/service/service.h"

/* If a shutdown interrupts an attempt at a payment, any edge repeats it a minute later. */
extern struct edge_service billing_service;
/* Without a section [billing], these routes answer that the section is missing. */
extern const struct admin_route billing_routes[];

#endif
