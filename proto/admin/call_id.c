/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/call_id.h"

#include "proto/message/request_id.h"
#include "proto/text/plain.h"

#include <stdlib.h>

#define DIGITS "0123456789"
#define HEX DIGITS "abcdef"
#define WORD HEX "ghijklmnopqrstuvwxyz_-"
#define AROUND_ID " \\\"'`,;()[]{}<>"

enum {
    DIGITS_MAX = 18,  /* of a number; it then fits 63 bits */
    CHAIN_LEAST = 16, /* digits that tell a receipt inside a text from a time of day */
};

/* Small letters, '-' for each dash, and ' ' for all that is not printable ASCII. Without `blanks`,
 * these are left out. */
static void make_plain(struct proto_str s, bool blanks, char *to)
{
    while (s.n > 0) {
        const uint32_t dash = proto_plain_dash(s), n = dash > 0 ? dash : 1;
        const uint8_t c = dash > 0 ? '-' : (uint8_t)*s.p;
        if (c > ' ' && c <= '~')
            *to++ = (char)(c >= 'A' && c <= 'Z' ? c + 'a' - 'A' : c);
        else if (blanks)
            *to++ = ' ';
        s = (struct proto_str){s.p + n, s.n - n};
    }
    *to = '\0';
}

static bool begins_word(const char *text, const char *p)
{
    return p == text || !strchr(WORD, p[-1]);
}

static bool find_uuid(const char *text, struct proto_usage_query *q)
{
    struct proto_uuid id;
    for (const char *p = text; *p; p++) {
        if (!begins_word(text, p))
            continue;
        const struct proto_str word = {p, (uint32_t)strspn(p, WORD)};
        if (proto_uuid_parse(word, &id) && id.b[6] >> 4 == 7) {
            q->call = id;
            return true;
        }
    }
    return false;
}

/* Moves *p behind it. */
static bool take_number(const char **p, uint64_t *number)
{
    const size_t n = strspn(*p, DIGITS);
    if (n == 0 || n > DIGITS_MAX)
        return false;
    *number = strtoull(*p, NULL, 10);
    *p += n;
    return true;
}

static bool find_index(const char *text, struct proto_usage_query *q)
{
    static const char name[] = "ledger_index";
    const char *p = strstr(text, name);
    if (!p)
        return false;
    p += strlen(name);
    p += strspn(p, "\\\"': =");
    return take_number(&p, &q->index) && q->index > 0;
}

static bool is_end(const char *p)
{
    return strpbrk(p, WORD) == NULL;
}

/* "4711:2:CHAIN"; at the text's end also "4711:2". */
static bool find_receipt(const char *text, struct proto_usage_query *q)
{
    uint64_t index, ordinal;
    for (const char *at = text; *at; at++) {
        const char *p = at;
        if (!begins_word(text, p) || !take_number(&p, &index) || index == 0 || *p != ':')
            continue;
        p++;
        if (!take_number(&p, &ordinal) || ordinal >= UINT32_MAX)
            continue;
        const size_t chain = *p == ':' ? strspn(++p, HEX) : 0;
        if (chain >= CHAIN_LEAST || is_end(p + chain)) {
            q->index = index;
            q->place = (uint32_t)ordinal + 1;
            return true;
        }
    }
    return false;
}

/* It may be a ledger_index, or the id of a row. */
static bool find_number(const char *text, struct proto_usage_query *q)
{
    const char *first = strpbrk(text, DIGITS), *p = first;
    if (!p || !begins_word(text, first) || !take_number(&p, &q->row) || !is_end(p))
        return false;
    q->index = q->row;
    return q->row > 0;
}

/* A full stop after the ID ends a sentence. */
static bool take_request(const char *p, struct proto_usage_query *q)
{
    size_t n = strcspn(p, AROUND_ID);
    if (n > 0 && p[n - 1] == '.')
        n--;
    q->request = proto_request_hash((struct proto_str){p, (uint32_t)n});
    return n > 0;
}

/* A provider's request ID inside a longer text follows its name, or begins as those of OpenAI and
 * Anthropic do. */
static bool find_request(const char *text, struct proto_usage_query *q)
{
    static const char *const names[] = {"request-id", "request_id", "requestid", "request id"};
    for (const char *p = text; (p = strstr(p, "req_")) != NULL; p++)
        if (begins_word(text, p))
            return take_request(p, q);
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        const char *p = strstr(text, names[i]);
        if (!p)
            continue;
        p += strlen(names[i]);
        const size_t between = strspn(p, AROUND_ID ":=");
        if (between > 0)
            return take_request(p + between, q);
    }
    return false;
}

/* Providers choose the form of their IDs, so any single word may be one. */
static bool find_word(const char *text, struct proto_usage_query *q)
{
    const char *first = text + strspn(text, AROUND_ID);
    const char *end = first + strcspn(first, AROUND_ID);
    q->index = q->row = 0;
    return end[strspn(end, AROUND_ID ".")] == '\0' && take_request(first, q);
}

bool admin_call_id_parse(struct proto_str text, struct proto_usage_query *q)
{
    char plain[ADMIN_CALL_ID_MAX + 1], joined[ADMIN_CALL_ID_MAX + 1];
    if (text.n > ADMIN_CALL_ID_MAX)
        return false;
    make_plain(text, true, plain);
    make_plain(text, false, joined);
    return find_uuid(plain, q) || find_uuid(joined, q) || find_index(plain, q) ||
           find_request(plain, q) || find_receipt(plain, q) || find_receipt(joined, q) ||
           find_number(plain, q) || find_word(plain, q);
}
