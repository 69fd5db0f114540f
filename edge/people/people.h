/* SPDX-License-Identifier: Apache-2.0
 * This folder lets users sign in to the dashboard (docs/guides/sign-in.md). It adds the sign-in routes to
 * the admin port, and runs on that port's thread. The edge authenticates the user, and then sends
 * the ledger a command that says who has signed in. The edge authorizes the command with its own
 * credential, a service token, which needs the permission `people`.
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
