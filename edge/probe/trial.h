/* SPDX-License-Identifier: Apache-2.0
 * A trial is the sequence of test calls that the probe (probe.h) makes to check one route. A route
 * sends the calls for a model name to a provider. The trial has up to three steps, and stops at the
 * first step that fails:
 *
 * - The trial asks for the provider's list of models, but only in two cases. Either the route
 *   matches many models (a wildcard) and the caller has named none, or the model produces neither
 *   text nor embeddings.
 * - It makes a non-streaming call. If the provider does not support that call's API (such as chat
 *   completions), the trial repeats the call in the provider's next API.
 * - It makes a streaming call, if the model produces text.
 *
 * The callback on_end is called exactly once, from the event loop or from probe_trial_start. The
 * callback may close the trial.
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
    /* Each model that the provider lists belongs to another route, so this route has no model to
     * test. */
    bool all_elsewhere;
    /* These are the trial's calls. `list` asks for the list of models. `whole` is the non-streaming
     * call, and `other` repeats it in another API. `stream` is the streaming call. If a call was
     * not made, its field `route` is NULL. */
    struct probe_call list, whole, other, stream;
    /* This points to the non-streaming call that the probe judges. It points to the field `other`
     * if that call succeeded, and otherwise to the field `whole`. It is NULL if neither call was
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

/* Returns the price of the trial's model, or NULL if the model has none. As with edge_prices_of,
 * the pointer is valid until the event loop's current callback returns. */
const struct edge_price *probe_trial_price(const struct probe_trial *t);

#endif
