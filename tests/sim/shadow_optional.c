/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/shadow_optional.h"

#include "tests/sim/shadow_children.h"

/* ---- how much a hold gets ---- */
/* Returns how much must be free so that four times the amount fits, alone or with four times the
 * open holds. */
static __int128 fourfold(__int128 amount, __int128 open, bool is_alone)
{
    return is_alone ? 4 * amount : 4 * (open + amount) - open;
}

static bool fits_line(struct shadow *s, const struct shadow_wish *wish, struct shadow_line l,
                      __int128 amount, bool is_alone)
{
    const struct shadow_counter none = {0};
    const struct shadow_counter *own = l.counter ? l.counter : &none;
    const struct shadow_counter *pool = l.pool ? l.pool : &none;
    const __int128 open = (__int128)own->held + pool->held - own->unconfirmed - pool->unconfirmed;
    struct proto_result unused;
    if (l.of_others)
        amount += l.part - wish->needed;
    l.of_others = false;
    const int64_t all = shadow_capped(fourfold(amount, open, is_alone));
    return shadow_check(s, &l, 1, wish->org, all, false, &unused) == PROTO_OK;
}

static bool fits(struct shadow *s, const struct shadow_wish *wish, __int128 amount, bool is_alone)
{
    const struct shadow_org *o = &s->org[wish->org];
    const int64_t open = o->account[CORE_HELD] - shadow_unconfirmed(s, wish->org);
    const int64_t kept = shadow_is_inside(wish->child) ? 0 : shadow_free_in_org(s, wish->org);
    if (fourfold(amount, open, is_alone) > (__int128)shadow_means(o) - kept)
        return false;
    bool inside = false;
    for (const struct shadow_child *k = wish->child; k; k = k->parent) {
        const struct shadow_sums sum = shadow_child_sums(k);
        const int64_t all = shadow_capped(fourfold(amount, sum.held - sum.unconfirmed, is_alone));
        struct proto_result unused;
        if (shadow_child_check(s, k, all, inside, false, &unused) != PROTO_OK)
            return false;
        inside = k->set_aside;
    }
    for (unsigned i = 0; i < wish->lines; i++)
        if (!fits_line(s, wish, wish->line[i], amount, is_alone))
            return false;
    return true;
}

int64_t shadow_optional_grant(struct shadow *s, const struct shadow_wish *wish)
{
    if (wish->needed == 0)
        return 0;
    if (fits(s, wish, wish->wanted, false))
        return (int64_t)wish->wanted;
    if (wish->is_own_limit && fits(s, wish, wish->wanted, true)) {
        shadow_seen.own_limit_kept++;
        return (int64_t)wish->wanted;
    }
    /* The largest amount of six binary digits that fits, found digit by digit. */
    int64_t amount = 0;
    for (int bit = 62, digits = 0; bit >= 0 && digits < 6; bit--) {
        const int64_t next = amount | INT64_C(1) << bit;
        if (next <= wish->needed || fits(s, wish, next, false))
            amount = next;
        digits += amount != 0;
    }
    shadow_seen.optional_in_part += amount > wish->needed;
    return amount > wish->needed ? amount : wish->needed;
}

/* ---- its life ---- */
void shadow_optional_set(struct shadow *s, struct shadow_hold *h, int64_t optional)
{
    s->org[h->org].optional += optional - h->optional;
    for (unsigned i = 0; i < h->lines; i++)
        h->line[i]->optional += optional - h->optional;
    h->optional = optional;
}

/* The part of a line that no report has named counts as spent. */
static void add_to_part(struct shadow_hold *h, unsigned i, int64_t more)
{
    if (!h->part[i].of_others)
        return;
    h->part[i].held += more;
    if (!h->others_known)
        h->part[i].spent += more;
}

/* Changes what the lines hold, apart from the money that the caller moves. */
static void resize(struct shadow_hold *h, int64_t more)
{
    for (unsigned i = 0; i < h->lines; i++) {
        h->line[i]->unconfirmed += more;
        if (h->part[i].of_others)
            h->line[i]->held += more;
        add_to_part(h, i, more);
    }
    h->extended += more;
    h->freed -= more;
}

void shadow_optional_free(struct shadow *s, struct shadow_hold *h)
{
    const int64_t optional = h->optional;
    shadow_optional_set(s, h, 0);
    shadow_seen.optional_kept += optional > 0 && h->was_strict;
    if (optional == 0 || h->was_strict || h->batch)
        return;
    shadow_seen.optional_freed++;
    resize(h, -optional);
    shadow_undraw(s, h, optional);
}

/* What the balance has, and each budget below twice its limit. */
static int64_t retakable(const struct shadow *s, const struct shadow_hold *h)
{
    const struct shadow_org *o = &s->org[h->org];
    if (o->paused || o->key[h->key].revoked)
        return 0;
    struct shadow_line line[SHADOW_LINES];
    shadow_lines_of(s, h, line);
    __int128 most = shadow_means(o);
    for (const struct shadow_line *l = line; l < line + h->lines; l++) {
        if (!l->budget || l->budget->mode == PROTO_MODE_alert_only || l->replaced || l->of_others)
            continue;
        const __int128 limit = shadow_capped((__int128)l->budget->limit + l->counter->raised);
        const __int128 held = (__int128)l->counter->held + (l->pool ? l->pool->held : 0);
        const __int128 left = 2 * limit - shadow_capped(shadow_spent(l) + held);
        if (left < most)
            most = left;
    }
    return most > 0 ? (int64_t)most : 0;
}

void shadow_optional_retake(struct shadow *s, struct shadow_hold *h, int64_t owed)
{
    const int64_t missing = shadow_least(owed - shadow_amount(h), h->freed);
    if (missing <= 0)
        return;
    shadow_seen.freed_part_retaken++;
    h->retaken = shadow_least(missing, retakable(s, h));
    resize(h, h->retaken);
    shadow_draw(s, h, h->retaken);
}

static void count_more(struct shadow *s, struct shadow_hold *h, int64_t more, int64_t paid)
{
    const bool time_was_set = s->times_set && h->created_us <= s->set_clock_us;
    for (unsigned i = 0; i < h->lines; i++) {
        const struct shadow_part *part = &h->part[i];
        const int64_t before = part->of_others ? part->held : shadow_amount(h);
        add_to_part(h, i, more);
        int64_t after = before + more;
        if (part->of_others)
            after = shadow_least(after, shadow_least(part->spent, paid));
        if (time_was_set || before == 0 || after <= before)
            continue;
        struct shadow_counter *c = h->line[i];
        c->spent = shadow_capped((__int128)c->spent + after - before);
        if (!part->of_others)
            c->overrun = shadow_capped((__int128)c->overrun + more);
        shadow_look_again(s, c);
    }
    if (shadow_children_are_known(s, h))
        h->first_charge += more;
}

int64_t shadow_optional_charge(struct shadow *s, struct shadow_hold *h, int64_t cost, int64_t fee,
                               int64_t *paid, int64_t *paid_fee)
{
    struct shadow_org *o = &s->org[h->org];
    const int64_t cost_due = cost > *paid ? shadow_least(cost - *paid, h->freed) : 0;
    const int64_t fee_due =
        fee > *paid_fee ? shadow_least(fee - *paid_fee, h->freed - cost_due) : 0;
    const int64_t most = retakable(s, h);
    const int64_t more_cost = shadow_least(cost_due, most);
    const int64_t more = more_cost + shadow_least(fee_due, most - more_cost);
    if (more == 0)
        return cost_due;
    shadow_seen.assumed_charge_raised++;
    const int64_t promo = shadow_least(more, o->account[CORE_PROMO]);
    shadow_move(o, CORE_PROMO, CORE_HELD, promo);
    shadow_move(o, CORE_AVAILABLE, CORE_HELD, more - promo);
    shadow_move(o, CORE_HELD, CORE_USAGE, more_cost);
    shadow_move(o, CORE_HELD, CORE_FEES, more - more_cost);
    h->paid_available += more - promo;
    *paid += more_cost;
    *paid_fee += more - more_cost;
    o->key[h->key].spent = shadow_capped((__int128)o->key[h->key].spent + more);
    count_more(s, h, more, *paid + *paid_fee);
    return cost_due - more_cost;
}
