/* SPDX-License-Identifier: Apache-2.0
 * The price of a model, and the cost of a call. Edges use it to estimate, the ledger to settle,
 * tools to import prices.
 *
 * A price is nano-dollars per 10^9 units, rounded up at import. Each price point is for one service
 * class and one unit, and for calls with more than `above` input units. It then applies to *all*
 * units of its kind in the call, not only to those past `above`. Of several points that apply, the
 * one with the highest `above` counts.
 *
 * If a class has no point for a unit, the standard class's applies. If that has none, the point of
 * the unit's fallback applies (units.h). If there is none either, the unit costs nothing.
 *     cost = ceil(sum(units x price) / 10^9), rounded once, in 128-bit integers
 * A factor multiplies the prices before that, and each is rounded up.
 */
#ifndef HOLDFAST_PROTO_RULES_PRICE_H
#define HOLDFAST_PROTO_RULES_PRICE_H

#include "proto/rules/units.h"
#include "proto/wire/fields.h"

enum { PROTO_MAX_point = 64, PROTO_PRICE_MAX = 2048 /* bytes of one encoded price row */ };

/* above: input units of a call that this price needs more than; 0: any call. */
#define PROTO_FIELDS_point(F)                                                                      \
    F(U8, class, 0)                                                                                \
    F(U8, unit, 0)                                                                                 \
    F(U32, above, 0)                                                                               \
    F(I64, price, 0)
PROTO_DECLARE(point)

/* max_input, max_output: the model's own limits in tokens; 0: not known. points: sorted by class,
 * unit and above, none twice, no price negative; proto_price_valid checks this. */
#define PROTO_FIELDS_price(F)                                                                      \
    F(STR, model, PROTO_NAME_MAX)                                                                  \
    F(U32, max_input, 0)                                                                           \
    F(U32, max_output, 0)                                                                          \
    F(LIST, points, point)
PROTO_DECLARE(price)

/* NULL if the price is valid, otherwise what is wrong (static text). */
const char *proto_price_valid(const struct proto_price *p);

/* How many units of each kind a call has used; none is negative. */
struct proto_units {
    int64_t n[PROTO_UNIT_COUNT];
};

/* 0, or -ERANGE: the cost does not fit, or a count is negative. */
__attribute__((warn_unused_result)) int proto_price_cost(const struct proto_point *points,
                                                         uint32_t n_points, unsigned class,
                                                         const struct proto_units *units,
                                                         int64_t *cost_nanos);
/* The same for the sum of several calls, each with about `input` input units. No count is negative. */
__attribute__((warn_unused_result)) int proto_price_cost_at(const struct proto_point *points,
                                                            uint32_t n_points, unsigned class,
                                                            const struct proto_units *units,
                                                            int64_t input, int64_t *cost_nanos);

/* Factors are millionths; 0 stands for 1. */
enum { PROTO_FACTOR_ONE = 1000000, PROTO_FACTOR_MAX = 100 * PROTO_FACTOR_ONE };
/* Writes the points with their prices multiplied. 0, or -ERANGE: a price does not fit. */
__attribute__((warn_unused_result)) int proto_price_scale(const struct proto_point *points,
                                                          uint32_t n_points, uint32_t factor_ppm,
                                                          struct proto_point *out);

/* An upper bound of what so many input and output units can cost, whatever their kinds and the
 * class: all input at its highest price, all output at its highest, and the price of one request. 0
 * or -ERANGE. */
__attribute__((warn_unused_result)) int proto_price_bound(const struct proto_point *points,
                                                          uint32_t n_points, int64_t input,
                                                          int64_t output, int64_t *cost_nanos);

/* The price of a unit in a call with `total_input` input units. Negative: there is none. */
int64_t proto_price_of(const struct proto_point *points, uint32_t n_points, unsigned class,
                       unsigned unit, int64_t total_input);
/* The point that has this price. NULL: there is none. */
const struct proto_point *proto_price_point(const struct proto_point *points, uint32_t n_points,
                                            unsigned class, unsigned unit, int64_t total_input);

/* Adds n units to a sum, which begins at zero, and gives the cost of all that were added so far. It
 * is rounded as by proto_price_cost. 0 or -ERANGE. */
struct proto_price_sum {
    __extension__ unsigned __int128 exact;
};
__attribute__((warn_unused_result)) int proto_price_add(struct proto_price_sum *sum, int64_t n,
                                                        int64_t price, int64_t *cost_nanos);

const char *proto_unit_name(unsigned unit); /* "?" for an unknown number */
bool proto_unit_is_input(unsigned unit);
bool proto_unit_is_output(unsigned unit);

/* ceil(cost x ppm / 10^6) for cost >= 0. 0 or -ERANGE. */
__attribute__((warn_unused_result)) int proto_fee(int64_t cost, uint32_t ppm, int64_t *fee);

#endif
