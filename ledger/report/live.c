/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/report/live.h"

#include "proto/base/hash.h"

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
    return (base_hash(0, org->b, sizeof org->b) % LIVE_ORGS + probe) % LIVE_ORGS;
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

static void add_row(struct proto_live_row *sum, const struct proto_live_row *row)
{
#define ADD(type, name, bound) sum->name += row->name;
    PROTO_FIELDS_live_row(ADD)
#undef ADD
}

static void add(struct live *l, const struct live_call *call)
{
    struct live_org *o = find(l, &call->org);
    if (!o && (o = take_place(l, &call->org, call->s)) == NULL)
        return;
    struct second *now = &o->seconds[(uint64_t)call->s % LIVE_SECONDS];
    if (now->s != call->s)
        *now = (struct second){.s = call->s};
    o->last_s = call->s;
    add_row(&now->counts, &call->counts);
}

static void add_waiting(struct live *l)
{
    for (unsigned i = 0; i < l->n_waiting; i++) {
        const struct live_org *o = l->orgs[place_of(&l->waiting[i].org, 0)];
        if (!o)
            continue;
        const struct second *now = &o->seconds[(uint64_t)l->waiting[i].s % LIVE_SECONDS];
        __builtin_prefetch(o, 1);
        __builtin_prefetch(now, 1);
        __builtin_prefetch(&now->counts.negative_attempts, 1);
    }
    for (unsigned i = 0; i < l->n_waiting; i++)
        add(l, &l->waiting[i]);
    l->n_waiting = 0;
}

void live_count(struct live *l, const struct core_call *call)
{
    struct live_call *to = &l->waiting[l->n_waiting++];
    to->org = *call->org;
    to->s = call->time_us / 1000000;
    to->counts = (struct proto_live_row){.opened = call->event == PROTO_EVENT_OPENED,
                                         .settled = call->event == PROTO_EVENT_SETTLED,
                                         .released = call->event == PROTO_EVENT_RELEASED,
                                         .spent = call->cost - call->written_off + call->fee};
    if (call->event == PROTO_EVENT_REFUSED)
        count_refused(&to->counts, call);
    if (l->n_waiting == LIVE_WAITING)
        add_waiting(l);
}

struct proto_live_row live_read(struct live *l, const struct proto_uuid *org, int64_t now_us)
{
    add_waiting(l);
    const struct live_org *o = find(l, org);
    struct proto_live_row sum = {0};
    for (unsigned i = 0; o && i < LIVE_SECONDS; i++)
        if (llabs(now_us / 1000000 - o->seconds[i].s) < LIVE_SECONDS)
            add_row(&sum, &o->seconds[i].counts);
    return sum;
}

void live_close(struct live *l)
{
    for (unsigned i = 0; i < LIVE_ORGS; i++)
        free(l->orgs[i]);
}
