/* SPDX-License-Identifier: Apache-2.0
 * This folder adds the sign-in routes to the admin port (docs/sign-in.md). The edge authenticates
 * the user, and then tells the ledger who has signed in. For that command, the edge needs a service
 * token with the permission `people`. Everything runs on the admin port's thread.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_PEOPLE_H
#define HOLDFAST_EDGE_PEOPLE_PEOPLE_H

#include "edge/admin/port.h"
#include "edge/service/service.h"

extern struct edge_service people_service;
/* These are the sign-in routes. If the configuration has no section [people], they answer with an
 * error that says so. */
extern const struct admin_route people_routes[];

#endif
