/* SPDX-License-Identifier: Apache-2.0
 * The period of a report (usage, calls, facts), in the zone of its org. The caller asks the ledger:
 *
 *   admin_read, the org's row, admin_period_begin, [admin_period_query, admin_period_row], the report
 */
#ifndef HOLDFAST_PROTO_ADMIN_PERIOD_H
#define HOLDFAST_PROTO_ADMIN_PERIOD_H

#include "proto/admin/org_zone.h"

enum { ADMIN_LOCAL_TEXT = 40, ADMIN_NOTICE_MAX = 480 };

struct admin_period {
    char zone[ADMIN_ZONE_TEXT];
    char offsets[PROTO_OFFSETS_MAX];
    uint32_t offsets_n;      /* 0: it has not begun */
    bool zoned;              /* the org has more than a utc_offset */
    bool plain_date;         /* a bound was given so, and means UTC */
    struct proto_span asked; /* 0: no bound */
    struct proto_span added; /* what the sums have */
    unsigned rows;           /* that admin_period_row has read */
    int64_t first_row_us;
    int64_t paced_since_us; /* not 0: it is this month, and its sums get a forecast */
};

static inline bool admin_is_report(const struct admin_operation *op)
{
    return op->query >= PROTO_QUERY_usage && op->query <= PROTO_QUERY_facts && !op->author;
}

/* Reads "2026-11" or "2026-3". month: in local time. */
bool admin_period_month(yyjson_mut_val *v, struct proto_span *month);
/* The `complete` of reports: checks month, since and until. */
bool admin_period_complete(struct admin_reader *r, void *query);
/* Gives the query the bounds of the request's month. False: the row is damaged. */
bool admin_period_begin(struct admin_period *p, const struct proto_org_row *org,
                        yyjson_mut_val *request, struct proto_query *report);

bool admin_period_is_utc(const struct admin_period *p);
/* What the zone's clocks show, as "2026-10-25T02:30:00+01:00". */
void admin_period_local(const struct admin_period *p, int64_t time_us, char text[ADMIN_LOCAL_TEXT]);
/* For a file's name: "2026-11", "2026-11-01-to-2026-11-15", "until-2026-11-15". Both days count. */
void admin_period_name(const struct admin_period *p, struct proto_text *t);
/* What people may not expect of this period. False: nothing. */
bool admin_period_notice(const struct admin_period *p, char text[ADMIN_NOTICE_MAX]);
/* Adds `period` to an answer. In a zone it also adds `local_time` to each row that has a time.
 * Sums of this month get `forecast`, unless it is too early. */
void admin_period_write(const struct admin_period *p, yyjson_mut_doc *doc, yyjson_mut_val *to,
                        const struct admin_operation *op);
/* The `time` of a row in JSON. False: it has none. */
bool admin_period_time_of(yyjson_mut_val *row, int64_t *time_us);

#endif
