/* SPDX-License-Identifier: Apache-2.0
 * Lets a client ask which period a usage report really covers. Old usage is stored at a coarser
 * time resolution, so that period may differ from the requested one.
 *
 * Send the query `usage` with PROTO_USAGE_PERIOD in the header field `of`. The answer then has two
 * rows. The first row's time_us is the period's start, and the second row's time_us is its end. A
 * time of 0 means unbounded.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_PERIOD_H
#define HOLDFAST_PROTO_MESSAGE_PERIOD_H

enum { PROTO_USAGE_PERIOD = 1, PROTO_USAGE_PERIOD_ROWS = 2 };

#endif
