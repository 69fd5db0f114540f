/* SPDX-License-Identifier: Apache-2.0
 * Works out which period a report covers, in the time zone of the report's org, and describes the
 * period as text and as JSON. The report `usage` has totals. The reports `calls` and `facts` list
 * individual calls. All three come from the *usage store*, the ledger's database of past calls.
 */
#ifndef HOLDFAST_PROTO_ADMIN_TIME_PERIOD_H
#define HOLDFAST_PROTO_ADMIN_TIME_PERIOD_H

#include "proto/admin/time/org_zone.h"

enum { ADMIN_LOCAL_TEXT = 40, ADMIN_NOTICE_MAX = 480 };

struct admin_period {
    char zone[ADMIN_ZONE_TEXT];
    char offsets[PROTO_OFFSETS_MAX];
    /* This is the length of `offsets`. It is 0 until admin_period_begin() has succeeded. */
    uint32_t offsets_n;
    /* `zoned` is false if the org's time zone is a fixed number of whole hours from UTC, and true
     * for any other zone. */
    bool zoned;
    /* A date without a time means midnight UTC, but the user may expect local midnight.
     * `plain_date` is true if the request has such a date, and the org's day does not begin at
     * midnight UTC. */
    bool plain_date;
    /* The request asks for this period. A start or end of 0 means unbounded. */
    struct proto_span asked;
    /* `added` is the period that the report's totals actually cover. It may differ from `asked`:
     * the usage store keeps old totals in coarser intervals, and rounds the period to those
     * intervals. */
    struct proto_span added;
    /* The usage store sends the start of `added` in one row, and the end in another. `rows` counts
     * how many of these rows have been read. */
    unsigned rows;
    int64_t first_row_us;
    /* If the report is for the current month, it gets a forecast that extrapolates the spend since
     * `paced_since_us`. The value 0 means that the report gets no forecast. */
    int64_t paced_since_us;
};

static inline bool admin_is_report(const struct admin_operation *op)
{
    return op->query >= PROTO_QUERY_usage && op->query <= PROTO_QUERY_facts && !op->author;
}

/* Parses a month such as "2026-11" or "2026-3" into its start and end. Both are local times: the
 * caller must still apply the time zone's UTC offset. Returns false if `v` is not a month. */
bool admin_period_month(yyjson_mut_val *v, struct proto_span *month);
/* Validates the request's fields `month`, `since` and `until`. The report operations call this
 * function after their fields have been parsed. Returns false if it refuses the request. */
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
/* Writes a warning to `text` if the period may differ from what the user meant, for example because
 * it was rounded. Returns false if no warning is needed. */
bool admin_period_notice(const struct admin_period *p, char text[ADMIN_NOTICE_MAX]);
/* Adds the field `period` to the JSON answer `to`. If p->zoned is set, each row that has a time
 * also gets the field `local_time`. In a usage report for the current month, each row gets the
 * field `forecast`, unless too little of the month has passed. */
void admin_period_write(const struct admin_period *p, yyjson_mut_doc *doc, yyjson_mut_val *to,
                        const struct admin_operation *op);
/* Reads the field `time` of a JSON row. Returns false if the row has none. */
bool admin_period_time_of(yyjson_mut_val *row, int64_t *time_us);

#endif
