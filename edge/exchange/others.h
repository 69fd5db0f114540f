/* SPDX-License-Identifier: Apache-2.0
 * What a provider bills within a call at other prices than those of the hold's row: fallback models, an
 * advisor, the image tool, grounding with Maps, and video. Private to this folder.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_OTHERS_H
#define HOLDFAST_EDGE_EXCHANGE_OTHERS_H

#include "edge/exchange/exchange_state.h"

/* ---- others_hold.c ---- */

/* The most that all this can cost; 0 for a usual call. price: the hold's row, or NULL. Sets
 * x->request.call.unbounded if a price is missing. */
int64_t exchange_others_bound(struct edge_exchange *x, const struct edge_price *price);
/* Asks the ledger whether the key may use the other models that the call names. Not ok: x->error is
 * set. The exchange waits in its state meanwhile. */
enum exchange_state exchange_check_others(struct edge_exchange *x, exchange_then *then);

/* The catalogue's row of a model that the provider runs, without a factor. NULL: there is none. */
const struct edge_price *exchange_other_row(const struct edge_exchange *x, const char *model);
/* Its price at a speed and in a region, with the route's factor; a new model has a provisional one.
 * "" is the most expensive model that Anthropic could choose as a fallback. NULL: it has none. */
const struct edge_price *exchange_other_price(const struct edge_exchange *x, const char *model,
                                              bool fast, const char *region);
/* Whether one of the other models has a provisional price. */
bool exchange_has_new_other(const struct edge_exchange *x, const struct edge_parts *parts);
/* The row MODEL@part of the hold's model, with the factor of `price`. NULL: there is none. */
const struct edge_price *exchange_part_price(const struct edge_exchange *x,
                                             const struct edge_price *price, const char *part);
bool exchange_runs_fast(const struct edge_call *call, const struct edge_other *other);
/* What so many images of the tool cost at most, at these prices. */
int64_t exchange_images_bound(const struct edge_exchange *x, const struct edge_other *tool,
                              const struct edge_price *price, int64_t images);

static inline bool exchange_is_fast_row(const struct edge_price *price)
{
    return strstr(price->model, "@fast") != NULL;
}

/* INT64_MAX: it is too much for a number. */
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

/* Changes the units so that at `price`, the row as it is charged, and in the class of `s`,
 * they cost the whole bill. Adds to
 * `unpriced` what has no price. True: a part of the bill is an estimate. */
bool exchange_charge_others(const struct edge_exchange *x, const struct edge_price *price,
                            struct proto_settle *s, struct proto_units *units,
                            struct edge_uncounted *unpriced);

#endif
