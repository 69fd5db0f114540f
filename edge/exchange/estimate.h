/* SPDX-License-Identifier: Apache-2.0
 * EX_ESTIMATE: writes the body for each model that may run, and asks edge/money/hold.h what it holds.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_ESTIMATE_H
#define HOLDFAST_EDGE_EXCHANGE_ESTIMATE_H

#include "edge/exchange/step.h"

struct exchange_estimate {
    uint32_t price_version; /* at its beginning */
    uint32_t tried;         /* of the cheaper models */
    bool raised;            /* One of the models has a raised bound or uncapped tools. */
    bool knew_loss;         /* plan.lossy was set when the cheaper model's target was chosen. */
    exchange_then *then;
    struct exchange_option *options; /* The cheaper models that may run instead, or NULL. */
    unsigned n_options;
};

/* estimate.c */
/* What a call to x->request.call.model costs at most on x->request.route, and the body that keeps to
 * it. The call must be open. Not ok: x->error is set. */
enum exchange_state exchange_bound(struct edge_exchange *x, exchange_then *then);
/* The same for a request that has changed since its hold. amount_nanos stays what is held. */
bool exchange_bound_again(struct edge_exchange *x);
/* Lowers the bound under its hold, if another edge's bill has come since the call was sized. Returns
 * by how much that lowers the cost of the input. */
int64_t exchange_narrow_bound(struct edge_exchange *x);
/* Returns what follows the reserve and the moderators. It may first lower the output bound. */
enum exchange_state exchange_cleared(struct edge_exchange *x);
/* Runs `work`, which writes the body, as if the client had sent the route's parameters. Without
 * `work`, it reads the call again with them. The call must be open. */
bool exchange_with_parameters(struct edge_exchange *x, bool (*work)(struct edge_exchange *x));

/* candidates.c */
enum exchange_state exchange_estimate(struct edge_exchange *x);
/* Adds the models, and how long the call may take, whichever of them the ledger chooses. */
void exchange_name_models(const struct edge_exchange *x, struct edge_reserve_terms *terms);
/* The ledger has taken one of them; 0: the one that was asked for. The body of another
 * one is still to be written. False: x->error is set. */
bool exchange_take_model(struct edge_exchange *x, unsigned chosen);

#endif
