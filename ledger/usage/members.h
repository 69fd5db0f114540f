/* SPDX-License-Identifier: Apache-2.0
 * Maps an org's API keys to the members (users) who own them, for usage reports by member. The
 * usage database records the API key of each call, but not the member. So the thread that queries
 * the database gets its own copy of this map. A key's owner never changes, so a member's usage is
 * the sum over that member's keys.
 */
#ifndef HOLDFAST_LEDGER_USAGE_MEMBERS_H
#define HOLDFAST_LEDGER_USAGE_MEMBERS_H

#include "ledger/core/sight.h"
#include "proto/message/usage.h"

struct usage_members {
    /* This is the length of of_key. It is 0 unless usage_needs_members. */
    uint32_t keys;
    /* of_key[k - 1] is the user number of the member who owns API key number k. The array comes
     * from malloc. */
    uint32_t *of_key;
    struct core_sight sight; /* of the asker */
};

static inline bool usage_needs_members(const struct proto_usage_query *q, struct core_sight sight)
{
    return core_sight_is_narrow(sight) || q->member != 0 || q->by == PROTO_BY_member ||
           q->also_by == PROTO_BY_member;
}

/* Returns the user number of the member who owns the API key, or 0 if no member owns it. */
static inline uint32_t usage_member_of(const struct usage_members *members, uint32_t key)
{
    return key >= 1 && key <= members->keys ? members->of_key[key - 1] : 0;
}

/* Returns whether the calls that an API key has made in this team pass the asker's sight, and the
 * query's filter by member. */
static inline bool usage_members_pass(const struct usage_members *members,
                                      const struct proto_usage_query *q, uint32_t key,
                                      uint32_t team)
{
    const uint32_t member = usage_member_of(members, key);
    return core_sight_covers(members->sight, member, team) &&
           (q->member == 0 || q->member == member);
}

#endif
