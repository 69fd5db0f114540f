/* SPDX-License-Identifier: Apache-2.0
 * The client of Stripe's API. It counts each request, and logs each failure but a card's decline.
 * It repeats nothing: the payment's next try does that.
 *
 * Completion: `done` is called exactly once, on the loop's thread, from the loop or from
 * stripe_close; never from inside stripe_send. The answer is valid during that call.
 */
#ifndef HOLDFAST_EDGE_BILLING_STRIPE_H
#define HOLDFAST_EDGE_BILLING_STRIPE_H

#include "edge/base/billing_config.h"
#include "edge/billing/message.h"
#include "edge/service/counter.h"

enum {
    STRIPE_CALLS_MAX = 64,               /* under way; stripe_send refuses a further one */
    STRIPE_ANSWER_MAX = 4 * 1024 * 1024, /* a larger one counts as `failed` */
};

extern struct edge_counter stripe_requests;

typedef void stripe_done(void *arg, const struct stripe_answer *a);

struct stripe {
    const struct fetch_server *server;
    const struct edge_billing_secrets *secrets; /* read at each request */
    struct fetcher *fetcher;                    /* NULL: it is closed */
    TAILQ_HEAD(, stripe_call) calls;
    unsigned n_calls;
};

/* server and secrets must outlive it. 0, or a negative errno. */
__attribute__((warn_unused_result)) int stripe_open(struct stripe *s, uv_loop_t *loop,
                                                    const struct fetch_server *server,
                                                    const struct edge_billing_secrets *secrets);
/* Calls that are under way end as `unreachable`. */
void stripe_close(struct stripe *s);
/* The request is copied. false: it is closed, full or without memory; `done` is not called. */
__attribute__((warn_unused_result)) bool
stripe_send(struct stripe *s, const struct stripe_request *r, stripe_done *done, void *arg);

#endif
