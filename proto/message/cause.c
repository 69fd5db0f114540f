/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/cause.h"

#include "proto/message/private_budget.h"
#include "proto/message/result.h"

PROTO_DEFINE(cause)

/* As in a budget's row, money that is set aside for child keys is neither held nor left. */
static struct proto_cause of_budget(const struct proto_refused *r)
{
    int64_t left;
    if (__builtin_sub_overflow(r->limit, r->spent, &left) ||
        __builtin_sub_overflow(left, r->held, &left) || left < 0)
        left = 0;
    int64_t held = r->held;
    if (r->set_aside > 0 && r->set_aside <= held)
        held -= r->set_aside;
    return (struct proto_cause){.kind = PROTO_CAUSE_budget,
                                .scope = r->scope,
                                .subject = proto_refused_subject(r),
                                .instance = r->instance,
                                .budget = r->budget,
                                .label = r->label,
                                .window = r->window,
                                .shared = r->shared,
                                .narrowed = r->narrowed,
                                .limit = r->limit,
                                .spent = r->spent,
                                .held = held,
                                .unconfirmed = r->unconfirmed,
                                .left = left,
                                .needed = r->needed,
                                .reset_us = r->reset_us};
}

static struct proto_cause of_limit(const struct proto_limited *l)
{
    return (struct proto_cause){.kind = PROTO_CAUSE_limit,
                                .scope = l->scope,
                                .subject = l->subject,
                                .instance = l->instance,
                                .budget = l->budget,
                                .narrowed = l->narrowed,
                                .limit = l->limit,
                                .left = l->left,
                                .needed = l->needed};
}

/* A balance has no period, so `spent` carries the money that is set aside for child keys. */
static struct proto_cause of_credit(const struct proto_short_of *s)
{
    struct proto_cause c = {.kind = PROTO_CAUSE_credit,
                            .spent = s->set_aside,
                            .held = s->held,
                            .unconfirmed = s->unconfirmed,
                            .needed = s->needed};
    if (__builtin_add_overflow(s->available, s->promo, &c.left))
        c.left = INT64_MAX;
    const int64_t aside = s->set_aside < c.left ? s->set_aside : c.left;
    if (aside > 0)
        c.left -= aside;
    return c;
}

struct proto_cause proto_cause_of(const struct proto_result *r)
{
    switch (r->shape) {
    case PROTO_SHAPE_refused:
        return of_budget(&r->body.refused);
    case PROTO_SHAPE_limited:
        return of_limit(&r->body.limited);
    case PROTO_SHAPE_short_of:
        return of_credit(&r->body.short_of);
    default:
        return (struct proto_cause){0};
    }
}

PROTO_DEFINE_NAME(proto_cause_name, PROTO_CAUSES)
