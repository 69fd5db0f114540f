/* SPDX-License-Identifier: Apache-2.0
 * The shadow's holds: settle, release, extend, expiry.
 */
#include "shadow.h"
#include "shadow_binding.h"
#include "shadow_children.h"
#include "shadow_optional.h"
#include "shadow_restores.h"

#include <stdlib.h>

/* A hold covers the caller's amount and the fee on it. */
__int128 shadow_with_fee(uint32_t fee_ppm, int64_t cost)
{
    return cost + ((__int128)cost * fee_ppm + 999999) / 1000000;
}

/* ---- holds ---- */
static bool visible(const struct shadow *s, const struct shadow_hold *h)
{
    if (h->state == OPEN || h->state == UNCONFIRMED)
        return true;
    bool ended_by_machine = h->state == ASSUMED || h->state == WAIVED;
    return s->clock_us <= (ended_by_machine ? h->end_us + LATE : h->keep_us);
}

struct shadow_hold *shadow_hold_find(struct shadow *s, unsigned org, const struct proto_uuid *id)
{
    for (unsigned i = s->holds; i-- > 0;)
        if (proto_uuid_eq(&s->hold[i].id, id) && s->hold[i].org == org && visible(s, &s->hold[i]))
            return &s->hold[i];
    return NULL;
}

struct shadow_hold *shadow_hold_new(struct shadow *s, unsigned org, const struct proto_uuid *id)
{
    if (s->holds == SHADOW_HOLDS)
        abort();
    struct shadow_hold *h = &s->hold[s->holds++];
    *h = (struct shadow_hold){.org = org, .id = *id, .index = s->index, .ordinal = s->ordinal};
    return h;
}

int64_t shadow_id_us(const struct proto_uuid *id)
{
    return proto_uuid_time_ms(id) * 1000;
}

static int64_t held_in(const struct shadow_hold *h, unsigned i)
{
    return h->part[i].of_others ? h->part[i].held : shadow_amount(h);
}

/* What the line counts of a call that was charged `spent`. */
static int64_t spent_in(const struct shadow_hold *h, unsigned i, int64_t spent)
{
    return h->part[i].of_others ? shadow_least(h->part[i].spent, spent) : spent;
}

static bool grows_in(const struct shadow_hold *h, unsigned i)
{
    return h->grows && !h->part[i].of_others;
}

/* Changes all counters of the hold. */
static void count(struct shadow *s, struct shadow_hold *h, int64_t held, int64_t charged,
                  int64_t overrun)
{
    h->first_charge += charged;
    for (unsigned i = 0; i < h->lines; i++) {
        struct shadow_counter *c = h->line[i];
        const int64_t spent = spent_in(h, i, charged);
        if (spent > 0)
            shadow_name_charge(s, c);
        c->spent = shadow_capped((__int128)c->spent + spent);
        if (!h->part[i].of_others) {
            c->held += held;
            c->overrun = shadow_capped((__int128)c->overrun + overrun);
        }
        if (spent > 0)
            shadow_look_again(s, c);
    }
}

/* The hold holds no money any more. */
static void uncount(struct shadow *s, struct shadow_hold *h)
{
    for (unsigned i = 0; i < h->lines; i++) {
        const int64_t amount = held_in(h, i);
        struct shadow_counter *c = h->line[i];
        c->open--;
        c->used_us = c->used_us > s->clock_us ? c->used_us : s->clock_us;
        c->held -= amount;
        c->unconfirmed -= h->state == UNCONFIRMED ? amount : 0;
        c->growing -= h->state == OPEN && grows_in(h, i) ? amount : 0;
    }
    s->org[h->org].open -= h->state == OPEN;
}

/* The hold is charged no more for now. Names that nothing was spent for are forgotten. */
static void forget_names(struct shadow *s, struct shadow_hold *h)
{
    for (unsigned i = 0; i < h->lines; i++) {
        struct shadow_counter *c = h->line[i];
        shadow_look_again(s, c); /* what a member has spent may have been carried here */
        if (!shadow_is_name(&c->instance) || c->open || c->spent || c->raised)
            continue;
        c->unused = true;
        shadow_name_leave(s, c);
    }
}

int64_t shadow_unconfirmed(const struct shadow *s, unsigned org)
{
    int64_t sum = 0;
    for (unsigned i = 0; i < s->holds; i++)
        if (s->hold[i].state == UNCONFIRMED && s->hold[i].org == org)
            sum += shadow_amount(&s->hold[i]);
    return sum;
}

void shadow_draw(struct shadow *s, struct shadow_hold *h, int64_t amount)
{
    struct shadow_org *o = &s->org[h->org];
    int64_t promo = shadow_least(amount, o->account[CORE_PROMO]);
    shadow_move(o, CORE_PROMO, CORE_HELD, promo);
    shadow_move(o, CORE_AVAILABLE, CORE_HELD, amount - promo);
    o->held_promo += shadow_level(s) >= 9 ? promo : 0;
    h->promo += promo;
    h->available += amount - promo;
    count(s, h, amount, 0, 0);
}

/* Gives back what is left after `used`. Promo was used first. */
static int64_t give_back(struct shadow_org *o, const struct shadow_hold *h, int64_t used)
{
    int64_t of_promo = shadow_least(used, h->promo);
    shadow_move(o, CORE_HELD, CORE_PROMO, h->promo - of_promo);
    shadow_move(o, CORE_HELD, CORE_AVAILABLE, h->available - (used - of_promo));
    return shadow_amount(h) - used;
}

void shadow_undraw(struct shadow *s, struct shadow_hold *h, int64_t less)
{
    struct shadow_org *o = &s->org[h->org];
    const int64_t own = shadow_least(less, h->available);
    const struct shadow_hold returned = {.promo = less - own, .available = own};
    count(s, h, -less, 0, 0);
    give_back(o, &returned, 0);
    shadow_debt_hold_ended(o, &returned);
    h->promo -= returned.promo;
    h->available -= own;
}

static int by_deadline(const void *a, const void *b)
{
    const struct shadow_hold *x = *(struct shadow_hold *const *)a;
    const struct shadow_hold *y = *(struct shadow_hold *const *)b;
    int64_t at = x->state == OPEN ? x->deadline_us : x->end_us;
    int64_t other = y->state == OPEN ? y->deadline_us : y->end_us;
    if (at != other)
        return at < other ? -1 : 1;
    if (x->index != y->index)
        return x->index < y->index ? -1 : 1;
    return x->ordinal < y->ordinal ? -1 : 1;
}

/* Splits what was held: the cost, and the fee on it. */
static void split(const struct shadow_hold *h, int64_t amount, int64_t *cost, int64_t *fee)
{
    *cost = (int64_t)((__int128)amount * 1000000 / (1000000 + h->fee_ppm));
    *fee = amount - *cost;
}

/* What is charged, or written off, leaves every account an int64. */
static bool fits(const struct shadow_org *o, __int128 cost, __int128 fee)
{
    return cost + fee <= INT64_MAX && o->account[CORE_USAGE] + cost <= INT64_MAX &&
           o->account[CORE_FEES] + fee <= INT64_MAX &&
           o->account[CORE_WRITEOFF] - cost >= INT64_MIN;
}

/* Nobody has said how the call ended: first the money waits, then the rule of the org decides. */
static void time_is_up(struct shadow *s, struct shadow_hold *h)
{
    struct shadow_org *o = &s->org[h->org];
    int64_t amount = shadow_amount(h);
    if (h->state == OPEN) {
        for (unsigned i = 0; i < h->lines; i++) {
            h->line[i]->unconfirmed += held_in(h, i);
            h->line[i]->growing -= grows_in(h, i) ? amount : 0;
        }
        o->open--;
        h->state = UNCONFIRMED;
        shadow_topup_unconfirmed(o, h);
        shadow_optional_free(s, h);
        h->end_us = s->clock_us + (o->unconfirmed_s ? o->unconfirmed_s : 86400) * INT64_C(1000000);
        return;
    }
    uncount(s, h);
    h->ended_by_ledger = true;
    split(h, amount, &h->assumed_cost, &h->assumed_fee);
    if (o->waive_unconfirmed || !fits(o, h->assumed_cost, h->assumed_fee)) {
        give_back(o, h, 0);
        h->state = WAIVED;
    } else {
        shadow_move(o, CORE_HELD, CORE_USAGE, h->assumed_cost);
        shadow_move(o, CORE_HELD, CORE_FEES, h->assumed_fee);
        count(s, h, 0, amount, 0);
        o->key[h->key].spent = shadow_capped((__int128)o->key[h->key].spent + amount);
        h->state = ASSUMED;
    }
    shadow_debt_hold_ended(o, h);
    forget_names(s, h);
    shadow_batch_end(s, h, PROTO_BATCH_assumed, h->state == ASSUMED ? amount : 0);
    h->end_us = s->clock_us;
    shadow_head_ending(s, h);
    s->about = h->org;
    shadow_look_at_balance(s, h->org);
}

static uint32_t expire_holds(struct shadow *s)
{
    static struct shadow_hold *due[SHADOW_HOLDS];
    uint32_t n = 0;
    if (s->clock_us < s->grace_until_us)
        return 0;
    for (unsigned i = 0; i < s->holds; i++)
        if ((s->hold[i].state == OPEN && s->hold[i].deadline_us <= s->clock_us) ||
            (s->hold[i].state == UNCONFIRMED && s->hold[i].end_us <= s->clock_us))
            due[n++] = &s->hold[i];
    qsort(due, n, sizeof due[0], by_deadline);
    if (n > CORE_EXPIRE_PER_ENTRY)
        n = CORE_EXPIRE_PER_ENTRY;
    for (uint32_t i = 0; i < n; i++)
        time_is_up(s, due[i]);
    return n;
}

uint32_t shadow_entry(struct shadow *s, uint64_t term, int64_t stamp_us)
{
    s->index++;
    s->alerts = 0;
    s->first_changes = false;
    s->ordinal = 0;
    if (stamp_us > shadow_now(s))
        s->clock_us = shadow_on_clock(s, stamp_us);
    if (term != s->term)
        s->grace_until_us = s->clock_us + GRACE;
    s->term = term;
    shadow_restores_end(s);
    const uint32_t expired = expire_holds(s);
    shadow_children_expire(s);
    shadow_leases_expire(s);
    return expired;
}

/* ---- answers ---- */
void shadow_reserved(struct shadow *s, const struct shadow_hold *h, int64_t amount, uint8_t flags,
                     struct proto_result *r)
{
    const int64_t *a = s->org[h->org].account;
    *r = (struct proto_result){.code = PROTO_OK, .flags = flags, .shape = PROTO_SHAPE_reserved};
    r->body.reserved = (struct proto_reserved){.org = shadow_org_id(h->org),
                                               .team = h->team,
                                               .key = h->key,
                                               .candidate = h->candidate,
                                               .amount = amount,
                                               .deadline_us = h->deadline_us - s->behind_us,
                                               .price_version = h->version,
                                               .available = a[CORE_AVAILABLE],
                                               .promo = a[CORE_PROMO],
                                               .held = a[CORE_HELD],
                                               .leased = shadow_has_lease(h)};
}

static void answer_settled(struct shadow *s, const struct shadow_hold *h, uint8_t flags,
                           struct proto_result *r)
{
    const int64_t *a = s->org[h->org].account;
    *r = (struct proto_result){
        .code = PROTO_OK, .flags = h->flags | flags, .shape = PROTO_SHAPE_settled};
    r->body.settled = (struct proto_settled){.cost = h->cost,
                                             .fee = h->fee,
                                             .released = h->released,
                                             .written_off = h->written_off,
                                             .available = a[CORE_AVAILABLE],
                                             .promo = a[CORE_PROMO],
                                             .held = a[CORE_HELD],
                                             .by_option = h->by_option};
    if (h->state == SETTLED && (r->flags & PROTO_FLAG_DUPLICATE) && shadow_level(s) >= 11) {
        r->body.settled.first_index = h->settle_index;
        r->body.settled.first_ordinal = h->settle_ordinal;
    }
}

void shadow_balances(const struct shadow_org *o, struct proto_result *r)
{
    const int64_t *a = o->account;
    *r = (struct proto_result){.code = PROTO_OK, .shape = PROTO_SHAPE_balances};
    r->body.balances = (struct proto_balances){a[CORE_AVAILABLE], a[CORE_PROMO],    a[CORE_HELD],
                                               a[CORE_USAGE],     a[CORE_FEES],     a[CORE_FUNDING],
                                               a[CORE_WRITEOFF],  .drawn = o->drawn};
    r->body.balances.debt = o->debt;
}

unsigned shadow_short_of(struct shadow *s, unsigned org, int64_t needed, int64_t line,
                         struct proto_result *r)
{
    const int64_t *a = s->org[org].account;
    __int128 balance = (__int128)a[CORE_AVAILABLE] + a[CORE_PROMO] + a[CORE_HELD];
    const int64_t drawn = s->org[org].drawn;
    balance += drawn > line ? line - drawn : shadow_borrow(&s->org[org], line - drawn);
    balance -= s->org[org].debt;
    int64_t unconfirmed = shadow_unconfirmed(s, org);
    unsigned code = needed > balance                 ? PROTO_INSUFFICIENT_CREDIT
                    : needed > balance - unconfirmed ? PROTO_CREDIT_UNCONFIRMED
                                                     : PROTO_CREDIT_IN_FLIGHT;
    *r = (struct proto_result){.code = (uint16_t)code, .shape = PROTO_SHAPE_short_of};
    r->body.short_of = (struct proto_short_of){.org = shadow_org_id(org),
                                               .needed = needed,
                                               .available = a[CORE_AVAILABLE],
                                               .promo = a[CORE_PROMO],
                                               .held = a[CORE_HELD],
                                               .unconfirmed = unconfirmed};
    if (shadow_level(s) >= 8 && line > drawn)
        r->body.short_of.credit_left = shadow_borrow(&s->org[org], line - drawn);
    return code;
}

void shadow_created(struct proto_result *r, uint32_t number)
{
    *r = (struct proto_result){.code = PROTO_OK, .shape = PROTO_SHAPE_created};
    r->body.created.number = number;
}

/* Asked last: who may not spend the amount does not learn whether it is there. */
unsigned shadow_afford(struct shadow *s, unsigned org, int64_t amount, bool inside,
                       struct proto_result *r)
{
    const struct shadow_org *o = &s->org[org];
    const int64_t kept = inside ? 0 : shadow_free_in_org(s, org);
    if (amount == 0 || amount <= shadow_means(o) - kept)
        return PROTO_OK;
    shadow_topup_lacks(s, org, shadow_capped((__int128)amount + kept));
    shadow_short_of(s, org, amount, o->credit_line, r);
    r->body.short_of.set_aside = kept;
    return r->code;
}

/* ---- settle, release, extend ---- */
static __int128 cost_of_units(const struct shadow *s, uint32_t version, uint32_t model,
                              const struct proto_settle *c)
{
    __int128 sum = 0;
    for (uint32_t i = 0; i < c->units.n; i++) {
        __int128 price = c->units.e[i].unit != PROTO_UNIT_output /* cache reads have no price */
                             ? s->prices[version].input[model - 1]
                             : s->prices[version].output[model - 1];
        if (c->factor_ppm > 0)
            price = (price * c->factor_ppm + 999999) / 1000000;
        sum += price * c->units.e[i].n;
    }
    return (sum + 999999999) / 1000000000;
}

static bool what_is_owed(const struct shadow *s, const struct shadow_hold *h,
                         const struct proto_settle *c, __int128 *cost, __int128 *fee,
                         uint8_t *flags, bool *by_option)
{
    const struct shadow_org *o = &s->org[h->org];
    bool direct = h->model == SHADOW_TOLD;
    bool told = c->source == PROTO_COST_PROVIDER && (direct || o->allow_provider_cost);
    *flags |= c->source >= PROTO_COST_ESTIMATE ? PROTO_FLAG_ESTIMATED : 0;
    *flags |= c->source == PROTO_COST_PROVIDER && !told ? PROTO_FLAG_COST_REFUSED : 0;
    *cost = c->cost;
    const int64_t granted = shadow_amount(h) + h->freed;
    __int128 most = (__int128)granted * 1000000 / (1000000 + h->fee_ppm);
    if (!told && (direct || h->model == 0)) {
        *cost = most;
        *fee = granted - *cost;
        *flags |= PROTO_FLAG_ESTIMATED;
    } else {
        if (!told) {
            const uint32_t option = shadow_option(s, h->version, h->model, c->option);
            *by_option = option != 0;
            *cost = cost_of_units(s, h->version, option ? option : h->model, c);
        }
        if (*cost > INT64_MAX)
            return false;
        *fee = (*cost * h->fee_ppm + 999999) / 1000000;
        if (*cost + *fee > granted ? direct : c->source == PROTO_COST_HOLD) {
            *cost = most;
            *fee = granted - most;
        }
    }
    return fits(o, *cost, *fee);
}

static int64_t collect(struct shadow_org *o, struct shadow_hold *h, int to, int64_t amount)
{
    int64_t promo = shadow_least(amount, o->account[CORE_PROMO]);
    int64_t rest = amount - promo;
    shadow_move(o, CORE_PROMO, to, promo);
    shadow_move(o, CORE_AVAILABLE, to, rest);
    h->paid_available += rest;
    return promo + rest;
}

void shadow_lines_of(const struct shadow *s, const struct shadow_hold *h, struct shadow_line *line)
{
    const struct shadow_org *o = &s->org[h->org];
    for (unsigned i = 0; i < h->lines; i++) {
        struct shadow_counter *c = h->line[i];
        const struct shadow_budget *b = &o->budget[c->budget];
        line[i] = (struct shadow_line){
            .number = c->budget, .counter = c, .instance = c->instance, .end_us = c->end_us};
        if (c->end_us <= shadow_now(s) || c->start_us > shadow_now(s)) /* not the present one */
            line[i].end_us = INT64_MAX;
        if (b->live && b->generation == c->generation)
            line[i].budget = b;
        line[i].named = c->instance.s[0] && !shadow_is_of_spenders(b)
                            ? c->instance.s
                            : shadow_budget_name(o, b, &c->instance);
        line[i].of_others = h->part[i].of_others;
        line[i].pool = shadow_pool(s, h->org, &line[i], (struct proto_span){c->start_us, c->end_us});
    }
    shadow_mark_replaced(s, line, h->lines);
}

/* How much of what the hold does not cover the org pays: by call, by its budgets, by day. */
static int64_t overrun(struct shadow *s, const struct shadow_hold *h, int64_t missing)
{
    struct shadow_org *o = &s->org[h->org];
    struct shadow_line line[SHADOW_LINES];
    int64_t room = 0, day = s->clock_us / DAY;
    shadow_lines_of(s, h, line);
    if (!o->paused && shadow_key_state(s, h->org, h->key, NULL) == PROTO_OK)
        room = shadow_room(line, h->lines);
    int64_t charged = shadow_least(missing, o->overrun_limit);
    if (charged <= room)
        return charged;
    if (o->overrun_day != day)
        o->overrun_today = 0;
    o->overrun_day = day;
    int64_t left = o->overrun_limit - o->overrun_today;
    int64_t beyond = left < 0 ? 0 : shadow_least(left, charged - room);
    o->overrun_today += beyond;
    return room + beyond;
}

/* The machine had charged all that was held: a lower cost gives back, promo last. */
static void correct(struct shadow *s, struct shadow_hold *h, int64_t *cost, int64_t *fee)
{
    struct shadow_org *o = &s->org[h->org];
    *cost = shadow_least(*cost, h->assumed_cost);
    *fee = shadow_least(*fee, h->assumed_fee);
    /* A rebate may have left less in the accounts. From level 6 on, the balance stays an int64. */
    const int64_t *a = o->account;
    const int64_t room =
        INT64_MAX - (shadow_level(s) < 6 ? 0 : a[CORE_AVAILABLE] + a[CORE_PROMO] + a[CORE_HELD]);
    const int64_t usage = shadow_least(h->assumed_cost - *cost, shadow_least(a[CORE_USAGE], room));
    const int64_t fees =
        shadow_least(h->assumed_fee - *fee, shadow_least(a[CORE_FEES], room - usage));
    shadow_seen.correction_after_rebate += *cost + *fee + usage + fees < shadow_amount(h);
    *cost = h->assumed_cost - usage;
    *fee = h->assumed_fee - fees;
    int64_t used = *cost + *fee;
    int64_t promo = h->promo - shadow_least(used, h->promo);
    h->released = usage + fees;
    h->paid_available = used - shadow_least(used, h->promo);
    shadow_debt_correct(o, h, usage + fees - promo);
    shadow_move(o, CORE_USAGE, CORE_HELD, usage); /* held: on its way */
    shadow_move(o, CORE_FEES, CORE_HELD, fees);
    shadow_move(o, CORE_HELD, CORE_PROMO, promo);
    shadow_move(o, CORE_HELD, CORE_AVAILABLE, usage + fees - promo);
    /* After a cluster_set_time it may count in another window. It stays counted. */
    for (unsigned i = 0; i < h->lines && (!s->times_set || h->created_us > s->set_clock_us); i++) {
        const int64_t less = held_in(h, i) - spent_in(h, i, used);
        if (less <= 0)
            continue;
        h->line[i]->spent -= shadow_level(s) >= 21 ? shadow_least(less, h->line[i]->spent) : less;
        shadow_look(s, h->line[i]);
    }
    o->key[h->key].spent -= usage + fees;
}

static int64_t bearable(const struct shadow_org *o, int64_t unpaid)
{
    const int64_t left = WRITEOFF_MAX + o->account[CORE_WRITEOFF];
    return shadow_least(unpaid, left < 0 ? 0 : left);
}

/* The hold's lines count the charge, and so much of the write-off. */
static void count_end(struct shadow *s, struct shadow_hold *h, int64_t spent, int64_t off)
{
    const int64_t beyond = spent + off - (shadow_amount(h) - h->retaken);
    count(s, h, 0, spent + off, beyond > 0 ? beyond : 0);
    for (unsigned i = 0; i < h->lines; i++)
        h->line[i]->written_off += spent_in(h, i, spent + off) - spent_in(h, i, spent);
    h->counted_off = h->child_off = off;
}

static void charge(struct shadow *s, struct shadow_hold *h, int64_t cost, int64_t fee,
                   uint8_t flags)
{
    struct shadow_org *o = &s->org[h->org];
    shadow_optional_set(s, h, 0);
    if (h->state == UNCONFIRMED)
        shadow_optional_retake(s, h, cost + fee);
    int64_t amount = shadow_amount(h), paid = 0, paid_fee = 0;
    if ((__int128)cost + fee > amount + h->freed)
        flags |= PROTO_FLAG_OVERRUN;
    if (h->state != OPEN)
        flags |= PROTO_FLAG_LATE;
    const bool held = h->state <= UNCONFIRMED;
    shadow_seen.child_charged_after_end += held && shadow_child_state(s, h->child) != PROTO_OK;
    shadow_seen.child_overruns += held && h->child && (flags & PROTO_FLAG_OVERRUN);
    shadow_seen.child_corrected += h->child && h->state == ASSUMED;
    shadow_seen.inside_call_ends_in_debt += held && shadow_is_inside(h->child) && o->debt > 0;
    if (h->state == ASSUMED) {
        paid = cost;
        paid_fee = fee;
        correct(s, h, &paid, &paid_fee);
        const int64_t unpaid = shadow_optional_charge(s, h, cost, fee, &paid, &paid_fee);
        cost = paid + unpaid;
        for (unsigned i = 0; i < h->lines; i++)
            h->part[i].spent = shadow_least(h->part[i].spent, h->part[i].held);
    } else if (h->state != WAIVED) {
        paid = shadow_least(cost, amount);
        paid_fee = shadow_least(fee, amount - paid);
        shadow_move(o, CORE_HELD, CORE_USAGE, paid);
        shadow_move(o, CORE_HELD, CORE_FEES, paid_fee);
        if (paid + paid_fee > h->promo)
            h->paid_available = paid + paid_fee - h->promo;
        h->released = give_back(o, h, paid + paid_fee);
        int64_t missing = shadow_least(cost - paid, shadow_means(o));
        int64_t more = missing ? overrun(s, h, missing) : 0;
        flags |= more < missing ? PROTO_FLAG_CAPPED : 0;
        const int64_t spent = paid + more + paid_fee, lost = bearable(o, cost - paid - more);
        const int64_t off = lost ? shadow_least(lost, shadow_write_off_room(s, h, spent)) : 0;
        shadow_seen.write_off_counted += off > 0 && h->lines > 0;
        shadow_seen.write_off_capped += off > 0 && off < lost;
        uncount(s, h);
        paid += collect(o, h, CORE_USAGE, more);
        count_end(s, h, spent, off);
        o->key[h->key].spent = shadow_capped((__int128)o->key[h->key].spent + spent);
        forget_names(s, h);
    }
    cost = paid + bearable(o, cost - paid);
    h->counted = shadow_level(s) >= 15 ? paid + paid_fee : 0;
    shadow_move(o, CORE_WRITEOFF, CORE_USAGE, cost - paid);
    if (held)
        shadow_debt_hold_ended(o, h);
    h->cost = cost;
    h->fee = paid_fee;
    h->written_off = cost - paid;
    h->flags = flags;
}

static void settled(struct shadow *s, struct shadow_hold *h)
{
    s->settled++;
    h->settle_index = s->index;
    h->settle_ordinal = s->ordinal;
}

static void decide(struct shadow *s, struct shadow_hold *h, enum shadow_state state)
{
    shadow_batch_end(s, h, state == SETTLED ? PROTO_BATCH_settled : PROTO_BATCH_released,
                     h->cost - h->written_off + h->fee);
    h->state = state;
    h->keep_us = (h->deadline_us > s->clock_us ? h->deadline_us : s->clock_us) + LATE;
}

static void pay(struct shadow *s, struct shadow_hold *h, int64_t cost, int64_t fee, uint8_t flags,
                struct proto_result *r)
{
    charge(s, h, cost, fee, flags);
    settled(s, h);
    decide(s, h, SETTLED);
    answer_settled(s, h, 0, r);
}

void shadow_pay(struct shadow *s, struct shadow_hold *h, __int128 cost, uint8_t flags,
                bool by_option, struct proto_result *r)
{
    const __int128 fee = cost > INT64_MAX ? 0 : shadow_with_fee(h->fee_ppm, (int64_t)cost) - cost;
    shadow_code(r, PROTO_AMOUNT_OVERFLOW);
    if (!fits(&s->org[h->org], cost, fee))
        return;
    h->by_option = by_option;
    pay(s, h, (int64_t)cost, (int64_t)fee, flags, r);
}

void shadow_settle(struct shadow *s, const struct proto_command *c, struct proto_result *r)
{
    const struct proto_settle *v = &c->body.settle;
    unsigned org = shadow_org_of(&c->head.org);
    if (org == SHADOW_ORGS || !s->org[org].there) {
        shadow_code(r, PROTO_ORG_UNKNOWN);
        return;
    }
    struct shadow_hold *h = shadow_hold_find(s, org, &v->hold);
    __int128 cost = 0, fee = 0;
    uint8_t flags = 0;
    bool by_option = false;
    if (!h)
        shadow_code(r, PROTO_HOLD_UNKNOWN);
    else if (!shadow_hash_eq(&h->token, &v->token))
        shadow_code(r, PROTO_UNAUTHORISED_HOLD);
    else if (h->state == SETTLED)
        answer_settled(s, h, PROTO_FLAG_DUPLICATE, r);
    else if (h->state > WAIVED)
        shadow_code(r, PROTO_HOLD_CLOSED);
    else if (!what_is_owed(s, h, v, &cost, &fee, &flags, &by_option))
        shadow_code(r, PROTO_AMOUNT_OVERFLOW);
    else {
        shadow_seen.fee_changed_twice_in_call += h->later_fees > 1;
        h->by_option = by_option;
        h->cut_short = !h->ended_by_ledger && (v->status == 402 || v->status == 429);
        shadow_rates_end(s, h, v);
        shadow_optional_set(s, h, 0); /* before a part leaves its pool */
        shadow_others_ran(s, h, v);
        pay(s, h, (int64_t)cost, (int64_t)fee, flags, r);
    }
}

static void cancel_reserve(struct shadow *s, unsigned org, const struct proto_release *v)
{
    int64_t t = shadow_id_us(&v->hold);
    if (t > shadow_now(s) + AHEAD || t < shadow_now(s) - HOT || t < s->set_us)
        return;
    struct shadow_hold *h = shadow_hold_new(s, org, &v->hold);
    h->state = CANCELLED;
    h->token = v->token;
    h->keep_us = shadow_on_clock(s, t) + HOT;
}

void shadow_release(struct shadow *s, const struct shadow_cred *who, const struct proto_command *c,
                    struct proto_result *r)
{
    const struct proto_release *v = &c->body.release;
    unsigned org = shadow_org_of(&c->head.org);
    if (org == SHADOW_ORGS || !s->org[org].there) {
        shadow_code(r, PROTO_ORG_UNKNOWN);
        return;
    }
    struct shadow_hold *h = shadow_hold_find(s, org, &v->hold);
    if (!h) {
        if (who && who->org == org)
            cancel_reserve(s, org, v);
        shadow_code(r, PROTO_HOLD_UNKNOWN);
    } else if (!shadow_hash_eq(&h->token, &v->token)) {
        shadow_code(r, PROTO_UNAUTHORISED_HOLD);
    } else if (h->state == RELEASED) {
        answer_settled(s, h, PROTO_FLAG_DUPLICATE, r);
    } else if (h->state == CANCELLED) {
        shadow_code(r, PROTO_HOLD_UNKNOWN);
        r->flags = PROTO_FLAG_DUPLICATE;
    } else if (h->state <= WAIVED) {
        if (v->reason >= 0x80 && shadow_level(s) >= 21 && h->state == OPEN) { /* unsent */
            h->returned = h->may_return && !h->batch; /* A batch has left its limits. */
            h->replaced = true;
        }
        shadow_rates_end(s, h, NULL);
        charge(s, h, 0, 0, 0);
        decide(s, h, RELEASED);
        answer_settled(s, h, 0, r);
    } else {
        shadow_code(r, PROTO_HOLD_CLOSED);
    }
}

static unsigned extend_refused(struct shadow *s, unsigned org, const struct shadow_cred *who,
                               const struct proto_extend *v, struct shadow_hold *h,
                               struct proto_result *r)
{
    struct shadow_org *o = &s->org[org];
    struct shadow_line line[SHADOW_LINES];
    if (o->paused)
        return o->deleted ? PROTO_KEY_REVOKED : PROTO_PAUSED;
    if (!h)
        return PROTO_HOLD_UNKNOWN;
    if (h->state > WAIVED)
        return PROTO_HOLD_CLOSED;
    if (!shadow_hash_eq(&h->token, &v->token))
        return PROTO_UNAUTHORISED_HOLD;
    unsigned code = who ? shadow_key_state(s, org, who->key, who) : PROTO_OK;
    if (code == PROTO_OK)
        code = shadow_key_state(s, org, h->key, h->child ? &h->child->cred : NULL);
    if (code == PROTO_OK && h->state != OPEN)
        code = PROTO_HOLD_CLOSED;
    if (code == PROTO_OK && shadow_with_fee(h->fee_ppm, v->amount) > INT64_MAX)
        return PROTO_AMOUNT_OVERFLOW;
    if (code != PROTO_OK || v->amount == 0)
        return code;
    int64_t amount = (int64_t)shadow_with_fee(h->fee_ppm, v->amount);
    shadow_lines_of(s, h, line);
    code = shadow_check_tree(s, org, h->child, line, h->lines, amount, true, r);
    return code == PROTO_OK ? shadow_afford(s, org, amount, shadow_is_inside(h->child), r) : code;
}

/* Once, from the amount that the sender knows, and not below what other models hold. */
static void shrink(struct shadow *s, const struct proto_extend *v, struct shadow_hold *h)
{
    const int64_t from = shadow_amount(h);
    __int128 to = shadow_with_fee(h->fee_ppm, v->shrink_to);
    for (unsigned i = 0; i < h->lines; i++)
        if (h->part[i].of_others && h->part[i].held > to)
            to = h->part[i].held;
    if (h->shrunk || h->batch || from != v->shrink_from || to >= from) {
        shadow_seen.shrink_ignored++;
        return;
    }
    shadow_seen.hold_shrinks++;
    for (unsigned i = 0; i < h->lines; i++)
        h->line[i]->growing -= grows_in(h, i) ? from : 0;
    h->grows = !v->whole;
    for (unsigned i = 0; i < h->lines; i++)
        h->line[i]->growing += grows_in(h, i) ? (int64_t)to : 0;
    const int64_t less = from - (int64_t)to;
    shadow_optional_set(s, h, h->optional - shadow_least(less, h->optional));
    shadow_undraw(s, h, less);
    h->extended -= less;
    h->shrunk = true;
}

static void renew(struct shadow *s, const struct proto_extend *v, struct shadow_hold *h,
                  struct proto_result *r)
{
    if (!h) {
        shadow_code(r, PROTO_HOLD_UNKNOWN);
    } else if (h->state <= WAIVED && !shadow_hash_eq(&h->token, &v->token)) {
        shadow_code(r, PROTO_UNAUTHORISED_HOLD);
    } else if (h->state != OPEN) {
        shadow_code(r, PROTO_HOLD_CLOSED);
    } else {
        shadow_lease_renew(s, h);
        if (v->shrink_from)
            shrink(s, v, h);
        shadow_reserved(s, h, shadow_amount(h), 0, r);
    }
}

void shadow_extend(struct shadow *s, unsigned org, const struct shadow_cred *who,
                   const struct proto_command *c, struct proto_result *r)
{
    const struct proto_extend *v = &c->body.extend;
    struct shadow_hold *h = shadow_hold_find(s, org, &v->hold);
    if (shadow_is_renewal(v)) {
        renew(s, v, h, r);
        return;
    }
    unsigned code = extend_refused(s, org, who, v, h, r);
    if (code != PROTO_OK) {
        struct shadow_line line[SHADOW_LINES];
        if (r->code != code)
            shadow_code(r, code);
        if (h)
            shadow_lines_of(s, h, line);
        if (h && !(who && who->child))
            shadow_whom_to_ask(s, org, line, h->lines, r);
        shadow_look_refused(s, org, line, h ? h->lines : 0, r);
        shadow_seen.goal_of_extend += shadow_topup_refused(s, org);
        s->refused++;
        return;
    }
    int64_t amount = (int64_t)shadow_with_fee(h->fee_ppm, v->amount);
    for (unsigned i = 0; i < h->lines; i++)
        if (grows_in(h, i))
            h->line[i]->growing += v->whole ? -shadow_amount(h) : amount;
    shadow_draw(s, h, amount);
    h->extended += amount;
    shadow_rates_claim(s, h, v->tokens);
    shadow_lease_renew(s, h);
    h->grows = h->grows && !v->whole;
    if (s->clock_us + v->ttl_us > h->deadline_us)
        h->deadline_us = shadow_least(s->clock_us + v->ttl_us, h->created_us + 7 * DAY);
    shadow_reserved(s, h, shadow_amount(h), 0, r);
}

void shadow_hold_end(struct shadow *s, unsigned org, const struct proto_hold_end *v,
                     struct proto_result *r)
{
    struct shadow_hold *h = shadow_hold_find(s, org, &v->hold);
    int64_t cost, fee;
    if (!h) {
        shadow_code(r, PROTO_HOLD_UNKNOWN);
    } else if (h->state > WAIVED) {
        shadow_code(r, PROTO_HOLD_CLOSED);
    } else if (h->state == OPEN && !h->batch && !s->org[org].key[h->key].revoked &&
               shadow_child_state(s, h->child) == PROTO_OK) {
        shadow_code(r, PROTO_HOLD_OPEN);
    } else if (v->amount > shadow_amount(h) + h->freed) {
        shadow_code(r, PROTO_ADJUST_EXCEEDS_CHARGE);
    } else {
        split(h, v->amount, &cost, &fee);
        if (!fits(&s->org[org], cost, fee)) {
            shadow_code(r, PROTO_AMOUNT_OVERFLOW);
            return;
        }
        pay(s, h, cost, fee, 0, r);
    }
}
