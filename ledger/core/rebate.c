/* SPDX-License-Identifier: Apache-2.0
 * rebate: gives back what the estimates of a day have overcharged (F57). proto/command.h has the
 * rules. It names no hold, so it works long after `adjust` has stopped working.
 */
#include "ledger/core/account.h"
#include "ledger/core/call.h"
#include "ledger/core/dedup.h"

#include "proto/money.h"

#define DAY_US INT64_C(86400000000)

enum { REFERENCE_MAX = 3 * (PROTO_NAME_MAX + 1) + 48 };

static enum proto_code rebate_check(const struct proto_command *c)
{
    const struct proto_rebate *v = &c->body.rebate;
    int64_t sum;
    if (v->day_us <= 0 || v->day_us % DAY_US != 0)
        return PROTO_MALFORMED;
    const bool valid = v->cost >= 0 && v->fee >= 0 && proto_add(v->cost, v->fee, &sum) && sum > 0;
    return valid ? PROTO_OK : PROTO_AMOUNT_INVALID;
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
    return core_str(room, t.n);
}

static enum proto_code refusal(struct core_machine *m, const struct core_command *x,
                               struct proto_str reference)
{
    const struct proto_rebate *v = &x->c->body.rebate;
    const int64_t *a = x->org->account;
    if (core_reference_used(m, x, reference))
        return PROTO_REFERENCE_USED;
    if ((v->cost > 0 && v->cost > a[CORE_USAGE] + a[CORE_WRITEOFF]) || v->fee > a[CORE_FEES])
        return PROTO_ADJUST_EXCEEDS_CHARGE;
    return core_balance_fits(x->org, v->cost + v->fee) ? PROTO_OK : PROTO_AMOUNT_OVERFLOW;
}

/* What arrives in `available` repays the credit line at once, so nothing stays there. */
static void give_back(struct core_machine *m, struct core_command *x, enum core_account from,
                      int64_t amount)
{
    const struct proto_uuid *id = &x->c->head.id;
    const int64_t owed = amount < x->org->drawn ? amount : x->org->drawn;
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
                             .cost = -v->cost,
                             .fee = -v->fee};
    print_balance(x->org, &x->before);
    core_reference_use(m, x, reference);
    give_back(m, x, CORE_USAGE, v->cost);
    give_back(m, x, CORE_FEES, v->fee);
    core_call_tell(m, x->org, &call);
    print_balance(x->org, &x->after);
    print_rebate(v, &x->after);
    core_answer_balances(x);
}

const struct core_handler core_handle_rebate = {.check = rebate_check, .run = rebate_run};
