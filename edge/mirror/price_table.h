/* SPDX-License-Identifier: Apache-2.0
 * Private to edge/mirror: one version of the price catalogue, a hash table by model. Filled once.
 * Then it only gains copies of rows with a factor: one for each row and factor that is used. Pure.
 */
#ifndef HOLDFAST_EDGE_MIRROR_PRICE_TABLE_H
#define HOLDFAST_EDGE_MIRROR_PRICE_TABLE_H

#include "edge/mirror/prices.h"

struct price_table {
    uint32_t version;
    uint32_t n;
    uint32_t slots; /* a power of two, at least twice n */
    struct edge_price *price;
    uint32_t *slot; /* index in price + 1; 0: free */
    bool *by_hand;  /* for each price, whether it was set by hand */
};

struct price_table *price_table_new(uint32_t version); /* NULL: no memory */
void price_table_free(struct price_table *t);          /* t may be NULL */
/* Adds the price of a model, or replaces the one it has. 0, -ENOMEM, -ENOSPC (EDGE_PRICES_MAX is
 * reached), or -EINVAL (proto_price_valid refuses the row). */
__attribute__((warn_unused_result)) int price_table_add(struct price_table *t,
                                                        const struct proto_price *row);
const struct edge_price *price_table_find(const struct price_table *t, const char *model);
/* price: a row of t. As edge_prices_scaled, or as edge_prices_provisional. */
const struct edge_price *price_table_scaled(struct price_table *t, const struct edge_price *price,
                                            uint32_t factor_ppm, bool provisional);

#endif
