/* SPDX-License-Identifier: Apache-2.0
 * Decides what the region that an answer names adds to its price, for calls and for batches.
 */
#ifndef HOLDFAST_EDGE_HOLD_REGION_H
#define HOLDFAST_EDGE_HOLD_REGION_H

#include "proto/region.h"

/* Returns whether a price row already includes the region: MODEL@REGION or MODEL@OPTION+REGION. */
static inline bool edge_region_is_in(const char *region, struct proto_str row)
{
    const size_t n = strlen(region);
    if (row.n <= n || memchr(row.p, '@', row.n - n) == NULL)
        return false;
    const char *option = row.p + row.n - n;
    return (option[-1] == '@' || option[-1] == '+') && memcmp(option, region, n) == 0;
}

/* Returns a route's price factor with the surcharge of a region that has no row of its own. */
static inline uint32_t edge_region_factor(const char *region, uint32_t factor_ppm)
{
    return strcmp(region, "us") == 0 ? proto_factor_in_us(factor_ppm) : factor_ppm;
}

#endif
