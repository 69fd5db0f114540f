/* SPDX-License-Identifier: Apache-2.0
 * Finds the id of a call in a text that somebody has pasted. The id may stand alone, in quotes, in
 * upper case, broken over two lines, or inside an HTTP header or a whole error response.
 */
#ifndef HOLDFAST_PROTO_ADMIN_CALL_ID_H
#define HOLDFAST_PROTO_ADMIN_CALL_ID_H

#include "proto/message/usage.h"

/* This is the maximum length of the pasted text, in bytes. */
enum { ADMIN_CALL_ID_MAX = 4096 };

/* Finds a call's id in `text`, and sets the filter of `q` to that id. These forms are tried in
 * order:
 *   1. a UUIDv7;
 *   2. the word "ledger_index", followed by a position in the ledger's log;
 *   3. a provider's request ID that begins with "req_", or follows a name such as "request-id";
 *   4. a call's receipt, such as "4711:2:HASH";
 *   5. a number at the end of the text;
 *   6. any single word, as a provider's request ID.
 * Returns false if the text has none of these forms, or is too long. */
bool admin_call_id_parse(struct proto_str text, struct proto_usage_query *q);

#endif
