/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/text/plain.h"

#include "proto/base/typed.h"

#include <errno.h>
#include <stdlib.h>

uint32_t proto_plain_dash(struct proto_str s)
{
    const bool dash = s.n >= 3 && memcmp(s.p, "\xe2\x80\x90", 3) >= 0 && /* U+2010 to U+2015 */
                      memcmp(s.p, "\xe2\x80\x95", 3) <= 0;
    const bool minus = s.n >= 3 && memcmp(s.p, "\xe2\x88\x92", 3) == 0;
    return dash || minus ? 3 : 0;
}

static struct proto_str behind(struct proto_str s, uint32_t n)
{
    return n > 0 ? (struct proto_str){s.p + n, s.n - n} : s;
}

struct proto_str proto_plain_trim(struct proto_str s)
{
    size_t n = s.n;
    base_typed_trim(&s.p, &n);
    return (struct proto_str){s.p, (uint32_t)n};
}

const char *proto_plain(struct proto_str s, char out[PROTO_PLAIN_MAX])
{
    size_t n = 0;
    for (s = proto_plain_trim(s); s.n > 0 && s.p[0] != '\0' && n < PROTO_PLAIN_MAX - 1;) {
        const uint32_t blank = (uint32_t)base_typed_blank(s.p, s.n), dash = proto_plain_dash(s);
        if (dash > 0)
            out[n++] = '-';
        else if (blank == 0)
            out[n++] = (char)(s.p[0] >= 'A' && s.p[0] <= 'Z' ? s.p[0] - 'A' + 'a' : s.p[0]);
        else if (n > 0 && out[n - 1] != ' ')
            out[n++] = ' ';
        s = behind(s, blank + dash > 0 ? blank + dash : 1);
    }
    out[s.n == 0 ? n : 0] = '\0';
    return out;
}

static bool joins(char c)
{
    return c == ' ' || c == '-' || c == '_';
}

struct proto_str proto_plain_word(const char *words, struct proto_str s)
{
    char plain[PROTO_PLAIN_MAX];
    const size_t n = strlen(proto_plain(s, plain));
    for (struct proto_str rest = proto_str_of(words); rest.n > 0;) {
        const struct proto_str word = proto_plain_item(&rest, "|");
        bool same = word.n == n;
        for (size_t i = 0; same && i < n; i++)
            same = plain[i] == word.p[i] || (joins(plain[i]) && joins(word.p[i]));
        if (same)
            return word;
    }
    return proto_str_of("");
}

bool proto_plain_integer(struct proto_str s, int64_t *number)
{
    char plain[PROTO_PLAIN_MAX], *end;
    errno = 0;
    const long long n = strtoll(proto_plain(s, plain), &end, 10);
    if (end == plain || *end != '\0' || errno != 0)
        return false;
    *number = n;
    return true;
}

struct proto_str proto_plain_item(struct proto_str *list, const char *separators)
{
    struct proto_str item = {list->p, 0};
    while (item.n < list->n && !(item.p[item.n] && strchr(separators, item.p[item.n])))
        item.n++;
    *list = behind(*list, item.n + (item.n < list->n));
    if (proto_plain_trim(*list).n == 0)
        list->n = 0;
    return proto_plain_trim(item);
}
