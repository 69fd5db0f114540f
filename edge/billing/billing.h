/* SPDX-License-Identifier: Apache-2.0
 * The code in edge/billing lets organisations buy credit through Stripe (feature F41,
 * docs/guides/payments.md). The ledger records each payment, and marks it as due when an edge must act on
 * it. This code processes the due payments. It also serves Stripe's webhook and the routes under
 * /admin/v1/payment/. It reports to the ledger with a service token that has the permission
 * `billing`. Everything runs on the admin port's thread.
 */
#ifndef HOLDFAST_EDGE_BILLING_BILLING_H
#define HOLDFAST_EDGE_BILLING_BILLING_H

#include "edge/admin/port.h"
#include "edge/service/service.h"

/* This background service processes the due payments. If a shutdown interrupts an attempt at a
 * payment, this edge or another one tries again a minute later. */
extern struct edge_service billing_service;
/* These are the HTTP routes for payments. If the configuration has no section [billing], they
 * respond with an error that says so. */
extern const struct admin_route billing_routes[];

#endif
