/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/rules/guardrail.h"

#include "proto/wire/fields.h"
#include "proto/wire/wire.h"

const char *proto_detector_name(unsigned detector)
{
#define X(name) #name,
    static const char *const names[] = {PROTO_DETECTORS(X)};
#undef X
    return detector < PROTO_DETECTOR_COUNT ? names[detector] : "?";
}

PROTO_DEFINE_NAME(proto_action_name, PROTO_ACTIONS)
PROTO_DEFINE_NAME(proto_restore_name, PROTO_RESTORES)
PROTO_DEFINE_NAME(proto_place_name, PROTO_PLACES)
PROTO_DEFINE_NAME(proto_pii_name, PROTO_PIIS)
PROTO_DEFINE_NAME(proto_whole_request_name, PROTO_WHOLE_REQUESTS)

enum proto_whole_request proto_whole_request_implied(uint32_t where, unsigned pii_action)
{
    if (where != PROTO_USUAL_PLACES)
        return PROTO_WHOLE_none;
    if (pii_action == PROTO_ACTION_flag || pii_action == PROTO_ACTION_block)
        return PROTO_WHOLE_secrets;
    return PROTO_WHOLE_secrets_and_pii;
}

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
