/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/time/org_zone.h"

#include "proto/admin/nouns.h"
#include "proto/admin/time/zone_data.h"
#include "proto/base/clock.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <time.h>

#define SECOND_US INT64_C(1000000)
#define GIVEN(member) (1u << offsetof(struct proto_org_set_nth, member))

static void name_offset(int64_t minutes, char name[ADMIN_ZONE_TEXT])
{
    (void)snprintf(name, ADMIN_ZONE_TEXT, minutes ? "UTC%c%02d:%02d" : "UTC",
                   minutes < 0 ? '-' : '+', abs((int)minutes) / 60, abs((int)minutes) % 60);
}

void admin_zone_name(struct proto_str zone, int64_t utc_offset, char name[ADMIN_ZONE_TEXT])
{
    if (zone.n > 0)
        (void)snprintf(name, ADMIN_ZONE_TEXT, "%.*s", (int)zone.n, zone.p);
    else
        name_offset(utc_offset * 60, name);
}

/* ---- requests ---- */

/* Takes up to `most` digits. Returns how many there were. */
static int take_digits(const char **p, int most, int *value)
{
    int n = 0;
    for (*value = 0; n < most && isdigit((unsigned char)**p); n++)
        *value = *value * 10 + *(*p)++ - '0';
    return n;
}

/* "2", "+2", "-3.5", "5,75", "+05:30", "+0530", "UTC+2", "GMT -3", "UTC". */
static bool parse_offset(const char *p, int *minutes)
{
    static const char minus_sign[] = "\xe2\x88\x92"; /* U+2212, as web pages print offsets */
    int hours, part = 0;
    if (strncasecmp(p, "UTC", 3) == 0 || strncasecmp(p, "GMT", 3) == 0)
        p = p[3] ? p + 3 + strspn(p + 3, " ") : "0";
    const bool long_minus = strncmp(p, minus_sign, strlen(minus_sign)) == 0;
    const int sign = *p == '-' || long_minus ? -1 : 1;
    p += long_minus ? strlen(minus_sign) : *p == '-' || *p == '+';
    const int digits = take_digits(&p, 4, &hours);
    const char mark = *p;
    p += mark != '\0';
    if (digits == 4 && mark == '\0') {
        part = hours % 100;
        hours /= 100;
    } else if (mark == '.' || mark == ',') { /* quarters only: 5.30 may mean 5:30 */
        const int decimals = take_digits(&p, 2, &part);
        part *= decimals == 1 ? 10 : 1;
        part = decimals > 0 && part % 25 == 0 ? part * 60 / 100 : 60;
    } else if (mark != '\0' && (mark != ':' || take_digits(&p, 2, &part) != 2)) {
        return false;
    }
    *minutes = sign * (hours * 60 + part);
    return digits > 0 && *p == '\0' && part < 60 && *minutes >= PROTO_ZONE_MINUTES_MIN &&
           *minutes <= PROTO_ZONE_MINUTES_MAX;
}

/* Without the blanks at its ends. "": it is too long, or neither a text nor a whole number. */
static void text_of(yyjson_mut_val *v, char text[ADMIN_ZONE_TEXT])
{
    const struct proto_str s = proto_name_trim(admin_text(v));
    memset(text, 0, ADMIN_ZONE_TEXT);
    if (yyjson_mut_is_int(v))
        (void)snprintf(text, ADMIN_ZONE_TEXT, "%.10g", yyjson_mut_get_num(v));
    else if (s.n < ADMIN_ZONE_TEXT && proto_utf8_clean(s))
        (void)snprintf(text, ADMIN_ZONE_TEXT, "%.*s", (int)s.n, s.p);
}

static bool set_list(struct admin_reader *r, struct proto_org_set *set, const char *name,
                     const char *offsets, size_t n)
{
    r->given |= GIVEN(zone) | GIVEN(offsets);
    return admin_keep(r, name, strlen(name), &set->zone) &&
           admin_keep(r, offsets, n, &set->offsets);
}

static bool set_offset(struct admin_reader *r, struct proto_org_set *set, int minutes)
{
    char name[ADMIN_ZONE_TEXT], entry[PROTO_ZONE_ENTRY];
    if (minutes % 60 == 0) {
        set->utc_offset = minutes / 60;
        r->given |= GIVEN(utc_offset);
        return true;
    }
    name_offset(minutes, name);
    proto_zone_put(entry, (struct proto_zone_entry){0, minutes});
    return set_list(r, set, name, entry, sizeof entry);
}

/* The list begins with a year, so a command that is sent again has the same bytes. */
static int64_t start_of_list_s(void)
{
    struct tm now = {0};
    (void)gmtime_r(&(time_t){base_wall_us() / SECOND_US}, &now);
    return timegm(&(struct tm){.tm_year = now.tm_year - ADMIN_ZONE_YEARS_BACK, .tm_mday = 1});
}

static bool set_named(struct admin_reader *r, struct proto_org_set *set, const char *name)
{
    char offsets[PROTO_OFFSETS_MAX], meant[ADMIN_ZONE_TEXT];
    const int n = zone_data_read(name, start_of_list_s(), offsets);
    if (n > 0)
        return set_list(r, set, name, offsets, (size_t)n);
    if (n == -ENOPKG)
        return admin_refuse(r, r->member, ": %s has no zone data; install the package tzdata",
                            zone_data_folder());
    if (n == -ERANGE)
        return admin_refuse(r, r->member, ": %s has an offset that is not from -12:00 to +14:00",
                            name);
    if (n == -EBADMSG)
        return admin_refuse(r, r->member, ": %s/%s is no TZif file of version 2 or later",
                            zone_data_folder(), name);
    if (zone_data_suggest(name, meant))
        return admin_refuse(r, r->member, ": no zone is called '%s'. Did you mean %s?", name,
                            meant);
    return admin_refuse(r, r->member,
                        ": no zone is called '%s'; expected a name as "
                        "Europe/Amsterdam, or an offset from -12:00 to +14:00",
                        name);
}

bool admin_zone_complete(struct admin_reader *r, void *body)
{
    yyjson_mut_val *zone = admin_member(r, "time_zone"), *offset = admin_member(r, "utc_offset");
    char text[ADMIN_ZONE_TEXT];
    int minutes;
    if (!zone && !offset)
        return true;
    r->member = zone ? "time_zone" : "utc_offset";
    if (zone && offset)
        return admin_refuse(r, r->member, " and %s exclude each other",
                            r->options ? "--utc-offset" : "utc_offset");
    if (zone ? !yyjson_mut_is_str(zone) : yyjson_mut_is_real(offset))
        return admin_refuse(r, r->member, ": expected %sa text, as \"+05:30\"",
                            zone ? "" : "a whole number, or ");
    text_of(zone ? zone : offset, text);
    if (parse_offset(text, &minutes))
        return set_offset(r, body, minutes);
    if (offset)
        return admin_refuse(r, r->member,
                            ": expected a number from -12 to 14, as +2, 5.5 or "
                            "+05:30; the name of a zone goes into %s",
                            r->options ? "--time-zone" : "time_zone");
    if (r->find)
        return set_named(r, body, text);
    r->given |= GIVEN(zone); /* only a check: with --url, the edge's zone data counts */
    return true;
}

/* ---- answers ---- */

/* A list that is not full has every change that the zone data knew. */
static void write_zone(yyjson_mut_doc *doc, yyjson_mut_val *to, struct proto_str zone,
                       struct proto_str list)
{
    char name[ADMIN_ZONE_TEXT];
    const int minutes = proto_zone_minutes(list, base_wall_us());
    admin_zone_name(zone, minutes / 60, name);
    admin_put(doc, to, "time_zone", yyjson_mut_strcpy(doc, name));
    admin_put(doc, to, "utc_offset_minutes", yyjson_mut_sint(doc, minutes));
    const int64_t until_s =
        list.n == PROTO_OFFSETS_MAX ? proto_zone_get(list, PROTO_ZONE_ENTRIES - 1).from_s : 0;
    admin_put_time(doc, to, "time_zone_until", until_s * SECOND_US);
}

void admin_zone_write_row(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct proto_org_row *org,
                          bool all)
{
    char room[PROTO_ZONE_ENTRY];
    const struct proto_str list = proto_zone_of(org->offsets, org->utc_offset, room);
    if (!proto_zone_valid(list))
        return;
    write_zone(doc, to, org->zone, list);
    yyjson_mut_val *entries = all ? yyjson_mut_obj_add_arr(doc, to, "utc_offsets") : NULL;
    for (uint32_t i = 0; entries && i < list.n / PROTO_ZONE_ENTRY; i++) {
        const struct proto_zone_entry e = proto_zone_get(list, i);
        yyjson_mut_val *entry = yyjson_mut_arr_add_obj(doc, entries);
        admin_put_time(doc, entry, "since", i > 0 ? e.from_s * SECOND_US : 0);
        admin_put(doc, entry, "minutes", yyjson_mut_sint(doc, e.minutes));
    }
}

void admin_zone_write_change(yyjson_mut_doc *doc, yyjson_mut_val *to,
                             const struct proto_org_set *set)
{
    char room[PROTO_ZONE_ENTRY];
    const struct proto_str list = proto_zone_of(set->offsets, set->utc_offset, room);
    if (!(set->given & (GIVEN(zone) | GIVEN(utc_offset))))
        return;
    admin_put(doc, to, "utc_offset",
              yyjson_mut_sint(doc, proto_zone_minutes(list, base_wall_us()) / 60));
    write_zone(doc, to, set->zone, list);
}
