/* SPDX-License-Identifier: Apache-2.0
 * These handlers serve the routes under /admin/v1/payment/ that need Stripe. The routes that only
 * read the ledger are in proto/admin.
 */
#ifndef HOLDFAST_EDGE_BILLING_ROUTES_H
#define HOLDFAST_EDGE_BILLING_ROUTES_H

#include "edge/admin/call.h"

void billing_route_offer(struct admin_call *c);
void billing_route_start(struct admin_call *c);
void billing_route_check(struct admin_call *c);
void billing_route_portal(struct admin_call *c);

#endif
