/* SPDX-License-Identifier: Apache-2.0
 * Old usage is stored at a coarser resolution, so the query `usage` may cover a different period
 * than was requested. With head.of = PROTO_USAGE_PERIOD, the query returns the period that it
 * really covers. The answer has two rows, whose time_us are the start and the end; 0 means
 * unbounded.
 *
 * Nodes up to version 0.2.0 ignore `of`. Send the query without `by` and `step`, so that such a
 * node can be recognised by its answer of only one row.
 */
#ifndef HOLDFAST_PROTO_PERIOD_H
#define HOLDFAST_PROTO_PERIOD_H

enum { PROTO_USAGE_PERIOD = 1, PROTO_USAGE_PERIOD_ROWS = 2 };

#endif
