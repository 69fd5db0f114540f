/* SPDX-License-Identifier: Apache-2.0
 * This folder takes payments through Stripe (F41, docs/payments.md). It processes due payments, and
 * serves the webhook and the routes under /admin/v1/payment/. It reports to the ledger with a
 * service token that has the right `billing`. Everything runs on the admin port's thread.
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
