/* SPDX-License-Identifier: Apache-2.0
 * The checks of billing-sim. They use the truth at Stripe, and the money that each call has moved.
 *
 * Money:
 *  - The org never spends more than was paid and not taken back, beyond what it had spent or held
 *    when money was taken.
 *  - Only what is really spent is written off, and holds that return are not spent again.
 *  - A won dispute cancels debt and write-off before it credits anything.
 *
 * Auto-topup:
 *  - A call that lacks only credit is promised a top-up, if the card is good, the cap has room, and
 *    one top-up is enough. It is not refused a minute later, unless other calls took the top-up.
 *    Other money replaces the top-up if the call could pass right after that money has come in.
 *  - After a top-up for a refusal, there is no such promise until half of that top-up is spent, or
 *    held by running calls. Until then refusals start no other top-up.
 *  - Holds that come and go start no chain of charges, and the monthly cap binds.
 *
 * Money has no labels, so "half of the top-up" has more than one reading. A top-up is demanded only
 * if all readings agree, and is forbidden only if none allows it.
 */
#include "tests/sim/billing_sim.h"

#include "ledger/core/billing/billing.h"
#include "proto/base/bytes.h"
#include "proto/base/check.h"
#include "tests/sim/command.h"

#include <stdarg.h>
#include <stdio.h>
#include <time.h>

enum { ARRIVALS = 16 };

/* One refund or dispute. It concerns the calls that had begun before it. `excess` is what these
 * calls had spent or held beyond the money that stays paid. `lost` is what they have really spent
 * beyond that money. Both fall when money that was taken back returns. */
struct taking {
    unsigned calls;
    int64_t excess, lost;
};

/* The latest automatic payment that was credited while the balance was not below the threshold. */
struct extra {
    bool there, binds; /* While it binds, no other top-up may start. */
    bool started_by_refusal, promised;
    unsigned calls;  /* So many calls had begun before it. */
    int64_t spent;   /* The org had spent this before it. */
    int64_t running; /* Running calls held this then. Holds that became unconfirmed are left out. */
    int64_t for_debt; /* This part of it paid a debt, so calls hold it. */
    int64_t unclear;  /* Older calls drew this after it, and then became unconfirmed. */
};

static struct {
    int64_t net;  /* This money was paid and not taken back. */
    int64_t cash; /* Calls hold or have spent this much of the org's own money. */
    int64_t spent, written_off;
    int64_t came_in,
        drawn; /* These sums of money for the org, and of money for calls, only grow. */
    /* These fields describe the present command. */
    bool drew_cash, returns;
    int64_t available_before;
    unsigned takings, first_open, halts;
    struct taking taking[TAKINGS_MAX];
    struct extra extra;
    /* These fields describe the open automatic payment, or the next one. */
    bool justified, started_by_refusal, promised;
    uint32_t payment;
    int64_t came_in_at_start;
    /* For the latest commands that brought money, these are came_in and the usable money. */
    struct {
        int64_t came_in, usable;
    } arrival[ARRIVALS];
    unsigned arrivals;
    int month;
    int64_t topped_up;
} seen;

void check_fail(const char *format, ...)
{
    char text[300];
    va_list ap;
    va_start(ap, format);
    (void)vsnprintf(text, sizeof text, format, ap);
    va_end(ap);
    if (!world.failed)
        command_failed(world.seed, (uint64_t)world.now_ms, text);
    world.failed = true;
}

void check_open(void)
{
    memset(&seen, 0, sizeof seen);
}

static double dollars(int64_t amount)
{
    return (double)amount / (double)DOLLAR;
}

static int64_t least(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static int64_t usable(void)
{
    return world.org->account[CORE_AVAILABLE] + world.org->account[CORE_PROMO];
}

static int64_t balance(void)
{
    return usable() + world.org->account[CORE_HELD];
}

/* ---- what the calls move ---- */
static unsigned number_of(const struct proto_uuid *hold)
{
    return (unsigned)base_get_be(hold->b + 12, 4);
}

static void count_spent(unsigned number, int64_t cash, int64_t used)
{
    seen.spent += used;
    for (unsigned i = seen.takings; i > 0 && number < seen.taking[i - 1].calls; i--)
        seen.taking[i - 1].lost += cash;
}

void check_transfer(void *ctx, const struct core_transfer *t)
{
    (void)ctx;
    const bool from_org = t->from == CORE_AVAILABLE || t->from == CORE_PROMO;
    const bool to_org = t->to == CORE_AVAILABLE || t->to == CORE_PROMO;
    seen.came_in += to_org && t->from != CORE_HELD ? t->amount : 0;
    if (t->from == CORE_FUNDING || t->to == CORE_FUNDING) {
        seen.written_off += t->amount * ((t->from == CORE_WRITEOFF) - (t->to == CORE_WRITEOFF));
        if (t->to == CORE_WRITEOFF && !seen.returns) /* The org does not get this correction. */
            seen.spent += t->amount;
        return;
    }
    struct call *call = &world.call[number_of(&t->ref)];
    const int64_t cash = t->amount * ((t->from == CORE_AVAILABLE) - (t->to == CORE_AVAILABLE));
    const int64_t used = t->amount * (from_org - to_org);
    seen.spent += t->from == CORE_WRITEOFF ? t->amount : 0;
    call->cash += cash;
    call->used += used;
    seen.cash += cash;
    seen.drew_cash |= cash > 0;
    seen.drawn += from_org ? t->amount : 0;
    if (call->state == CALL_ENDED)
        count_spent(number_of(&t->ref), cash, used);
}

void check_call(void *ctx, const struct core_call *event)
{
    (void)ctx;
    if (event->event != PROTO_EVENT_SETTLED && event->event != PROTO_EVENT_RELEASED &&
        event->event != PROTO_EVENT_ASSUMED)
        return;
    struct call *call = &world.call[number_of(event->hold)];
    call->state = CALL_ENDED;
    count_spent(number_of(event->hold), call->cash, call->used);
}

/* Sums of the holds. The `new` ones have only what was drawn since the latest top-up. */
struct holds {
    int64_t running, new_running, new_unconfirmed;
};

static struct holds holds(void)
{
    struct holds sum = {0};
    while (seen.first_open < world.calls && world.call[seen.first_open].state == CALL_ENDED)
        seen.first_open++;
    for (struct call *c = world.call + seen.first_open; c < world.call + world.calls; c++) {
        if (c->state == CALL_RUNNING && c->deadline_ms <= world.now_ms) {
            c->state = CALL_UNCONFIRMED;
            seen.extra.running -= c->used_before > 0 ? c->used : 0;
            seen.extra.unclear += c->used_before > 0 ? c->used - c->used_before : 0;
        }
        sum.running += c->state == CALL_RUNNING ? c->used : 0;
        sum.new_running += c->state == CALL_RUNNING ? c->used - c->used_before : 0;
        sum.new_unconfirmed += c->state == CALL_UNCONFIRMED ? c->used - c->used_before : 0;
    }
    return sum;
}

/* ---- money ---- */
void check_taken_back(int64_t amount)
{
    seen.net -= amount;
    if (amount < 0) {
        for (unsigned i = 0; i < seen.takings; i++) {
            seen.taking[i].excess += amount;
            seen.taking[i].lost += amount;
        }
        seen.returns = true;
        seen.available_before = world.org->account[CORE_AVAILABLE];
        return;
    }
    int64_t held = 0;
    for (const struct call *c = world.call + seen.first_open; c < world.call + world.calls; c++)
        held += c->state == CALL_ENDED ? 0 : c->cash;
    CHECK(seen.takings < TAKINGS_MAX);
    seen.taking[seen.takings++] = (struct taking){
        .calls = world.calls, .excess = seen.cash - seen.net, .lost = seen.cash - held - seen.net};
    world.figures[FIGURE_taken_back]++;
    world.figures[FIGURE_taken_back_while_held] += held > 0 && seen.cash > seen.net;
    seen.halts++;
    seen.extra.there = false;
}

static void check_money(void)
{
    const int64_t available = world.org->account[CORE_AVAILABLE], debt = world.org->debt;
    int64_t excess = 0, lost = 0;
    for (unsigned i = 0; i < seen.takings; i++) {
        excess = seen.taking[i].excess > excess ? seen.taking[i].excess : excess;
        lost = seen.taking[i].lost > lost ? seen.taking[i].lost : lost;
    }
    if (available + seen.cash - seen.written_off - debt != seen.net)
        check_fail("MONEY: the org's money does not add up to the $%.2f that stay paid",
                   dollars(seen.net));
    if (seen.cash > seen.net + excess)
        check_fail("MONEY: $%.2f are spent or held, but $%.2f stay paid, and only $%.2f more were "
                   "spent or held when money was taken back",
                   dollars(seen.cash), dollars(seen.net), dollars(excess));
    if (seen.drew_cash && seen.cash > seen.net + lost)
        check_fail("MONEY: a call spends $%.2f again that were taken back",
                   dollars(seen.cash - seen.net - lost));
    if (seen.written_off > lost)
        check_fail("MONEY: $%.2f are written off, but only $%.2f are really spent",
                   dollars(seen.written_off), dollars(lost));
    if (seen.returns && available > seen.available_before && seen.written_off + debt > 0)
        check_fail("MONEY: a won dispute is credited before debt and write-off are cancelled");
}

/* ---- auto-topup ---- */
static bool is_on(void)
{
    return core_billing_get(world.m, &ledger_org)->topup == PROTO_TOPUP_on;
}

static int64_t topped_up(void)
{
    const time_t now = (time_t)(ledger_now_us() / 1000000);
    struct tm tm;
    CHECK(gmtime_r(&now, &tm));
    if (tm.tm_mon != seen.month)
        seen.topped_up = 0;
    seen.month = tm.tm_mon;
    return seen.topped_up;
}

void check_topup_set(void)
{
    seen.halts++;
    seen.extra.there = false;
}

void check_paid(const struct payment *p)
{
    seen.net += p->amount;
    if (!p->automatic) {
        seen.extra.there &= is_on(); /* A manual payment can switch auto-topup on again. */
        return;
    }
    seen.topped_up = topped_up() + p->amount;
    if (world.checks_topups && seen.topped_up > world.cap)
        check_fail("TOPUP: $%.2f are charged in one month, above the cap", dollars(seen.topped_up));
    world.figures[FIGURE_topups]++;
    world.figures[FIGURE_topups_for_refusals] += seen.started_by_refusal;
    const int64_t running = holds().running;
    /* If other money has come in since the top-up began, its reason may be gone. */
    const bool has_reason = seen.came_in == seen.came_in_at_start;
    seen.extra = (struct extra){.there = balance() >= world.threshold,
                                .binds = has_reason,
                                .started_by_refusal = seen.started_by_refusal,
                                .promised = seen.promised,
                                .calls = world.calls,
                                .spent = seen.spent,
                                .running = running,
                                .for_debt = least(world.org->debt, p->amount)};
    for (struct call *c = world.call + seen.first_open; c < world.call + world.calls; c++)
        c->used_before = c->state == CALL_ENDED ? 0 : c->used;
    seen.justified = seen.started_by_refusal = seen.promised = false;
}

static int64_t spent_of_extra(void)
{
    return seen.spent - seen.extra.spent + seen.extra.for_debt;
}

/* Returns whether half of the top-up is used, whether calls use that money first or last. */
static bool surely_half_used(const struct holds *h)
{
    int64_t used = h->new_running + seen.extra.for_debt;
    for (const struct call *c = world.call + seen.extra.calls; c < world.call + world.calls; c++)
        used += c->state == CALL_ENDED ? c->used : 0;
    return used >= world.amount / 2 && usable() + h->new_unconfirmed <= world.amount / 2;
}

/* Returns whether the org may be charged now. `needed` is as for check_step. */
static bool may_charge(const struct holds *h, int64_t needed)
{
    const struct extra *e = &seen.extra;
    const int64_t more_held = least(h->new_running + e->unclear, h->running - e->running);
    const bool half_spent = !e->there || !e->binds;
    if (balance() < world.threshold || (usable() < world.threshold && half_spent))
        return true;
    return needed > 0 && needed <= usable() + world.amount &&
           (half_spent || !e->started_by_refusal ||
            spent_of_extra() + more_held >= world.amount / 2);
}

static void check_topups(int64_t needed)
{
    const struct holds h = holds();
    const uint32_t payment = world.org->topup_payment;
    seen.extra.binds &= spent_of_extra() < world.amount / 2; /* A correction does not undo it. */
    seen.justified |= may_charge(&h, needed);
    if (payment != 0 && payment != seen.payment) {
        const bool capped = topped_up() + world.amount > world.cap;
        seen.started_by_refusal = needed > 0 && !capped;
        seen.extra.started_by_refusal = false;
        seen.came_in_at_start = seen.came_in;
        world.figures[FIGURE_topups_capped] += capped;
        if (!seen.justified)
            check_fail("TOPUP: payment %u starts, but the last one is not used", (unsigned)payment);
    }
    if (payment == 0 && is_on() && usable() < world.threshold &&
        (!seen.extra.there || spent_of_extra() >= world.amount / 2))
        check_fail("TOPUP: calls can use only $%.2f, but no top-up starts", dollars(usable()));
    seen.justified &= payment != 0;
    seen.payment = payment;
}

void check_step(int64_t needed)
{
    if (world.checks_money)
        check_money();
    if (world.checks_topups)
        check_topups(needed);
    seen.drew_cash = seen.returns = false;
    if (seen.came_in == seen.arrival[seen.arrivals % ARRIVALS].came_in)
        return;
    seen.arrival[++seen.arrivals % ARRIVALS].came_in = seen.came_in;
    seen.arrival[seen.arrivals % ARRIVALS].usable = usable();
}

static bool was_funded(const struct call *call, int64_t needed)
{
    bool funded = seen.came_in - call->came_in >= call->lacked;
    for (unsigned i = 0; i < ARRIVALS; i++)
        funded |= seen.arrival[i].came_in > call->came_in && seen.arrival[i].usable >= needed;
    return funded;
}

static bool can_top_up(void)
{
    return is_on() && world.bad_card_until_ms <= world.now_ms &&
           !world.payment[world.org->topup_payment].declined;
}

static void check_promise(const struct call *call, int64_t needed)
{
    const bool overtaken = was_funded(call, needed) && seen.drawn > call->drawn;
    if (call->halts != seen.halts || !can_top_up())
        return;
    world.figures[FIGURE_retries_admitted] += call->state == CALL_RUNNING && needed == 0;
    world.figures[FIGURE_retries_overtaken] += needed > 0 && overtaken;
    if (needed > 0 && !overtaken)
        check_fail("TOPUP: a call of $%.2f is still refused a minute later; calls can use $%.2f",
                   dollars(needed), dollars(usable()));
}

bool check_answer(struct call *call, int64_t needed)
{
    if (call->lacked > 0 && world.checks_topups)
        check_promise(call, needed);
    call->lacked = 0;
    if (needed == 0)
        return false;
    const struct holds h = holds();
    const int64_t lacked = needed - usable();
    world.figures[FIGURE_refusals]++;
    if (!is_on() || lacked > world.amount)
        return false;
    seen.promised = true;
    if (lacked + world.org->debt > world.amount || !can_top_up() ||
        topped_up() + world.amount > world.cap)
        return false;
    if (seen.extra.there && seen.extra.promised && !surely_half_used(&h)) {
        world.figures[FIGURE_refusals_without_topup] += world.org->topup_payment == 0;
        return false;
    }
    call->lacked = lacked;
    call->came_in = seen.came_in;
    call->drawn = seen.drawn;
    call->halts = seen.halts;
    return true;
}
