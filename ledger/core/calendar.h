/* SPDX-License-Identifier: Apache-2.0
 * Computes an org's budget windows (such as days and months) from its billing day, and from its UTC
 * offset or time zone.
 */
#ifndef HOLDFAST_LEDGER_CORE_CALENDAR_H
#define HOLDFAST_LEDGER_CORE_CALENDAR_H

#include "ledger/core/state.h"

/* Returns the budget's current window. The window's start time is part of the lookup key of the
 * budget's counters.
 *
 * An operator may change the budget's window, or the org's billing day or time zone. That must not
 * reset the spending. So the old start time is returned until the new window ends, and the budget
 * keeps its counters. No hold or counter has to be rewritten, and the change takes constant
 * time. */
struct proto_span core_budget_window(struct core_machine *m, const struct core_org *org,
                                     const struct core_budget *b);
/* Returns when the org's current day began. Like core_budget_window, it keeps the old start time
 * after a change of the calendar. */
int64_t core_day_start_us(struct core_machine *m, const struct core_org *org);

/* Returns the window that contains the current time. It uses only the org's current calendar
 * settings, and ignores earlier ones. */
struct proto_span core_org_window_now(struct core_machine *m, const struct core_org *org,
                                      unsigned window);
/* Works like core_org_window_now, but returns the window that contains time_us. */
struct proto_span core_org_window_at(struct core_machine *m, const struct core_org *org,
                                     unsigned window, int64_t time_us);

/* Returns the org's time zone, or NULL if the org has only a fixed utc_offset. */
struct core_zone *core_org_zone(struct core_machine *m, const struct core_org *org);
/* Returns the org's current offset from UTC, in minutes east. */
int core_org_minutes(struct core_machine *m, const struct core_org *org);

/* Sets a new org's billing day, UTC offset and time zone from `s`. The strings of `s` may point
 * into the org's zone record. The caller must mark the org as changed (core_touch). */
void core_calendar_start(struct core_machine *m, struct core_org *org,
                         const struct proto_org_create *s);
/* Works like core_calendar_start for an existing org, whose budgets keep their current counters. */
void core_calendar_set(struct core_machine *m, struct core_org *org,
                       const struct proto_org_create *s);

#endif
