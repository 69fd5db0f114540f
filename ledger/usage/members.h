/* SPDX-License-Identifier: Apache-2.0
 * Whose personal keys an org's keys are: a copy for the store's thread. The store knows only keys. A
 * key never changes its member, so a member's usage is that of the member's keys.
 */
#ifndef HOLDFAST_LEDGER_USAGE_MEMBERS_H
#define HOLDFAST_LEDGER_USAGE_MEMBERS_H

#include "proto/usage.h"

struct usage_members {
    uint32_t keys;    /* 0 unless the query needs them */
    uint32_t *of_key; /* from key 1 on; from malloc */
};

static inline bool usage_asks_members(const struct proto_usage_query *q)
{
    return q->member != 0 || q->by == PROTO_BY_member || q->also_by == PROTO_BY_member;
}

/* 0: the key is shared. */
static inline uint32_t usage_member_of(const struct usage_members *members, uint32_t key)
{
    return key >= 1 && key <= members->keys ? members->of_key[key - 1] : 0;
}

#endif
