/* SPDX-License-Identifier: Apache-2.0
 * settle: charges what the call cost, once (F1, F8, F9). The hold's token authorises it, whatever
 * has happened to key, team, org or budget since the reserve.
 */
#include "ledger/core/budget/budget_others.h"
#include "ledger/core/charge.h"
#include "ledger/core/billing/fee.h"
#include "ledger/core/invariants.h"
#include "ledger/core/pricing.h"
#include "ledger/core/rate.h"

static enum proto_code settle_check(const struct proto_command *c)
{
    const struct proto_settle *v = &c->body.settle;
    if (proto_uuid_none(&v->hold) || v->source > PROTO_COST_HOLD ||
        v->class >= PROTO_CLASS_COUNT || v->factor_ppm > PROTO_FACTOR_MAX ||
        !core_units_valid(v->units.e, v->units.n, v->option))
        return PROTO_MALFORMED;
    if (v->cost < 0)
        return PROTO_AMOUNT_INVALID;
    return v->others.n > 0 ? core_others_check(v->others) : PROTO_OK;
}

/* ---- what is owed ---- */
static enum proto_code charge_units(struct core_machine *m, const struct core_hold *h,
                                    const struct proto_settle *c, struct core_charge *ch)
{
    const struct core_priced what = core_priced_settle(c);
    ch->basis = PROTO_BASIS_UNITS;
    return core_units_cost(m, h, &what, &ch->cost, &ch->by_option) ? PROTO_OK
                                                                   : PROTO_AMOUNT_OVERFLOW;
}

/* All tokens count, cached ones, too. */
static int64_t count_tokens(const struct proto_settle *c)
{
    int64_t sum = 0;
    for (uint32_t i = 0; i < c->units.n; i++)
        if (c->units.e[i].unit < PROTO_UNIT_request)
            sum = core_add_capped(sum, c->units.e[i].n);
    if (sum > UINT32_MAX) /* no call has so many */
        sum = UINT32_MAX;
    return c->units.n > 0 ? sum : CORE_TOKENS_AS_RESERVED;
}

/* The cache reads among so many tokens. */
static int64_t count_cached(const struct proto_settle *c, int64_t tokens)
{
    int64_t sum = 0;
    for (uint32_t i = 0; i < c->units.n; i++)
        if (c->units.e[i].unit == PROTO_UNIT_cache_read ||
            c->units.e[i].unit == PROTO_UNIT_audio_cache_read)
            sum = core_add_capped(sum, c->units.e[i].n);
    return sum < tokens ? sum : tokens;
}

/* All of it: a model without a price, or a direct client that says more or nothing. */
static void charge_held(uint32_t fee_ppm, const struct core_hold *h, struct core_charge *ch)
{
    core_charge_split(core_hold_granted(h), fee_ppm, &ch->cost, &ch->fee);
    ch->basis = PROTO_BASIS_HOLD;
}

static enum proto_code find_charge(struct core_machine *m, const struct core_command *x,
                                   const struct core_hold *h, const struct proto_settle *c,
                                   struct core_charge *ch)
{
    const struct core_org *org = x->org;
    const uint32_t fee_ppm = core_fee_of(m, &x->org_id, org, h);
    const bool direct = h->price_row == CORE_ROW_TOLD;
    const bool told = c->source == PROTO_COST_PROVIDER && (direct || org->allow_provider_cost);
    *ch = (struct core_charge){
        .cost = c->cost, .tokens = count_tokens(c), .basis = PROTO_BASIS_REPORTED};
    if (h->rates != 0)
        ch->cached = count_cached(c, ch->tokens);
    if (c->source == PROTO_COST_ESTIMATE || c->source == PROTO_COST_HOLD)
        ch->flags |= PROTO_FLAG_ESTIMATED;
    if (c->source == PROTO_COST_PROVIDER && !told)
        ch->flags |= PROTO_FLAG_COST_REFUSED;
    if (!told && (direct || h->price_row == 0)) {
        charge_held(fee_ppm, h, ch);
        ch->flags |= PROTO_FLAG_ESTIMATED;
    } else {
        enum proto_code code = PROTO_OK;
        if (!told)
            code = charge_units(m, h, c, ch);
        if (code != PROTO_OK)
            return code;
        if (proto_fee(ch->cost, fee_ppm, &ch->fee))
            return PROTO_AMOUNT_OVERFLOW;
        const bool exceeds_hold = ch->cost > core_hold_granted(h) - ch->fee;
        if ((direct && exceeds_hold) || (c->source == PROTO_COST_HOLD && !exceeds_hold))
            charge_held(fee_ppm, h, ch);
    }
    /* A direct client is never charged above its hold, and COST_HOLD never below. */
    CORE_INVARIANT(m, !direct || ch->cost <= core_hold_granted(h) - ch->fee);
    CORE_INVARIANT(m, c->source != PROTO_COST_HOLD || ch->cost >= core_hold_granted(h) - ch->fee);
    CORE_INVARIANT(m, fee_ppm > 0 || ch->fee == 0);
    if (!core_charge_fits(org, ch->cost, ch->fee))
        return PROTO_AMOUNT_OVERFLOW;
    return PROTO_OK;
}

/* ---- retries ---- */
/* The hold has ended, or there was none (c is NULL). */
static void answer_closed(struct core_machine *m, struct core_command *x,
                          const struct core_closed *c, const struct core_short_hash *token)
{
    if (!c) {
        core_answer(x, PROTO_HOLD_UNKNOWN);
    } else if (!core_short_hash_eq(&c->token, token)) {
        core_answer(x, PROTO_UNAUTHORISED_HOLD);
    } else if (c->state != CORE_CLOSED_SETTLED) {
        core_answer(x, PROTO_HOLD_CLOSED);
    } else {
        core_answer_settled(x, c);
        x->r->flags |= PROTO_FLAG_DUPLICATE;
        if (core_machine_level(m) >= PROTO_LEVEL_CHILDREN) {
            x->r->body.settled.first_index = c->settle_index;
            x->r->body.settled.first_ordinal = c->settle_ordinal;
        }
    }
}

static void settle_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_settle *c = &x->c->body.settle;
    struct core_short_hash token = core_short_hash_of(&c->token);
    struct core_hold *h;
    struct core_charge ch;
    if (!core_hold_authorise(m, x, &c->hold, &token, &h))
        return;
    if (!h) {
        answer_closed(m, x, core_closed_get(m, &x->org_id, &c->hold), &token);
        return;
    }
    enum proto_code code = find_charge(m, x, h, c, &ch);
    if (code != PROTO_OK)
        core_answer(x, code);
    else if (!m->failed && !core_trial_ends(x))
        core_answer_settled(x, core_charge_close(m, x, h, &c->hold, &ch));
}

const struct core_handler core_handle_settle = {
    .check = settle_check, .run = settle_run, .by_token = true};
