/* SPDX-License-Identifier: Apache-2.0
 * This folder adds the sign-in routes to the admin port (docs/sign-in.md). The edge authenticates
 * the user, and reports that to the ledger with a service token that has the right `people`.
 * Everything runs on the admin port's thread.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_PEOPLE_H
#define HOLDFAST_EDGE_PEOPLE_PEOPLE_H

#include "edge/admin/port.h"
#include "edge/service/service.h"

extern struct edge_service people_service;
/* Without a section [people], these routes answer that the section is missing. */
extern const struct admin_route people_routes[];

#endif
