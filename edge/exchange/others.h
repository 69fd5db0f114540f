/* SPDX-License-Identifier: Apache-2.0
 * Holds and charges the parts of a call that have other prices than its main model: fallback
 * models, an advisor, the image tool, grounding with Maps, and video. This header is private to
 * edge/exchange.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_OTHERS_H
#define HOLDFAST_EDGE_EXCHANGE_OTHERS_H

#include "edge/exchange/exchange_state.h"

/* ---- others_hold.c ---- */

/* Returns the most that the call's separately priced parts can cost, or 0 if it has none. `price`
 * is that of the main model, or NULL. Sets x->request.call.unbounded if a price is missing. */
int64_t exchange_others_bound(struct edge_exchange *x, const struct edge_price *price);
/* Asks the ledger whether the API key may use the other models that the call names, and then calls
 * `then`. On refusal, `then` gets false and x->error is set. x->state does not change while the
 * query is pending. */
enum exchange_state exchange_check_others(struct edge_exchange *x, exchange_then *then);

/* Returns the catalogue's price row for a model at the call's provider, or NULL. The route's price
 * factor is not applied. */
const struct edge_price *exchange_other_row(const struct edge_exchange *x, const char *model);
/* Returns a model's price at a speed and in a region, with the route's factor, or NULL. A new model
 * gets a provisional price. The model "" stands for Anthropic's most expensive fallback. */
const struct edge_price *exchange_other_price(const struct edge_exchange *x, const char *model,
                                              bool fast, const char *region);
/* Returns whether one of the other models in `parts` has a provisional price. */
bool exchange_has_new_other(const struct edge_exchange *x, const struct edge_parts *parts);
/* Returns the main model's row MODEL@part, with the same factor as `price`, or NULL. */
const struct edge_price *exchange_part_price(const struct edge_exchange *x,
                                             const struct edge_price *price, const char *part);
bool exchange_runs_fast(const struct edge_call *call, const struct edge_other *other);
/* Returns the most that this many images of the image tool can cost at `price`. */
int64_t exchange_images_bound(const struct edge_exchange *x, const struct edge_other *tool,
                              const struct edge_price *price, int64_t images);

static inline bool exchange_is_fast_row(const struct edge_price *price)
{
    return strstr(price->model, "@fast") != NULL;
}

/* Returns what the units cost in a price class, or INT64_MAX on overflow. */
static inline int64_t exchange_units_cost(const struct edge_price *price, unsigned class,
                                          const struct proto_units *units)
{
    int64_t nanos;
    return proto_price_cost(price->points, price->n_points, class, units, &nanos) < 0 ? INT64_MAX
                                                                                      : nanos;
}

/* Returns what n of one unit cost at the row's standard price, or 0 if the row is NULL. */
static inline int64_t exchange_unit_cost(const struct edge_price *row, unsigned unit, int64_t n)
{
    struct proto_units units = {{0}};
    units.n[unit] = n;
    return row != NULL ? exchange_units_cost(row, PROTO_CLASS_standard, &units) : 0;
}

static inline int64_t exchange_sum(int64_t a, int64_t b)
{
    return a > INT64_MAX - b ? INT64_MAX : a + b;
}

/* ---- others_charge.c ---- */

/* Adjusts `units` so that their cost at `price`, in the price class of `s`, is the cost of the
 * whole call. This is needed because the ledger charges a call by a single price row. Parts without
 * a price are added to `unpriced`. Returns true if a part of the cost is estimated. */
bool exchange_charge_others(const struct edge_exchange *x, const struct edge_price *price,
                            struct proto_settle *s, struct proto_units *units,
                            struct edge_uncounted *unpriced);

#endif
