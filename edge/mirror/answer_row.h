/* SPDX-License-Identifier: Apache-2.0
 * A provider may answer with another model than the call has named: for an alias, a retired name or a
 * deployment. Finds that model's row, if it is more expensive and the operator has not chosen the price.
 */
#ifndef HOLDFAST_EDGE_MIRROR_ANSWER_ROW_H
#define HOLDFAST_EDGE_MIRROR_ANSWER_ROW_H

#include "edge/mirror/prices.h"

/* Returns the row of the model `told`, with which the target has answered a call for `model`.
 * NULL: the call keeps its price. If `model` has no row, any row of `told` is returned. */
const struct edge_price *edge_answer_row(const struct edge_prices *prices,
                                         const struct edge_route *route, const char *model,
                                         const char *told);

#endif
