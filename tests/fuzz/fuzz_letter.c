/* SPDX-License-Identifier: Apache-2.0
 * Alerts with any names and amounts, as mails, cards and webhooks. Whatever customers call their
 * teams, each form stays whole: names break out of no field, no tag and no string.
 */
#include "edge/courier/format.h"
#include "proto/rules/budget.h"
#include "tests/fuzz/fill.h"

#include <yyjson.h>

enum { ROWS_MAX = 20, SLACK_HEADER_MAX = 150, TEAMS_MAX = 28 * 1024, MAIL_LINE_MAX = 78 };
enum { MAIL_LONG_LINE_MAX = 998 };

static char names[ROWS_MAX * 3][PROTO_NAME_MAX];

/* The ledger accepts clean UTF-8 only. */
static struct proto_str name(struct fuzz_source *s, unsigned i)
{
    size_t n;
    const uint8_t *p = fuzz_piece(s, PROTO_NAME_MAX, &n);
    memcpy(names[i], p, n);
    struct proto_str v = {names[i], (uint32_t)n};
    while (!proto_utf8_clean(v))
        v.n--;
    return v;
}

static void fill_row(struct fuzz_source *s, struct proto_item_row *r, unsigned i)
{
    *r = (struct proto_item_row){.item = i + 1,
                                 .kind = fuzz_byte(s) % 6,
                                 .mode = fuzz_byte(s) % 6,
                                 .scope = fuzz_byte(s) % 12,
                                 .window = fuzz_byte(s) % 7,
                                 .percent = fuzz_byte(s) % 101,
                                 .budget = fuzz_byte(s) % 3,
                                 .last = fuzz_byte(s) % 2,
                                 .time_us = fill_int(s),
                                 .reset_us = fill_int(s),
                                 .spent = fill_int(s),
                                 .limit = fill_int(s)};
    r->org_name = name(s, i * 3);
    r->label = name(s, i * 3 + 1);
    r->name = name(s, i * 3 + 2);
}

static unsigned count(const char *text, char c)
{
    unsigned n = 0;
    for (; *text != '\0'; text++)
        n += *text == c;
    return n;
}

static yyjson_doc *json(const char *text)
{
    yyjson_doc *d = yyjson_read(text, strlen(text), 0);
    FUZZ_HOLDS(d != NULL);
    return d;
}

static void check_slack(char *text)
{
    yyjson_doc *d = json(text);
    yyjson_val *blocks = yyjson_obj_get(yyjson_doc_get_root(d), "blocks"), *block;
    size_t i, n;
    FUZZ_HOLDS(count(text, '<') == 0 && yyjson_arr_size(blocks) <= 50);
    FUZZ_HOLDS(yyjson_get_len(yyjson_ptr_get(blocks, "/0/text/text")) <= SLACK_HEADER_MAX);
    yyjson_arr_foreach(blocks, i, n, block)
    {
        yyjson_val *inner = yyjson_ptr_get(block, "/text/text");
        FUZZ_HOLDS(inner == NULL || yyjson_get_len(inner) > 0);
    }
    yyjson_doc_free(d);
    free(text);
}

static void check_teams(char *text)
{
    FUZZ_HOLDS(strlen(text) < TEAMS_MAX);
    yyjson_doc_free(json(text));
    free(text);
}

static void check_mail(const struct letter *l)
{
    char *html = format_mail_html(l), *plain = format_mail_text(l),
         *subject = format_mail_subject(l);
    FUZZ_HOLDS(count(html, '<') == count(html, '>'));
    for (const char *p = plain; *p != '\0'; p++)
        FUZZ_HOLDS((unsigned char)*p >= ' ' || (*p == '\r' && p[1] == '\n') ||
                   (*p == '\n' && p > plain && p[-1] == '\r'));
    for (const char *line = subject, *end; *line != '\0'; line = end + (*end == '\r' ? 2 : 0)) {
        end = line + strcspn(line, "\r\n");
        const bool is_encoded = strstr(subject, "=?") != NULL; /* a plain word is never split */
        FUZZ_HOLDS(end - line <= (is_encoded ? MAIL_LINE_MAX : MAIL_LONG_LINE_MAX));
        FUZZ_HOLDS(line == subject || (*line == ' ' && end - line > 1));
    }
    free(html);
    free(plain);
    free(subject);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    static struct letter letter;
    static struct proto_item_row rows[ROWS_MAX];
    struct fuzz_source s = {data, n};
    const struct proto_uuid cluster = {{1}};
    const unsigned count_of_rows = 1 + fuzz_byte(&s) % ROWS_MAX;
    for (unsigned i = 0; i < count_of_rows; i++)
        fill_row(&s, &rows[i], i);
    letter_write(&letter, rows, count_of_rows, "abcde-fghjk");
    check_slack(format_slack(&letter));
    check_teams(format_teams(&letter));
    check_mail(&letter);
    char *webhook = format_webhook(rows, count_of_rows, &cluster, "id");
    yyjson_doc_free(json(webhook));
    free(webhook);
    return 0;
}
