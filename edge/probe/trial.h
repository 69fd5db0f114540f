/* SPDX-License-Identifier: Apache-2.0
 * A trial is the sequence of test calls to one target. It stops at the first call that fails.
 *
 * The trial first asks for the provider's list of models in two cases: the route is a wildcard and
 * no model is named, or the model makes neither text nor embeddings. Then the trial makes a
 * non-streaming call. If the provider does not support that call's API, the trial repeats the call
 * in the next API. Last, it makes a streaming call to a text model.
 *
 * on_end is called exactly once, from the event loop or from probe_trial_start. It may close the
 * trial.
 */
#ifndef HOLDFAST_EDGE_PROBE_TRIAL_H
#define HOLDFAST_EDGE_PROBE_TRIAL_H

#include "edge/probe/call.h"

struct probe_trial {
    const struct probe_context *ctx;
    const struct edge_route *route;
    char model[PROTO_NAME_MAX + 1]; /* The name is empty until a model has been chosen. */
    /* The calls use this API. NULL means that the model is not called. */
    const struct edge_dialect *api;
    const struct edge_dialect *asked; /* This API was tried first. */
    bool listed;                      /* The provider has sent its list of models. */
    /* Other routes serve all the models that the provider lists. */
    bool all_elsewhere;
    /* `whole` is the non-streaming call, and `other` repeats it in another API. A call that was not
     * made has a NULL route. */
    struct probe_call list, whole, other, stream;
    /* This points to `other` if that call succeeded, or else to `whole`. It is NULL if neither was
     * made. */
    struct probe_call *first;
    void (*on_end)(void *arg, struct probe_trial *t);
    void *arg;
};

/* Prepares the trial without sending anything. If `model` is NULL, the route's own model is
 * used. */
void probe_trial_init(struct probe_trial *t, const struct probe_context *ctx,
                      const struct edge_route *route, const char *model);
/* Returns how many of the trial's calls the provider can bill, at most. */
unsigned probe_trial_paid_calls(const struct probe_trial *t);
void probe_trial_start(struct probe_trial *t, void (*on_end)(void *arg, struct probe_trial *t),
                       void *arg);
void probe_trial_close(struct probe_trial *t);

/* Returns the price of the trial's model, or NULL if it has none. The pointer has the same lifetime
 * as one that edge_prices_of returns. */
const struct edge_price *probe_trial_price(const struct probe_trial *t);

#endif
