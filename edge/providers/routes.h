/* SPDX-License-Identifier: Apache-2.0
 * The routes under /admin/v1/provider, which show and change the shared providers. holdfastctl and
 * the dashboard both use them. They run on the worker that has the admin port.
 */
#ifndef HOLDFAST_EDGE_PROVIDERS_ROUTES_H
#define HOLDFAST_EDGE_PROVIDERS_ROUTES_H

#include "edge/admin/port.h"

/* A row of zeros ends the table. */
extern const struct admin_route provider_routes[];

/* Fails the requests that wait for a provider or for prices. Call it before edge_admin_close. */
void provider_routes_close(struct edge_admin *port);

#endif
