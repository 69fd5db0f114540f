/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/hint.h"

struct proto_str proto_hint_text(struct proto_str text)
{
    if (text.n > PROTO_HINT_MAX)
        text = proto_name_trim(text);
    if (text.n > PROTO_HINT_MAX)
        text.n = PROTO_HINT_MAX;
    return text;
}

struct proto_query_head proto_query_numbered(uint8_t kind, uint32_t number)
{
    return (struct proto_query_head){.kind = kind, .after = number - 1, .rows = 1};
}

struct proto_query_head proto_query_about(uint8_t kind, uint8_t scope, uint32_t subject,
                                          struct proto_str selector)
{
    if (proto_str_eq(proto_name_trim(selector), proto_str_of("*")))
        return (struct proto_query_head){.kind = kind};
    return (struct proto_query_head){
        .kind = kind, .scope = scope, .subject = subject, .selector = proto_hint_text(selector)};
}

void proto_query_drop_hints(struct proto_query_head *head)
{
    *head = (struct proto_query_head){.kind = head->kind,
                                      .org = head->org,
                                      .cred = head->cred,
                                      .after = head->after,
                                      .of = head->of,
                                      .name = head->name};
}

static char lower(char c)
{
    if (c >= 'A' && c <= 'Z')
        return (char)(c - 'A' + 'a');
    return c;
}

bool proto_hint_finds(struct proto_str search, struct proto_str text)
{
    for (uint32_t at = 0; at + search.n <= text.n; at++) {
        uint32_t same = 0;
        while (same < search.n && lower(text.p[at + same]) == lower(search.p[same]))
            same++;
        if (same == search.n)
            return true;
    }
    return false;
}
