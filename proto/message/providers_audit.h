/* SPDX-License-Identifier: Apache-2.0
 * The changes of providers in the cluster's audit trail.
 *
 * The edit token belongs to no person. If the request of a change also has a member's session, the
 * edge begins the summary with that *author*: "member=3 org=UUID add openai". The log gets no
 * address, so the person can still be erased. The query `audit` takes the author out of the summary,
 * and tells it like the sender of any other command. The operator's session is "by=operator ". A change
 * of prices has the same text in its field `author`.
 *
 * The summary may end with the old and the new values, each behind PROTO_AUDIT_VALUES:
 * `set gpu: http2 | http2="yes" | http2="no"`. The query moves them to `before` and `after`.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_PROVIDERS_AUDIT_H
#define HOLDFAST_PROTO_MESSAGE_PROVIDERS_AUDIT_H

#include "proto/message/query.h"
#include "proto/text/plain.h"
#include "proto/text/str.h"
#include "proto/text/text.h"

enum {
    /* With this `of` and no org, the query `audit` gives only the changes of providers, the latest
     * first. The ledger answers the operator, the edit token, and a service that signs people in.
     * It does not know [web] operator_org, so that service asks for the people there. A page can be
     * empty although another one follows. */
    PROTO_AUDIT_OF_PROVIDERS = 2,
    PROTO_AUDIT_SCAN = 1024, /* One such page looks at no more entries. */
    /* With this `of`, the query gives only the stored records of one trail, the latest first. So it
     * has none of the rows that ledger/core/audit_merge.h adds. */
    PROTO_AUDIT_RECORDS = 3,
};

#define PROTO_AUDIT_VALUES " |"
#define PROTO_AUTHOR_OPERATOR "by=operator "

static inline bool proto_asks_for_provider_changes(const struct proto_query_head *q)
{
    return q->kind == PROTO_QUERY_audit && q->of == PROTO_AUDIT_OF_PROVIDERS &&
           proto_uuid_none(&q->org);
}

struct proto_author {
    uint32_t member;
    struct proto_uuid org;
    bool is_operator;
};

/* Writes nothing if the author is not known. */
static inline void proto_author_put(struct proto_text *t, const struct proto_author *author)
{
    if (author->is_operator)
        proto_text_put(t, PROTO_AUTHOR_OPERATOR);
    if (author->is_operator || author->member == 0)
        return;
    proto_text_put(t, "member=");
    proto_text_uint(t, author->member);
    proto_text_put(t, " org=");
    proto_text_uuid(t, &author->org);
    proto_text_put(t, " ");
}

/* Removes the author from the start of *summary. Returns false, and changes nothing, if it has
 * none. */
static inline bool proto_author_take(struct proto_str *summary, struct proto_author *author)
{
    struct proto_str rest = *summary;
    struct proto_uuid org;
    int64_t member;
    if (proto_str_starts_with(rest, PROTO_AUTHOR_OPERATOR)) {
        *author = (struct proto_author){.is_operator = true};
        (void)proto_str_take(summary, ' ');
        return true;
    }
    if (!proto_str_starts_with(rest, "member="))
        return false;
    (void)proto_str_take(&rest, '=');
    if (!proto_plain_integer(proto_str_take(&rest, ' '), &member) || member < 1 ||
        member > UINT32_MAX || !proto_str_starts_with(rest, "org="))
        return false;
    (void)proto_str_take(&rest, '=');
    if (!proto_uuid_parse(proto_str_take(&rest, ' '), &org))
        return false;
    *author = (struct proto_author){.member = (uint32_t)member, .org = org};
    *summary = rest;
    return true;
}

#endif
