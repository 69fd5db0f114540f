/* SPDX-License-Identifier: Apache-2.0
 * Random calls of an org that lives at the end of its credit. They reach the rules of feature level
 * 9: they hold all money, are refused, spend their top-ups, and are corrected after a write-off.
 */
#include "shadow_world.h"

bool only_credit_binds(unsigned org)
{
    return w.seed % 8 == 1 && org == 0;
}

int64_t near_credit(unsigned org, int64_t amount)
{
    const struct shadow_org *o = &w.shadow.org[org];
    if (shadow_level(&w.shadow) < 9 || o->billing.topup != PROTO_TOPUP_on || one_in(2))
        return amount;
    const int64_t means = shadow_means(o), more = o->billing.amount;
    if (one_in(3))
        return means - (int64_t)rnd((uint64_t)shadow_least(means, more) / 2 + 1);
    return shadow_capped((__int128)means + (one_in(4) ? more + (int64_t)rnd(2) : more >> rnd(6)));
}

int64_t new_month_at_stake(void)
{
    const struct shadow_org *o = &w.shadow.org[0];
    const struct shadow_payment *p = shadow_topup_open(&w.shadow, 0);
    int64_t start_us, end_us;
    if (!of_billing() || (o->debt == 0 && !(p && p->capped && o->billing.goal)))
        return 0;
    shadow_window(o, PROTO_WINDOW_monthly, w.clock_us, &start_us, &end_us);
    return end_us;
}

const struct shadow_hold *hold_in(unsigned org, enum shadow_state state, uint64_t last_index)
{
    for (const struct shadow_hold *h = w.shadow.hold + w.shadow.holds; h-- > w.shadow.hold;)
        if (h->org == org && h->state == state && h->index <= last_index && !one_in(3))
            return h;
    return NULL;
}

/* The call asks for a model that no top-up can pay for. A budget may offer a cheaper one. */
static void add_cheaper_models(const struct shadow_org *o, struct proto_reserve *v)
{
    static const char *const models[] = {"model-a", "model-b", "model-c", "model-a@fast"};
    const int64_t amount = v->candidates.e[0].amount;
    v->price_version = w.shadow.version;
    v->rules_version = o->rules_version;
    v->candidates.n = sizeof models / sizeof *models;
    for (uint32_t i = 0; i < v->candidates.n; i++)
        v->candidates.e[i] = (struct proto_candidate){
            .model = proto_str_of(models[i]), .alias = proto_str_of("fast"), .amount = amount};
    v->candidates.e[0].amount = shadow_capped((__int128)shadow_means(o) + o->billing.amount + 1);
}

static void make_call(unsigned org)
{
    const struct shadow_org *o = &w.shadow.org[org];
    const struct shadow_hold *h = one_in(4) ? hold_in(org, OPEN, UINT64_MAX) : NULL;
    const int64_t amount = near_credit(org, shadow_means(o) / (1 + (int64_t)rnd(3)));
    struct proto_command c = make_command(h ? PROTO_CMD_extend : PROTO_CMD_reserve, org);
    struct proto_reserve *v = &c.body.reserve;
    const uint32_t secret = w.live_secret[org][h ? h->key : 1 + rnd(o->keys)];
    c.head.cred = secret ? secret_of(secret) : c.head.cred;
    if (h) {
        c.body.extend = (struct proto_extend){
            .hold = h->id, .token = token_of(h), .amount = amount, .ttl_us = MINUTE};
    } else {
        v->token = secret_of(TOKEN);
        v->ttl_us = SECOND + (int64_t)rnd(15 * MINUTE);
        v->candidates.n = 1;
        v->candidates.e[0].amount = amount;
        if (one_in(3))
            add_cheaper_models(o, v);
    }
    make_send(&c);
}

/* Charges nothing, half or all of the hold. */
static void make_settle(const struct shadow_hold *h)
{
    struct proto_command c = make_command(PROTO_CMD_settle, h->org);
    c.body.settle = (struct proto_settle){.hold = h->id, .source = PROTO_COST_PROVIDER};
    c.body.settle.token = token_of(h);
    c.body.settle.cost = shadow_amount(h) / 2 * (int64_t)rnd(3);
    make_send(&c);
}

static void make_adjust(const struct shadow_hold *h)
{
    struct proto_command c = make_command(PROTO_CMD_adjust, h->org);
    c.body.adjust = (struct proto_adjust){.hold = h->id, .amount = 1 + h->paid_available / 2};
    make_send(&c);
}

void make_credit(unsigned org)
{
    const struct shadow_org *o = &w.shadow.org[org];
    const bool corrects = o->billing.written_off > 0 && one_in(o->debt > 0 ? 3 : 20);
    /* Only charges pass the guard of a top-up by spend, so they are more frequent while it lasts. */
    const bool is_guarded = o->billing.guard.spent != 0 && o->billing.guard.asked;
    const struct shadow_hold *h = NULL;
    if (corrects)
        h = hold_in(org, one_in(2) ? ASSUMED : SETTLED, o->billing.short_index);
    else if (one_in(is_guarded ? 2 : 6))
        h = hold_in(org, OPEN, UINT64_MAX);
    if (!h)
        make_call(org);
    else if (h->state == SETTLED)
        make_adjust(h);
    else
        make_settle(h);
}
