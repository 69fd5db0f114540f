/* SPDX-License-Identifier: Apache-2.0
 * A provider's response may name the region that served the request. These functions work out the
 * surcharge for that region, both for ordinary calls and for batches.
 */
#ifndef HOLDFAST_EDGE_MONEY_REGION_H
#define HOLDFAST_EDGE_MONEY_REGION_H

#include "proto/rules/region.h"

/* Returns whether an entry of the price catalogue already includes the region's surcharge. `row` is
 * the entry's name. The result is true for the names MODEL@REGION and MODEL@OPTION+REGION. */
static inline bool edge_region_is_in(const char *region, struct proto_str row)
{
    const size_t n = strlen(region);
    if (row.n <= n || memchr(row.p, '@', row.n - n) == NULL)
        return false;
    const char *option = row.p + row.n - n;
    return (option[-1] == '@' || option[-1] == '+') && memcmp(option, region, n) == 0;
}

/* Returns `factor_ppm` raised by the region's surcharge. `factor_ppm` is the route's multiplier for
 * catalogue prices, in parts per million. Use this function if the price catalogue has no separate
 * price for the region. */
static inline uint32_t edge_region_factor(const char *region, uint32_t factor_ppm)
{
    return strcmp(region, "us") == 0 ? proto_factor_in_us(factor_ppm) : factor_ppm;
}

#endif
