/* SPDX-License-Identifier: Apache-2.0
 * Serves SCIM 2.0 (RFC 7643 and 7644) on the port of [web]. Users are supported, but groups are
 * not. The edge turns requests into commands, and encrypts personal data. The ledger has the rules
 * (ledger/core/scim.c).
 */
#ifndef HOLDFAST_EDGE_SCIM_SCIM_H
#define HOLDFAST_EDGE_SCIM_SCIM_H

#include "edge/admin/port.h"

/* Serves a request for a SCIM path. For any other path, it does nothing and returns false. */
bool scim_serve(struct edge_admin *port, struct http_request *req);

#endif
