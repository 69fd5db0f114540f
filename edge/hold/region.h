/* SPDX-License-Identifier: Apache-2.0
 * A provider's response may name the region that served the request. These functions work out the
 * surcharge for that region, for single calls and for batches.
 */
#ifndef HOLDFAST_EDGE_HOLD_REGION_H
#define HOLDFAST_EDGE_HOLD_REGION_H

#include "proto/region.h"

/* Returns whether the price named `row` already includes the region's surcharge. Such a name has
 * the form MODEL@REGION or MODEL@OPTION+REGION. */
static inline bool edge_region_is_in(const char *region, struct proto_str row)
{
    const size_t n = strlen(region);
    if (row.n <= n || memchr(row.p, '@', row.n - n) == NULL)
        return false;
    const char *option = row.p + row.n - n;
    return (option[-1] == '@' || option[-1] == '+') && memcmp(option, region, n) == 0;
}

/* Returns a route's price factor, `factor_ppm`, raised by the region's surcharge. Use it if the
 * price catalogue has no separate price for the region. */
static inline uint32_t edge_region_factor(const char *region, uint32_t factor_ppm)
{
    return strcmp(region, "us") == 0 ? proto_factor_in_us(factor_ppm) : factor_ppm;
}

#endif
