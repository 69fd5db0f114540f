/* SPDX-License-Identifier: Apache-2.0
 * The actors of billing-sim (billing_sim.h): clients, the org's owner, an edge, and Stripe.
 *
 * The org's calls come in bursts. Many of them ask for about as much as the org has left. In some
 * bursts every call is released, as when a provider is down. Refunds and disputes arrive inside the
 * bursts, so they meet running calls.
 */
#include "tests/sim/billing_sim.h"

#include "ledger/core/billing/billing.h"
#include "proto/base/bytes.h"
#include "proto/base/check.h"
#include "proto/rules/budget.h"
#include "tests/sim/campaign.h"
#include "tests/sim/command.h"
#include "tests/sim/secrets.h"

#include <stdio.h>

enum { DAYS = 90 };

/* The subject of an event is the number of a call or of a payment. */
enum event {
    BURST,
    BEGIN_CALL,
    BEGIN_FAILING_CALL,
    RETRY_CALL,
    EXTEND_CALL,
    SETTLE_CALL,
    RELEASE_CALL,
    ADJUST_CALL,
    MOVE_MONEY,
    WIN_DISPUTE,
    RESUME_TOPUP,
    INTENT_MADE,
    CARD_CHARGED,
    CARD_DECLINED,
};

struct billing_world world = {
    .level = PROTO_LEVEL_LATEST, .checks_money = true, .checks_topups = true};

static struct sim_events events;
static int64_t stripe_ms;     /* Stripe answers a request after this time. */
static unsigned takings_odds; /* Of so many movements of money, about one takes money back. */
static bool has_promo, has_bad_cards;
/* These arrays say how each call will end, and what a refused extension has asked for. */
static bool fails[CALLS_MAX];
static int64_t extension[CALLS_MAX];

static int64_t below(int64_t n)
{
    return n > 0 ? (int64_t)(sim_random(&world.random) % (uint64_t)n) : 0;
}

static bool one_in(int64_t n)
{
    return below(n) == 0;
}

static void later(int64_t in_ms, enum event kind, unsigned subject)
{
    sim_put(&events, (uint64_t)(world.now_ms + in_ms), (int)kind, (int)subject, 0, NULL);
}

/* The text is valid until two more are made. */
static struct proto_str text(const char *prefix, unsigned number)
{
    static char room[2][32];
    static unsigned n;
    char *t = room[n++ % 2];
    (void)snprintf(t, sizeof room[0], "%s_%u", prefix, number);
    return proto_str_of(t);
}

/* ---- the edge and Stripe ---- */
static struct core_paying paying(uint32_t number)
{
    return core_payment_get(world.m, &ledger_org, number);
}

static void report(uint32_t number, enum proto_finding found)
{
    const struct payment *p = &world.payment[number];
    struct proto_command c = ledger_command(PROTO_CMD_payment_report, BY_EDGE);
    struct proto_payment_report *v = &c.body.payment_report;
    *v = (struct proto_payment_report){.payment = number,
                                       .turn = paying(number).p->turn,
                                       .found = (uint8_t)found,
                                       .customer = proto_str_of("cus_1"),
                                       .intent = text("pi", number),
                                       .amount = p->amount,
                                       .currency = proto_str_of("usd"),
                                       .taken_back = p->taken_back,
                                       .card_saved = !p->automatic};
    v->charge = text("ch", v->turn);
    (void)ledger_must(&c);
}

static bool take_turn(uint32_t number)
{
    struct proto_command c = ledger_command(PROTO_CMD_payment_try, BY_EDGE);
    c.body.payment_try = (struct proto_payment_try){ledger_cluster, number};
    return ledger_send(&c)->code == PROTO_OK;
}

static void try_topup(uint32_t number)
{
    CHECK(number < PAYMENTS_MAX);
    world.payment[number].automatic = true;
    world.payment[number].amount = world.amount;
    if (take_turn(number))
        later(stripe_ms, INTENT_MADE, number);
}

static void intent_made(uint32_t number)
{
    if (paying(number).p->state != PROTO_PAYMENT_open) /* The ledger has dropped it meanwhile. */
        return;
    if (paying(number).p->cancel) {
        report(number, PROTO_FOUND_cancelled);
        return;
    }
    report(number, PROTO_FOUND_noted);
    world.payment[number].declined |= world.now_ms < world.bad_card_until_ms;
    later(stripe_ms, world.now_ms < world.bad_card_until_ms ? CARD_DECLINED : CARD_CHARGED, number);
}

static void card_charged(uint32_t number)
{
    check_paid(&world.payment[number]);
    report(number, PROTO_FOUND_paid);
}

/* A refund or dispute changes by this amount, and a webhook tells the edge. */
static void take_back(uint32_t number, int64_t amount)
{
    struct proto_command c = ledger_command(PROTO_CMD_payment_wake, BY_EDGE);
    c.head.org = (struct proto_uuid){{0}};
    c.body.payment_wake.id = text("pi", number);
    (void)ledger_must(&c);
    CHECK(take_turn(number));
    world.payment[number].taken_back += amount;
    check_taken_back(amount);
    report(number, PROTO_FOUND_paid);
}

/* ---- the owner and the operator ---- */
static void pay_by_hand(int64_t amount)
{
    struct proto_command c = ledger_command(PROTO_CMD_payment_start, BY_OPERATOR);
    c.body.payment_start = (struct proto_payment_start){
        .cluster = ledger_cluster, .amount = amount, .save_card = true};
    const struct proto_result *r = ledger_send(&c);
    if (r->code != PROTO_OK) /* The org has made its payments of the day. */
        return;
    const uint32_t number = r->body.created.number;
    CHECK(number < PAYMENTS_MAX);
    world.payment[number].amount = amount;
    card_charged(number);
}

static void resume_topup(void)
{
    if (core_billing_get(world.m, &ledger_org)->topup == PROTO_TOPUP_on)
        return;
    struct proto_command c = ledger_command(PROTO_CMD_topup_set, BY_OPERATOR);
    c.body.topup_set = (struct proto_topup_set){world.threshold, world.amount, world.cap};
    check_topup_set();
    (void)ledger_must(&c);
}

static void refund_or_dispute(void)
{
    const uint32_t n = core_billing_get(world.m, &ledger_org)->payments;
    const uint32_t number = n - (uint32_t)below(n < 6 || one_in(4) ? n : 6);
    struct payment *p = &world.payment[number];
    const int64_t left = p->amount - p->taken_back;
    if (paying(number).p->state != PROTO_PAYMENT_paid || left == 0)
        return;
    if (one_in(2)) {
        take_back(number, one_in(2) ? left : (1 + below(left / PROTO_CENT)) * PROTO_CENT);
    } else {
        take_back(number, p->disputed = left);
        if (!one_in(3))
            later(below(one_in(2) ? HOUR_MS : 30 * DAY_MS), WIN_DISPUTE, number);
    }
    later(below(one_in(3) ? DAY_MS : MINUTE_MS), RESUME_TOPUP, 0);
}

static void move_money(void)
{
    if (one_in(takings_odds)) {
        for (int64_t n = 1 + below(3); n > 0; n--)
            refund_or_dispute();
    } else if (one_in(4)) {
        pay_by_hand(5 * DOLLAR * (1 + below(20)));
    } else if (has_promo && one_in(3)) {
        struct proto_command c = ledger_command(PROTO_CMD_grant, BY_OPERATOR);
        c.body.grant.amount = 1 + below(world.amount);
        (void)ledger_must(&c);
    } else if (has_bad_cards && one_in(6)) {
        world.bad_card_until_ms = world.now_ms + below(one_in(4) ? 2 * DAY_MS : HOUR_MS);
        later(world.bad_card_until_ms - world.now_ms + 2 * DAY_MS, RESUME_TOPUP, 0);
    }
}

/* ---- the clients ---- */
static int64_t any_cost(void)
{
    const int64_t usable = world.org->account[CORE_AVAILABLE] + world.org->account[CORE_PROMO];
    switch (below(6)) {
    case 0:
        return 1 + usable + below(world.amount + world.amount / 8);
    case 1:
        return 1 + usable - below(usable / 8);
    case 2:
        return 1 + below(world.amount);
    default:
        return 1 + below(world.amount / 8);
    }
}

/* If the call is promised a top-up, it is tried again in a minute. That minute does not include the
 * time that Stripe takes to cancel one payment and to charge the next. */
static bool is_admitted(unsigned number, const struct proto_result *r, enum event retry)
{
    const int64_t needed = r->shape == PROTO_SHAPE_short_of ? r->body.short_of.needed : 0;
    if (check_answer(&world.call[number], needed))
        later(MINUTE_MS + 4 * stripe_ms, retry, number);
    return r->code == PROTO_OK;
}

static void open_batch(unsigned number)
{
    struct proto_command c = ledger_command(PROTO_CMD_batch_open, BY_KEY);
    c.body.batch_open = (struct proto_batch_open){.hold = world.call[number].id,
                                                  .token = secret_of(HOLD_TOKEN),
                                                  .provider = proto_str_of("openai"),
                                                  .api = proto_str_of("chat"),
                                                  .lines = 10,
                                                  .create_us = MINUTE_MS * 1000};
    (void)ledger_must(&c);
    c = ledger_command(PROTO_CMD_batch_note, BY_KEY);
    c.body.batch_note = (struct proto_batch_note){world.call[number].id, secret_of(HOLD_TOKEN),
                                                  text("batch", number)};
    (void)ledger_must(&c);
    world.figures[FIGURE_batches]++;
}

static void plan_end(unsigned number)
{
    const struct call *call = &world.call[number];
    const int64_t runs_ms = below(call->batch ? 12 * HOUR_MS : 5 * MINUTE_MS);
    if (!call->batch && one_in(6))
        later(below(runs_ms), EXTEND_CALL, number);
    if (fails[number])
        later(runs_ms, RELEASE_CALL, number);
    else if (call->batch || !one_in(8))
        later(runs_ms, SETTLE_CALL, number);
    else if (!one_in(4)) /* Its edge is away, and the hold expires first. */
        later(below(2 * DAY_MS), one_in(2) ? SETTLE_CALL : RELEASE_CALL, number);
}

static void reserve(unsigned number)
{
    struct call *call = &world.call[number];
    struct proto_command c = ledger_command(PROTO_CMD_reserve, BY_KEY);
    struct proto_reserve *v = &c.body.reserve;
    const int64_t ttl_ms = call->batch ? DAY_MS : 10 * MINUTE_MS;
    base_put_be(c.head.id.b + 12, number, 4);
    v->token = secret_of(HOLD_TOKEN);
    v->ttl_us = ttl_ms * 1000;
    v->rules_version = world.org->rules_version;
    v->candidates.n = 1;
    v->candidates.e[0] = (struct proto_candidate){.model = proto_str_of("m"), .amount = call->cost};
    call->id = c.head.id;
    call->deadline_ms = world.now_ms + ttl_ms;
    call->state = CALL_RUNNING;
    const struct proto_result *r = ledger_send(&c);
    call->state = r->code == PROTO_OK ? CALL_RUNNING : CALL_ENDED;
    if (!is_admitted(number, r, RETRY_CALL))
        return;
    world.figures[FIGURE_calls]++;
    if (call->batch)
        open_batch(number);
    plan_end(number);
}

/* A retry is a new call with the promise of the refused one. */
static void begin_call(const struct call *like, bool failing)
{
    const unsigned number = world.calls++;
    CHECK(number < CALLS_MAX);
    world.call[number] = *like;
    fails[number] = failing;
    extension[number] = 0;
    reserve(number);
}

static void extend(unsigned number)
{
    struct call *call = &world.call[number];
    if (call->state != CALL_RUNNING || call->deadline_ms <= world.now_ms)
        return;
    struct proto_command c = ledger_command(PROTO_CMD_extend, BY_KEY);
    extension[number] = extension[number] ? extension[number] : any_cost();
    c.body.extend = (struct proto_extend){
        .hold = call->id, .token = secret_of(HOLD_TOKEN), .amount = extension[number], .ttl_us = 1};
    if (is_admitted(number, ledger_send(&c), EXTEND_CALL))
        call->cost += extension[number];
}

static void settle(unsigned number)
{
    const struct call *call = &world.call[number];
    struct proto_command c =
        ledger_command(call->batch ? PROTO_CMD_batch_settle : PROTO_CMD_settle, BY_EDGE);
    const int64_t most = one_in(20) ? call->cost + DOLLAR : call->cost;
    if (call->batch)
        c.body.batch_settle = (struct proto_batch_settle){
            .hold = call->id, .id = text("batch", number), .answered = (uint32_t)below(11)};
    else
        c.body.settle = (struct proto_settle){.hold = call->id,
                                              .token = secret_of(HOLD_TOKEN),
                                              .source = PROTO_COST_PROVIDER,
                                              .cost = one_in(4) ? most : below(most)};
    (void)ledger_must(&c);
    if (one_in(20))
        later(below(DAY_MS), ADJUST_CALL, number);
}

static void release(unsigned number)
{
    struct proto_command c = ledger_command(PROTO_CMD_release, BY_KEY);
    c.body.release.hold = world.call[number].id;
    c.body.release.token = secret_of(HOLD_TOKEN);
    (void)ledger_must(&c);
}

static void adjust(unsigned number)
{
    struct proto_command c = ledger_command(PROTO_CMD_adjust, BY_OPERATOR);
    c.body.adjust.hold = world.call[number].id;
    c.body.adjust.amount = 1 + below(world.call[number].used / 2);
    (void)ledger_send(&c);
}

/* ---- a run ---- */
static void burst(void)
{
    const enum event call = one_in(4) ? BEGIN_FAILING_CALL : BEGIN_CALL;
    const int64_t gap_ms = one_in(2) ? 10 * SECOND_MS : 3 * MINUTE_MS;
    int64_t in_ms = 0;
    for (int64_t n = 1 + below(24); n > 0; n--)
        later(in_ms += below(gap_ms), one_in(10) ? MOVE_MONEY : call, 0);
    later(below(one_in(2) ? 2 * HOUR_MS : 2 * DAY_MS), BURST, 0);
}

static void happen(enum event kind, unsigned subject)
{
    switch (kind) {
    case BURST:
        burst();
        break;
    case BEGIN_CALL:
    case BEGIN_FAILING_CALL: {
        const bool batch = one_in(8);
        begin_call(&(struct call){.batch = batch, .cost = any_cost()}, kind == BEGIN_FAILING_CALL);
        break;
    }
    case RETRY_CALL:
        begin_call(&world.call[subject], fails[subject]);
        break;
    case EXTEND_CALL:
        extend(subject);
        break;
    case SETTLE_CALL:
        settle(subject);
        break;
    case RELEASE_CALL:
        release(subject);
        break;
    case ADJUST_CALL:
        adjust(subject);
        break;
    case MOVE_MONEY:
        move_money();
        break;
    case WIN_DISPUTE:
        world.figures[FIGURE_disputes_won]++;
        take_back(subject, -world.payment[subject].disputed);
        break;
    case RESUME_TOPUP:
        resume_topup();
        break;
    case INTENT_MADE:
        intent_made(subject);
        break;
    case CARD_CHARGED:
        card_charged(subject);
        break;
    case CARD_DECLINED:
        report(subject, PROTO_FOUND_declined);
        break;
    }
}

/* Moves to the next expiry, due top-up or event, and carries it out. */
static void step(void)
{
    const struct core_paying topup = paying(world.org->topup_payment);
    const int64_t expiry_us = core_machine_next_expiry(world.m);
    const int64_t expiry_ms = expiry_us < INT64_MAX ? ledger_time_ms(expiry_us) : INT64_MAX;
    const int64_t due_ms =
        topup.p ? ledger_time_ms(core_payment_due_us(world.m, &topup)) : INT64_MAX;
    const int64_t event_ms = (int64_t)events.heap[0].at_ms;
    if (expiry_ms <= due_ms && expiry_ms <= event_ms) {
        world.now_ms = expiry_ms;
        ledger_tick();
    } else if (due_ms <= event_ms) {
        world.now_ms = due_ms > world.now_ms ? due_ms : world.now_ms;
        try_topup(topup.number);
    } else {
        const struct sim_event e = sim_take(&events);
        world.now_ms = event_ms;
        happen((enum event)e.kind, (unsigned)e.node);
    }
}

static void put_budget(void)
{
    struct proto_command c = ledger_command(PROTO_CMD_budget_put, BY_OPERATOR);
    c.body.budget_put = (struct proto_budget_put){.scope = PROTO_SCOPE_org,
                                                  .window = PROTO_WINDOW_daily,
                                                  .limit = 4 * world.amount,
                                                  .mode = PROTO_MODE_hard_block,
                                                  .label = proto_str_of("daily")};
    (void)ledger_must(&c);
}

static void begin(void)
{
    static const int64_t thresholds[] = {1, 10, 10, 100}, amounts[] = {5, 50, 50, 200};
    static const int64_t topups_a_month[] = {3, 30, 1000, 1000};
    struct proto_org_create org = {.name = proto_str_of("acme"),
                                   .billing_day = 1,
                                   .allow_unpriced = true,
                                   .overrun_limit = DOLLAR,
                                   .allow_provider_cost = true};
    org.fee_ppm = one_in(2) ? 40000 : 0;
    org.unconfirmed_s = one_in(2) ? 600 : 0;
    org.waive_unconfirmed = one_in(4);
    world.threshold = thresholds[below(4)] * DOLLAR;
    world.amount = amounts[below(4)] * DOLLAR;
    world.cap = topups_a_month[below(4)] * world.amount;
    stripe_ms = one_in(2) ? 0 : below(2 * SECOND_MS);
    takings_odds = one_in(2) ? 3 : 20;
    has_promo = one_in(3);
    has_bad_cards = one_in(3);
    ledger_open(&org);
    if (one_in(4))
        put_budget();
    pay_by_hand(60 * DOLLAR);
    resume_topup();
    later(MINUTE_MS, BURST, 0);
}

static bool run(uint64_t seed, uint64_t figures[CAMPAIGN_FIGURES])
{
    world.seed = world.random.state = seed;
    world.figures = figures;
    world.now_ms = world.bad_card_until_ms = 0;
    world.calls = 0;
    world.failed = false;
    memset(world.payment, 0, sizeof world.payment);
    check_open();
    begin();
    while (world.now_ms < DAYS * DAY_MS && !world.failed)
        step();
    sim_events_close(&events);
    core_machine_free(world.m);
    return world.failed;
}

/* The rules of feature level 8 must fail each group of checks. */
static void choose(unsigned mutant)
{
    world.level = 8;
    world.checks_money = mutant == 0;
    world.checks_topups = mutant == 1;
}

int main(int argc, char **argv)
{
#define X(name) #name,
    static const char *const figures[] = {BILLING_FIGURES(X) NULL};
#undef X
    static const struct campaign_mutant mutants[] = {
        {"money_at_level_8", "money that calls hold is written off, and spent again", 5},
        {"topup_at_level_8", "holds and refusals start no top-up", 5}};
    const struct command_program program = {
        .name = "billing-sim",
        .about = "Runs 90 days of calls, top-ups, refunds and disputes against the state machine.",
        .run = run,
        .figures = figures,
        .mutants = mutants,
        .n_mutants = sizeof mutants / sizeof *mutants,
        .choose = choose,
        .trace = &world.trace};
    return command_main(&program, argc, argv);
}
