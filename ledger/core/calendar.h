/* SPDX-License-Identifier: Apache-2.0
 * A budget limits the spending in a period, such as a day or a month, which is called its "window".
 * This file computes when windows begin and end. That depends on the org's "calendar": its billing
 * day (the day on which a monthly window begins), and its UTC offset or time zone.
 */
#ifndef HOLDFAST_LEDGER_CORE_CALENDAR_H
#define HOLDFAST_LEDGER_CORE_CALENDAR_H

#include "ledger/core/state.h"

/* Returns the budget's current window. The budget's spending counters are looked up by the window's
 * start time, so a new start time resets the spending.
 *
 * An operator may change the budget's window, or the org's billing day or time zone. Such a change
 * must not reset the spending. So the function keeps returning the start time from before the
 * change, until the current window ends under the new settings. No hold or counter has to be
 * rewritten, and the change takes constant time. */
struct proto_span core_budget_window(struct core_machine *m, const struct core_org *org,
                                     const struct core_budget *b);
/* Returns when the org's current day began. If the org's calendar was changed during this day, the
 * result is the start time from before the change, as in core_budget_window. */
int64_t core_day_start_us(struct core_machine *m, const struct core_org *org);

/* Returns the window that contains the current time. `window` is the kind of period, such as a day
 * or a month. Unlike core_budget_window, this function uses only the org's current calendar, even
 * just after a change. */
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
 * into the record that core_org_zone returns. The caller must mark the org as changed
 * (core_touch). */
void core_calendar_start(struct core_machine *m, struct core_org *org,
                         const struct proto_org_create *s);
/* Changes an existing org's billing day, UTC offset and time zone. The change does not reset the
 * spending in the org's budgets. In all other respects, the function works like
 * core_calendar_start. */
void core_calendar_set(struct core_machine *m, struct core_org *org,
                       const struct proto_org_create *s);

#endif
