/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/failover/outage.h"

#include "edge/exchange/exchange_state.h"

#include <stdlib.h>

/* The call has claimed no memory for a kept error, so a longer body is replaced by its status. */
enum { BODY_MAX = 16384 };

struct exchange_outage {
    uint64_t target; /* See exchange_target_mark. */
    struct exchange_failure failure;
    struct exchange_reply reply; /* Only what a client's answer needs is set. */
};

/* The body is in the client's API already, and the operator's secrets are masked. */
static bool copy_answer(struct exchange_reply *to, struct exchange_reply *from)
{
    const struct proto_str body = edge_buf_str(&from->answer);
    to->mode = from->mode;
    to->status = from->status;
    to->error_status = from->error_status;
    to->meter.failed = from->meter.failed;
    memcpy(to->content_type, from->content_type, sizeof to->content_type);
    memcpy(to->request_id, from->request_id, sizeof to->request_id);
    memcpy(to->retry_after, from->retry_after, sizeof to->retry_after);
    base_buf_clear(&to->answer);
    return body.n <= BODY_MAX && base_buf_add(&to->answer, body.p, body.n) == 0;
}

void exchange_keep_outage(struct edge_exchange *x)
{
    if (x->plan.outage != NULL)
        return;
    struct exchange_outage *o = x->plan.outage = calloc(1, sizeof *o);
    if (o == NULL)
        return;
    o->target = exchange_target_mark(x);
    o->failure = *x->plan.failure;
    if (o->failure.finish != FINISH_ANSWER || copy_answer(&o->reply, &x->reply))
        return;
    o->failure.finish = FINISH_ERROR;
    edge_error_set(&o->failure.error, x->reply.status >= 400 ? x->reply.status : 502,
                   "provider_error", "provider_error", "The provider answered with status %d.",
                   x->reply.status);
}

bool exchange_follows_outage(const struct edge_exchange *x)
{
    return x->plan.outage != NULL && x->plan.outage->target != exchange_target_mark(x);
}

void exchange_recall_outage(struct edge_exchange *x)
{
    struct exchange_outage *o = x->plan.outage;
    if (o == NULL || !x->reply.gives_way)
        return;
    x->finish = o->failure.finish;
    (void)exchange_record_error(x, &o->failure.error);
    if (x->finish == FINISH_ANSWER && !copy_answer(&x->reply, &o->reply)) {
        x->finish = FINISH_ERROR;
        (void)exchange_fail_for_memory(x);
    }
}

void exchange_forget_outage(struct edge_exchange *x)
{
    if (x->plan.outage != NULL)
        base_buf_close(&x->plan.outage->reply.answer);
    free(x->plan.outage);
    x->plan.outage = NULL;
}
