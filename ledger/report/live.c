/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/report/live.h"

#include <stdlib.h>

struct live_org {
    struct proto_uuid org;
    int64_t last_s;
    struct second {
        int64_t s;
        struct proto_live_row counts;
    } seconds[LIVE_SECONDS];
};

static size_t place_of(const struct proto_uuid *org, unsigned probe)
{
    uint64_t half[2];
    memcpy(half, org->b, sizeof half);
    return (((half[0] ^ half[1]) * UINT64_C(0x9e3779b97f4a7c15) >> 50) + probe) % LIVE_ORGS;
}

static struct live_org *find(const struct live *l, const struct proto_uuid *org)
{
    for (unsigned i = 0; i < LIVE_PROBES; i++) {
        struct live_org *o = l->orgs[place_of(org, i)];
        if (!o || proto_uuid_eq(&o->org, org))
            return o;
    }
    return NULL;
}

static struct live_org *take_place(struct live *l, const struct proto_uuid *org, int64_t now_s)
{
    for (unsigned i = 0; i < LIVE_PROBES; i++) {
        struct live_org **o = &l->orgs[place_of(org, i)];
        if (*o && llabs(now_s - (*o)->last_s) < LIVE_SECONDS)
            continue;
        if (*o || (*o = malloc(sizeof **o)) != NULL)
            **o = (struct live_org){.org = *org};
        return *o;
    }
    return NULL;
}

static void count_refused(struct proto_live_row *n, const struct core_call *call)
{
    const struct proto_tally *tally =
        call->command->head.kind == PROTO_CMD_tally ? &call->command->body.tally : NULL;
    const int64_t calls = tally ? tally->calls : 1;
    if (tally && tally->blocked)
        n->blocked += calls;
    else if (call->status == 402)
        n->refused_402 += calls;
    else if (call->status == 429)
        n->refused_429 += calls;
    else
        n->refused_other += calls;
    if (call->code == PROTO_INSUFFICIENT_CREDIT || call->code == PROTO_CREDIT_IN_FLIGHT ||
        call->code == PROTO_CREDIT_UNCONFIRMED)
        n->negative_attempts += calls;
}

void live_count(struct live *l, const struct core_call *call)
{
    const int64_t now_s = call->time_us / 1000000;
    struct live_org *o = find(l, call->org);
    if (!o && (o = take_place(l, call->org, now_s)) == NULL)
        return;
    struct second *now = &o->seconds[(uint64_t)now_s % LIVE_SECONDS];
    if (now->s != now_s)
        *now = (struct second){.s = now_s};
    o->last_s = now_s;
    now->counts.opened += call->event == PROTO_EVENT_OPENED;
    now->counts.settled += call->event == PROTO_EVENT_SETTLED;
    now->counts.released += call->event == PROTO_EVENT_RELEASED;
    now->counts.spent += call->cost - call->written_off + call->fee;
    if (call->event == PROTO_EVENT_REFUSED)
        count_refused(&now->counts, call);
}

struct proto_live_row live_read(const struct live *l, const struct proto_uuid *org, int64_t now_us)
{
    const struct live_org *o = find(l, org);
    struct proto_live_row sum = {0};
    for (unsigned i = 0; o && i < LIVE_SECONDS; i++) {
        if (llabs(now_us / 1000000 - o->seconds[i].s) >= LIVE_SECONDS)
            continue;
#define ADD(type, name, bound) sum.name += o->seconds[i].counts.name;
        PROTO_FIELDS_live_row(ADD)
#undef ADD
    }
    return sum;
}

void live_close(struct live *l)
{
    for (unsigned i = 0; i < LIVE_ORGS; i++)
        free(l->orgs[i]);
}
