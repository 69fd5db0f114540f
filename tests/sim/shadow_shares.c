/* SPDX-License-Identifier: Apache-2.0
 * The shadow's limits on alerts and on the outbox, share by share (ledger/core/alert_share.h).
 */
#include "shadow.h"

#include "ledger/core/alert_share.h"

enum { DAILY = 1000, DAILY_WITH_MAILS = 500, ORG_ITEMS = 20000, RESERVED_ITEMS = 2000 };
_Static_assert(3 * SHADOW_KEYS <= DAILY, "with more keys, webhooks would get further alerts");
enum { GENERAL = 1, CLUSTER, LEAVERS, LETTERS };

static unsigned share_of(const struct shadow_alert *a)
{
    switch (a->kind) {
    case PROTO_ALERT_budget:
    case PROTO_ALERT_forecast:
    case PROTO_ALERT_own_budget:
    case PROTO_ALERT_refusal:
    case PROTO_ALERT_raised:
        return LETTERS + a->scope;
    case PROTO_ALERT_trouble:
    case PROTO_ALERT_trouble_ended:
        return CLUSTER;
    case PROTO_ALERT_maker_left:
        return LEAVERS;
    default:
        return GENERAL;
    }
}

static void note_drop(const struct shadow *s, struct shadow_drops *drops)
{
    if (shadow_now(s) - drops->last_us >= DAY)
        drops->n = 0;
    drops->n++;
    drops->last_us = shadow_now(s);
}

static uint32_t today(const struct shadow *s, unsigned org, unsigned share)
{
    const struct shadow_shares *shares = &s->org[org].shares;
    return shares->day == shadow_now(s) / DAY ? shares->today[share] : 0;
}

bool shadow_mails_are_full(const struct shadow *s, unsigned org, unsigned scope)
{
    const struct shadow_org *o = &s->org[org];
    if (shadow_level(s) >= 21)
        return today(s, org, LETTERS + scope) >= DAILY_WITH_MAILS;
    return o->alerts_day == shadow_now(s) / DAY && o->alerts_today >= DAILY_WITH_MAILS;
}

bool shadow_share_admits(struct shadow *s, const struct shadow_alert *a)
{
    struct shadow_shares *shares = &s->org[a->org].shares;
    const unsigned share = share_of(a);
    const bool is_mail =
        share > LETTERS && a->kind != PROTO_ALERT_budget && a->kind != PROTO_ALERT_forecast;
    if (today(s, a->org, share) >= (is_mail ? DAILY_WITH_MAILS : DAILY)) {
        if (a->kind != PROTO_ALERT_test)
            note_drop(s, &shares->drops[0]);
        return false;
    }
    if (shares->day != shadow_now(s) / DAY)
        memset(shares->today, 0, sizeof shares->today);
    shares->day = shadow_now(s) / DAY;
    shares->today[share]++;
    return true;
}

bool shadow_outbox_is_full(const struct shadow *s, unsigned org, unsigned share)
{
    unsigned all = 0, own = 0;
    for (unsigned i = 0; i < s->items; i++) {
        if (!s->item[i].there || s->item[i].org != org)
            continue;
        all++;
        own += s->item[i].share == share;
    }
    return all >= ORG_ITEMS && (shadow_level(s) < 21 || own >= RESERVED_ITEMS);
}

bool shadow_share_takes(struct shadow *s, struct shadow_item *item)
{
    if (shadow_level(s) >= 21)
        item->share = item->fresh ? share_of(&s->alert[item->fresh - 1]) : LETTERS;
    if (!shadow_outbox_is_full(s, item->org, item->share))
        return true;
    if (item->share != 0 && item->share != LETTERS)
        note_drop(s, &s->org[item->org].shares.drops[1]);
    return false;
}

const char *shadow_shares_differ(const struct shadow *s, struct core_machine *m)
{
    uint32_t items[SHADOW_ORGS][SHADOW_SHARES] = {{0}};
    for (unsigned i = 0; i < s->items; i++)
        items[s->item[i].org][s->item[i].share] += s->item[i].there;
    for (unsigned org = 0; org < SHADOW_ORGS && shadow_level(s) >= 21; org++) {
        const struct proto_uuid id = shadow_org_id(org);
        const struct shadow_shares *own = &s->org[org].shares;
        const struct core_shares *v = core_shares_get(m, &id);
        for (unsigned share = GENERAL; share < SHADOW_SHARES; share++)
            if (v->alerts[share] != own->today[share] || v->items[share] != items[org][share])
                return "a share has counted other alerts or items than the shadow's";
        if (v->drops[0].n != own->drops[0].n || v->drops[1].n != own->drops[1].n)
            return "an org has had other drops than the shadow's";
    }
    return NULL;
}
