/* SPDX-License-Identifier: Apache-2.0
 * Computes the surcharge for a region that has no row of its own in the price catalogue.
 */
#ifndef HOLDFAST_PROTO_REGION_H
#define HOLDFAST_PROTO_REGION_H

#include "proto/price.h"

/* Returns the price factor (in parts per million) raised by the 10 % that Anthropic adds for
 * inference_geo "us". */
static inline uint32_t proto_factor_in_us(uint32_t factor_ppm)
{
    enum { US_PERCENT = 110 };
    const uint64_t factor = factor_ppm != 0 ? factor_ppm : PROTO_FACTOR_ONE;
    const uint64_t raised = (factor * US_PERCENT + 99) / 100;
    return raised < PROTO_FACTOR_MAX ? (uint32_t)raised : PROTO_FACTOR_MAX;
}

#endif
