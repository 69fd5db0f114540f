/* SPDX-License-Identifier: Apache-2.0
 * What a floor (floor_row.h) means for the hold and the charge of a try.
 */
#ifndef HOLDFAST_EDGE_MONEY_FLOOR_H
#define HOLDFAST_EDGE_MONEY_FLOOR_H

#include "edge/money/answer.h"
#include "edge/money/floor_row.h"

/* Memory for prices that are no row of the catalogue. */
struct edge_price_copy {
    struct edge_price price;
    struct proto_point points[PROTO_MAX_point + 1];
};

/* These two spare the usual call all further work. */
static inline bool edge_floor_may_be_held(const struct edge_try *t)
{
    return t->bound->resold || t->now_ms < edge_billed_redirects(t->billed)->until_ms;
}

static inline bool edge_floor_may_apply(const struct edge_try *t, const struct edge_answer *a)
{
    const char *told = a->meter->model;
    return t->bound->has_floor || (*told != '\0' && strcmp(told, t->call->model) != 0);
}

/* Raises the new cover of `b`, which edge_bound_cover has made from `price` and `learnt`, to the
 * expected floor. Sets b->has_floor. Returns false on overflow. */
bool edge_floor_hold(const struct edge_try *t, struct edge_bound *b, const struct edge_price *price,
                     int64_t learnt);
/* Raises s->factor_ppm until `units` cost as much in s->class as by the floor. Returns `price` at that
 * factor, which may be in `copy`. If no factor is enough, `units` get more tokens. */
const struct edge_price *edge_floor_charge(const struct edge_try *t, const struct edge_answer *a,
                                           const struct edge_price *price,
                                           struct proto_units *units, struct proto_settle *s,
                                           struct edge_price_copy *copy);
/* Returns what the units cost by `price`, but at least by the try's floor. */
int64_t edge_floor_units_cost(const struct edge_try *t, const struct edge_answer *a,
                              const struct edge_price *price, unsigned class,
                              const struct proto_units *units);
/* Lets the key's later holds cover the model that this answer has named. */
void edge_floor_learn(const struct edge_try *t, const struct edge_answer *a);

#endif
