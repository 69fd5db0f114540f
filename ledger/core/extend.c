/* SPDX-License-Identifier: Apache-2.0
 * extend: a stream's hold gets more money, or a later deadline (F53). The budgets apply in the
 * windows of the reserve. Limits on tokens count what it adds, and refuse nothing: a call that runs
 * is not ended by them. Refused when the org is paused or the key revoked; a refusal leaves the
 * hold as it is.
 *
 * Each accepted extend also renews the call's lease (lease.h). A *renewal* asks for nothing else. It
 * is not refused for the org's or the key's state, because the call may run on at the provider. Nor
 * is a command that *shrinks* the hold, which proto/message/command.h describes.
 */
#include "ledger/core/account.h"
#include "ledger/core/billing/debt.h"
#include "ledger/core/billing/fee.h"
#include "ledger/core/billing/topup.h"
#include "ledger/core/budget/budget_binding.h"
#include "ledger/core/budget/budget_check.h"
#include "ledger/core/child/child_hold.h"
#include "ledger/core/hold.h"
#include "ledger/core/invariants.h"
#include "ledger/core/lease.h"
#include "ledger/core/optional.h"
#include "ledger/core/rate.h"
#include "ledger/core/refusal_mail.h"

#include <sys/param.h>

static bool is_renewal(const struct proto_extend *v)
{
    return v->ttl_us == 0 && v->amount == 0 && v->tokens == 0 &&
           (!v->whole || v->shrink_from != 0);
}

static enum proto_code extend_check(const struct proto_command *c)
{
    const struct proto_extend *v = &c->body.extend;
    if (proto_uuid_none(&v->hold) || (v->ttl_us <= 0 && !is_renewal(v)) ||
        v->ttl_us > CORE_TTL_MAX_US)
        return PROTO_MALFORMED;
    if (v->shrink_from == 0 ? v->shrink_to != 0 : !is_renewal(v))
        return PROTO_MALFORMED;
    if (v->amount < 0 || v->shrink_from < 0 || v->shrink_to < 0)
        return PROTO_AMOUNT_INVALID;
    return PROTO_OK;
}

/* Both the key that asks and the key that made the hold must be usable. *path is the hold's. */
static enum proto_code check_keys(struct core_machine *m, const struct core_command *x,
                                  const struct core_hold *h, struct core_path *path)
{
    enum proto_code code = PROTO_OK;
    struct core_standing s;
    if (x->who.role == PROTO_ROLE_key &&
        !core_authority_key_standing(m, &x->who, x->org, &code, &s))
        return code;
    if (x->who.child)
        code = core_child_check(m, &x->org_id, x->who.child, path);
    if (code != PROTO_OK)
        return code;
    struct core_authority holder = {.role = PROTO_ROLE_key, .org = x->org_id, .key = h->key};
    (void)core_authority_key_standing(m, &holder, x->org, &code, &s);
    return code == PROTO_OK ? core_child_check_hold(m, &x->org_id, h, path) : code;
}

static enum proto_code check_money(struct core_machine *m, struct core_command *x,
                                   const struct core_hold *h, const struct core_path *path,
                                   int64_t amount, struct core_budget_matches *budgets)
{
    core_budget_match_hold(m, &x->org_id, x->org, h, budgets);
    if (amount == 0)
        return PROTO_OK;
    enum proto_code code = core_ceilings_check(m, x, path, budgets, amount);
    return code == PROTO_OK ? core_credit_check(m, x, amount, core_path_inside(path)) : code;
}

static enum proto_code check_token(struct core_machine *m, const struct core_command *x,
                                   const struct core_hold *h)
{
    const struct proto_extend *c = &x->c->body.extend;
    const struct core_short_hash token = core_short_hash_of(&c->token);
    if (!h)
        return core_closed_get(m, &x->org_id, &c->hold) ? PROTO_HOLD_CLOSED : PROTO_HOLD_UNKNOWN;
    return core_short_hash_eq(&h->token, &token) ? PROTO_OK : PROTO_UNAUTHORISED_HOLD;
}

static enum proto_code decide(struct core_machine *m, struct core_command *x,
                              const struct core_hold *h, int64_t *amount,
                              struct core_budget_matches *budgets)
{
    const struct proto_extend *c = &x->c->body.extend;
    if (x->org->paused)
        return x->org->paused == CORE_ORG_DELETED ? PROTO_KEY_REVOKED : PROTO_PAUSED;
    struct core_path path = {0};
    enum proto_code code = check_token(m, x, h);
    if (code == PROTO_OK)
        code = check_keys(m, x, h, &path);
    if (code != PROTO_OK)
        return code;
    if (h->state != CORE_HOLD_OPEN)
        return PROTO_HOLD_CLOSED;
    if (!core_with_fee(core_fee_of(m, &x->org_id, x->org, h), c->amount, amount))
        return PROTO_AMOUNT_OVERFLOW;
    return check_money(m, x, h, &path, *amount, budgets);
}

/* Adds the amount, which may be negative, to the hold's budgets and child keys. Call it before the
 * money moves. grows: the hold will be extended again. */
static void count_change(struct core_machine *m, const struct core_command *x, struct core_hold *h,
                         const struct core_budget_matches *budgets, int64_t amount, bool grows)
{
    int64_t growing = 0;
    if (grows)
        growing = core_hold_amount(h) + amount;
    if (h->grows)
        growing -= core_hold_amount(h);
    core_budget_add(m, budgets, amount, growing);
    if (core_hold_has_child(h))
        core_path_add(m, &x->org_id, h, amount, growing);
    h->extended += amount;
    h->grows = grows;
}

static void changed_hold_invariants(const struct core_machine *m, const struct core_org *org,
                                    const struct core_hold *h,
                                    const struct core_budget_matches *budgets)
{
    core_hold_invariants(m, org, h);
    core_org_invariants(m, org);
    for (uint32_t i = 0; i < budgets->n && !m->failed; i++) {
        const struct core_counter *counter = budgets->e[i].counter;
        INVARIANT(counter != NULL);
        INVARIANT(budgets->e[i].of_others || counter->held >= core_hold_amount(h));
        core_counter_invariants(m, counter);
    }
}

static void extend_hold(struct core_machine *m, struct core_command *x, struct core_hold *h,
                        int64_t amount, struct core_budget_matches *budgets)
{
    const struct proto_extend *c = &x->c->body.extend;
    int64_t latest = h->created_us + CORE_HOLD_LIFE_US;
    const int64_t before = core_hold_amount(h);
    INVARIANTS(core_hold_invariants(m, x->org, h));
    CORE_INVARIANT(m, h->state == CORE_HOLD_OPEN && !x->trial && !x->org->paused);
    CORE_INVARIANT(m, amount >= c->amount && amount <= core_spendable(x->org));
    CORE_INVARIANT(m, budgets->n == h->counters);
    count_change(m, x, h, budgets, amount, h->grows && !c->whole);
    core_lease_renew(m, &x->org_id, x->org, &c->hold, h);
    core_rate_extend(m, &x->org_id, x->org, h, c->tokens);
    core_hold_draw(m, &x->org_id, x->org, h, &c->hold, amount);
    if (h->deadline_us < m->at.clock_us + c->ttl_us) /* it never moves back */
        h->deadline_us = m->at.clock_us + c->ttl_us;
    if (h->deadline_us > latest)
        h->deadline_us = latest;
    core_touch(m, h);
    core_expiry_queue_move(&m->expiry, h->index, h->ordinal, h->deadline_us);
    CORE_INVARIANT(m, core_hold_amount(h) == before + amount);
    INVARIANTS(changed_hold_invariants(m, x->org, h, budgets));
    core_answer_held(m, x, h, core_hold_amount(h));
}

static void shrink(struct core_machine *m, struct core_command *x, struct core_hold *h)
{
    const struct proto_extend *c = &x->c->body.extend;
    int64_t to;
    if (core_hold_amount(h) != c->shrink_from || (h->candidate & CORE_HOLD_HAS_SHRUNK) ||
        core_hold_is_batch(h) ||
        !core_with_fee(core_fee_of(m, &x->org_id, x->org, h), c->shrink_to, &to))
        return;
    for (unsigned i = 0; i < core_hold_parts_n(h); i++) /* A part could not grow again. */
        to = MAX(to, core_hold_parts(h)[i]);
    const int64_t less = core_hold_amount(h) - to;
    if (less <= 0)
        return;
    struct core_budget_matches budgets;
    core_budget_match_hold(m, &x->org_id, x->org, h, &budgets);
    count_change(m, x, h, &budgets, -less, !c->whole);
    core_optional_lower(m, &x->org_id, x->org, h, less);
    core_hold_lower(m, &x->org_id, x->org, h, &c->hold, less);
    if (x->org->debt != 0)
        core_debt_write_off(m, &x->org_id, x->org, &c->hold);
    h->candidate |= CORE_HOLD_HAS_SHRUNK;
    core_touch(m, h);
    CORE_INVARIANT(m, core_hold_amount(h) == to && to >= c->shrink_to);
    INVARIANTS(changed_hold_invariants(m, x->org, h, &budgets));
}

/* A refused renewal is no refused call, so nothing counts it. */
static void renew(struct core_machine *m, struct core_command *x, struct core_hold *h)
{
    enum proto_code code = check_token(m, x, h);
    if (code == PROTO_OK && h->state != CORE_HOLD_OPEN)
        code = PROTO_HOLD_CLOSED;
    if (code != PROTO_OK) {
        core_answer(x, code);
    } else if (!core_trial_ends(x)) {
        core_lease_renew(m, &x->org_id, x->org, &x->c->body.extend.hold, h);
        if (x->c->body.extend.shrink_from != 0)
            shrink(m, x, h);
        core_answer_held(m, x, h, core_hold_amount(h));
    }
}

static void extend_run(struct core_machine *m, struct core_command *x)
{
    struct core_budget_matches budgets;
    int64_t amount = 0;
    struct core_hold *h = core_hold_get(m, &x->org_id, &x->c->body.extend.hold);
    if (is_renewal(&x->c->body.extend)) {
        renew(m, x, h);
        return;
    }
    const uint32_t transfers = m->transfers;
    enum proto_code code = decide(m, x, h, &amount, &budgets);
    if (m->failed)
        return;
    if (code == PROTO_OK) {
        if (!core_trial_ends(x))
            extend_hold(m, x, h, amount, &budgets);
        return;
    }
    core_answer_refusal(x, code);
    core_budget_refer_to_lead(m, x, &budgets);
    core_budget_tell_refusal(m, x, &budgets);
    core_topup_refused(m, x);
    CORE_INVARIANT(m, m->transfers == transfers); /* A refusal moves no money. */
    if (x->trial)
        return;
    x->org->refused++;
    m->group.refused++;
    core_touch(m, x->org);
}

const struct core_handler core_handle_extend = {.check = extend_check, .run = extend_run};
