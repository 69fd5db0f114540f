/* SPDX-License-Identifier: Apache-2.0
 * What a try shows about later calls, and what the operator is told of that.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_LEARN_H
#define HOLDFAST_EDGE_EXCHANGE_LEARN_H

#include "edge/exchange/step.h"

/* Returns whether the present target has refused an earlier try, which was then amended. */
bool exchange_was_amended(const struct edge_exchange *x);
/* The amends of the next try on x->request.route. */
struct edge_amends exchange_amends(const struct edge_exchange *x);
/* Takes from a try that is charged what it shows about later calls. */
void exchange_learn(struct edge_exchange *x, const struct proto_settle *charge);

#endif
