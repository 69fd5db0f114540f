/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/call_id.h"

#include "proto/text/plain.h"

#include <stdlib.h>

#define DIGITS "0123456789"
#define HEX DIGITS "abcdef"
#define WORD HEX "ghijklmnopqrstuvwxyz_-"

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

bool admin_call_id_parse(struct proto_str text, struct proto_usage_query *q)
{
    char plain[ADMIN_CALL_ID_MAX + 1], joined[ADMIN_CALL_ID_MAX + 1];
    if (text.n > ADMIN_CALL_ID_MAX)
        return false;
    make_plain(text, true, plain);
    make_plain(text, false, joined);
    return find_uuid(plain, q) || find_uuid(joined, q) || find_index(plain, q) ||
           find_receipt(plain, q) || find_receipt(joined, q) || find_number(plain, q);
}
