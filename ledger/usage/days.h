/* SPDX-License-Identifier: Apache-2.0
 * The usage store (the database behind usage reports) sums calls by the org's local day. This file
 * encodes the start and the length of such a day in one integer, the *day code* (`number` in the
 * functions below). The store saves a day code with each call and each sum. A call gets the code of
 * the day on which it ended.
 *
 * A code from -12 to 14 is a UTC offset in hours. For example, 2 stands for 24-hour days that begin
 * at 22:00 UTC. Version 1 of the store's format has only these codes.
 *
 * A higher code is (start << USAGE_DAYS_BITS) + length, both in minutes:
 *  - For a 24-hour day, `start` counts from midnight UTC. So all such days with the same UTC offset
 *    share one code.
 *  - A day on which daylight saving time changes is longer or shorter, and gets its own code. Its
 *    `start` counts from January 1, 1970.
 */
#ifndef HOLDFAST_LEDGER_USAGE_DAYS_H
#define HOLDFAST_LEDGER_USAGE_DAYS_H

#include <stdbool.h>
#include <stdint.h>

#define USAGE_MINUTE_US INT64_C(60000000)
#define USAGE_HOUR_US (60 * USAGE_MINUTE_US)
#define USAGE_DAY_US (24 * USAGE_HOUR_US)

enum { USAGE_DAYS_HOURS_MAX = 14, USAGE_DAYS_BITS = 12 };

struct usage_days {
    int64_t start_us, length_us;
};

/* Returns whether the day code `number` is a whole-hour UTC offset. Only such codes can be read by
 * a program that knows only version 1 of the store's format. */
static inline bool usage_days_are_plain(int64_t number)
{
    return number <= USAGE_DAYS_HOURS_MAX;
}

/* Encodes the day from start_us to end_us, in a time zone that is offset_minutes ahead of UTC. */
static inline int64_t usage_days_number(int64_t start_us, int64_t end_us, int offset_minutes)
{
    const bool usual = end_us - start_us == USAGE_DAY_US;
    if (usual && offset_minutes % 60 == 0 && usage_days_are_plain(offset_minutes / 60) &&
        (start_us + offset_minutes * USAGE_MINUTE_US) % USAGE_DAY_US == 0)
        return offset_minutes / 60;
    return (usual ? start_us % USAGE_DAY_US : start_us) / USAGE_MINUTE_US * (1 << USAGE_DAYS_BITS) +
           (end_us - start_us) / USAGE_MINUTE_US;
}

static inline struct usage_days usage_days_of(int64_t number)
{
    if (usage_days_are_plain(number))
        return (struct usage_days){-number * USAGE_HOUR_US, USAGE_DAY_US};
    return (struct usage_days){(number >> USAGE_DAYS_BITS) * USAGE_MINUTE_US,
                               number % (1 << USAGE_DAYS_BITS) * USAGE_MINUTE_US};
}

#endif
