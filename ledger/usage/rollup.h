/* SPDX-License-Identifier: Apache-2.0
 * Sums of facts by minute, hour and day, so that no report reads single calls.
 *
 * A *cut* is a set of dimensions. Every fact is added to one row of each cut and step. A report
 * reads the smallest cut that has its dimensions; the last cut has all of them. It reads whole days
 * where it can, and hours and minutes at the ends. Minutes and hours are deleted when they are old.
 *
 * A *book* is an org with one way to cut time into days (days.h). Its hours begin with its days.
 * Rows can only be reached through their book, so a report never sees another org's (F36).
 *
 * A report has the days and hours of the org's present zone. A row from an earlier zone may lie in two
 * of them. Then the shorter rows inside it are read, if they are still kept.
 *
 * Anybody with a key can make names up. So a cut has at most USAGE_DAY_ROWS rows for a book and
 * day. In further ones every name is USAGE_FOLDED; team and key stay.
 */
#ifndef HOLDFAST_LEDGER_USAGE_ROLLUP_H
#define HOLDFAST_LEDGER_USAGE_ROLLUP_H

#include "ledger/usage/bundle.h"
#include "ledger/usage/sum.h"
#include "ledger/usage/table.h"
#include "ledger/usage/zone.h"

enum {
    USAGE_DAY_ROWS = 100000,
    USAGE_REFUSED_SHARE = 10,  /* refused calls are free: they make only the first tenth of these */
    USAGE_WAITING_MAX = 16384, /* sums in memory; then they are packed */
    USAGE_PACKED_BYTES = 24 << 20, /* of packed sums in memory; then they are written */
};
#define USAGE_FOLDED "(too many names)"
#define USAGE_MINUTES_KEPT_US (6 * USAGE_HOUR_US)
#define USAGE_HOURS_KEPT_US (60 * USAGE_DAY_US)
#define USAGE_NEVER_US (INT64_MAX / 2)

struct usage_rollup {
    struct usage_db *db;
    struct usage_table waiting;
    struct base_buf packed, places; /* `packed` has more waiting sums, and `places` locates them. */
    int64_t day_rows; /* USAGE_DAY_ROWS, but in tests */
    int64_t tidied_us;
    int64_t aged_us; /* the whole hour from which ages are counted; it never goes back */
};

void usage_rollup_init(struct usage_rollup *r, struct usage_db *db);
void usage_rollup_close(struct usage_rollup *r); /* It can be used again afterwards. */
void usage_rollup_add(struct usage_rollup *r, const struct usage_fact *f);
void usage_rollup_write(struct usage_rollup *r);
/* Sets the present. Rows that are too old then are neither written nor read. */
void usage_rollup_age(struct usage_rollup *r, int64_t now_us);
/* Deletes what is too old, and bundles what is over at the log's time. False: that was done for this
 * hour already. */
bool usage_rollup_tidy(struct usage_rollup *r, int64_t log_us);

struct usage_reading {
    const struct proto_uuid *org;
    unsigned columns;           /* the PROTO_BY() that are needed */
    unsigned step;              /* enum proto_step; 0: all times are told as 0 */
    int64_t since_us, until_us; /* 0 to USAGE_NEVER_US */
    const struct usage_zone *zone;
    void *ctx;
    usage_on_row *on_row;
};
/* Moves since_us and until_us out of the rows that cannot be split. The time gets wider. Only a
 * midnight of the zone moves to the nearer end of its row, so that no call is in two months. */
void usage_rollup_fit(struct usage_rollup *r, struct usage_reading *reading);
/* Reads exactly the calls of a time that was fitted. */
void usage_rollup_read(struct usage_rollup *r, const struct usage_reading *reading);

#endif
