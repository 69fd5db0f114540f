/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/courier/turns.h"

#include "proto/rules/alert_share.h"

#include <sys/param.h>

enum { FIRST_TURN = 0 }; /* only for important parcels */

/* ---- the order ---- */

static bool is_same_flow(const struct parcel *a, const struct parcel *b)
{
    return a->is_mail == b->is_mail && a->share == b->share && proto_uuid_eq(&a->org, &b->org);
}

/* Returns whether the two cannot be under way at once. The later one never overtakes the other. */
static bool are_rivals(const struct parcel *a, const struct parcel *b)
{
    return parcel_has_same_receiver(a, b) &&
           proto_share_is_important(a->share) == proto_share_is_important(b->share);
}

/* Returns the turn that is being served in the parcel's lane. The list is sorted by turns. */
static uint64_t current_turn(const struct turns *t, const struct parcel *p)
{
    const struct parcel *other;
    TAILQ_FOREACH(other, &t->parcels, all)
    {
        if (other->state == PARCEL_FILLING && other->turn != FIRST_TURN &&
            other->is_mail == p->is_mail && parcel_is_letter(other) == parcel_is_letter(p))
            return other->turn;
    }
    return FIRST_TURN;
}

static void insert(struct turns *t, struct parcel *p)
{
    struct parcel *later = TAILQ_FIRST(&t->parcels);
    while (later != NULL && later->turn <= p->turn)
        later = TAILQ_NEXT(later, all);
    if (later == NULL)
        TAILQ_INSERT_TAIL(&t->parcels, p, all);
    else
        TAILQ_INSERT_BEFORE(later, p, all);
}

bool turns_add(struct turns *t, struct parcel *p)
{
    const bool is_important = proto_share_is_important(p->share);
    const uint64_t step = is_important ? 1 : TURNS_WEIGHT;
    bool goes_first = is_important;
    unsigned in_flow = 0;
    const struct parcel *other;
    p->turn = current_turn(t, p) + 1;
    TAILQ_FOREACH(other, &t->parcels, all)
    {
        const bool waits = other->state == PARCEL_FILLING;
        if (other->state != PARCEL_OVER && is_same_flow(other, p)) {
            in_flow++;
            goes_first = false;
            if (waits)
                p->turn = MAX(p->turn, other->turn + step);
        } else if (waits && are_rivals(other, p) && other->turn != FIRST_TURN) {
            goes_first = false;
            p->turn = MAX(p->turn, other->turn);
        }
    }
    if (in_flow >= TURNS_FLOW_PARCELS)
        return false;
    if (goes_first)
        p->turn = FIRST_TURN;
    insert(t, p);
    return true;
}

bool turns_receiver_is_busy(const struct turns *t, const struct parcel *p)
{
    const struct parcel *other;
    TAILQ_FOREACH(other, &t->parcels, all)
    {
        const bool is_under_way =
            other->state == PARCEL_GATHERING || other->state == PARCEL_SENDING;
        if (is_under_way && are_rivals(other, p))
            return true;
    }
    return false;
}

/* ---- pauses ---- */

static bool has_quick_retry(const struct parcel *p)
{
    for (unsigned i = 0; i < p->n; i++)
        if (p->items[i].due && p->rows[i].attempts < TURNS_QUICK_RETRIES)
            return true;
    return false;
}

void turns_note_verdict(struct turns *t, const struct parcel *p, uint64_t now_ms)
{
    if (!p->verdict.is_throttled || !proto_share_is_important(p->share) || !has_quick_retry(p))
        return;
    if (p->is_mail) {
        t->mail_paused_until_ms = now_ms + TURNS_PAUSE_MS;
        return;
    }
    t->pauses[t->next_pause] = (struct turns_pause){p->org, p->channel, now_ms + TURNS_PAUSE_MS};
    t->next_pause = (t->next_pause + 1) % TURNS_PAUSES_MAX;
}

bool turns_is_paused(const struct turns *t, const struct proto_item_row *r, uint64_t now_ms)
{
    if (proto_share_is_important(proto_share_of(r->kind, r->scope)))
        return false;
    if (r->channel_kind == PROTO_CHANNEL_email)
        return now_ms < t->mail_paused_until_ms;
    for (unsigned i = 0; i < TURNS_PAUSES_MAX; i++) {
        const struct turns_pause *pause = &t->pauses[i];
        if (now_ms < pause->until_ms && pause->channel == r->channel &&
            proto_uuid_eq(&pause->org, &r->org))
            return true;
    }
    return false;
}
