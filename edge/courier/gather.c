/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/courier/gather.h"

#include "proto/base/clock.h"
#include "proto/rules/alert.h"

enum { QUIET_MS = 60000 }; /* between the first alert of a budget and the next message about it */
#define OLD_US (INT64_C(600) * 1000000)

bool gather_is_old(const struct proto_item_row *r)
{
    return r->invite == 0 && r->stop == 0 && r->kind != PROTO_ALERT_confirm &&
           base_wall_us() - r->time_us > OLD_US;
}

bool gather_belongs(const struct proto_item_row *first, const struct proto_item_row *r)
{
    if (gather_is_old(first) || gather_is_old(r))
        return gather_is_old(first) && gather_is_old(r);
    if (r->channel_kind == PROTO_CHANNEL_webhook)
        return r->attempts == first->attempts && (r->attempts == 0 || r->due_us == first->due_us);
    const bool refuses_names = r->kind == PROTO_ALERT_refusal && r->subject == 0;
    return (r->kind == PROTO_ALERT_budget || r->kind == PROTO_ALERT_forecast || refuses_names) &&
           r->kind == first->kind && r->budget == first->budget && r->attempts == first->attempts;
}

bool gather_holds_back(const struct gather *g, const struct proto_item_row *r, uint64_t now_ms)
{
    if (r->kind != PROTO_ALERT_budget || r->channel_kind == PROTO_CHANNEL_webhook ||
        r->attempts > 0 || gather_is_old(r))
        return false;
    for (unsigned i = 0; i < GATHER_TOLD_MAX; i++) {
        const struct gather_told *t = &g->told[i];
        if (t->until_ms > now_ms && t->channel == r->channel && t->owner == r->owner &&
            t->budget == r->budget && t->percent >= r->percent && proto_uuid_eq(&t->org, &r->org))
            return true;
    }
    return false;
}

bool gather_backlog(void *parcel, const struct proto_item_row *r)
{
    struct parcel *p = parcel;
    if (!parcel_is_for(p, r) || r->dead || !gather_is_old(r) || parcel_has(p, r->item))
        return true;
    return parcel_add(p, r, false) == 0 && p->n < PARCEL_ITEMS_MAX;
}

void gather_note_sent(struct gather *g, const struct proto_item_row *first, uint64_t now_ms)
{
    if (first->kind != PROTO_ALERT_budget || first->channel_kind == PROTO_CHANNEL_webhook)
        return;
    g->told[g->next] = (struct gather_told){first->org,    first->channel, first->owner,
                                            first->budget, first->percent, now_ms + QUIET_MS};
    g->next = (g->next + 1) % GATHER_TOLD_MAX;
}
