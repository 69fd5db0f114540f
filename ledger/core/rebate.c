/* SPDX-License-Identifier: Apache-2.0
 * rebate: gives back what the estimates of a day have overcharged (F57). proto/message/command.h has the
 * rules. It also gives back the surplus of provisional prices (F79). It needs no record of a hold, so
 * it works long after `adjust` has stopped working.
 */
#include "ledger/core/account.h"
#include "ledger/core/billing/debt.h"
#include "ledger/core/call.h"
#include "ledger/core/dedup.h"
#include "ledger/core/hold.h"

#include "proto/rules/money.h"

#define DAY_US INT64_C(86400000000)

enum { REFERENCE_MAX = 3 * (PROTO_NAME_MAX + 1) + 48 };

static bool is_surplus(const struct proto_rebate *v)
{
    return v->first != 0;
}

static struct proto_reader calls_of(const struct proto_rebate *v)
{
    return proto_reader_over(v->calls.n > 0 ? v->calls.p : "", v->calls.n);
}

/* The order shows that no hold is named twice. */
static bool calls_add_up(const struct proto_rebate *v)
{
    struct proto_surplus call, left = {.cost = v->cost, .fee = v->fee};
    for (struct proto_reader r = calls_of(v); r.p != r.end;) {
        if (!proto_surplus_get(&r, &call) ||
            memcmp(&call.hold, &left.hold, sizeof call.hold) <= 0 || call.cost < 0 ||
            call.cost > left.cost || call.fee < 0 || call.fee > left.fee)
            return false;
        left = (struct proto_surplus){call.hold, left.cost - call.cost, left.fee - call.fee};
    }
    return left.cost == 0 && left.fee == 0;
}

static enum proto_code rebate_check(const struct proto_command *c)
{
    const struct proto_rebate *v = &c->body.rebate;
    int64_t sum;
    if (v->day_us <= 0 || v->day_us % DAY_US != 0)
        return PROTO_MALFORMED;
    if (v->cost < 0 || v->fee < 0 || !proto_add(v->cost, v->fee, &sum))
        return PROTO_AMOUNT_INVALID;
    if (is_surplus(v))
        return core_valid_if(v->first <= v->last && calls_add_up(v));
    return sum > 0 ? PROTO_OK : PROTO_AMOUNT_INVALID;
}

/* No text of a command has a line end. So the parts stay apart, and no deposit has this reference. */
static struct proto_str reference_of(const struct proto_rebate *v, char room[REFERENCE_MAX])
{
    const struct proto_str names[] = {v->customer, v->provider, v->model};
    struct proto_text t = proto_text_over(room, REFERENCE_MAX);
    proto_text_int(&t, v->day_us);
    proto_text_put(&t, "\n");
    proto_text_uint(&t, v->key);
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        proto_text_put(&t, "\n");
        proto_text_raw(&t, names[i].p, names[i].n);
    }
    if (v->earlier != 0) {
        proto_text_put(&t, "\n");
        proto_text_uint(&t, v->earlier);
    }
    return core_str(room, t.n);
}

/* NULL: the ledger has no record of the call any more, so it cannot be adjusted either. */
static struct core_closed *settled(struct core_machine *m, const struct core_command *x,
                                   const struct proto_surplus *call)
{
    struct core_closed *hold = core_closed_get(m, &x->org_id, &call->hold);
    return hold && hold->state == CORE_CLOSED_SETTLED ? hold : NULL;
}

static bool exceeds_a_charge(struct core_machine *m, const struct core_command *x)
{
    struct proto_reader r = calls_of(&x->c->body.rebate);
    for (struct proto_surplus call; r.p != r.end && proto_surplus_get(&r, &call);) {
        const struct core_closed *h = settled(m, x, &call);
        if (h && (call.cost > h->cost - h->written_off - h->adjusted_usage ||
                  call.fee > h->fee - h->adjusted_fees))
            return true;
    }
    return false;
}

static void note_surplus(struct core_machine *m, struct core_command *x)
{
    struct proto_reader r = calls_of(&x->c->body.rebate);
    for (struct proto_surplus call; r.p != r.end && proto_surplus_get(&r, &call);) {
        struct core_closed *h = settled(m, x, &call);
        if (!h)
            continue;
        h->adjusted_usage += call.cost;
        h->adjusted_fees += call.fee;
        core_touch(m, h);
    }
    x->org->revision++;
    core_touch(m, x->org);
}

static enum proto_code refusal(struct core_machine *m, const struct core_command *x,
                               struct proto_str reference)
{
    const struct proto_rebate *v = &x->c->body.rebate;
    const int64_t *a = x->org->account;
    if (is_surplus(v) && v->revision != x->org->revision)
        return PROTO_VERSION_CONFLICT;
    if (!is_surplus(v) && core_reference_used(m, x, reference))
        return PROTO_REFERENCE_USED;
    /* A rebate may also undo the write-offs of money that was taken back. */
    const int64_t paid =
        a[CORE_USAGE] + a[CORE_WRITEOFF] + core_billing_get(m, &x->org_id)->written_off;
    const bool exceeds_paid = (v->cost > 0 && v->cost > paid) || v->fee > a[CORE_FEES];
    if (exceeds_paid || (is_surplus(v) && exceeds_a_charge(m, x)))
        return PROTO_ADJUST_EXCEEDS_CHARGE;
    return core_balance_fits(x->org, v->cost + v->fee) ? PROTO_OK : PROTO_AMOUNT_OVERFLOW;
}

/* What arrives in `available` pays the debt and the credit line at once, so nothing stays there.
 * A rebate names no hold, so it undoes write-offs of any age. */
static void give_back(struct core_machine *m, struct core_command *x, enum core_account from,
                      int64_t amount)
{
    const struct proto_uuid *id = &x->c->head.id;
    core_debt_revive(m, &x->org_id, x->org, id, 0, amount);
    const int64_t debts = x->org->drawn + x->org->debt, owed = amount < debts ? amount : debts;
    core_transfer(m, &x->org_id, x->org, from, CORE_AVAILABLE, owed, CORE_TRANSFER_REBATE, id);
    core_transfer(m, &x->org_id, x->org, from, CORE_PROMO, amount - owed, CORE_TRANSFER_REBATE, id);
}

static void print_balance(const struct core_org *org, struct proto_text *t)
{
    proto_text_put(t, "promo=");
    proto_text_money(t, org->account[CORE_PROMO]);
    if (org->drawn > 0) {
        proto_text_put(t, " drawn=");
        proto_text_money(t, org->drawn);
    }
}

static void print_rebate(const struct proto_rebate *v, struct proto_text *t)
{
    proto_text_put(t, " amount=");
    proto_text_money(t, v->cost + v->fee);
    proto_text_put(t, " key=");
    proto_text_uint(t, v->key);
    proto_text_put(t, " day=");
    proto_text_date(t, v->day_us);
}

static void rebate_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_rebate *v = &x->c->body.rebate;
    const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &x->org_id, v->key);
    char room[REFERENCE_MAX];
    const struct proto_str reference = reference_of(v, room);
    const enum proto_code code =
        key && v->day_us <= core_now_us(m) ? refusal(m, x, reference) : PROTO_NOT_FOUND;
    x->reason = v->reason;
    if (code != PROTO_OK) {
        core_answer(x, code);
        return;
    }
    struct core_call call = {.event = PROTO_EVENT_ADJUSTED,
                             .org = &x->org_id,
                             .command = x->c,
                             .team = key->team,
                             .key = v->key,
                             .flags = v->estimated ? PROTO_FLAG_ESTIMATED : 0,
                             .cost = -v->cost,
                             .fee = -v->fee};
    print_balance(x->org, &x->before);
    if (is_surplus(v))
        note_surplus(m, x);
    else
        core_reference_use(m, x, reference);
    give_back(m, x, CORE_USAGE, v->cost);
    give_back(m, x, CORE_FEES, v->fee);
    core_call_tell(m, x->org, &call);
    print_balance(x->org, &x->after);
    print_rebate(v, &x->after);
    core_answer_balances(x);
}

const struct core_handler core_handle_rebate = {.check = rebate_check, .run = rebate_run};
