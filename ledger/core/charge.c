/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/charge.h"

#include "ledger/core/account.h"
#include "ledger/core/batch/batch.h"
#include "ledger/core/billing/debt.h"
#include "ledger/core/budget/budget_others.h"
#include "ledger/core/budget/counted.h"
#include "ledger/core/call.h"
#include "ledger/core/child/child_hold.h"
#include "ledger/core/invariants.h"
#include "ledger/core/lease.h"
#include "ledger/core/optional.h"
#include "ledger/core/overrun.h"
#include "ledger/core/people/user.h"
#include "ledger/core/rate.h"
#include "ledger/core/write_off.h"
#include "proto/rules/money.h"

#include <sys/param.h>

static int64_t least(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

/* cost = floor(amount x 10^6 / (10^6 + ppm)), without 128-bit numbers. */
void core_charge_split(int64_t amount, uint32_t fee_ppm, int64_t *cost, int64_t *fee)
{
    int64_t whole = INT64_C(1000000) + fee_ppm;
    *cost = amount / whole * 1000000 + amount % whole * 1000000 / whole;
    *fee = amount - *cost;
}

bool core_charge_fits(const struct core_org *org, int64_t cost, int64_t fee)
{
    int64_t sum;
    return proto_add(cost, fee, &sum) && proto_add(org->account[CORE_USAGE], cost, &sum) &&
           proto_add(org->account[CORE_FEES], fee, &sum) &&
           proto_sub(org->account[CORE_WRITEOFF], cost, &sum);
}

static void move(const struct core_charging *p, enum core_account from, enum core_account to,
                 int64_t amount, enum core_transfer_kind kind)
{
    core_transfer(p->m, p->org_id, p->org, from, to, amount, kind, p->id);
}

/* The operator bears what is not paid. */
static void write_off(const struct core_charging *p)
{
    struct core_charge *ch = p->ch;
    int64_t most = CORE_WRITEOFF_MAX + p->org->account[CORE_WRITEOFF];
    int64_t amount = least(ch->cost - ch->paid_cost, most > 0 ? most : 0);
    move(p, CORE_WRITEOFF, CORE_USAGE, amount, CORE_TRANSFER_WRITEOFF);
    ch->cost = ch->paid_cost + amount;
}

/* What the hold does not cover is taken from promo, then from available and the credit line.
 * Returns how much was taken. */
static int64_t pay_overrun(const struct core_charging *p)
{
    struct core_charge *ch = p->ch;
    const int64_t *account = p->org->account;
    int64_t missing = least(ch->cost - ch->paid_cost, core_spendable(p->org));
    if (missing == 0)
        return 0;
    int64_t taken = core_overrun_take(p->m, p->org_id, p->org, p->h, missing);
    CORE_INVARIANT(p->m, ch->released == 0 && ch->paid_fee == 0); /* The hold is used up. */
    CORE_INVARIANT(p->m, taken >= 0 && taken <= missing && taken <= p->org->overrun_limit);
    int64_t promo = least(taken, account[CORE_PROMO]);
    move(p, CORE_PROMO, CORE_USAGE, promo, CORE_TRANSFER_COST);
    core_provide(p->m, p->org_id, p->org, taken - promo, p->id);
    move(p, CORE_AVAILABLE, CORE_USAGE, taken - promo, CORE_TRANSFER_COST);
    ch->paid_promo += promo;
    ch->paid_cost += taken;
    ch->flags |= taken < missing ? PROTO_FLAG_CAPPED : 0;
    return taken;
}

/* Fills and returns `others`. NULL: the hold has no parts. */
static const int64_t *spent_by_others(const struct core_charging *p,
                                      int64_t others[CORE_HOLD_COUNTERS_ALL])
{
    const struct core_charge *ch = p->ch;
    if (core_hold_parts_n(p->h) == 0)
        return NULL;
    core_others_spent(p->m, p->org_id, p->org, p->h, ch->command,
                      ch->paid_cost + ch->paid_fee + ch->counted_off, others);
    return others;
}

/* Ends the hold in its budgets and child keys. */
static void count(const struct core_charging *p)
{
    struct core_charge *ch = p->ch;
    const int64_t amount = core_hold_amount(p->h) - ch->retaken;
    const int64_t spent = ch->paid_cost + ch->paid_fee;
    const int64_t written_off = ch->cost - ch->paid_cost;
    if (written_off > 0 && p->m->group.level >= PROTO_LEVEL_WRITE_OFFS) {
        ch->counted_off = core_write_off_counted(p->m, p->org_id, p->org, p->h, spent, written_off);
        core_write_off_note(p->m, p->org_id, p->h, p->id, ch->command, written_off,
                            ch->counted_off);
    }
    const int64_t all = spent + ch->counted_off;
    int64_t room[CORE_HOLD_COUNTERS_ALL];
    const int64_t *others = spent_by_others(p, room);
    if (ch->counted_off > 0)
        core_write_off_mark_children(p->m, p->org_id, p->h, ch->counted_off);
    if (core_hold_has_child(p->h))
        core_path_end(p->m, p->org_id, p->h, all, ch->command);
    core_budget_end(p->m, p->org_id, p->h, all, all > amount ? all - amount : 0, others);
    if (ch->counted_off > 0)
        core_write_off_mark(p->m, p->org_id, p->h, spent, ch->counted_off, others);
}

/* The hold pays the cost first, then the fee, and what is left goes back. What it does not cover of
 * the fee is not charged. */
static void pay_from_hold(const struct core_charging *p)
{
    struct core_charge *ch = p->ch;
    if (core_hold_has_optional(p->h)) {
        core_optional_lower(p->m, p->org_id, p->org, p->h, INT64_MAX);
        ch->retaken =
            core_optional_retake(p->m, p->org_id, p->org, p->h, p->id, ch->cost + ch->fee);
    }
    int64_t amount = core_hold_amount(p->h);
    if (core_hold_parts_n(p->h) > 0)
        core_others_leave_pools(p->m, p->org_id, p->org, p->h, ch->command);
    ch->paid_cost = least(ch->cost, amount);
    ch->paid_fee = least(ch->fee, amount - ch->paid_cost);
    int64_t used = ch->paid_cost + ch->paid_fee;
    move(p, CORE_HELD, CORE_USAGE, ch->paid_cost, CORE_TRANSFER_COST);
    move(p, CORE_HELD, CORE_FEES, ch->paid_fee, CORE_TRANSFER_FEE);
    ch->paid_promo = least(p->h->from_promo, used);
    ch->released = core_hold_return(p->m, p->org_id, p->org, p->h, p->id, used);
    const int64_t overrun = pay_overrun(p);
    write_off(p);
    CORE_INVARIANT(p->m, ch->paid_cost + ch->paid_fee + ch->released - overrun == amount);
    if (p->org->debt != 0)
        core_debt_write_off(p->m, p->org_id, p->org, p->id);
    count(p);
}

/* Gives back `amount` of what `from` received, to promo as far as `promo` is left of it. */
static void give_back(const struct core_charging *p, enum core_account from, int64_t amount,
                      int64_t *promo)
{
    int64_t part = least(amount, *promo);
    *promo -= part;
    move(p, from, CORE_PROMO, part, CORE_TRANSFER_RETURN);
    move(p, from, CORE_AVAILABLE, amount - part, CORE_TRANSFER_RETURN);
}

/* What is left of an assumed charge. A rebate may have given back a part of it already. *room: by how
 * much the balance can still grow. */
static int64_t corrected(const struct core_charging *p, enum core_account in, int64_t assumed,
                         int64_t real, int64_t *room)
{
    const int64_t back = least(least(assumed - least(real, assumed), p->org->account[in]), *room);
    *room -= back;
    return assumed - back;
}

/* The whole hold was charged on the assumption that the call was made. A lower cost corrects that. */
static void correct_assumed(const struct core_charging *p)
{
    struct core_charge *ch = p->ch;
    int64_t amount = core_hold_amount(p->h);
    int64_t assumed_fee = amount - p->h->assumed_cost;
    const int64_t *a = p->org->account;
    int64_t room = INT64_MAX;
    if (p->m->group.level >= PROTO_LEVEL_BILLING)
        room -= a[CORE_AVAILABLE] + a[CORE_PROMO] + a[CORE_HELD];
    ch->cost = ch->paid_cost = corrected(p, CORE_USAGE, p->h->assumed_cost, ch->cost, &room);
    ch->paid_fee = corrected(p, CORE_FEES, assumed_fee, ch->fee, &room);
    int64_t used = ch->paid_cost + ch->paid_fee;
    int64_t promo = p->h->from_promo > used ? p->h->from_promo - used : 0;
    ch->paid_promo = p->h->from_promo - promo;
    ch->released = amount - used;
    CORE_INVARIANT(p->m, ch->released >= 0 && promo <= ch->released);
    core_debt_revive(p->m, p->org_id, p->org, p->id, p->h->index, ch->released - promo);
    give_back(p, CORE_USAGE, p->h->assumed_cost - ch->paid_cost, &promo);
    give_back(p, CORE_FEES, assumed_fee - ch->paid_fee, &promo);
    int64_t others[CORE_HOLD_COUNTERS_ALL];
    core_budget_correct(p->m, p->org_id, p->h, ch->released, spent_by_others(p, others));
}

/* Takes a cost and a fee from the balance, which covers them. They pass through `held`, like those
 * of any hold. */
static void pay_from_balance(const struct core_charging *p, int64_t cost, int64_t fee)
{
    struct core_hold drawn = {0};
    core_hold_draw(p->m, p->org_id, p->org, &drawn, p->id, cost + fee);
    move(p, CORE_HELD, CORE_USAGE, cost, CORE_TRANSFER_COST);
    move(p, CORE_HELD, CORE_FEES, fee, CORE_TRANSFER_FEE);
    (void)core_hold_return(p->m, p->org_id, p->org, &drawn, p->id, cost + fee);
    p->ch->paid_cost += cost;
    p->ch->paid_fee += fee;
    p->ch->paid_promo += drawn.from_promo;
}

/* The call owes this cost and fee, of which the assumed charge has paid a part. The charge rises by
 * at most the hold's freed part. */
static void raise_assumed(const struct core_charging *p, int64_t cost, int64_t fee)
{
    struct core_charge *ch = p->ch;
    const int64_t freed = core_hold_freed(p->h);
    const int64_t due_cost = least(MAX(cost - ch->paid_cost, 0), freed);
    const int64_t due_fee = least(MAX(fee - ch->paid_fee, 0), freed - due_cost);
    ch->retaken = least(due_cost + due_fee, core_optional_room(p->m, p->org_id, p->org, p->h));
    CORE_INVARIANT(p->m, ch->retaken >= 0 && ch->retaken <= freed);
    const int64_t more_cost = least(due_cost, ch->retaken);
    ch->cost += due_cost;
    pay_from_balance(p, more_cost, ch->retaken - more_cost);
    write_off(p);
    if (ch->retaken == 0)
        return;
    core_hold_add_to_parts(p->h, ch->retaken);
    int64_t others[CORE_HOLD_COUNTERS_ALL];
    core_budget_charge_more(p->m, p->org_id, p->h, ch->retaken, spent_by_others(p, others));
    if (core_hold_has_child(p->h))
        core_path_free(p->m, p->org_id, *core_hold_child(p->h), -ch->retaken, 0);
}

static void pay_assumed(const struct core_charging *p)
{
    const int64_t cost = p->ch->cost;
    const int64_t fee = p->ch->fee;
    correct_assumed(p);
    if (core_hold_freed(p->h) > 0)
        raise_assumed(p, cost, fee);
}

static void count_for_key(const struct core_charging *p, int64_t spent)
{
    struct core_apikey *key =
        spent != 0 ? core_get_numbered(p->m, CORE_TABLE_key, p->org_id, p->h->key) : NULL;
    if (!key)
        return;
    key->spent = core_add_capped(key->spent, spent);
    core_touch(p->m, key);
    struct core_user *u = key->revoked ? core_user_get(p->m, p->org_id, key->user) : NULL;
    if (u) { /* it has taken over the sum of the key */
        u->spent = core_add_capped(u->spent, spent);
        core_touch(p->m, u);
    }
}

static void tell(const struct core_charging *p)
{
    const struct core_charge *ch = p->ch;
    const struct core_hold *h = p->h;
    struct core_call call = {.event = PROTO_EVENT_SETTLED,
                             .org = p->org_id,
                             .hold = p->id,
                             .command = ch->command,
                             .team = h->team,
                             .key = h->key,
                             .reserve_index = h->index,
                             .reserve_ordinal = h->ordinal,
                             .flags = ch->flags,
                             .cost = ch->cost,
                             .fee = ch->paid_fee,
                             .written_off = ch->cost - ch->paid_cost,
                             .paid_cost = ch->paid_cost,
                             .paid_fee = ch->paid_fee,
                             .payment = p};
    if (!ch->command)
        call.event = PROTO_EVENT_ASSUMED;
    else if (h->state > CORE_HOLD_UNCONFIRMED)
        call.event = PROTO_EVENT_CORRECTED;
    else if (ch->command->head.kind == PROTO_CMD_release)
        call.event = PROTO_EVENT_RELEASED;
    if (h->state == CORE_HOLD_ASSUMED) {
        call.cost -= h->assumed_cost;
        call.fee -= core_hold_amount(h) - h->assumed_cost;
    }
    core_call_tell(p->m, p->org, &call);
}

/* Notes the accounts for pay_postconditions. */
__attribute__((noinline)) static void pay_preconditions(const struct core_charging *p,
                                                        struct core_balances *before)
{
    const struct core_charge *ch = p->ch;
    memcpy(before->account, p->org->account, sizeof before->account);
    core_org_invariants(p->m, p->org);
    core_hold_invariants(p->m, p->org, p->h);
    CORE_INVARIANT(p->m, ch->cost >= 0 && ch->fee >= 0);
    CORE_INVARIANT(p->m, core_charge_fits(p->org, ch->cost, ch->fee));
    CORE_INVARIANT(p->m, ch->paid_cost == 0 && ch->paid_fee == 0 && ch->released == 0);
}

__attribute__((noinline)) static void pay_postconditions(const struct core_charging *p,
                                                         const struct core_balances *before)
{
    if (p->m->failed)
        return;
    const struct core_charge *ch = p->ch;
    const struct core_hold *h = p->h;
    const int64_t *account = p->org->account;
    const int64_t usage = account[CORE_USAGE] - before->account[CORE_USAGE];
    const int64_t fees = account[CORE_FEES] - before->account[CORE_FEES];
    const int64_t unheld = before->account[CORE_HELD] - account[CORE_HELD];
    core_org_invariants(p->m, p->org);
    INVARIANT(ch->paid_cost >= 0 && ch->paid_cost <= ch->cost);
    INVARIANT(ch->paid_fee >= 0 && ch->released >= 0);
    INVARIANT(ch->paid_promo >= 0 && ch->paid_promo <= ch->paid_cost + ch->paid_fee);
    INVARIANT(ch->counted_off >= 0 && ch->counted_off <= ch->cost - ch->paid_cost);
    if (h->state == CORE_HOLD_ASSUMED) { /* The accounts get only the difference. */
        INVARIANT(usage == ch->cost - h->assumed_cost);
        INVARIANT(fees == ch->paid_fee - (core_hold_amount(h) - h->assumed_cost));
        INVARIANT(unheld == 0);
        return;
    }
    INVARIANT(usage == ch->cost && fees == ch->paid_fee);
    INVARIANT(ch->paid_fee <= ch->fee);
    if (h->state == CORE_HOLD_WAIVED) { /* The org pays nothing. */
        INVARIANT(ch->paid_cost == 0 && ch->paid_fee == 0 && unheld == 0);
        return;
    }
    INVARIANT(unheld == core_hold_amount(h) - ch->retaken);
    /* Money goes back only if the call is paid in full. */
    INVARIANT(ch->released == 0 || (ch->paid_cost == ch->cost && ch->paid_fee == ch->fee));
    /* Promo is spent or goes back to promo. It never becomes money that could be refunded. */
    const int64_t promo = account[CORE_PROMO] - before->account[CORE_PROMO];
    INVARIANT(ch->retaken > 0 || promo + ch->paid_promo == h->from_promo);
}

void core_charge_pay(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                     struct core_hold *h, const struct proto_uuid *id, struct core_charge *ch)
{
    const struct core_charging p = {
        .m = m, .org_id = org_id, .id = id, .org = org, .h = h, .ch = ch};
    struct core_balances before;
    INVARIANTS(pay_preconditions(&p, &before));
    if (ch->cost + ch->fee > core_hold_granted(h))
        ch->flags |= PROTO_FLAG_OVERRUN;
    switch (h->state) {
    case CORE_HOLD_ASSUMED:
        pay_assumed(&p);
        count_for_key(&p, ch->retaken - ch->released);
        break;
    case CORE_HOLD_WAIVED:
        write_off(&p);
        break;
    default:
        pay_from_hold(&p);
        count_for_key(&p, ch->paid_cost + ch->paid_fee);
    }
    if (h->state == CORE_HOLD_OPEN && h->rates != 0) {
        core_rate_settle(m, org_id, org, h, ch->tokens, ch->cached);
        core_lease_end(m, h);
    }
    core_hold_end(m, org_id, org, h);
    INVARIANTS(pay_postconditions(&p, &before));
    tell(&p);
    if (core_hold_is_batch(h))
        core_batch_end(m, org_id, id, ch->command, ch->paid_cost + ch->paid_fee);
}

struct core_closed *core_charge_close(struct core_machine *m, struct core_command *x,
                                      struct core_hold *h, const struct proto_uuid *id,
                                      struct core_charge *ch)
{
    if (h->state != CORE_HOLD_OPEN)
        ch->flags |= PROTO_FLAG_LATE;
    ch->command = x->c;
    core_charge_pay(m, &x->org_id, x->org, h, id, ch);
    x->org->settled++;
    m->group.settled++;
    core_touch(m, x->org);
    uint8_t bytes[CORE_COUNTED_BYTES];
    struct proto_writer counted = proto_writer_over(bytes, sizeof bytes);
    if (m->group.level >= PROTO_LEVEL_WRITE_OFFS) {
        const struct core_charging p = {
            .m = m, .org_id = &x->org_id, .org = x->org, .h = h, .ch = ch};
        int64_t others[CORE_HOLD_COUNTERS_ALL];
        core_counted_write(m, &counted, h, ch->paid_cost + ch->paid_fee, ch->counted_off,
                           spent_by_others(&p, others));
    }
    struct core_closed *c = core_hold_close(m, &x->org_id, h, id, CORE_CLOSED_SETTLED,
                                            core_str((const char *)bytes, counted.n));
    c->settle_index = m->at.index;
    c->settle_ordinal = x->ordinal;
    c->cost = ch->cost;
    c->fee = ch->paid_fee;
    c->released = ch->released;
    c->written_off = ch->cost - ch->paid_cost;
    c->paid_promo = ch->paid_promo;
    c->flags = ch->flags;
    c->by_option = ch->by_option;
    return c;
}
