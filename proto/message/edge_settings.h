/* SPDX-License-Identifier: Apache-2.0
 * What an edge reports about a setting that decides which budget or guardrail applies to a call. The
 * leader warns if edges differ in one (ledger/attention/setting_lines.h).
 *
 * The field `settings` of a report has these messages, one after the other. A value never leaves its
 * edge. The edge sends a *mark* instead, which is equal for equal values.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_EDGE_SETTINGS_H
#define HOLDFAST_PROTO_MESSAGE_EDGE_SETTINGS_H

#include "proto/wire/fields.h"

/* name: as the configuration file has it, such as "customer_header" or "[pattern]". */
#define PROTO_FIELDS_edge_setting(F)                                                               \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(U64, mark, 0)
PROTO_DECLARE(edge_setting)

/* Returns the mark of the bytes that were added to `hash`. */
uint64_t proto_edge_setting_mark(struct proto_sha256 *hash);

#endif
