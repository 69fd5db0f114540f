/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/guardrail.h"

#include "proto/wire.h"

#define NAME_OF(function, list)                                                                    \
    const char *function(unsigned n)                                                               \
    {                                                                                              \
        static const char *const names[] = {list(X)};                                              \
        return n < sizeof names / sizeof *names && names[n] ? names[n] : "?";                      \
    }

#define X(name) #name,
NAME_OF(proto_detector_name, PROTO_DETECTORS)
#undef X
#define X(number, name) [number] = #name,
NAME_OF(proto_action_name, PROTO_ACTIONS)
NAME_OF(proto_restore_name, PROTO_RESTORES)
NAME_OF(proto_place_name, PROTO_PLACES)
NAME_OF(proto_pii_name, PROTO_PIIS)
#undef X

static bool is_blank(char c)
{
    return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

bool proto_lines_clean(struct proto_str s)
{
    for (uint32_t at = 0, end; at < s.n; at = end + 1) {
        for (end = at; end < s.n && !is_blank(s.p[end]);)
            end++;
        if (!proto_utf8_clean((struct proto_str){s.p + at, end - at}))
            return false;
    }
    return true;
}

struct proto_str proto_words_next(struct proto_str *list)
{
    while (list->n > 0 && (*list->p == ',' || is_blank(*list->p)))
        list->p++, list->n--;
    struct proto_str word = {list->p, 0};
    for (; list->n > 0 && *list->p != ',' && *list->p != '\n'; word.n++)
        list->p++, list->n--;
    while (word.n > 0 && is_blank(word.p[word.n - 1]))
        word.n--;
    return word;
}
