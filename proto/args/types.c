/* SPDX-License-Identifier: Apache-2.0
 * The types of values. Each reads a text and, where it cannot, says what it expects.
 */
#include "proto/args/args.h"

#include "proto/rules/money.h"
#include "proto/text/text.h"
#include "proto/wire/wire.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

static void expect(char expected[ARGS_EXPECTED_MAX], const char *what)
{
    (void)snprintf(expected, ARGS_EXPECTED_MAX, "%s", what);
}

bool args_type_number(const struct args_option *o, const char *text, int64_t *number,
                      char expected[ARGS_EXPECTED_MAX])
{
    (void)snprintf(expected, ARGS_EXPECTED_MAX, "a number from %" PRId64 " to %" PRId64 "%s",
                   o->min, o->max, strpbrk(text, ",.") ? ", without a comma or a point" : "");
    return proto_plain_integer(proto_str_of(text), number) && *number >= o->min &&
           *number <= o->max;
}

/* ---- times ---- */

static const struct unit {
    const char *name, *words;
    int64_t ms;
} units[] = {{"ms", "ms", 1},
             {"s", "s|sec|second|seconds", 1000},
             {"m", "m|min|minute|minutes", 60000},
             {"h", "h|hour|hours", 3600000},
             {"d", "d|day|days", 86400000}};
enum { UNITS = sizeof units / sizeof units[0] };

bool args_span_parse(const char *typed, const char *unit, double *ms)
{
    char plain[PROTO_PLAIN_MAX], *end;
    const char *text = proto_plain(proto_str_of(typed), plain);
    text += text[0] == '+';
    size_t n = strspn(text, "0123456789."); /* strtod() takes more than decimals */
    double v = strtod(text, &end);
    const bool month = strchr(typed, 'M') && strcmp(end + (*end == ' '), "m") == 0; /* perhaps */
    if (n == 0 || end != text + n || month)
        return false;
    for (unsigned i = 0; i < UNITS; i++)
        if (proto_plain_word(units[i].words, proto_str_of(*end ? end : unit)).n > 0) {
            *ms = v * (double)units[i].ms;
            return true;
        }
    return false;
}

/* In the largest unit that gives a whole number. */
static void put_time(struct proto_text *t, int64_t ms)
{
    unsigned i = UNITS - 1;
    while (i > 0 && (ms == 0 || ms % units[i].ms != 0))
        i--;
    proto_text_int(t, ms / units[i].ms);
    proto_text_put(t, units[i].name);
}

bool args_type_time(const struct args_option *o, const char *text, int64_t *number,
                    char expected[ARGS_EXPECTED_MAX])
{
    struct proto_text t = proto_text_over(expected, ARGS_EXPECTED_MAX);
    bool in_ms = strcmp(o->value, "MS") == 0;
    double ms;
    proto_text_put(&t, "a time from ");
    put_time(&t, o->min);
    proto_text_put(&t, " to ");
    put_time(&t, o->max);
    proto_text_put(&t, in_ms ? ", as 500, 500ms or 2s" : ", as 90, 90s or 2m");
    if (!args_span_parse(text, in_ms ? "ms" : "s", &ms))
        return false;
    *number = (int64_t)(ms + 0.5);
    return ms >= (double)o->min && ms <= (double)o->max;
}

bool args_type_date(const struct args_option *o, const char *text, int64_t *number,
                    char expected[ARGS_EXPECTED_MAX])
{
    (void)o;
    expect(expected, "a date or a time, as 2026-11-22 or 2026-11-22T10:00:00Z");
    return args_date_parse(text, number);
}

/* ---- words ---- */

bool args_type_text(const struct args_option *o, const char *text, int64_t *number,
                    char expected[ARGS_EXPECTED_MAX])
{
    struct proto_str s = proto_str_of(text);
    (void)number;
    (void)snprintf(expected, ARGS_EXPECTED_MAX,
                   "%s%" PRId64 " bytes of UTF-8 without control characters",
                   o->min > 0 ? "1 to " : "at most ", o->max);
    return s.n >= o->min && s.n <= o->max && proto_utf8_clean(s);
}

bool args_type_word(const struct args_option *o, const char *text, int64_t *number,
                    char expected[ARGS_EXPECTED_MAX])
{
    struct proto_text t = proto_text_over(expected, ARGS_EXPECTED_MAX);
    size_t n = strlen(text);
    bool found = false;
    (void)number;
    for (const char *word = o->value; *word;) {
        size_t len = strcspn(word, "|");
        bool last = word[len] == '\0';
        found = found || (len == n && memcmp(word, text, n) == 0);
        proto_text_put(&t, word == o->value ? "" : last ? " or " : ", ");
        proto_text_raw(&t, word, len);
        word += len + !last;
    }
    return found;
}

bool args_type_yes_no(const struct args_option *o, const char *text, int64_t *number,
                      char expected[ARGS_EXPECTED_MAX])
{
    (void)o;
    expect(expected, "yes or no");
    *number = proto_plain_word("yes", proto_str_of(text)).n > 0;
    return *number || proto_plain_word("no", proto_str_of(text)).n > 0;
}

/* ---- what proto/ defines ---- */

bool args_type_money(const struct args_option *o, const char *text, int64_t *number,
                     char expected[ARGS_EXPECTED_MAX])
{
    (void)o;
    expect(expected, proto_money_expected(proto_str_of(text)));
    return proto_money_parse(proto_str_of(text), number) == 0 && *number >= 0;
}

bool args_type_uuid(const struct args_option *o, const char *text, int64_t *number,
                    char expected[ARGS_EXPECTED_MAX])
{
    struct proto_uuid u;
    (void)o;
    (void)number;
    expect(expected, "a UUID");
    return proto_uuid_parse(proto_str_of(text), &u);
}
