/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/budget_state.h"

#include "proto/wire/fields.h"

int64_t proto_budget_whole(const struct proto_budget_row *row)
{
    const int64_t limit = row->limit == PROTO_NO_LIMIT ? row->soft_limit : row->limit;
    int64_t whole;
    if (__builtin_add_overflow(limit, row->raised, &whole))
        return INT64_MAX;
    return whole;
}

/* The counter that new names share has amounts, but no name. */
bool proto_budget_has_fullest(const struct proto_budget_row *each)
{
    return each->fullest_name.n > 0 || each->fullest_member != 0 || each->fullest_limit != 0;
}

static bool is_fuller(const struct proto_budget_row *one, const struct proto_budget_row *each)
{
    if (!proto_budget_has_fullest(each))
        return true;
    if (one->state != each->state)
        return one->state < each->state;
    return (__int128)one->spent * each->fullest_limit >
           (__int128)each->fullest_spent * proto_budget_whole(one);
}

void proto_budget_add_subject(struct proto_budget_row *each, const struct proto_budget_row *one)
{
    const int64_t since_us = one->refusing_since_us;
    if (since_us != 0 && (each->refusing_since_us == 0 || since_us < each->refusing_since_us))
        each->refusing_since_us = since_us;
    if (one->state == 0 || one->state == PROTO_BUDGET_STATE_unused || !is_fuller(one, each))
        return;
    each->state = one->state;
    if (one->member == 0)
        each->fullest_name = one->name;
    each->fullest_member = one->member;
    each->fullest_key = one->key;
    each->fullest_address = one->address;
    each->fullest_spent = one->spent;
    each->fullest_limit = proto_budget_whole(one);
    each->fullest_left = one->left;
}

PROTO_DEFINE_NAME(proto_budget_state_name, PROTO_BUDGET_STATES)
