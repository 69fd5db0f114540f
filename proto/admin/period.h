/* SPDX-License-Identifier: Apache-2.0
 * Works out the period of a report (usage, calls or facts) in the time zone of its org, and
 * describes it for people and in JSON.
 */
#ifndef HOLDFAST_PROTO_ADMIN_PERIOD_H
#define HOLDFAST_PROTO_ADMIN_PERIOD_H

#include "proto/admin/org_zone.h"

enum { ADMIN_LOCAL_TEXT = 40, ADMIN_NOTICE_MAX = 480 };

struct admin_period {
    char zone[ADMIN_ZONE_TEXT];
    char offsets[PROTO_OFFSETS_MAX];
    /* This is the length of `offsets`. It is 0 until admin_period_begin() has succeeded. */
    uint32_t offsets_n;
    bool zoned; /* The org's time zone is not just an offset of whole hours. */
    /* The request has a date without a time, which means midnight UTC and not the org's
     * midnight. */
    bool plain_date;
    /* The request asks for this period. A start or end of 0 means unbounded. */
    struct proto_span asked;
    /* This is the period that the sums actually cover. It may differ from `asked`, because the
     * usage store rounds the bounds of old sums. */
    struct proto_span added;
    /* The usage store sends the start of `added` in one row, and the end in another. `rows` counts
     * how many of these rows have been read. */
    unsigned rows;
    int64_t first_row_us;
    /* If not 0, the report is for the current month, and gets a forecast from the spend since this
     * time. */
    int64_t paced_since_us;
};

static inline bool admin_is_report(const struct admin_operation *op)
{
    return op->query >= PROTO_QUERY_usage && op->query <= PROTO_QUERY_facts && !op->author;
}

/* Parses a month such as "2026-11" or "2026-3" into its start and end in local time. Returns false
 * if `v` is no month. */
bool admin_period_month(yyjson_mut_val *v, struct proto_span *month);
/* Checks the fields month, since and until. It is the `complete` callback of reports. */
bool admin_period_complete(struct admin_reader *r, void *query);
/* Initialises `p` from the org's row. If the request names a month, sets the bounds of `report` to
 * that month. Returns false if the org's time zone is invalid. */
bool admin_period_begin(struct admin_period *p, const struct proto_org_row *org,
                        yyjson_mut_val *request, struct proto_query *report);

bool admin_period_is_utc(const struct admin_period *p);
/* Writes a time as local time in the org's zone, such as "2026-10-25T02:30:00+01:00". */
void admin_period_local(const struct admin_period *p, int64_t time_us, char text[ADMIN_LOCAL_TEXT]);
/* Appends the period as a part of a file name: "2026-11", "2026-11-01-to-2026-11-15" or
 * "until-2026-11-15". The first and the last day are included. */
void admin_period_name(const struct admin_period *p, struct proto_text *t);
/* Writes a notice if the period may differ from what the user meant. Returns false if there is
 * nothing to tell. */
bool admin_period_notice(const struct admin_period *p, char text[ADMIN_NOTICE_MAX]);
/* Adds the field `period` to an answer. If `zoned` is set, each row with a time also gets
 * `local_time`. Sums of the current month get `forecast`, unless too little of the month has
 * passed. */
void admin_period_write(const struct admin_period *p, yyjson_mut_doc *doc, yyjson_mut_val *to,
                        const struct admin_operation *op);
/* Reads the field `time` of a JSON row. Returns false if the row has none. */
bool admin_period_time_of(yyjson_mut_val *row, int64_t *time_us);

#endif
