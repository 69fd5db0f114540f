/* SPDX-License-Identifier: Apache-2.0
 * The shadow's rules for the attempts of a request with an Idempotency-Key.
 */
#include "shadow.h"

#define DAY_US INT64_C(86400000000)

/* Returns the attempt's request. One that is unknown or forgotten has no steps. */
static struct shadow_request *request_of(struct shadow *s, const struct proto_attempt *a)
{
    struct shadow_request *q = s->request;
    while (!proto_hash_none(&q->key) && !shadow_hash_eq(&q->key, &a->key))
        q++;
    if (q->steps == 0 || s->clock_us > q->last_us + DAY_US)
        *q = (struct shadow_request){.key = a->key};
    return q;
}

static bool was_done(const struct shadow_request *q, const struct proto_attempt *a)
{
    return proto_uuid_eq(&q->by, &a->id) && a->steps < q->steps;
}

bool shadow_attempt_is_behind(struct shadow *s, const struct proto_command *c)
{
    const struct proto_attempt *a = c->head.attempt.e;
    if (c->head.attempt.n == 0)
        return false;
    const struct shadow_request *q = request_of(s, a);
    if (was_done(q, a))
        return false;
    return a->steps != q->steps || q->ended ||
           (q->steps > 0 && !shadow_hash_eq(&q->digest, &a->digest));
}

/* A request that has changed nothing costs its sender one change. It has stopped nothing, so its
 * command has no more allowance than repeat_end. */
void shadow_attempt_pay(struct shadow *s, const struct shadow_sender *by,
                        const struct proto_command *c, struct proto_result *r)
{
    if (c->head.attempt.n == 0 || r->code != PROTO_OK || !by->login ||
        request_of(s, c->head.attempt.e)->steps > 0)
        return;
    const struct proto_command end = {.head.kind = PROTO_CMD_repeat_end};
    const unsigned code =
        shadow_allowance(s, by, c->head.kind == PROTO_CMD_session_start ? c : &end);
    if (code == PROTO_OK)
        shadow_allowance_use(s, by, c);
    else
        shadow_code(r, code);
}

void shadow_repeat_end(struct shadow *s, const struct shadow_sender *by,
                       const struct proto_command *c, struct proto_result *r)
{
    shadow_code(r, PROTO_OK);
    shadow_attempt_pay(s, by, c, r);
}

void shadow_attempt_step(struct shadow *s, const struct proto_command *c,
                         const struct proto_result *r)
{
    const struct proto_attempt *a = c->head.attempt.e;
    if (c->head.attempt.n == 0 || r->code != PROTO_OK)
        return;
    struct shadow_request *q = request_of(s, a);
    if (!was_done(q, a))
        *q = (struct shadow_request){.key = a->key,
                                     .digest = a->digest,
                                     .by = a->id,
                                     .steps = q->steps + 1,
                                     .ended = c->head.kind == PROTO_CMD_repeat_end,
                                     .last_us = s->clock_us};
}
