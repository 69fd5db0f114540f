/* SPDX-License-Identifier: Apache-2.0
 * Reads JSON requests into the bodies of commands and queries.
 */
#include "proto/admin/nouns.h"

#include "proto/admin/lines.h"
#include "proto/admin/lookup.h"
#include "proto/admin/person.h"
#include "proto/args/args.h"
#include "proto/base/clock.h"
#include "proto/base/format.h"
#include "proto/rules/budget.h"
#include "proto/rules/money.h"
#include "proto/rules/window.h"
#include "proto/secret/vault.h"

#include <inttypes.h>
#include <stdio.h>

#define SAME_LAYOUT(m)                                                                             \
    _Static_assert(                                                                                \
        offsetof(struct proto_##m, scope) == 0 &&                                                  \
            offsetof(struct proto_##m, subject) == offsetof(struct admin_subject, subject) &&      \
            offsetof(struct proto_##m, selector) == offsetof(struct admin_subject, selector),      \
        "begins like struct admin_subject")
SAME_LAYOUT(budget_put);
SAME_LAYOUT(limit_put);
SAME_LAYOUT(limit_delete);
SAME_LAYOUT(guardrail_bind);
SAME_LAYOUT(prompt_put);

__attribute__((format(printf, 2, 3))) static bool expect(struct admin_reader *r, const char *format,
                                                         ...)
{
    BASE_FORMAT(r->expected, sizeof r->expected, format);
    return false;
}

/* ---- words ---- */

static bool is_one_of(const char *words, struct proto_str s)
{
    return proto_plain_word(words, s).n > 0;
}

/* "a|b|c" as "a, b or c" */
static bool expect_word(struct admin_reader *r, const char *words)
{
    _Static_assert((int)ADMIN_EXPECTED_MAX == ARGS_EXPECTED_MAX, "the size of `expected`");
    (void)args_type_word(&(struct args_option){.value = words}, "", NULL, r->expected);
    return false;
}

/* ---- kinds ---- */

static bool read_number(struct admin_reader *r, const struct admin_field *f, yyjson_mut_val *v,
                        void *to)
{
    const uint64_t most = f->max > 0     ? (uint64_t)f->max
                          : f->size == 8 ? INT64_MAX
                                         : ((uint64_t)1 << (8 * f->size)) - 1;
    uint64_t n = yyjson_mut_get_uint(v);
    char text[24];
    (void)snprintf(text, sizeof text, "%" PRIu64, n);
    if (f->words && (!yyjson_mut_is_uint(v) || !is_one_of(f->words, proto_str_of(text))))
        return expect_word(r, f->words);
    if (!yyjson_mut_is_uint(v) || n < (uint64_t)f->min || n > most)
        return expect(r, "a number from %" PRId64 " to %" PRIu64 "%s", f->min, most,
                      strpbrk(admin_text(v).p, ",.") ? ", without a comma or a point" : "");
    n *= f->unit ? f->unit : 1;
    if (f->size == 1)
        *(uint8_t *)to = (uint8_t)n;
    else if (f->size == 2)
        *(uint16_t *)to = (uint16_t)n;
    else if (f->size == 4)
        *(uint32_t *)to = (uint32_t)n;
    else
        *(uint64_t *)to = n;
    return true;
}

static bool read_word(struct admin_reader *r, const struct admin_field *f, struct proto_str s,
                      uint8_t *to)
{
    s = proto_plain_word(f->words, s);
    for (uint8_t n = f->names_zero ? 0 : 1; s.n > 0 && n < UINT8_MAX; n++)
        if (proto_str_eq(proto_str_of(f->name_of(n)), s)) {
            *to = n;
            return true;
        }
    return expect_word(r, f->words);
}

/* "key", or "key,model" if the field has a `second`. */
static bool read_words(struct admin_reader *r, const struct admin_field *f, struct proto_str s,
                       uint8_t *to)
{
    if (!f->second || !memchr(s.p, ',', s.n))
        return read_word(r, f, s, to);
    const struct proto_str first = proto_plain_item(&s, ",");
    if (memchr(s.p, ',', s.n) || admin_member(r, f->second))
        return expect(r, "at most two in all, as key,model");
    return read_word(r, f, first, &to[0]) && read_word(r, f, s, &to[1]);
}

static bool read_set(struct admin_reader *r, const struct admin_field *f, yyjson_mut_val *v,
                     uint32_t *to)
{
    *to = 0;
    JSON_EACH (word, v) {
        uint8_t number = 0;
        if (!read_word(r, f, admin_text(word), &number))
            return false;
        *to |= 1u << number;
    }
    return *to != 0 || expect(r, "a list with some of %s", f->words);
}

static bool read_text(struct admin_reader *r, const struct admin_field *f, yyjson_mut_val *v,
                      struct proto_str s, struct proto_str *to)
{
    const int64_t most = f->max > 0 ? f->max : PROTO_NAME_MAX, least = f->must ? 1 : f->min;
    /* A line of a file from Windows ends with CR, and a cell of a spreadsheet may bring a tab. */
    if (!proto_utf8_clean(s) && proto_plain_trim(s).n > 0) {
        s = proto_plain_trim(s);
        if (!admin_keep(r, s.p, s.n, &s) || !yyjson_mut_set_strn(v, s.p, s.n))
            return false;
    }
    *to = s;
    const size_t valid = base_typed_utf8(s.p, s.n);
    if (valid < s.n)
        return expect(r, "UTF-8, but byte %zu (0x%02X) is of another encoding", valid + 1,
                      (unsigned)(uint8_t)s.p[valid]);
    if (!yyjson_mut_is_str(v) || s.n < least || s.n > most || !proto_utf8_clean(s))
        return expect(r, "%s%" PRId64 " bytes of UTF-8 without control characters",
                      least > 0 ? "1 to " : "at most ", most);
    return true;
}

/* It refuses with r->why. */
static bool read_lines(struct admin_reader *r, const struct admin_field *f, yyjson_mut_val *v,
                       struct proto_str *to)
{
    char why[BASE_TYPED_WHY] = "expected a text";
    char *text = yyjson_mut_is_str(v) ? admin_lines_convert(f, admin_text(v), why) : NULL;
    const bool ok =
        text ? admin_keep(r, text, strlen(text), to) : admin_refuse(r, f->name, ": %s", why);
    r->expected[0] = '\0';
    free(text);
    return ok;
}

static bool read_money(struct admin_reader *r, const struct admin_field *f, struct proto_str s,
                       int64_t *to)
{
    *to = f->max;
    if (f->max > 0 && proto_plain_word("unlimited", s).n > 0)
        return true;
    if (proto_money_parse(s, to) != 0 || *to < 0)
        return expect(r, "%s%s", f->max > 0 ? "'unlimited' or " : "", proto_money_expected(s));
    return f->max == 0 || *to <= f->max ||
           expect(r, "'unlimited' or at most %lld dollars", (long long)(f->max / 1000000000));
}

/* What a date with a time of day lacks. NULL: it is wrong in another way. */
static const char *lacking_offset(const char *text)
{
    char plain[PROTO_PLAIN_MAX], mended[PROTO_PLAIN_MAX + 1];
    int64_t us;
    (void)snprintf(mended, sizeof mended, "%sZ", proto_plain(proto_str_of(text), plain));
    if (args_date_parse(mended, &us))
        return "a time of day with Z or an offset, as 2027-01-31T10:00+01:00";
    char *space = strrchr(plain, ' ');
    if (space != NULL)
        *space = '+';
    return space != NULL && args_date_parse(plain, &us)
               ? "+ or - before the offset (in a URL, write + as %2B)"
               : NULL;
}

/* "never", a date, a time, or how far it is from now. */
static bool read_time(struct admin_reader *r, struct proto_str s, int64_t *to)
{
    const int64_t now_us = base_wall_us();
    const char *text = strlen(s.p) == s.n ? s.p : "";
    double ms;
    *to = 0;
    if (is_one_of("never", s))
        return true;
    if (args_span_parse(text, "", &ms) && ms < 1e14)
        *to = now_us + (int64_t)(ms * 1000);
    else if (!args_date_parse(text, to))
        *to = 0;
    if (*to == 0 && lacking_offset(text))
        return expect(r, "%s", lacking_offset(text));
    return *to > now_us ||
           expect(r, "a time to come, as 30d, 12h, 2027-01-31 or 2027-01-31T10:00:00Z, or never");
}

/* A date, a time, or how long ago it is. A report moves `today` into the org's time zone. */
static bool read_past(struct admin_reader *r, struct proto_str s, int64_t *to)
{
    const char *text = strlen(s.p) == s.n ? s.p : "";
    double ms;
    const int64_t today_us = proto_window_utc(PROTO_WINDOW_daily, 1, base_wall_us()).start_us;
    if (is_one_of("today", s))
        *to = today_us;
    else if (is_one_of("yesterday", s))
        *to = proto_window_utc(PROTO_WINDOW_daily, 1, today_us - 1).start_us;
    else if (args_span_parse(text, "", &ms) && ms < 1e14)
        *to = base_wall_us() - (int64_t)(ms * 1000);
    else if (!args_date_parse(text, to))
        *to = -1;
    if (*to < 0 && lacking_offset(text))
        return expect(r, "%s", lacking_offset(text));
    return *to >= 0 || expect(r, "a time, as 7d or 90m (ago), 2027-01-31 or 2027-01-31T10:00:00Z");
}

static bool read_span(struct admin_reader *r, const struct admin_field *f, struct proto_str s,
                      uint32_t *to)
{
    double ms = 0;
    if ((!is_one_of("0", s) && !args_span_parse(s.p, "", &ms)) || !(ms <= (double)f->max * 1000))
        return expect(r, "a time as 90s, 24h or 7d, at most %" PRId64 "d", f->max / 86400);
    *to = (uint32_t)(ms / 1000);
    return true;
}

static bool read_percentages(struct admin_reader *r, yyjson_mut_val *v, struct proto_str *to)
{
    uint8_t bytes[PROTO_ALERTS_MAX];
    const size_t n = yyjson_mut_arr_size(v);
    bool ok = yyjson_mut_is_arr(v) && n <= sizeof bytes;
    for (size_t i = 0; ok && i < n; i++) {
        const uint64_t percent = yyjson_mut_get_uint(yyjson_mut_arr_get(v, i));
        ok = percent > (i > 0 ? bytes[i - 1] : 0u) && percent <= 100;
        bytes[i] = (uint8_t)percent;
    }
    return (ok && admin_keep(r, bytes, n, to)) ||
           expect(r, "up to %d rising numbers from 1 to 100, or none", PROTO_ALERTS_MAX);
}

static bool read_models(struct admin_reader *r, yyjson_mut_val *v, uint32_t *n)
{
    struct proto_allowed *e = admin_models(n);
    bool ok = yyjson_mut_is_arr(v) && yyjson_mut_arr_size(v) <= PROTO_MAX_allowed;
    *n = 0;
    JSON_EACH (name, v) {
        const struct proto_str s = proto_plain_trim(admin_text(name));
        if (s.n > PROTO_NAME_MAX)
            return expect(r, "names of models of at most %d bytes", PROTO_NAME_MAX);
        ok = ok && s.n > 0 && proto_utf8_clean(s);
        if (ok)
            e[(*n)++].model = s;
    }
    return ok || expect(r, "at most %d names of models", PROTO_MAX_allowed);
}

static bool read_list(struct admin_reader *r, yyjson_mut_val *v, struct proto_str *to)
{
    char text[PROTO_LIST_MAX + 1];
    struct proto_text t = proto_text_over(text, sizeof text);
    bool ok = yyjson_mut_is_arr(v);
    JSON_EACH (name, v) {
        const struct proto_str s = proto_plain_trim(admin_text(name));
        ok = ok && s.n > 0 && proto_utf8_clean(s) && !memchr(s.p, ',', s.n);
        proto_text_put(&t, t.n > 0 ? "," : "");
        proto_text_raw(&t, s.p, s.n);
    }
    if (!ok)
        return expect(r, "a list of models, or * for all; no name is empty or has a comma");
    if (t.full || !proto_list_valid((struct proto_str){text, (uint32_t)t.n}))
        return expect(r, "at most %d models of %d bytes each and %d in all, %d of them with a *",
                      PROTO_LIST_ENTRIES, PROTO_NAME_MAX, PROTO_LIST_MAX, PROTO_LIST_PATTERNS);
    return !r->doc || admin_keep(r, text, t.n, to);
}

static bool needs_address(enum admin_kind kind, struct proto_str s)
{
    struct admin_lookup lookup;
    return (kind == ADMIN_MEMBER || kind == ADMIN_INVITE) && !admin_lookup_begin(&lookup, kind, s);
}

/* A number is taken as it is, a text is looked up. */
static bool read_named(struct admin_reader *r, enum admin_kind kind, yyjson_mut_val *v,
                       struct proto_str s, uint32_t *to)
{
    const uint64_t n = yyjson_mut_get_uint(v);
    if (n > 0 && n <= UINT32_MAX) {
        *to = (uint32_t)n;
        return true;
    }
    if (s.n == 0)
        return expect(r, kind == ADMIN_KEY ? "a key's label, number or public part"
                                           : "a name or a number");
    r->expected[0] = '\0';
    if (kind == ADMIN_MEMBER && is_one_of("me", s))
        s = proto_str_of("me");
    else if (needs_address(kind, s) && !admin_address_id(r, r->member, s, &s))
        return !r->find && expect(r, kind == ADMIN_MEMBER ? "an email address, a number, or me"
                                                          : "an email address or a number");
    return !r->find || r->find(r->ctx, kind, s, to);
}

static bool read_subject(struct admin_reader *r, const struct admin_field *f, yyjson_mut_val *v,
                         struct proto_str s, struct admin_subject *to)
{
    const unsigned scope = r->find ? to->scope : 0; /* 0: the scope is not known yet */
    if (proto_scope_has_record_defaults(scope) && is_one_of("*", s))
        return read_text(r, f, v, proto_str_of("*"), &to->selector);
    switch (scope) {
    case PROTO_SCOPE_org:
        return expect(r, "nothing, as the scope is org");
    case PROTO_SCOPE_team:
        return read_named(r, ADMIN_TEAM, v, s, &to->subject);
    case PROTO_SCOPE_key:
        return read_named(r, ADMIN_KEY, v, s, &to->subject);
    case PROTO_SCOPE_member:
        return read_named(r, ADMIN_MEMBER, v, s, &to->subject);
    default:
        return (!r->find && yyjson_mut_is_uint(v)) || read_text(r, f, v, s, &to->selector);
    }
}

/* Hands the operation's `complete` the word as the table spells it, and "80 %" as "80%". */
static bool read_aside(struct admin_reader *r, const struct admin_field *f, yyjson_mut_val *v)
{
    char plain[PROTO_PLAIN_MAX];
    struct proto_str s = admin_text(v);
    size_t n = strlen(proto_plain(s, plain));
    if (f->kind == ADMIN_FLAG)
        return yyjson_mut_is_bool(v) || expect(r, "yes or no");
    if (f->words) {
        s = proto_plain_word(f->words, s);
        if (s.n == 0)
            return expect_word(r, f->words);
    } else if (f->kind == ADMIN_MONEY && n > 1 && plain[n - 1] == '%') {
        if (strpbrk(plain, ".,"))
            return expect(r, "dollars, or a whole percentage from 1%% to 100%%");
        n -= plain[n - 2] == ' ';
        plain[n - 1] = '%';
        s = (struct proto_str){plain, (uint32_t)n};
    } else {
        return true;
    }
    return admin_keep(r, s.p, s.n, &s) && yyjson_mut_set_strn(v, s.p, s.n);
}

/* A code of a mail has lower case and a dash in its middle, however it was typed. */
static bool read_code(struct admin_reader *r, struct proto_str s, struct proto_hash *to)
{
    char plain[PROTO_PLAIN_MAX], code[2 * PROTO_PLAIN_MAX];
    uint32_t n = 0;
    for (const char *p = proto_plain(s, plain); *p; p++) {
        if (n == VAULT_CODE_TEXT / 2 - 1)
            code[n++] = '-';
        if (*p != ' ' && *p != '-')
            code[n++] = *p;
    }
    code[n] = '\0';
    proto_key_hash(proto_str_of(code), to);
    return s.n > 0 || expect(r, "a text");
}

bool admin_read_value(struct admin_reader *r, const struct admin_field *f, yyjson_mut_val *v,
                      void *body)
{
    void *to = (char *)body + f->at;
    const struct proto_str s = admin_text(v);
    if (f->aside)
        return read_aside(r, f, v);
    switch (f->kind) {
    case ADMIN_NUMBER:
        return read_number(r, f, v, to);
    case ADMIN_SET:
        return read_set(r, f, v, to);
    case ADMIN_TEXT:
        return read_text(r, f, v, s, to);
    case ADMIN_LINES:
        return read_lines(r, f, v, to);
    case ADMIN_SWITCH:
    case ADMIN_FLAG:
        *(bool *)to = yyjson_mut_get_bool(v);
        return yyjson_mut_is_bool(v) || expect(r, "yes or no");
    case ADMIN_MONEY:
        return read_money(r, f, s, to);
    case ADMIN_UUID:
        return (s.n > 0 && proto_uuid_parse(proto_plain_trim(s), to)) || expect(r, "a UUID");
    case ADMIN_SECRET:
        return read_code(r, s, to);
    case ADMIN_NAMED:
        return read_words(r, f, s, to);
        ADMIN_NOUN_KINDS(ADMIN_CASE)
        return read_named(r, f->kind, v, s, to);
    case ADMIN_SUBJECT:
        return read_subject(r, f, v, s, body);
    case ADMIN_TIME:
        return read_time(r, s, to);
    case ADMIN_PAST:
        return read_past(r, s, to);
    case ADMIN_MODELS:
        return read_models(r, v, to);
    case ADMIN_LIST:
        return read_list(r, v, to);
    case ADMIN_SPAN:
        return read_span(r, f, s, to);
    case ADMIN_NUMBERS:
        return read_percentages(r, v, to);
    case ADMIN_SIGNED:
    case ADMIN_LISTS:
    case ADMIN_SEALED:
    case ADMIN_HEX:
    case ADMIN_IP:
        break;
    }
    return expect(r, "no value: it cannot be set");
}

/* ---- the object ---- */

static bool is_known(const struct admin_operation *op, struct proto_str name)
{
    for (const struct admin_field *f = op->fields; f && f->name; f++)
        if (proto_str_eq(proto_str_of(f->name), name))
            return true;
    return false;
}

static bool check_names(struct admin_reader *r, const struct admin_operation *op)
{
    JSON_KEYS (key, r->object) {
        const struct proto_str name = admin_text(key);
        if (!is_known(op, name))
            return admin_refuse(r, name.n <= PROTO_NAME_MAX ? name.p : "?", ": no such field");
        if (admin_member(r, name.p) != JSON_VALUE(key))
            return admin_refuse(r, name.p, " is given twice");
    }
    return true;
}

bool admin_read_member(struct admin_reader *r, const struct admin_field *f, void *body)
{
    const struct admin_subject *whose = body;
    yyjson_mut_val *v = admin_member(r, f->name);
    r->member = f->name;
    if (!v && f->preset)
        v = admin_value(r->doc, f, f->preset);
    if (!v && !f->aside && f->kind == ADMIN_SUBJECT && whose->scope > PROTO_SCOPE_org)
        return admin_refuse(r, f->name, " is missing: which %s", proto_scope_name(whose->scope));
    if (!v)
        return !f->must || admin_refuse(r, f->name, " is missing");
    if (!admin_read_value(r, f, v, body))
        return r->expected[0] && admin_refuse(r, f->name, ": expected %s", r->expected);
    if (!f->aside)
        r->given |= (f->kind == ADMIN_SUBJECT ? 3u : 1u) << f->nth;
    return true;
}

bool admin_read(struct admin_reader *r, const struct admin_operation *op, yyjson_mut_doc *doc,
                yyjson_mut_val *object, void *body)
{
    r->doc = doc;
    r->object = object;
    r->given = 0;
    r->link = proto_str_of("");
    r->why[0] = r->secret[0] = '\0';
    if (!check_names(r, op))
        return false;
    for (const struct admin_field *f = op->fields; f && f->name; f++)
        if (!admin_read_member(r, f, body))
            return false;
    if (op->complete && !op->complete(r, body))
        return false;
    if (op->given && op->fields && !r->given)
        return admin_refuse(r, op->fields->name, " is missing, or something else to change");
    if (op->given)
        memcpy((char *)body + op->given, &r->given, sizeof r->given);
    return true;
}

/* ---- options ---- */

const char *admin_value_name(const struct admin_field *f)
{
#define X(kind, value) [ADMIN_##kind] = value,
    static const char *const names[] = {ADMIN_KINDS(X)};
#undef X
    return f->words && f->kind != ADMIN_SET ? f->words : names[f->kind];
}

/* "a,b", "a, b", "a;b", also with a comma at its end; "*": an empty list */
static yyjson_mut_val *list_value(yyjson_mut_doc *doc, struct proto_str text)
{
    yyjson_mut_val *list = yyjson_mut_arr(doc);
    if (is_one_of("*", text))
        return list;
    do {
        const struct proto_str item = proto_plain_item(&text, ",;\n");
        yyjson_mut_arr_add_strn(doc, list, item.p, item.n);
    } while (text.n > 0);
    return list;
}

/* "50,80", "50 %, 80 %", "50 80"; "none": an empty list */
static yyjson_mut_val *percentages_value(yyjson_mut_doc *doc, struct proto_str text)
{
    char plain[PROTO_PLAIN_MAX];
    yyjson_mut_val *list = yyjson_mut_arr(doc);
    if (is_one_of("none", text))
        return list;
    for (text = proto_str_of(proto_plain(text, plain)); text.n > 0;) {
        const struct proto_str item = proto_plain_item(&text, ",; %");
        int64_t percent;
        if (item.n > 0)
            yyjson_mut_arr_add_uint(doc, list,
                                    proto_plain_integer(item, &percent) ? (uint64_t)percent : 0);
    }
    return yyjson_mut_arr_size(list) > 0 ? list : yyjson_mut_null(doc);
}

yyjson_mut_val *admin_value(yyjson_mut_doc *doc, const struct admin_field *f, const char *text)
{
    const struct proto_str s = proto_str_of(text);
    int64_t n;
    if (f->kind == ADMIN_NUMBERS)
        return percentages_value(doc, s);
    if (f->kind == ADMIN_MODELS || f->kind == ADMIN_LIST || f->kind == ADMIN_SET)
        return list_value(doc, f->empty_is_all && s.n == 0 ? proto_str_of("*") : s);
    if ((f->kind == ADMIN_SWITCH || f->kind == ADMIN_FLAG) && is_one_of("yes|true|no|false", s))
        return yyjson_mut_bool(doc, is_one_of("yes|true", s));
    if ((f->kind == ADMIN_NUMBER || f->kind == ADMIN_SIGNED) && proto_plain_integer(s, &n))
        return n < 0 ? yyjson_mut_sint(doc, n) : yyjson_mut_uint(doc, (uint64_t)n);
    return yyjson_mut_str(doc, text);
}
