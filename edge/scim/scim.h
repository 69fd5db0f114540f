/* SPDX-License-Identifier: Apache-2.0
 * Serves SCIM 2.0 (RFC 7643 and 7644), with which an identity provider creates, updates and
 * deactivates an org's users. SCIM groups are not supported. The endpoints are on the port that the
 * configuration section [web] sets.
 *
 * This code turns the requests into ledger commands, and encrypts personal data. The ledger decides
 * whether each change is allowed (ledger/core/people/scim.c).
 */
#ifndef HOLDFAST_EDGE_SCIM_SCIM_H
#define HOLDFAST_EDGE_SCIM_SCIM_H

#include "edge/admin/port.h"

/* Serves a request for a SCIM path. For any other path, it does nothing and returns false. */
bool scim_serve(struct edge_admin *port, struct http_request *req);

#endif
