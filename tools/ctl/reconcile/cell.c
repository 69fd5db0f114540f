/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/reconcile/cell.h"

#include "proto/args/args.h"
#include "proto/rules/money.h"
#include "tools/ctl/reconcile/bill.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#define DIGITS "0123456789"

/* ---- numbers ---- */

static void cut_out(char *text, const char *part)
{
    char *at = strstr(text, part);
    if (at)
        memmove(at, at + strlen(part), strlen(at + strlen(part)) + 1);
}

/* In lower case, without the currency and without blanks at its ends. */
static const char *bare(struct proto_str text, char out[PROTO_PLAIN_MAX])
{
    char plain[PROTO_PLAIN_MAX];
    (void)proto_plain(text, plain);
    cut_out(plain, "us$");
    cut_out(plain, "usd");
    cut_out(plain, "$");
    return proto_plain(proto_str_of(plain), out);
}

static char other_mark(char mark)
{
    return mark == '.' ? ',' : '.';
}

char cell_mark(struct proto_str text, bool whole)
{
    char room[PROTO_PLAIN_MAX];
    const char *s = bare(text, room), *first = strpbrk(s, ".,");
    if (!first)
        return 0;
    const char *second = strpbrk(first + 1, ".,");
    if (second)
        return other_mark(*first);
    s += strspn(s, "+-");
    const bool may_group = first > s && first - s <= 3 && s[0] != '0' &&
                           strspn(first + 1, DIGITS) == 3 && first[4] == '\0';
    if (!may_group)
        return *first;
    if (!whole || strcmp(first + 1, "000") == 0)
        return 0;
    return other_mark(*first);
}

/* A mark of thousands stands between a digit and three more. */
static bool is_grouping(const char *number, const char *at)
{
    return at > number && strchr(DIGITS, at[-1]) && strspn(at + 1, DIGITS) == 3;
}

bool cell_number(struct proto_str text, char mark, char out[PROTO_PLAIN_MAX])
{
    char room[PROTO_PLAIN_MAX];
    const char *s = bare(text, room);
    bool fraction = false;
    size_t n = 0;
    for (const char *p = s; *p; p++) {
        if (*p == mark && !fraction) {
            out[n++] = '.';
            fraction = true;
        } else if (!strchr(".,' ", *p)) {
            out[n++] = *p;
        } else if (fraction || !is_grouping(s, p) || (mark == 0 && strchr(".,", *p))) {
            return false;
        }
    }
    out[n] = '\0';
    return n > 0;
}

bool cell_count(struct proto_str text, int64_t *n)
{
    int64_t thousandths; /* both are rounded up, so they agree only for a whole number */
    return proto_decimal_scale(text, 0, n) == 0 && *n <= BILL_TOKENS_MAX &&
           proto_decimal_scale(text, 3, &thousandths) == 0 && thousandths == *n * 1000;
}

bool cell_money(struct proto_str text, bool cents, int64_t *nanos)
{
    const bool credit = text.n > 0 && text.p[0] == '-';
    if (proto_decimal_scale((struct proto_str){text.p + credit, text.n - credit}, cents ? 7 : 9,
                            nanos) != 0)
        return false;
    *nanos = credit ? -*nanos : *nanos;
    return true;
}

bool cell_is_total(const char *cell, const char *ends)
{
    const struct proto_str word = {cell, (uint32_t)strcspn(cell, ends)};
    return proto_plain_word("total|totals|subtotal|grand|grand total|sum|summe|gesamt", word).n > 0;
}

/* ---- times ---- */

/* Three numbers with the same sign between them. Returns what follows; NULL: it is no such text. */
static const char *split_date(const char *s, long part[3], char *sign)
{
    *sign = s[strspn(s, DIGITS)];
    for (unsigned i = 0; i < 3; i++) {
        const size_t n = strspn(s, DIGITS);
        if (n == 0 || n > 4 || (i < 2 && (s[n] != *sign || !strchr("-./", *sign) || !*sign)))
            return NULL;
        part[i] = strtol(s, NULL, 10);
        s += n + (i < 2);
    }
    return s;
}

static bool read_date(const char *s, char first, int64_t *us)
{
    char sign, rfc3339[3 * PROTO_PLAIN_MAX];
    long part[3];
    const char *rest = split_date(s, part, &sign);
    if (!rest || (*rest && *rest != 't' && *rest != ' '))
        return false;
    const bool iso = part[0] > 31;
    if (!iso && first == 0 && sign != '.')
        return false;
    const unsigned year = iso ? 0 : 2, day = iso ? 2 : first == 'm', month = 3 - year - day;
    const bool one_digit = *rest && strspn(rest + 1, DIGITS) == 1; /* of the hour */
    (void)snprintf(rfc3339, sizeof rfc3339, "%04ld-%02ld-%02ld%s%s%s%s",
                   part[year] + (part[year] < 100 ? 2000 : 0), part[month], part[day],
                   *rest ? "t" : "", one_digit ? "0" : "", rest + (*rest != '\0'),
                   *rest && !strpbrk(rest, "z+-") ? "z" : "");
    cut_out(rfc3339, " utc");
    return args_date_parse(rfc3339, us);
}

/* The month has its English name, as in "29 Dec 2026", "29-Dec-26" or "December 29, 2026". */
static bool read_named_date(const char *s, int64_t *us)
{
    static const char *const formats[] = {"%d %b %Y",  "%d-%b-%Y", "%d/%b/%Y", "%d. %b %Y",
                                          "%b %d, %Y", "%b %d %Y", "%Y-%b-%d"};
    char numeric[PROTO_PLAIN_MAX + 40];
    for (size_t i = 0; i < sizeof formats / sizeof *formats; i++) {
        struct tm date = {0};
        const char *rest = strptime(s, formats[i], &date);
        /* "Dec 2026" is a month, although strptime finds the day 20 and the year 26 in it. */
        if (!rest || fnmatch("+([a-z]) +([0-9])", s, FNM_EXTMATCH) == 0)
            continue;
        (void)snprintf(numeric, sizeof numeric, "%d.%d.%d%s", date.tm_mday, date.tm_mon + 1,
                       date.tm_year + 1900, rest + strspn(rest, ","));
        return read_date(numeric, 'd', us);
    }
    return false;
}

/* The day has no separators, as in "20260725". */
static bool read_compact_date(const char *s, int64_t *us)
{
    enum { LENGTH = 8 };
    char iso[PROTO_PLAIN_MAX + 2];
    if (strspn(s, DIGITS) != LENGTH)
        return false;
    (void)snprintf(iso, sizeof iso, "%.4s-%.2s-%s", s, s + 4, s + 6);
    return read_date(iso, 0, us);
}

/* Excel counts days since 1899-12-30, and writes the time as a fraction. */
static bool read_day_number(const char *s, int64_t *us)
{
    enum { DAY_OF_1970 = 25569, DAY_OF_2020 = 43831, DECIMALS = 8, PARTS = 100000000 };
    enum { SECOND_US = 1000000 };
    char number[PROTO_PLAIN_MAX];
    int64_t parts;
    if (strspn(s, DIGITS) != 5 || !cell_number(proto_str_of(s), s[5] == ',' ? ',' : '.', number) ||
        proto_decimal_scale(proto_str_of(number), DECIMALS, &parts) != 0 ||
        parts / PARTS < DAY_OF_2020 || parts / PARTS - DAY_OF_1970 > BILL_END_US / BILL_DAY_US)
        return false;
    const int64_t exact_us = (parts - (int64_t)DAY_OF_1970 * PARTS) * (BILL_DAY_US / PARTS);
    *us = exact_us - exact_us % SECOND_US;
    return true;
}

bool cell_time(struct proto_str text, char first, int64_t *us)
{
    char plain[PROTO_PLAIN_MAX];
    int64_t seconds;
    const char *s = proto_plain(text, plain);
    if (strspn(s, DIGITS) == 10 && cell_count(proto_str_of(s), &seconds) &&
        seconds < BILL_END_US / 1000000)
        *us = seconds * 1000000;
    else if (!read_date(s, first, us) && !read_compact_date(s, us) && !read_named_date(s, us) &&
             !read_day_number(s, us))
        return false;
    return *us >= BILL_DAY_US && *us < BILL_END_US;
}
