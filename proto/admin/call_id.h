/* SPDX-License-Identifier: Apache-2.0
 * Finds the id of a call in a text that somebody has pasted. The id may stand alone, in quotes, in
 * upper case, broken over two lines, or inside an HTTP header or a whole error response.
 */
#ifndef HOLDFAST_PROTO_ADMIN_CALL_ID_H
#define HOLDFAST_PROTO_ADMIN_CALL_ID_H

#include "proto/usage.h"

/* This is the maximum length of the pasted text, in bytes. */
enum { ADMIN_CALL_ID_MAX = 4096 };

/* Makes `q` search for the id in the text. It looks for a UUIDv7, a ledger_index, a receipt, and a
 * number at the end of the text, in this order. Returns false if the text has none of them, or is
 * too long. */
bool admin_call_id_parse(struct proto_str text, struct proto_usage_query *q);

#endif
