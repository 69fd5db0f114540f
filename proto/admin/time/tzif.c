/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/time/tzif.h"

#include "proto/base/bytes.h"

#include <time.h>

enum { HEAD = 44, TYPE_BYTES = 6, FOOTER_MAX = 128, HOUR_S = 3600, DAY_S = 86400 };

/* The entries so far. */
struct changes {
    struct tzif_change *e;
    unsigned n, max;
};

/* Transitions come in the order of time. Those before the first entry only set its offset. */
static void note(struct changes *c, int64_t time_s, int32_t east_s)
{
    struct tzif_change *last = &c->e[c->n - 1];
    if (time_s <= last->time_s) {
        last->east_s = east_s;
        if (c->n > 1 && last[-1].east_s == east_s) /* summer time all year ends as it begins */
            c->n--;
    } else if (east_s != last->east_s && c->n < c->max) {
        c->e[c->n++] = (struct tzif_change){time_s, east_s};
    }
}

/* ---- the footer: a TZ string of POSIX, as "CET-1CEST,M3.5.0,M10.5.0/3" (RFC 8536, 3.3) ---- */

/* When clocks are set in each year. */
struct yearly {
    char
        form; /* M: month, week and day; J: a day that does not count February 29; 0: one that does */
    int month, week, day, time_s;
};

static bool skip(const char **p, char c)
{
    const bool is = **p == c;
    *p += is;
    return is;
}

static bool read_number(const char **p, int least, int most, int *n)
{
    const char *first = *p;
    for (*n = 0; **p >= '0' && **p <= '9' && *n <= most; ++*p)
        *n = *n * 10 + (**p - '0');
    return *p > first && *n >= least && *n <= most;
}

static bool skip_name(const char **p)
{
    const bool quoted = skip(p, '<');
    const size_t n = strcspn(*p, quoted ? ">" : "+-0123456789,");
    *p += n;
    return n > 0 && (!quoted || skip(p, '>'));
}

/* "-1", "5:30", "2:45:00" */
static bool read_clock(const char **p, int *seconds)
{
    int hour, minute = 0, second = 0;
    const bool minus = !skip(p, '+') && skip(p, '-');
    if (!read_number(p, 0, 167, &hour) || (skip(p, ':') && !read_number(p, 0, 59, &minute)) ||
        (skip(p, ':') && !read_number(p, 0, 59, &second)))
        return false;
    *seconds = (minus ? -1 : 1) * (hour * HOUR_S + minute * 60 + second);
    return true;
}

static bool read_yearly(const char **p, struct yearly *y)
{
    bool ok = skip(p, ',');
    *y = (struct yearly){.form = **p, .time_s = 2 * HOUR_S};
    if (skip(p, 'M'))
        ok = ok && read_number(p, 1, 12, &y->month) && skip(p, '.') &&
             read_number(p, 1, 5, &y->week) && skip(p, '.') && read_number(p, 0, 6, &y->day);
    else
        ok = ok && read_number(p, skip(p, 'J'), 365, &y->day);
    return ok && (!skip(p, '/') || read_clock(p, &y->time_s));
}

/* On the clock that is valid until then. year: as in struct tm. */
static int64_t local_time_of(const struct yearly *y, int year)
{
    struct tm tm = {.tm_year = year, .tm_mday = y->day + 1};
    if (y->form == 'J') { /* day 60 is always March 1 */
        tm.tm_mon = y->day < 60 ? 0 : 2;
        tm.tm_mday = y->day < 60 ? y->day : y->day - 59;
    } else if (y->form == 'M') { /* week 5 is the last seven days of the month */
        tm.tm_mon = y->week == 5 ? y->month : y->month - 1;
        tm.tm_mday = y->week == 5 ? -6 : 7 * y->week - 6;
    }
    const int64_t day_s = timegm(&tm);
    const int64_t later = y->form == 'M' ? (y->day - tm.tm_wday + 7) % 7 : 0;
    return day_s + later * DAY_S + y->time_s;
}

/* after_s: the file's last transition. The rule holds from then on. */
static bool follow_rule(struct changes *c, const char *p, int64_t after_s)
{
    struct yearly rule[2]; /* summer time begins, and ends */
    int west_s[2];         /* before that */
    struct tm from;
    if (!skip_name(&p) || !read_clock(&p, &west_s[0]))
        return false;
    if (*p == '\0')
        return true;
    west_s[1] = west_s[0] - HOUR_S;
    if (!skip_name(&p) || (*p != ',' && !read_clock(&p, &west_s[1])) ||
        !read_yearly(&p, &rule[0]) || !read_yearly(&p, &rule[1]) || *p != '\0' ||
        !gmtime_r(&(time_t){after_s > c->e->time_s ? after_s : c->e->time_s}, &from))
        return false;
    for (int i = -1; i < (int)c->max && c->n < c->max && from.tm_year < 10000; i++) {
        const int64_t at_s[] = {local_time_of(&rule[0], from.tm_year + i) + west_s[0],
                                local_time_of(&rule[1], from.tm_year + i) + west_s[1]};
        const bool south = at_s[1] < at_s[0];
        for (unsigned k = 0; k < 2; k++)
            if (at_s[k ^ south] > after_s)
                note(c, at_s[k ^ south], -west_s[!(k ^ south)]);
        if (i + 1 == (int)c->max && c->n > 1) /* it has room, so that is summer time all year */
            c->n--;
    }
    return true;
}

/* ---- the file ---- */

/* A header, and the data behind it. */
struct block {
    const uint8_t *data;
    uint64_t leaps, times, types, size;
};

/* width: bytes of a time. */
static bool read_block(struct proto_str file, uint64_t at, unsigned width, struct block *b)
{
    if (file.n < at + HEAD || memcmp(file.p + at, "TZif", 4) != 0 || file.p[at + 4] < '2')
        return false;
    const uint8_t *head = (const uint8_t *)file.p + at;
    *b = (struct block){.data = head + HEAD,
                        .leaps = base_get_be(head + 28, 4),
                        .times = base_get_be(head + 32, 4),
                        .types = base_get_be(head + 36, 4)};
    b->size = HEAD + b->times * (width + 1) + b->types * TYPE_BYTES + b->leaps * (width + 4) +
              base_get_be(head + 20, 4) + base_get_be(head + 24, 4) + base_get_be(head + 40, 4);
    return at + b->size <= file.n;
}

unsigned tzif_changes(struct proto_str file, int64_t from_s, struct tzif_change *out, unsigned max)
{
    struct block old, b;
    char footer[FOOTER_MAX];
    if (!read_block(file, 0, 4, &old) || !read_block(file, old.size, 8, &b) || b.types == 0 ||
        b.leaps > 0)
        return 0;
    const uint8_t *type_of = b.data + b.times * 8, *types = type_of + b.times;
    struct changes c = {out, 1, max};
    int64_t last_s = INT64_MIN;
    out[0] = (struct tzif_change){from_s, (int32_t)base_get_be(types, 4)};
    for (uint64_t i = 0; i < b.times; i++) {
        const int64_t time_s = (int64_t)base_get_be(b.data + i * 8, 8);
        if (type_of[i] >= b.types || time_s <= last_s)
            return 0;
        note(&c, time_s, (int32_t)base_get_be(types + (size_t)type_of[i] * TYPE_BYTES, 4));
        last_s = time_s;
    }
    const char *rest = file.p + old.size + b.size;
    const size_t n = file.n - old.size - b.size;
    if (n < 2 || n > sizeof footer || rest[0] != '\n' || rest[n - 1] != '\n')
        return 0;
    *(char *)mempcpy(footer, rest + 1, n - 2) = '\0';
    return n == 2 || follow_rule(&c, footer, last_s) ? c.n : 0;
}
