/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/terminal/value.h"

#include "proto/admin/statement/paper.h"
#include "proto/args/args.h"
#include "proto/base/clock.h"
#include "proto/rules/money.h"
#include "proto/text/printed.h"
#include "proto/text/str.h"

#include <inttypes.h>

enum {
    WORD_MAX = 80,
    NEAR_S = 150 * 86400, /* A time that is further from now has its year. */
};

/* Users choose these texts, so they stay as they are even if they look like a time. */
static const char chosen_texts[] = "name label key team team_name customer user agent session env "
                                   "model who reason reference text";
/* These numbers get thousands separators. Others may be ids, which users copy. */
static const char counts[] = "calls errors refused tokens tokens_in tokens_out in cached out rpm "
                             "tpm max_rpm max_tpm max_input max_output stored_bytes "
                             "max_stored_bytes";

/* ---- names of fields ---- */

bool fields_have(const char *fields, const char *name)
{
    if (fields == NULL)
        return false;
    for (struct proto_str rest = proto_str_of(fields); rest.n > 0;)
        if (proto_str_is(proto_str_take(&rest, ' '), name))
            return true;
    return false;
}

const char *fields_next(const struct screen *s, const char **fields)
{
    if (*fields == NULL || **fields == '\0')
        return NULL;
    struct proto_str rest = proto_str_of(*fields);
    const struct proto_str name = proto_str_take(&rest, ' ');
    *fields = rest.p;
    return admin_copy(s->doc, name).p;
}

const char *value_words(const struct screen *s, const char *name)
{
    char words[WORD_MAX];
    (void)snprintf(words, sizeof words, "%s", name);
    for (char *p = words; (p = strchr(p, '_')) != NULL;)
        *p = ' ';
    return screen_format(s, "%s", words);
}

/* ---- numbers ---- */

static const char *grouped(const struct screen *s, uint64_t n)
{
    char text[WORD_MAX];
    struct proto_text t = proto_text_over(text, sizeof text);
    paper_print_grouped(&t, n);
    return screen_format(s, "%s", text);
}

static uint64_t rounded(uint64_t nanos)
{
    uint64_t unit = PAPER_CENT;
    while (unit > 1 && nanos < 10 * unit)
        unit /= 10;
    return (nanos + unit / 2) / unit * unit;
}

const char *value_dollars(const struct screen *s, int64_t nanos)
{
    const uint64_t dollar = PROTO_NANOS_PER_DOLLAR;
    const char *sign = "";
    uint64_t size = (uint64_t)nanos;
    if (nanos < 0) {
        sign = "-";
        size = 0 - size;
    }
    if (size % dollar == 0)
        return screen_format(s, "%s$%s", sign, grouped(s, size / dollar));
    if (!s->exact)
        size = rounded(size);
    return screen_format(s, "%s$%s%s", sign, grouped(s, size / dollar),
                         proto_dollars((int64_t)(size % dollar)).text + strlen("0"));
}

static yyjson_mut_val *nanos_field(yyjson_mut_val *row, const char *field)
{
    char name[WORD_MAX];
    (void)snprintf(name, sizeof name, "%s_nanos", field);
    return yyjson_mut_obj_get(row, name);
}

int64_t value_nanos(yyjson_mut_val *row, const char *field)
{
    return yyjson_mut_get_sint(nanos_field(row, field));
}

/* ---- times ---- */

/* Reads the date and the time of day, and ignores the zone. */
static bool read_time(const char *text, struct tm *tm)
{
    int64_t unused;
    *tm = (struct tm){0};
    return strptime(text, "%Y-%m-%dT%H:%M:%S", tm) != NULL && args_date_parse(text, &unused);
}

static const char *time_text(const struct screen *s, const char *rfc3339)
{
    struct tm tm;
    char text[WORD_MAX];
    (void)read_time(rfc3339, &tm);
    if (llabs(timegm(&tm) - base_wall_us() / 1000000) < NEAR_S)
        (void)strftime(text, sizeof text, "%b %d %H:%M", &tm);
    else
        (void)strftime(text, sizeof text, "%Y-%m-%d %H:%M", &tm);
    return screen_format(s, "%s", text);
}

const char *value_with_times(const struct screen *s, const char *sentence)
{
    const char *done = "", *rest = sentence;
    for (const char *at = sentence; *at != '\0'; at++) {
        struct tm unused;
        const int n = (int)strspn(at, "0123456789-:.T");
        if (at < rest || at[n] != 'Z')
            continue;
        const char *word = screen_format(s, "%.*sZ", n, at);
        if (read_time(word, &unused)) {
            done =
                screen_format(s, "%s%.*s%s UTC", done, (int)(at - rest), rest, time_text(s, word));
            rest = at + strlen(word);
        }
    }
    return screen_join(s, done, "", rest);
}

/* ---- any field ---- */

enum value_kind value_kind(yyjson_mut_val *row, const char *field)
{
    yyjson_mut_val *v = yyjson_mut_obj_get(row, field);
    const struct proto_str text = admin_text(v);
    struct tm unused;
    if (yyjson_mut_is_int(v))
        return VALUE_NUMBER;
    if (text.n == 0 || proto_str_is(text, "unlimited"))
        return VALUE_TEXT;
    if (yyjson_mut_is_int(nanos_field(row, field)))
        return VALUE_MONEY;
    if (!read_time(text.p, &unused) || fields_have(chosen_texts, field))
        return VALUE_TEXT;
    return text.p[text.n - 1] == 'Z' ? VALUE_UTC_TIME : VALUE_LOCAL_TIME;
}

bool value_is_set(yyjson_mut_val *row, const char *field)
{
    yyjson_mut_val *v = yyjson_mut_obj_get(row, field);
    if (value_kind(row, field) == VALUE_MONEY)
        return value_nanos(row, field) != 0;
    if (yyjson_mut_is_str(v) || yyjson_mut_is_ctn(v))
        return yyjson_mut_get_len(v) > 0;
    return yyjson_mut_get_bool(v) || yyjson_mut_get_uint(v) != 0;
}

static const char *scalar_text(const struct screen *s, yyjson_mut_val *v)
{
    if (yyjson_mut_is_bool(v))
        return yyjson_mut_get_bool(v) ? "yes" : "no";
    if (yyjson_mut_is_uint(v))
        return screen_format(s, "%" PRIu64, yyjson_mut_get_uint(v));
    if (yyjson_mut_is_sint(v))
        return screen_format(s, "%" PRId64, yyjson_mut_get_sint(v));
    return admin_copy(s->doc, admin_text(v)).p;
}

const char *value_cell(const struct screen *s, yyjson_mut_val *row, const char *field)
{
    yyjson_mut_val *v = yyjson_mut_obj_get(row, field);
    const enum value_kind kind = value_kind(row, field);
    if (kind == VALUE_MONEY)
        return value_dollars(s, value_nanos(row, field));
    if (kind == VALUE_UTC_TIME || kind == VALUE_LOCAL_TIME)
        return time_text(s, admin_text(v).p);
    if (yyjson_mut_get_sint(v) > 0 && fields_have(counts, field))
        return grouped(s, yyjson_mut_get_uint(v));
    const char *text = scalar_text(s, v);
    JSON_EACH (item, v)
        text = screen_join(s, text, ", ", scalar_text(s, item));
    return text;
}

const char *value_text(const struct screen *s, yyjson_mut_val *row, const char *field)
{
    const char *text = value_cell(s, row, field);
    if (value_kind(row, field) == VALUE_UTC_TIME)
        return screen_format(s, "%s UTC", text);
    return text;
}

const char *value_phrase(const struct screen *s, yyjson_mut_val *row, const char *field)
{
    const char *text = value_text(s, row, field);
    if (fields_have("rpm tpm parallel max_rpm max_tpm max_parallel", field) &&
        !value_is_set(row, field))
        return "unlimited";
    if (text[0] != '\0')
        return text;
    if (strcmp(field, "models") == 0)
        return "all";
    return fields_have("expires reset", field) ? "never" : "none";
}
