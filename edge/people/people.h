/* SPDX-License-Identifier: Apache-2.0
 * Signing in (docs/sign-in.md): the routes that the port of [web] has beside its own. The edge proves
 * who asks, and tells the ledger as a service with the right `people`. All on the port's thread.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_PEOPLE_H
#define HOLDFAST_EDGE_PEOPLE_PEOPLE_H

#include "edge/admin/port.h"
#include "edge/service/service.h"

extern struct edge_service people_service;
/* Without a section [people], these routes answer that the section is missing. */
extern const struct admin_route people_routes[];

#endif
