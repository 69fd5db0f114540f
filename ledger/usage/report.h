/* SPDX-License-Identifier: Apache-2.0
 * The answer to the query `usage`: sums of one org, grouped, ranked and sorted.
 */
#ifndef HOLDFAST_LEDGER_USAGE_REPORT_H
#define HOLDFAST_LEDGER_USAGE_REPORT_H

#include "ledger/usage/members.h"
#include "ledger/usage/rollup.h"

enum { USAGE_REPORT_MS = 1200 }; /* of processor time; a longer report is USAGE_TOO_WIDE */

/* Adds every row of the answer to `rows`, each as a bin. The query's values were checked. */
enum proto_code usage_report(struct usage_rollup *rollup, const struct proto_query *q,
                             const struct usage_zone *zone, const struct usage_members *members,
                             struct base_buf *rows);

enum { USAGE_ROW_MAX = 2048 };
/* Adds an encoded row as a bin. False: no room. */
bool usage_add_row(struct base_buf *rows, const struct proto_writer *row);

#endif
