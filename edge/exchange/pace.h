/* SPDX-License-Identifier: Apache-2.0
 * A leaky bucket for each org, for work that no ceiling counts. Work adds milliseconds to the bucket,
 * and it drains in real time. An org with more than EDGE_PACE_AHEAD_MS in it is too fast. For one thread.
 *
 * Bound: EDGE_PACE_ORGS places. An org that loses its place to another one begins anew.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_PACE_H
#define HOLDFAST_EDGE_EXCHANGE_PACE_H

#include "proto/base/types.h"

enum { EDGE_PACE_ORGS = 1024, EDGE_PACE_AHEAD_MS = 4000 };

/* It begins as zeros. */
struct edge_pace {
    struct edge_pace_org {
        struct proto_uuid org;
        uint64_t used_until_ms;
    } orgs[EDGE_PACE_ORGS];
};

/* Adds ms to the org's bucket. now_ms is from a monotonic clock. */
void edge_pace_use(struct edge_pace *p, const struct proto_uuid *org, uint64_t now_ms, uint64_t ms);
bool edge_pace_too_fast(const struct edge_pace *p, const struct proto_uuid *org, uint64_t now_ms);

#endif
