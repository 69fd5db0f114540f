/* SPDX-License-Identifier: Apache-2.0
 * Applies a narrow sight (sight.h) to the rows of answers. core_page_add passes every row through
 * here, so no reader can forget it. A query without a rule in sight_rows.c is FORBIDDEN.
 */
#ifndef HOLDFAST_LEDGER_CORE_SIGHT_ROWS_H
#define HOLDFAST_LEDGER_CORE_SIGHT_ROWS_H

#include "ledger/core/sight.h"
#include "proto/message/query.h"

bool core_sight_may_ask(struct core_sight sight, unsigned query_kind);
/* Returns what the asker of q gets of an encoded row: all of it, nothing, or a reduced row that was
 * written to `spare`. The sight must be narrow. */
struct proto_str core_sight_filter(struct core_machine *m, const struct proto_query_head *q,
                                   struct core_sight sight, struct proto_str row,
                                   struct proto_writer *spare);

#endif
