/* SPDX-License-Identifier: Apache-2.0
 * Some parts of a call are not billed at the price of the main model, which is the model that the
 * call is sent to. These functions compute the hold and the charge for such parts.
 *
 * The parts are grounding with Google Maps, video input, and "other models" that the provider runs
 * within the call. The other models are fallback models, an advisor that the main model consults,
 * and the model of the image generation tool.
 *
 * A row is an entry in the price catalogue. A route's price factor is a configured multiplier for
 * those prices. This header is private to edge/exchange.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_OTHERS_H
#define HOLDFAST_EDGE_EXCHANGE_OTHERS_H

#include "edge/exchange/exchange_state.h"

/* ---- others_hold.c ---- */

/* Returns the most that the call's separately priced parts can cost, or 0 if the call has no such
 * parts. `price` is the main model's price, or NULL. If a needed price is missing, the function
 * sets x->request.call.unbounded, which means that the cost has no known upper bound. */
int64_t exchange_others_bound(struct edge_exchange *x, const struct edge_price *price);
/* Asks the ledger whether the API key may use the other models that the call names, and then calls
 * `then`. On refusal, `then` gets false and x->error is set. x->state does not change while the
 * query is pending. */
enum exchange_state exchange_check_others(struct edge_exchange *x, exchange_then *then);

/* Returns the catalogue's price row for a model at the call's provider, or NULL. The route's price
 * factor is not applied. */
const struct edge_price *exchange_other_row(const struct edge_exchange *x, const char *model);
/* Returns the provider's name for the row's model, if Anthropic may choose it as a fallback. Else
 * returns NULL. */
const char *exchange_choosable(const struct edge_exchange *x, const struct edge_price *row);
/* Returns the price of `model` in `region`, multiplied by the route's price factor, or NULL if
 * there is no price. `fast` selects the price of the provider's fast mode. A model that is too new
 * for the catalogue gets a provisional price, derived from an older model of its family. If `model`
 * is "", Anthropic's most expensive fallback model is used. */
const struct edge_price *exchange_other_price(const struct edge_exchange *x, const char *model,
                                              bool fast, const char *region);
/* Returns true if at least one model in `parts` is too new for the catalogue, and so has a
 * provisional price. */
bool exchange_has_new_other(const struct edge_exchange *x, const struct edge_parts *parts);
/* Returns the price of one part of the call, such as "maps" or "video". The price comes from the
 * row MODEL@PART, where MODEL is the main model and PART is `part`. It is multiplied by the same
 * price factor as `price`, the main model's price. Returns NULL if there is no such row. */
const struct edge_price *exchange_part_price(const struct edge_exchange *x,
                                             const struct edge_price *price, const char *part);
bool exchange_runs_fast(const struct edge_call *call, const struct edge_other *other);
/* Returns the most that the image generation tool can cost at `price` if it makes `images`
 * images. */
int64_t exchange_images_bound(const struct edge_exchange *x, const struct edge_other *tool,
                              const struct edge_price *price, int64_t images);

/* Returns whether the provider's own choices set a part of the cost, which only the end of its answer
 * reports: the queries of Gemini's grounding, or the host that OpenRouter takes. */
static inline bool exchange_has_open_cost(const struct edge_exchange *x)
{
    const struct edge_parts *parts = &x->request.call.parts;
    return parts->by_search || parts->by_maps || x->request.route->provider->kind->chooses_hosts;
}

static inline bool exchange_is_fast_row(const struct edge_price *price)
{
    return strstr(price->model, "@fast") != NULL;
}

/* Returns the cost of `units` in nano-dollars, or INT64_MAX on overflow. `class` selects the
 * pricing tier, such as PROTO_CLASS_standard. */
static inline int64_t exchange_units_cost(const struct edge_price *price, unsigned class,
                                          const struct proto_units *units)
{
    int64_t nanos;
    return proto_price_cost(price->points, price->n_points, class, units, &nanos) < 0 ? INT64_MAX
                                                                                      : nanos;
}

/* Returns the cost of n units at the row's standard price, or 0 if `row` is NULL. `unit` is an enum
 * proto_unit, which says what is counted. */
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

/* ---- others_list.c ---- */

/* Returns whether the ledger is told of the call's other models, so that their budgets apply. */
bool exchange_lists_others(const struct edge_exchange *x);
/* Lists the other models in `w`, and sets terms->others and terms->others_amount. The candidates
 * must be in `terms` already. Returns false and sets x->error if the list does not fit. */
bool exchange_list_others(struct edge_exchange *x, struct edge_reserve_terms *terms,
                          struct proto_writer *w);
/* Adds advice to the error of a QUOTA_EXCEEDED, if a default fallback may have caused it. */
void exchange_explain_quota(struct edge_exchange *x);
/* Adds one model with its cost to such a list. */
void exchange_list_other(const struct edge_exchange *x, struct proto_writer *w, const char *model,
                         int64_t nanos);

/* ---- others_charge.c ---- */

/* Includes the separately priced parts in the call's charge. The ledger computes a charge from a
 * single row, `price`, and from the counts of tokens and other units in `units`. So this function
 * adjusts those counts until they cost as much as the whole call, in the pricing tier s->class. The
 * names of parts without a price are added to `unpriced`. Unless `others` is NULL, it gets the list
 * for s->others. Returns true if some of the cost is estimated. */
bool exchange_charge_others(const struct edge_exchange *x, const struct edge_price *price,
                            struct proto_settle *s, struct proto_units *units,
                            struct edge_uncounted *unpriced, struct proto_writer *others);
/* If the call has an open cost, and `s` charges more than its bound, later calls hold for that. */
void exchange_learn_excess(struct edge_exchange *x, const struct proto_settle *s);

#endif
