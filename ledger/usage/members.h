/* SPDX-License-Identifier: Apache-2.0
 * Maps an org's API keys to the members who own them. The usage store's thread gets its own copy of
 * this map, because the store records only keys. A key's owner never changes, so a member's usage
 * is the sum over that member's keys.
 */
#ifndef HOLDFAST_LEDGER_USAGE_MEMBERS_H
#define HOLDFAST_LEDGER_USAGE_MEMBERS_H

#include "proto/usage.h"

struct usage_members {
    uint32_t keys;    /* This is the length of of_key. It is 0 if the query needs no members. */
    uint32_t *of_key; /* of_key[k - 1] is the owner of key k. The array comes from malloc. */
};

static inline bool usage_asks_members(const struct proto_usage_query *q)
{
    return q->member != 0 || q->by == PROTO_BY_member || q->also_by == PROTO_BY_member;
}

/* Returns the number of the member who owns the key, or 0 for a shared key. */
static inline uint32_t usage_member_of(const struct usage_members *members, uint32_t key)
{
    return key >= 1 && key <= members->keys ? members->of_key[key - 1] : 0;
}

#endif
