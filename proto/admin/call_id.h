/* SPDX-License-Identifier: Apache-2.0
 * The id of a call, as people paste it: alone, in quotes, in capitals, broken over two lines, or
 * inside a header line or a whole error.
 */
#ifndef HOLDFAST_PROTO_ADMIN_CALL_ID_H
#define HOLDFAST_PROTO_ADMIN_CALL_ID_H

#include "proto/usage.h"

enum { ADMIN_CALL_ID_MAX = 4096 }; /* bytes of the text */

/* Sets the search of the query to the first of these that the text has: a UUIDv7, a ledger_index, a
 * receipt, or a number at its end. False: it has none, or is too long. */
bool admin_call_id_parse(struct proto_str text, struct proto_usage_query *q);

#endif
