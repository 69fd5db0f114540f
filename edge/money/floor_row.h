/* SPDX-License-Identifier: Apache-2.0
 * A floor is a second row of the catalogue, whose price a call or a line of a batch pays at least. It is
 * the row of the model that the answer names (edge/mirror/answer_row.h). Otherwise it is Azure's row, if
 * the call is held by the vendor's row (edge/mirror/list_price.h).
 *
 * The ledger prices a hold by one row. So a floor reaches the ledger as a factor on that row's prices.
 */
#ifndef HOLDFAST_EDGE_MONEY_FLOOR_ROW_H
#define HOLDFAST_EDGE_MONEY_FLOOR_ROW_H

#include "edge/cost/redirect.h"
#include "edge/money/bound.h"

/* The calls of one root key for one model at one target. */
struct edge_floor_calls {
    const struct edge_prices *prices;
    struct edge_redirects *redirects;
    const struct edge_route *route;
    const char *model;
    uint64_t caller, now_ms;
};

/* Returns the floor after an answer that names the model `told`, or NULL. `told` may be "". */
const struct edge_price *edge_floor_row(const struct edge_floor_calls *c, const char *told);
/* Returns the floor by the earlier answers, or NULL. */
const struct edge_price *edge_floor_row_expected(const struct edge_floor_calls *c);
/* Remembers the model that an answer has named, if that model is more expensive. */
void edge_floor_note(const struct edge_floor_calls *c, const char *told);

bool edge_row_has_class(const struct edge_price *row, unsigned class);
/* Returns whether the floor's input or output costs more in a call of this length. Two rows may differ
 * only for long prompts, and a shorter call then keeps its price exactly. */
bool edge_floor_is_above(const struct edge_price *price, const struct edge_price *floor,
                         const struct proto_units *units);
/* Returns what the units cost by `price`, but at least by `floor`. A discount or a search that `floor`
 * does not list is taken from `price`. */
int64_t edge_floor_cost(const struct edge_price *price, const struct edge_price *floor,
                        unsigned class, const struct proto_units *units);
/* Returns `factor_ppm` times due_nanos / nanos, rounded up, and at most PROTO_FACTOR_MAX. */
uint32_t edge_floor_factor(uint32_t factor_ppm, int64_t nanos, int64_t due_nanos);

/* Returns the model that has answered, or "". A fallback is priced by others.h. */
static inline const char *edge_floor_told(const struct edge_meter *meter)
{
    return meter->usage.fallback.ran ? "" : meter->model;
}

#endif
