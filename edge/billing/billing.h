/* SPDX-License-Identifier: Apache-2.0
 * Payments through Stripe (F41, docs/payments.md): the worker for due payments, the webhook, and the
 * routes /admin/v1/payment/. The edge tells the ledger as a service with the right `billing`. All on
 * the thread of the port of [web].
 */
#ifndef HOLDFAST_EDGE_BILLING_BILLING_H
#define HOLDFAST_EDGE_BILLING_BILLING_H

#include "edge/admin/port.h"

/* Adds the routes to the open port. Without a section [billing] they say that it is missing, and
 * nothing else runs. 0, or a negative errno. The others accept a port where this was never called. */
__attribute__((warn_unused_result)) int billing_open(struct edge_admin *port, uv_loop_t *loop);
/* Takes the secrets of a reload. */
void billing_adopt(struct edge_admin *port, const struct edge_billing_config *fresh);
/* Takes no more due payments. */
void billing_drain(struct edge_admin *port);
bool billing_is_idle(const struct edge_admin *port);
/* Call it before the port is closed. A try that it cuts is repeated by any edge, a minute later. */
void billing_close(struct edge_admin *port);
/* After the loop has ended. */
void billing_free(struct edge_admin *port);

#endif
