/* SPDX-License-Identifier: Apache-2.0
 * Tells compare.c where rollup.c keeps its rows. A *series* has the rows of one book, cut and step.
 */
#ifndef HOLDFAST_LEDGER_USAGE_LAYOUT_H
#define HOLDFAST_LEDGER_USAGE_LAYOUT_H

#include "ledger/usage/rollup.h"

/* The first cut has teams, models and providers. The second one adds keys. */
enum { USAGE_CUT_TEAMS, USAGE_CUT_KEYS, USAGE_CUTS = 7 };

int64_t usage_layout_series(int64_t book, unsigned cut, unsigned step);
/* Returns the day that holds the time. A book of one day always gives that day. */
struct proto_span usage_layout_day(int64_t time_us, struct usage_days days);
/* Returns the time from which on the store keeps rows of this step. */
int64_t usage_layout_kept(const struct usage_rollup *r, unsigned step, struct usage_days days);

#endif
