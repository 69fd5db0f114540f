/* SPDX-License-Identifier: Apache-2.0
 * Asks edge/money/charge.h what the try costs, for its settle and for the journal.
 */
#include "edge/exchange/exchange_state.h"

enum edge_charge_reason exchange_cost(struct edge_exchange *x, struct proto_settle *settle,
                                      struct proto_writer *others)
{
    const struct edge_try t = exchange_try(x);
    const struct edge_answer a = exchange_shown(x);
    const struct edge_charge out = {settle, &x->reply.unpriced, others};
    const enum edge_charge_reason reason = edge_charge(&t, &a, &out);
    settle->hold = x->reserve.id;
    settle->token = x->reserve.token;
    return reason;
}
