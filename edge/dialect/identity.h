/* SPDX-License-Identifier: Apache-2.0
 * The ledger's answer to the question whose key it is. Pure.
 */
#ifndef HOLDFAST_EDGE_DIALECT_IDENTITY_H
#define HOLDFAST_EDGE_DIALECT_IDENTITY_H

#include "edge/dialect/error.h"
#include "proto/client/client.h"

/* False: the key may not be used, or there was no answer; error is set. */
bool edge_identity_read(const struct ledger_answer *a, struct proto_identity *who,
                        struct edge_error *error);

#endif
