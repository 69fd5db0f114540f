/* SPDX-License-Identifier: Apache-2.0
 * When the daily job runs. Schedulers only offer it a start every DAILY_TICK_S, so the rules are the
 * same everywhere. These are pure functions.
 *
 * Each node has its own hour of the day, and its own tick of each hour. It starts only in that tick,
 * so nodes also take turns when they all catch up after an outage.
 */
#ifndef HOLDFAST_LEDGER_DAILY_SCHEDULE_H
#define HOLDFAST_LEDGER_DAILY_SCHEDULE_H

#include "ledger/daily/record.h"

enum { DAILY_RETRY_HOURS = 3, DAILY_OVERDUE_HOURS = 12 };

/* Returns the node's first regular start after now_us. */
int64_t daily_next_start(const struct node_config *config, int64_t now_us);
bool daily_is_due(const struct node_config *config, const struct daily_record *r, int64_t now_us);
bool daily_is_overdue(const struct daily_record *r, int64_t now_us);

#endif
