/* SPDX-License-Identifier: Apache-2.0
 * The detector of secrets: see secret.h. Vectorscan gets only the fixed marks, because it compiles
 * those in milliseconds and whole expressions in seconds. An expression is compiled when its mark is
 * first seen. PCRE2 runs without its JIT, so the edge needs no memory that is writable and executable.
 */
#include "edge/scan/secret.h"

#include "edge/scan/command.h"
#include "edge/scan/manifest.h"
#include "edge/scan/secret_value.h"
#include "proto/base/check.h"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <errno.h>
#include <hs/hs.h>
#include <pcre2.h>
#include <pthread.h>
#include <stdlib.h>

enum {
    MARKS_MAX = 640,
    ID_BASE = 256,      /* the id of a mark is its format's index * ID_BASE + its length */
    REACH = 1 << 16,    /* bytes after a mark that an expression sees */
    BEFORE_MAX = 100,   /* bytes of a secret before its infix */
    JUDGED_MAX = 256,   /* bytes of a value that decide whether it is real */
    NAME_REST_MAX = 36, /* bytes of a name after its mark */
    ASSIGNS_MAX = 140,  /* bytes from a mark to the value that is assigned */
    REST_MIN = 10,      /* characters of tokens after a prefix */
    RANDOM_MIN = 12,    /* characters of a random value */
    CUT_MAX = 32,       /* characters; a shorter value before "..." is only the start of a key */
    LOGIN_MAX = 302,    /* bytes of "user:password@" */
    FOUND_DISCOUNT = 4, /* divides the work for a new secret, so that a file full of keys passes */
    MATCH_WORK = 400,
    JUDGE_WORK = 8, /* for each byte */
    VENDOR_ODDNESS = 18,
};

struct scan_secrets {
    const hs_database_t *marks;
    hs_scratch_t *scratch;
    pcre2_match_data *match;
    pcre2_code *expressions[SCAN_FORMATS_MAX];
};

/* Marks after which code reads on, and no expression. They are numbered after the formats. */
enum reader { CURL = SCAN_FORMATS_MAX, WGET, MANIFEST };
static const struct {
    enum reader reader;
    const char *mark;
} readers[] = {{CURL, "curl "}, {CURL, "curl.exe "}, {WGET, "wget "}, {MANIFEST, "Secret"}};

static bool is_announced(const struct scan_format *format)
{
    return format->sort >= SCAN_RANDOM;
}

static hs_database_t *compile_marks(void)
{
    const char *marks[MARKS_MAX];
    size_t lengths[MARKS_MAX];
    unsigned flags[MARKS_MAX], ids[MARKS_MAX], count = 0;
    hs_database_t *database = NULL;
    hs_compile_error_t *why = NULL;
    for (unsigned i = 0; i < scan_format_count; i++) {
        for (const char *mark = scan_formats[i].marks; *mark; mark += *mark == '|', count++) {
            CHECK(count < MARKS_MAX);
            marks[count] = mark;
            lengths[count] = strcspn(mark, "|");
            flags[count] = is_announced(&scan_formats[i]) ? HS_FLAG_CASELESS : 0;
            ids[count] = i * ID_BASE + (unsigned)lengths[count];
            mark += lengths[count];
        }
    }
    for (unsigned i = 0; i < SCAN_COUNT(readers); i++, count++) {
        CHECK(count < MARKS_MAX);
        marks[count] = readers[i].mark;
        lengths[count] = strlen(readers[i].mark);
        flags[count] = 0;
        ids[count] = readers[i].reader * ID_BASE;
    }
    if (hs_compile_lit_multi(marks, flags, ids, lengths, count, HS_MODE_BLOCK, NULL, &database,
                             &why) != HS_SUCCESS)
        hs_free_compile_error(why);
    return database;
}

/* All threads share one database. It lives as long as the process. */
static const hs_database_t *shared_marks(void)
{
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    static hs_database_t *shared;
    pthread_mutex_lock(&lock);
    if (!shared)
        shared = compile_marks();
    const hs_database_t *marks = shared;
    pthread_mutex_unlock(&lock);
    return marks;
}

struct scan_secrets *scan_secrets_new(void)
{
    struct scan_secrets *secrets = calloc(1, sizeof *secrets);
    if (!secrets)
        return NULL;
    secrets->marks = shared_marks();
    secrets->match = pcre2_match_data_create(2, NULL);
    if (secrets->marks && secrets->match &&
        hs_alloc_scratch(secrets->marks, &secrets->scratch) == HS_SUCCESS)
        return secrets;
    scan_secrets_free(secrets);
    return NULL;
}

void scan_secrets_free(struct scan_secrets *secrets)
{
    if (!secrets)
        return;
    for (size_t i = 0; i < scan_format_count; i++)
        pcre2_code_free(secrets->expressions[i]);
    pcre2_match_data_free(secrets->match);
    hs_free_scratch(secrets->scratch);
    free(secrets);
}

struct search {
    struct scan_report *report;
    struct scan_secrets *secrets;
    struct scan_text text;
    uint32_t token_end; /* of the characters of tokens after the last mark */
    const struct scan_format *found_format;
    uint32_t found_start, found_end; /* of the last secret */
    unsigned manifests_done;
    uint32_t nonce; /* See is_nonce. 0: not looked for yet; text.size: there is none */
};

static inline bool is_token_byte(uint8_t c)
{
    return scan_is_alnum(c) || scan_is_one_of(c, "_-+/=.~%");
}

static inline uint32_t not_in_name(scan_block b)
{
    return SCAN_BITS(SCAN_LETTERS(b) | SCAN_DIGITS(b) | (b == '_') | (b == '.')) ^ 0xffff;
}

static inline uint32_t not_in_url64(scan_block b)
{
    return not_in_name(b) & ~SCAN_BITS((b == '-') | (b == '='));
}

static struct scan_text within_reach(struct scan_text text, uint32_t at)
{
    return (struct scan_text){text.bytes, text.size - at < REACH ? text.size : at + REACH};
}

/* Returns the ranges of the match and of group 1, or NULL. */
static const size_t *match_rest(struct search *s, unsigned format, uint32_t at)
{
    pcre2_code **expression = &s->secrets->expressions[format];
    int code;
    size_t offset;
    if (!*expression)
        *expression = pcre2_compile((PCRE2_SPTR)scan_formats[format].rest, PCRE2_ZERO_TERMINATED,
                                    PCRE2_ANCHORED | PCRE2_NO_START_OPTIMIZE, &code, &offset, NULL);
    const uint32_t size = within_reach(s->text, at).size;
    code = *expression
               ? pcre2_match(*expression, s->text.bytes, size, at, 0, s->secrets->match, NULL)
               : PCRE2_ERROR_NOMEMORY;
    if (code < 0 && code != PCRE2_ERROR_NOMATCH)
        s->report->error = code == PCRE2_ERROR_NOMEMORY ? -ENOMEM : -E2BIG;
    return code < 0 ? NULL : pcre2_get_ovector_pointer(s->secrets->match);
}

/* Whether the name around a mark says that its value is not secret, as "public_key" and "key_id" do. */
static bool names_no_secret(struct scan_text text, uint32_t mark, uint32_t mark_end)
{
    static const char *const before[] = {
        "public", "pub",    "primary", "foreign",      "cache", "idempotency", "partition", "sort",
        "row",    "page",   "next",    "continuation", "csrf",  "mon",         "hot",       "site",
        "gpg",    "object", "xsrf",    "authenticity", "gnupg", "pgp"};
    static const char *const after[] = {
        "id",      "uuid",  "name",    "file", "path",   "dir",    "url",
        "uri",     "type",  "len",     "size", "hash",   "sha",    "fingerprint",
        "version", "alias", "address", "alg",  "encode", "decode", "error"};
    mark -= scan_is_one_of(scan_at(text, mark - 1), "_- ");
    for (size_t i = 0; i < SCAN_COUNT(before); i++)
        if (scan_has(text, mark - (uint32_t)strlen(before[i]), before[i]))
            return true;
    if (!scan_is_letter(text.bytes[mark_end - 1]))
        return false; /* as "Bearer ": the value follows, and no more of a name */
    uint32_t name_end = mark_end;
    while (name_end - mark_end < NAME_REST_MAX &&
           (scan_is_alnum(scan_at(text, name_end)) || scan_at(text, name_end) == '_'))
        name_end++;
    if (scan_has(text, name_end - 5, "_name") || scan_has(text, mark_end, "sid") ||
        scan_has(text, name_end - 9, "client_id") || scan_has(text, name_end - 8, "clientid"))
        return true; /* as key_vault_name, credentialsId and AUTH0_CLIENT_ID */
    mark_end += scan_is_one_of(scan_at(text, mark_end), "_-.");
    for (size_t i = 0; i < SCAN_COUNT(after); i++)
        if (scan_has(text, mark_end, after[i]))
            return true;
    return false;
}

/* Web sites name their images by hashes, as ico-<32 digits>.png. */
static bool is_image(struct scan_text text, uint32_t end)
{
    return scan_has(text, end, ".png") || scan_has(text, end, ".jpg") ||
           scan_has(text, end, ".svg");
}

/* Whether somebody has cut off or masked the rest of a key. */
static bool is_cut(struct scan_text text, uint32_t start, uint32_t end)
{
    const bool json = memmem(text.bytes + start, end - start, "eyJ", 3); /* such tokens are long */
    return (end - start < (json ? 2 * CUT_MAX : CUT_MAX) && scan_has(text, end, "...")) ||
           scan_has(text, end, "****") || scan_has(text, end, "####");
}

/* As in password="",timeout=5. Two quotes may also open a value, as in CSV. */
static bool is_empty_string(struct scan_text text, uint32_t start)
{
    return (scan_has(text, start - 2, "\"\"") || scan_has(text, start - 2, "''")) &&
           scan_is_one_of(text.bytes[start], ",;)");
}

static bool is_real(enum scan_format_sort sort, struct scan_text text, uint32_t start, uint32_t end)
{
    const struct scan_text value = {text.bytes + start,
                                    end - start < JUDGED_MAX ? end - start : JUDGED_MAX};
    if (sort != SCAN_BLOCK && scan_is_made_up(scan_slice(text, start, end), sort >= SCAN_PASSWORD))
        return false;
    switch (sort) {
    case SCAN_BLOCK:
        return true;
    case SCAN_PREFIX:
    case SCAN_INFIX:
        return !scan_is_alnum(scan_at(text, end)) && !is_image(text, end) &&
               scan_oddness(value) >= VENDOR_ODDNESS && !scan_is_placeholder(value);
    case SCAN_RANDOM:
        return scan_looks_random(value) && !scan_is_placeholder(value) &&
               !is_cut(text, start, end) &&
               !(scan_has(text, start - 6, "basic ") && scan_is_placeholder_login(value));
    case SCAN_PASSWORD:
        return !is_empty_string(text, start) &&
               scan_looks_like_password(value, scan_is_one_of(scan_at(text, start - 1), "\"'`")) &&
               !scan_is_placeholder(value);
    case SCAN_LOGIN:
        break;
    }
    return !scan_is_placeholder(value);
}

static uint32_t infix_start(struct scan_text text, uint32_t mark)
{
    uint32_t start = mark;
    while (mark - start < BEFORE_MAX && is_token_byte(scan_at(text, start - 1)) &&
           text.bytes[start - 1] != '=')
        start--;
    return scan_after_escape(text, start);
}

/* Claude Code marks a section of its prompt with a random `key`, and repeats that in the text. */
static bool is_nonce(struct search *s, uint32_t start, uint32_t end)
{
    static const char tag[] = "<forwarded_user_turns key=\"";
    if (s->nonce == 0) {
        const uint8_t *found = memmem(s->text.bytes, s->text.size, tag, strlen(tag));
        s->nonce = found ? (uint32_t)((size_t)(found - s->text.bytes) + strlen(tag)) : s->text.size;
    }
    return scan_at(s->text, s->nonce + (end - start)) == '"' &&
           memcmp(s->text.bytes + s->nonce, s->text.bytes + start, end - start) == 0;
}

static void judge(struct search *s, const struct scan_format *format, uint32_t mark,
                  const size_t *ranges)
{
    const size_t *value = is_announced(format) ? ranges + 2 : ranges;
    uint32_t start = format->sort == SCAN_INFIX ? infix_start(s->text, mark) : (uint32_t)value[0];
    uint32_t end = (uint32_t)value[1];
    end -= format->sort == SCAN_PASSWORD && s->text.bytes[end - 1] == '.' &&
           scan_at(s->text, end) <= ' ';
    if (start >= end || !is_real(format->sort, s->text, start, end) ||
        (!format->name && names_no_secret(s->text, mark, (uint32_t)ranges[0])))
        return;
    if (!format->name && is_nonce(s, start, end))
        return;
    if (format->sort == SCAN_PREFIX || format->sort == SCAN_BLOCK)
        start = mark;
    scan_report_add(
        s->report, (struct edge_scan_finding){
                       .kind = EDGE_SCAN_SECRET, .start = start, .end = end, .name = format->name});
    s->found_format = format;
    s->found_start = start;
    s->found_end = end;
}

/* Whether a word of ASSIGNS (secret_formats.c) begins at `at`. */
static bool links_to_value(struct scan_text text, uint32_t at)
{
    return scan_has(text, at, "is") || scan_has(text, at, "str") || scan_has(text, at, "value");
}

/* Most names, as "key", stand in prose or in an expression. */
static bool may_assign(struct scan_text text, uint32_t rest)
{
    if (rest == text.size)
        return false;
    const uint64_t ends = scan_stride(text, rest, not_in_name) | UINT64_C(1) << NAME_REST_MAX;
    uint32_t at = rest + (uint32_t)__builtin_ctzll(ends);
    at += scan_at(text, at) == ' ';
    if (scan_is_letter(scan_at(text, at)))
        return links_to_value(text, at);
    return !scan_is_one_of(scan_at(text, at), ",;)[/|\n") && !scan_has(text, at, "->") &&
           !scan_has(text, at, "'s ");
}

/* Whether the first word after a name is long enough for a random value. */
static bool long_word_follows(struct scan_text text, uint32_t name_end)
{
    for (uint32_t at = name_end, size = 0; at - name_end < ASSIGNS_MAX; at++) {
        if (is_token_byte(scan_at(text, at))) {
            if (++size == RANDOM_MIN)
                return true;
        } else if (size > 1 && scan_is_alnum(text.bytes[at - size]) &&
                   !links_to_value(text, at - size)) {
            return false;
        } else {
            size = 0;
        }
    }
    return false;
}

static bool may_log_in(struct scan_text text, uint32_t rest)
{
    uint32_t at = rest;
    while (at - rest < LOGIN_MAX && scan_at(text, at) && !scan_is_one_of(text.bytes[at], "@/ \n"))
        at++;
    return scan_at(text, at) == '@';
}

/* Quick checks that spare PCRE2 most marks. They must pass all that the expression matches. */
static bool may_match(const struct search *s, enum scan_format_sort sort, uint32_t rest)
{
    const bool named = scan_is_letter(s->text.bytes[rest - 1]);
    switch (sort) {
    case SCAN_PREFIX:
        return s->token_end - rest >= REST_MIN;
    case SCAN_RANDOM:
        if (named && !may_assign(s->text, rest))
            return false;
        return s->token_end - rest >= RANDOM_MIN ||
               (named && long_word_follows(s->text, s->token_end));
    case SCAN_PASSWORD:
        return !named || may_assign(s->text, rest);
    case SCAN_LOGIN:
        return may_log_in(s->text, rest);
    case SCAN_INFIX:
    case SCAN_BLOCK:
        break;
    }
    return true;
}

/* The work of one match. `ranges` is NULL if it failed. */
static uint32_t work_of(const struct search *s, const struct scan_format *format, uint32_t rest,
                        const size_t *ranges)
{
    const uint32_t end = ranges ? (uint32_t)ranges[1]
                         : is_announced(format)
                             ? s->token_end
                             : scan_find(within_reach(s->text, rest), rest, not_in_url64);
    const uint32_t size = end - rest < REACH ? end - rest : REACH;
    return MATCH_WORK + (ranges ? JUDGE_WORK * size : size);
}

static void read_on(struct search *s, enum reader reader, uint32_t at)
{
    if (reader == CURL)
        scan_curl(s->report, s->text, at);
    else if (reader == WGET)
        scan_wget(s->report, s->text, at);
    else
        scan_manifests(s->report, s->text, at, &s->manifests_done);
}

static int on_mark(unsigned id, unsigned long long from, unsigned long long to, unsigned flags,
                   void *context)
{
    struct search *s = context;
    if (id / ID_BASE >= SCAN_FORMATS_MAX) {
        read_on(s, id / ID_BASE, (uint32_t)to);
        return s->report->error != 0;
    }
    const struct scan_format *format = &scan_formats[id / ID_BASE];
    const uint32_t rest = (uint32_t)to, mark = rest - id % ID_BASE;
    (void)from, (void)flags;
    if (format->sort == SCAN_PREFIX && scan_is_alnum(scan_at(s->text, mark - 1)))
        return 0;
    if (format == s->found_format && rest <= s->found_start) /* KEY in SECRET_KEY=... */
        return 0;
    if (s->token_end <= rest)
        s->token_end = scan_skip(s->text, rest, is_token_byte);
    if (!may_match(s, format->sort, rest))
        return 0;
    const bool inside = mark > s->found_start && mark < s->found_end;
    const size_t *ranges = match_rest(s, id / ID_BASE, rest);
    if (ranges)
        judge(s, format, mark, ranges);
    const bool found = ranges && rest < s->found_end;
    const uint32_t work = work_of(s, format, rest, ranges);
    return !scan_report_work(s->report, found && !inside ? work / FOUND_DISCOUNT : work);
}

void scan_secrets(struct scan_report *report, struct scan_secrets *secrets, struct scan_text text)
{
    struct search search = {.report = report, .secrets = secrets, .text = text};
    if (text.size > 0 &&
        hs_scan(secrets->marks, (const char *)text.bytes, text.size, 0, secrets->scratch, on_mark,
                &search) != HS_SUCCESS &&
        !report->error)
        report->error = -ENOMEM;
}
