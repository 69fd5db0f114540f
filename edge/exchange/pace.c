/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/pace.h"

#include "proto/base/bytes.h"

/* The last bytes of a UUID are random. */
static size_t place_of(const struct proto_uuid *org)
{
    return base_get_be(org->b + sizeof org->b - 4, 4) % EDGE_PACE_ORGS;
}

void edge_pace_use(struct edge_pace *p, const struct proto_uuid *org, uint64_t now_ms, uint64_t ms)
{
    struct edge_pace_org *o = &p->orgs[place_of(org)];
    if (!proto_uuid_eq(&o->org, org) || o->used_until_ms < now_ms)
        *o = (struct edge_pace_org){*org, now_ms};
    o->used_until_ms += ms;
}

bool edge_pace_too_fast(const struct edge_pace *p, const struct proto_uuid *org, uint64_t now_ms)
{
    const struct edge_pace_org *o = &p->orgs[place_of(org)];
    return o->used_until_ms > now_ms + EDGE_PACE_AHEAD_MS && proto_uuid_eq(&o->org, org);
}
