/* SPDX-License-Identifier: Apache-2.0
 * Computes a provider's surcharge for running a call in a chosen geographic region. The computation
 * is needed where the price catalogue has no separate prices for that region.
 */
#ifndef HOLDFAST_PROTO_RULES_REGION_H
#define HOLDFAST_PROTO_RULES_REGION_H

#include "proto/rules/price.h"

/* Returns factor_ppm, a price multiplier in parts per million, raised by 10 %. Anthropic adds that
 * surcharge if a request sets inference_geo to "us". A factor_ppm of 0 stands for the multiplier
 * 1. */
static inline uint32_t proto_factor_in_us(uint32_t factor_ppm)
{
    enum { US_PERCENT = 110 };
    const uint64_t factor = factor_ppm != 0 ? factor_ppm : PROTO_FACTOR_ONE;
    const uint64_t raised = (factor * US_PERCENT + 99) / 100;
    return raised < PROTO_FACTOR_MAX ? (uint32_t)raised : PROTO_FACTOR_MAX;
}

#endif
