/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/time/period.h"

#include "proto/admin/nouns.h"
#include "proto/args/args.h"
#include "proto/base/clock.h"
#include "proto/rules/forecast.h"
#include "proto/text/printed.h"

#include <stdio.h>
#include <stdlib.h>

#define MINUTE_US INT64_C(60000000)
#define DAY_US (1440 * MINUTE_US)

/* Bytes at the start of "2026-10-25T02:30:00". */
enum { MONTH = 7, DATE = 10, TO_MINUTE = 16, TO_SECOND = 19 };

/* ---- requests ---- */

bool admin_period_month(yyjson_mut_val *v, struct proto_span *month)
{
    const struct proto_str s = proto_name_trim(admin_text(v));
    char date[32];
    int64_t start_us;
    if (s.n < MONTH - 1 || s.n > MONTH)
        return false;
    (void)snprintf(date, sizeof date, "%.5s%s%.*s-01", s.p, s.n < MONTH ? "0" : "", (int)s.n - 5,
                   s.p + 5);
    if (!args_date_parse(date, &start_us) || start_us == 0)
        return false;
    *month = proto_window_utc(PROTO_WINDOW_monthly, 1, start_us);
    return true;
}

static bool is_word(yyjson_mut_val *v, const char *word)
{
    return proto_str_eq(proto_name_trim(admin_text(v)), proto_str_of(word));
}

static bool is_billing_month(yyjson_mut_val *v)
{
    return is_word(v, "this") || is_word(v, "last");
}

bool admin_period_complete(struct admin_reader *r, void *query)
{
    const struct proto_usage_query *q = &((const struct proto_query *)query)->usage;
    const char *dashes = r->options ? "--" : "";
    yyjson_mut_val *month = admin_member(r, "month");
    struct proto_span unused;
    if (month && (admin_member(r, "since") || admin_member(r, "until")))
        return admin_refuse(r, "month", " and %s%s exclude each other", dashes,
                            admin_member(r, "since") ? "since" : "until");
    if (month && !is_billing_month(month) && !admin_period_month(month, &unused))
        return admin_refuse(r, "month",
                            ": expected a year and a month, as 2026-11, or this or last");
    if (q->until_us != 0 && q->until_us < q->since_us)
        return admin_refuse(r, "until", " is before %ssince", dashes);
    return true;
}

static struct proto_str zone_of(const struct admin_period *p)
{
    return (struct proto_str){p->offsets, p->offsets_n};
}

/* It is a plain date, and the zone's day begins at another time. */
static bool is_utc_date(const struct admin_period *p, yyjson_mut_val *v, int64_t time_us)
{
    const struct proto_str s = proto_name_trim(admin_text(v));
    return s.n == DATE && s.p[4] == '-' && proto_zone_minutes(zone_of(p), time_us) != 0;
}

static void take_billing_month(struct admin_period *p, const struct proto_org_row *org, bool last,
                               struct proto_query *report)
{
    struct proto_span w =
        proto_zone_window(zone_of(p), PROTO_WINDOW_monthly, org->billing_day, base_wall_us());
    if (last)
        w = proto_zone_window(zone_of(p), PROTO_WINDOW_monthly, org->billing_day, w.start_us - 1);
    else if (report->head.kind == PROTO_QUERY_usage && report->usage.step == 0)
        p->paced_since_us = org->created_us > w.start_us ? org->created_us : w.start_us;
    report->usage.since_us = w.start_us;
    report->usage.until_us = w.end_us;
}

static void take_day(const struct admin_period *p, struct proto_str word, int64_t *time_us)
{
    const int64_t today_us =
        proto_zone_window(zone_of(p), PROTO_WINDOW_daily, 1, base_wall_us()).start_us;
    if (proto_plain_word("today", word).n > 0)
        *time_us = today_us;
    else if (proto_plain_word("yesterday", word).n > 0)
        *time_us = proto_zone_window(zone_of(p), PROTO_WINDOW_daily, 1, today_us - 1).start_us;
}

bool admin_period_begin(struct admin_period *p, const struct proto_org_row *org,
                        yyjson_mut_val *request, struct proto_query *report)
{
    struct proto_usage_query *q = &report->usage;
    struct proto_span month;
    char room[PROTO_ZONE_ENTRY];
    const struct proto_str list = proto_zone_of(org->offsets, org->utc_offset, room);
    if (!proto_zone_valid(list))
        return false;
    *p = (struct admin_period){.offsets_n = list.n, .zoned = org->offsets.n > 0};
    memcpy(p->offsets, list.p, list.n);
    admin_zone_name(org->zone, org->utc_offset, p->zone);
    yyjson_mut_val *asked = yyjson_mut_obj_get(request, "month");
    if (is_billing_month(asked)) {
        take_billing_month(p, org, is_word(asked, "last"), report);
    } else if (admin_period_month(asked, &month)) {
        q->since_us = proto_zone_instant(list, month.start_us);
        q->until_us = proto_zone_instant(list, month.end_us);
    }
    take_day(p, admin_text_of(request, "since"), &q->since_us);
    take_day(p, admin_text_of(request, "until"), &q->until_us);
    p->asked = p->added = (struct proto_span){q->since_us, q->until_us};
    p->plain_date = is_utc_date(p, yyjson_mut_obj_get(request, "since"), q->since_us) ||
                    is_utc_date(p, yyjson_mut_obj_get(request, "until"), q->until_us);
    return true;
}

/* ---- texts ---- */

bool admin_period_is_utc(const struct admin_period *p)
{
    return p->offsets_n == PROTO_ZONE_ENTRY && proto_zone_minutes(zone_of(p), 0) == 0;
}

void admin_period_local(const struct admin_period *p, int64_t time_us, char text[ADMIN_LOCAL_TEXT])
{
    const int minutes = proto_zone_minutes(zone_of(p), time_us);
    struct proto_text t = proto_text_over(text, ADMIN_LOCAL_TEXT);
    proto_text_time(&t, time_us + minutes * MINUTE_US);
    (void)snprintf(text + TO_SECOND, ADMIN_LOCAL_TEXT - TO_SECOND, "%c%02d:%02d",
                   minutes < 0 ? '-' : '+', abs(minutes) / 60, abs(minutes) % 60);
}

/* "2026-11-01 00:00", with the seconds if there are any. */
static void put_time(const struct admin_period *p, struct proto_text *t, int64_t time_us)
{
    char text[ADMIN_LOCAL_TEXT];
    admin_period_local(p, time_us, text);
    text[DATE] = ' ';
    proto_text_raw(t, text, time_us % MINUTE_US ? TO_SECOND : TO_MINUTE);
}

static void put_span(const struct admin_period *p, struct proto_text *t, struct proto_span span)
{
    if (span.start_us == 0) {
        proto_text_put(t, span.end_us ? "from the first call" : "all time");
    } else {
        proto_text_put(t, "from ");
        put_time(p, t, span.start_us);
    }
    if (span.end_us != 0) {
        proto_text_put(t, " up to, but not including, ");
        put_time(p, t, span.end_us);
    } else {
        proto_text_put(t, " until now");
    }
    proto_text_printf(t, " (%s)", p->zone);
}

static bool is_midnight(const struct admin_period *p, int64_t time_us)
{
    return proto_zone_window(zone_of(p), PROTO_WINDOW_daily, 1, time_us).start_us == time_us;
}

/* A start such as "7d" is rounded as a matter of course. Whole days are meant exactly. */
static bool is_moved(const struct admin_period *p, int64_t asked_us, int64_t added_us)
{
    return asked_us != added_us && (asked_us % DAY_US == 0 || is_midnight(p, asked_us));
}

bool admin_period_notice(const struct admin_period *p, char text[ADMIN_NOTICE_MAX])
{
    struct proto_text t = proto_text_over(text, ADMIN_NOTICE_MAX);
    if (p->plain_date) {
        proto_text_put(
            &t, "A plain date means midnight UTC, but this organisation's days are those of ");
        proto_text_put(&t, p->zone);
        proto_text_put(&t, ". Ask for a month, or give a time with its offset.");
    }
    if (is_moved(p, p->asked.start_us, p->added.start_us) ||
        is_moved(p, p->asked.end_us, p->added.end_us)) {
        proto_text_put(&t, t.n > 0 ? " " : "");
        proto_text_put(&t, "The sums of that time are kept in longer steps, so these are ");
        put_span(p, &t, p->added);
        proto_text_put(&t, ".");
    }
    return t.n > 0;
}

/* "2026-11-15", or inside a day "2026-11-15T1030". The day of an end is the one before it. */
static void put_bound(const struct admin_period *p, struct proto_text *t, int64_t time_us, bool end)
{
    char text[ADMIN_LOCAL_TEXT];
    struct proto_text utc = proto_text_over(text, sizeof text);
    const bool midnight = is_midnight(p, time_us);
    const bool plain = p->plain_date && time_us % DAY_US == 0;
    if (plain)
        proto_text_time(&utc, time_us - end);
    else
        admin_period_local(p, time_us - (end && midnight), text);
    proto_text_raw(t, text, midnight || plain ? DATE : DATE + 3);
    proto_text_raw(t, text + DATE + 4, midnight || plain ? 0 : 2);
}

void admin_period_name(const struct admin_period *p, struct proto_text *t)
{
    const struct proto_span s = p->added;
    const struct proto_span month =
        proto_zone_window(zone_of(p), PROTO_WINDOW_monthly, 1, s.start_us);
    char text[ADMIN_LOCAL_TEXT];
    admin_period_local(p, s.end_us ? s.start_us : base_wall_us(), text);
    if (s.start_us == month.start_us && s.end_us == month.end_us) {
        proto_text_raw(t, text, MONTH);
        return;
    }
    if (s.start_us != 0)
        put_bound(p, t, s.start_us, false);
    proto_text_put(t, s.start_us ? "-to-" : "until-");
    if (s.end_us != 0)
        put_bound(p, t, s.end_us, true);
    else
        proto_text_raw(t, text, DATE);
}

/* ---- JSON ---- */

bool admin_period_time_of(yyjson_mut_val *row, int64_t *time_us)
{
    return args_date_parse(admin_text_of(row, "time").p, time_us);
}

static void write_local_times(const struct admin_period *p, yyjson_mut_doc *doc,
                              yyjson_mut_val *rows)
{
    char text[ADMIN_LOCAL_TEXT];
    int64_t time_us;
    JSON_EACH (row, rows) {
        if (!admin_period_time_of(row, &time_us))
            continue;
        admin_period_local(p, time_us, text);
        yyjson_mut_obj_add_strcpy(doc, row, "local_time", text);
    }
}

static void write_forecasts(const struct admin_period *p, yyjson_mut_doc *doc, yyjson_mut_val *rows)
{
    struct proto_spending s = {.limit = INT64_MAX,
                               .since_us = p->paced_since_us,
                               .now_us = base_wall_us(),
                               .end_us = p->asked.end_us,
                               .window = PROTO_WINDOW_monthly};
    JSON_EACH (row, rows) {
        s.spent = yyjson_mut_get_sint(yyjson_mut_obj_get(row, "spent_nanos"));
        if (s.spent < 0 || s.now_us >= s.end_us)
            continue;
        const struct proto_forecast f = proto_forecast_of(&s);
        if (f.outlook == PROTO_OUTLOOK_on_track)
            admin_put_money(doc, row, "forecast", f.amount);
    }
}

void admin_period_write(const struct admin_period *p, yyjson_mut_doc *doc, yyjson_mut_val *to,
                        const struct admin_operation *op)
{
    char text[ADMIN_NOTICE_MAX];
    struct proto_text t = proto_text_over(text, sizeof text);
    yyjson_mut_val *period = yyjson_mut_obj_add_obj(doc, to, "period");
    admin_put_time(doc, period, "since", p->added.start_us);
    admin_put_time(doc, period, "until", p->added.end_us);
    yyjson_mut_obj_add_strcpy(doc, period, "time_zone", p->zone);
    yyjson_mut_obj_add_bool(doc, period, "as_asked",
                            p->added.start_us == p->asked.start_us &&
                                p->added.end_us == p->asked.end_us);
    put_span(p, &t, p->added);
    yyjson_mut_obj_add_strcpy(doc, period, "text", text);
    if (admin_period_notice(p, text))
        yyjson_mut_obj_add_strcpy(doc, period, "notice", text);
    if (p->paced_since_us != 0)
        write_forecasts(p, doc, yyjson_mut_obj_get(to, op->rows));
    if (p->zoned)
        write_local_times(p, doc, yyjson_mut_obj_get(to, op->rows));
}
