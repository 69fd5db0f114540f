/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/account.h"

#include "ledger/core/billing/billing.h"
#include "ledger/core/month.h"
#include "proto/rules/money.h"
#include "proto/rules/price.h"

#include <errno.h>

const char *core_account_name(enum core_account a)
{
    static const char *const names[CORE_ACCOUNTS] = {"available", "promo",   "held",    "usage",
                                                     "fees",      "funding", "writeoff"};
    return a < CORE_ACCOUNTS ? names[a] : "?";
}

const char *core_transfer_kind_name(enum core_transfer_kind k)
{
    static const char *const names[CORE_TRANSFER_KINDS] = {
        "deposit", "grant",  "refund",   "adjust", "chargeback", "hold",  "cost",
        "fee",     "return", "writeoff", "draw",   "repay",      "rebate"};
    return k < CORE_TRANSFER_KINDS ? names[k] : "?";
}

bool core_with_fee(uint32_t fee_ppm, int64_t cost, int64_t *amount)
{
    int64_t fee;
    return proto_fee(cost, fee_ppm, &fee) == 0 && proto_add(cost, fee, amount);
}

bool core_balance_fits(const struct core_org *org, int64_t amount)
{
    int64_t sum;
    return proto_add(org->account[CORE_AVAILABLE], org->account[CORE_PROMO], &sum) &&
           proto_add(sum, org->account[CORE_HELD], &sum) && proto_add(sum, amount, &sum);
}

/* ---- transfers ---- */
static bool in_balance(enum core_account a)
{
    return a == CORE_AVAILABLE || a == CORE_PROMO || a == CORE_HELD;
}

/* Funding and writeoff stand for the world outside and are never above 0. All others are never
 * below. */
static bool sign_allowed(enum core_account a, int64_t v)
{
    return a == CORE_FUNDING || a == CORE_WRITEOFF ? v <= 0 : v >= 0;
}

static int64_t drift_of(const struct core_org *org)
{
    int64_t d = org->account[CORE_AVAILABLE] + org->account[CORE_PROMO] + org->account[CORE_HELD] -
                org->transactions;
    return d < 0 ? -d : d;
}

static void move(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                 enum core_account from, enum core_account to, int64_t amount,
                 enum core_transfer_kind kind, const struct proto_uuid *ref)
{
    int64_t left, got;
    if (m->failed)
        return;
    if (amount < 0 || !proto_sub(org->account[from], amount, &left) ||
        !proto_add(org->account[to], amount, &got) || !sign_allowed(from, left) ||
        !sign_allowed(to, got)) {
        core_fail(m, -EIO, "an org's accounts contradict its holds: the state is damaged");
        return;
    }
    int64_t drift = drift_of(org);
    org->account[from] = left;
    org->account[to] = got;
    if (in_balance(to) && !in_balance(from))
        org->transactions += amount;
    if (in_balance(from) && !in_balance(to))
        org->transactions -= amount;
    m->group.drift += drift_of(org) - drift;
    core_touch(m, org);
    uint32_t ordinal = m->transfers++;
    if (!m->observer.on_transfer)
        return;
    struct core_transfer t = {.org = *org_id,
                              .ref = *ref,
                              .from = from,
                              .to = to,
                              .kind = kind,
                              .ordinal = ordinal,
                              .amount = amount,
                              .index = m->at.index,
                              .time_us = core_now_us(m)};
    m->observer.on_transfer(m->observer.ctx, &t);
}

/* Returns the part of the amount, which has just arrived in `available`, that the debt takes. */
static int64_t pay_debt(struct core_machine *m, const struct proto_uuid *org_id,
                        struct core_org *org, int64_t amount, const struct proto_uuid *ref)
{
    const int64_t paid = amount < org->debt ? amount : org->debt;
    if (paid == 0)
        return 0;
    move(m, org_id, org, CORE_AVAILABLE, CORE_FUNDING, paid, CORE_TRANSFER_CHARGEBACK, ref);
    core_month_count(m, org_id, org, CORE_AVAILABLE, CORE_FUNDING, paid, CORE_TRANSFER_CHARGEBACK);
    org->debt -= paid;
    core_payments_share(m, org_id, CORE_DEBT_PAID, paid);
    return paid;
}

void core_transfer(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                   enum core_account from, enum core_account to, int64_t amount,
                   enum core_transfer_kind kind, const struct proto_uuid *ref)
{
    if (amount == 0)
        return;
    core_month_enter(m, org_id, org);
    move(m, org_id, org, from, to, amount, kind, ref);
    if (core_month_counts(from, to))
        core_month_count(m, org_id, org, from, to, amount, kind);
    if (to != CORE_AVAILABLE || (org->drawn | org->debt) == 0)
        return;
    amount -= pay_debt(m, org_id, org, amount, ref);
    if (amount == 0 || org->drawn == 0)
        return;
    const int64_t repaid = amount < org->drawn ? amount : org->drawn;
    move(m, org_id, org, CORE_AVAILABLE, CORE_FUNDING, repaid, CORE_TRANSFER_REPAY, ref);
    org->drawn -= repaid;
}

void core_provide(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                  int64_t amount, const struct proto_uuid *ref)
{
    const int64_t missing = amount - org->account[CORE_AVAILABLE];
    if (missing <= 0)
        return;
    core_month_enter(m, org_id, org);
    move(m, org_id, org, CORE_FUNDING, CORE_AVAILABLE, missing, CORE_TRANSFER_DRAW, ref);
    org->drawn += missing;
}

/* ---- for tools ---- */
int core_machine_balances(struct core_machine *m, const struct proto_uuid *org,
                          struct core_balances *out)
{
    const struct core_org *o = core_org_get(m, org);
    if (m->failed)
        return m->failed;
    if (!o)
        return -ENOENT;
    memcpy(out->account, o->account, sizeof out->account);
    return 0;
}

static int check_org(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    const struct core_org *org = value;
    uint64_t sum = 0; /* unsigned: it may leave int64 on its way to 0 */
    if (*(const uint8_t *)key != CORE_TABLE_org || !core_record_fits(CORE_TABLE_org, org, vlen))
        return 0;
    for (unsigned a = 0; a < CORE_ACCOUNTS; a++)
        sum += (uint64_t)org->account[a];
    if (sum == 0 && drift_of(org) == 0)
        return 0;
    memcpy(ctx, (const uint8_t *)key + 1, klen - 1);
    return 1;
}

bool core_machine_balanced(struct core_machine *m, struct proto_uuid *org)
{
    return core_cache_visit(&m->cache, check_org, org) == 0;
}

/* ---- results ---- */
void core_answer_balances(struct core_command *x)
{
    const int64_t *a = x->org->account;
    *x->r = (struct proto_result){.code = PROTO_OK, .shape = PROTO_SHAPE_balances};
    x->r->body.balances = (struct proto_balances){.available = a[CORE_AVAILABLE],
                                                  .promo = a[CORE_PROMO],
                                                  .held = a[CORE_HELD],
                                                  .usage = a[CORE_USAGE],
                                                  .fees = a[CORE_FEES],
                                                  .funding = a[CORE_FUNDING],
                                                  .writeoff = a[CORE_WRITEOFF],
                                                  .drawn = x->org->drawn,
                                                  .debt = x->org->debt};
}

enum proto_code core_answer_short(struct core_command *x, int64_t needed, int64_t line)
{
    const int64_t *a = x->org->account;
    /* What is drawn above the line is repaid before anything can be spent again. */
    const int64_t unused = line - x->org->drawn;
    int64_t free = a[CORE_AVAILABLE] + a[CORE_PROMO] +
                   (unused > 0 ? core_credit_fitting(x->org, unused) : unused),
            returning = a[CORE_HELD] - x->org->debt, /* holds pay the debt first */
            confirmed = returning - x->org->unconfirmed;
    enum proto_code code = PROTO_INSUFFICIENT_CREDIT;
    if (needed <= free + confirmed)
        code = PROTO_CREDIT_IN_FLIGHT;
    else if (needed <= free + returning)
        code = PROTO_CREDIT_UNCONFIRMED;
    *x->r = (struct proto_result){.code = (uint16_t)code, .shape = PROTO_SHAPE_short_of};
    x->r->body.short_of = (struct proto_short_of){.org = x->org_id,
                                                  .needed = needed,
                                                  .available = a[CORE_AVAILABLE],
                                                  .promo = a[CORE_PROMO],
                                                  .held = a[CORE_HELD],
                                                  .unconfirmed = x->org->unconfirmed};
    return code;
}

enum proto_code core_credit_check(struct core_machine *m, struct core_command *x, int64_t amount,
                                  bool inside)
{
    const int64_t kept = inside ? 0 : x->org->aside.free;
    if (amount <= core_spendable(x->org) - kept || amount == 0)
        return PROTO_OK;
    const int64_t needed = core_add_capped(amount, kept);
    if (x->org->topup_below != 0 && needed > x->topup_for &&
        needed - core_spendable(x->org) <= core_billing_get(m, &x->org_id)->amount - x->org->debt)
        x->topup_for = needed;
    const enum proto_code code = core_answer_short(x, amount, x->org->credit_line);
    x->r->body.short_of.set_aside = kept;
    if (m->group.level >= PROTO_LEVEL_TOKENS)
        x->r->body.short_of.credit_left = core_credit_left(x->org);
    return code;
}
