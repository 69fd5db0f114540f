/* SPDX-License-Identifier: Apache-2.0
 * Drives the edge's machine for money (edge/money/machine.h), as edge/exchange does: it reports what
 * happens, and does what the machine says. It decides nothing. A call has one target and no
 * auto-topup. The counter answers at once, and so does the ledger, except to a running stream.
 */
#include "tests/sim/money_sim.h"

#include "edge/dialect/counter.h"
#include "edge/exchange/exchange.h"
#include "edge/money/body.h"
#include "edge/money/charge.h"
#include "edge/money/hold.h"
#include "edge/money/learn.h"
#include "edge/money/price.h"
#include "proto/base/check.h"
#include "proto/base/random.h"
#include "tests/sim/wrap.h"

#include <stdio.h>
#include <sys/param.h>

enum { ASK_MS = 500, TTL_S = 86400 };

static struct {
    struct edge_config config;
    struct edge_provider provider;
    struct edge_route route;
    struct edge_price price;
    struct edge_profiles profiles;
    struct edge_billed *billed;
} edge;

static const struct proto_hash token = {{1}};

/* ---- what the linker puts in the place of the catalogue and of chance ---- */

WRAP(const struct edge_price *, edge_prices_find, const struct edge_prices *p, const char *model)
{
    (void)p;
    return strcmp(model, edge.price.model) == 0 ? &edge.price : NULL;
}

WRAP(const struct edge_price *, edge_prices_row, const struct edge_prices *p,
     const struct edge_route *route, const char *model)
{
    (void)route;
    return __wrap_edge_prices_find(p, model);
}

WRAP(void, base_random, void *p, size_t n)
{
    for (size_t i = 0; i < n; i++)
        ((uint8_t *)p)[i] = (uint8_t)sim_random(&world.random);
}

void money_edge_open(void)
{
    static const char *const kinds[VENDORS] = {"openai", "anthropic", "other", "openrouter",
                                               "other"};
    const struct edge_provider_kind *kind = edge_kind_named(kinds[world.vendor]);
    edge.config.hold_wait_ms = world.hold_wait_ms;
    edge.config.default_max_output = DEFAULT_OUTPUT;
    edge.provider = (struct edge_provider){.kind = kind,
                                           .counters = kind->counters,
                                           .counts_text = kind->counters != 0,
                                           .bills_all = world.vendor == VENDOR_BILLS_ALL,
                                           .may_bill_all = world.vendor == VENDOR_ROUTER};
    edge.route = (struct edge_route){.provider = &edge.provider, .reasoning_allowance = -1};
    edge.price = (struct edge_price){.model = world.row.model.p,
                                     .max_input = world.row.max_input,
                                     .max_output = world.row.max_output,
                                     .n_points = world.row.points.n,
                                     .points = world.row.points.e};
    memset(&edge.profiles, 0, sizeof edge.profiles);
    edge.billed = edge_billed_new(1);
    CHECK(edge.billed != NULL);
}

void money_edge_close(void)
{
    edge_billed_free(edge.billed);
}

/* ---- the facts ---- */

static struct edge_try try_of(const struct call *c)
{
    struct edge_count count = {0};
    if (c->money.counts.n > 0)
        count = edge_counts_of(&c->money.counts, &edge.route, &c->request);
    return (struct edge_try){.call = &c->request,
                             .route = &edge.route,
                             .upstream = c->request.dialect,
                             .bound = &c->money.bound,
                             .constraints = &c->money.constraints,
                             .count = count,
                             .config = &edge.config,
                             .profiles = &edge.profiles,
                             .billed = edge.billed,
                             .caller = c->client->is_neighbour ? 2 : 1,
                             .org = c->client->is_neighbour ? 2 : 1,
                             .level = PROTO_LEVEL_LATEST,
                             .strict_ceiling = world.is_strict && !c->client->is_neighbour,
                             .now_ms = world.now_ms};
}

/* The request ends when its client leaves, so no later count can follow. */
static struct edge_facts facts_of(struct call *c)
{
    c->answer.end = c->money.end;
    c->answer.left_cached = c->money.reading.cached;
    return (struct edge_facts){.try = try_of(c),
                               .answer = &c->answer,
                               .same_prices = true,
                               .lacks_money = c->error.has_budget || c->error.has_credit,
                               .works = c->answer.status == 0,
                               .may_count = !c->has_left,
                               .has_time = true,
                               .client_gone = c->has_left};
}

static void trace(const struct call *c, const char *what, const char *why, int64_t nanos)
{
    if (world.trace && !c->client->is_neighbour)
        (void)printf("%llu ms: call %d: %s %s $%.6f; bound %lld, covered %lld, input %lld\n",
                     (unsigned long long)world.now_ms, (int)(c - world.calls), what, why,
                     (double)nanos / 1e9, (long long)c->money.bound.max_output,
                     (long long)c->money.bound.cover.tokens,
                     (long long)c->money.bound.input_tokens);
}

/* ---- the actions. Each returns the event that answers it. ---- */

static struct edge_event size(struct call *c, bool has_hold)
{
    static const struct edge_cloud_terms no_terms;
    const struct edge_try t = try_of(c);
    struct edge_sizing s = {.call = &c->request,
                            .bound = &c->money.bound,
                            .constraints = &c->money.constraints,
                            .has_hold = has_hold};
    const struct proto_hash cred = {{(uint8_t)t.caller}};
    const struct edge_written written = {.route = t.route, .terms = &no_terms, .cred = &cred};
    const struct edge_price *price;
    CHECK(edge_price_find(&t, s.call, s.bound, &price) == EDGE_PRICE_FOUND);
    edge_hold_begin(&t, &s, price);
    edge_hold_output(&t, &s, price, (struct edge_recalled){0});
    edge_body_prepare(&s, t.route, 0);
    s.body_bytes = c->request.body_len + (size_t)snprintf(NULL, 0, "\"max_tokens\":%lld,",
                                                          (long long)c->money.bound.max_output);
    edge_body_measure(&s, &written, edge.billed);
    (void)edge_hold(&t, &s, price);
    const bool may_wait = world.now_ms - c->began_ms < edge_remedy_patience_ms(&t);
    return (struct edge_event){
        .kind = EDGE_ON_sized,
        .sized = {.raised = c->money.bound.default_output > 0, .may_wait = may_wait}};
}

static struct edge_event reserve(struct call *c)
{
    const struct edge_money *m = &c->money;
    if (c->client->is_neighbour)
        return (struct edge_event){.kind = EDGE_ON_granted};
    struct proto_command command = money_command(PROTO_CMD_reserve);
    command.body.reserve = (struct proto_reserve){
        .token = token,
        .price_version = 1,
        .ttl_us = TTL_S * INT64_C(1000000),
        .flags = m->bound.flags,
        .waits = m->announced.waits,
        .least_amount = m->announced.least_amount,
        .candidates = {1, {{.model = world.row.model, .amount = m->bound.amount_nanos}}}};
    check_reserve(c);
    c->result = *money_send(&command);
    trace(c, "reserve", proto_code_name(c->result.code), m->bound.amount_nanos);
    if (c->result.code != PROTO_OK) {
        edge_error_of_result(&c->error, &c->result, 1);
        c->denial = (struct edge_denial){.result = &c->result, .error = &c->error};
        return (struct edge_event){.kind = EDGE_ON_refused, .denial = &c->denial};
    }
    c->error = (struct edge_error){0};
    c->hold = command.head.id;
    c->has_hold = true;
    c->held_nanos = m->bound.amount_nanos;
    const struct proto_reserved *r = &c->result.body.reserved;
    return (struct edge_event){.kind = EDGE_ON_granted, .granted = {r->amount, r->most}};
}

static struct edge_event count(struct call *c)
{
    char text[64];
    check_shown(c);
    (void)snprintf(text, sizeof text, "{\"input_tokens\":%lld}",
                   (long long)provider_count(&c->work));
    world.figures[FIGURE_counted]++;
    const struct edge_token_counter *counter = edge_counter_of(&c->request, &edge.route);
    return (struct edge_event){.kind = EDGE_ON_counted,
                               .counted_tokens = edge_counter_read(counter, proto_str_of(text))};
}

static void forward(struct call *c)
{
    const struct edge_try t = try_of(c);
    check_shown(c);
    c->state = CALL_RUNS;
    c->ending = ENDED_FAILED;
    c->answer = (struct edge_answer){.meter = &c->meter, .output = &c->output, .running = true};
    edge_answer_expect(&t, &c->output);
    provider_take(&c->work, c->money.bound.max_output, c->request.stream);
}

static void send_extend(struct call *c, const struct proto_extend *extend)
{
    struct proto_command command = money_command(PROTO_CMD_extend);
    command.body.extend = *extend;
    command.body.extend.hold = c->hold;
    command.body.extend.token = token;
    c->result = *money_send(&command);
    if (c->result.code == PROTO_OK)
        c->held_nanos += extend->amount;
    if (extend->shrink_from > 0) {
        CHECK(c->result.code == PROTO_OK && c->result.body.reserved.amount < extend->shrink_from);
        c->held_nanos = extend->shrink_to;
    }
    world.figures[extend->shrink_from > 0 ? FIGURE_shrunk : FIGURE_extended]++;
    trace(c, "extend", proto_code_name(c->result.code), c->held_nanos);
}

static struct edge_event extended(struct call *c)
{
    c->error = (struct edge_error){0};
    if (c->result.code != PROTO_OK)
        edge_error_of_result(&c->error, &c->result, 1);
    return (struct edge_event){.kind = EDGE_ON_extended, .extended = &c->result};
}

static void end_fetch(struct call *c)
{
    if (c->answer.running)
        provider_close(&c->work, (int64_t)(world.now_ms - c->work.sent_ms), c->request.stream);
    c->answer.running = c->awaits_extend = false;
}

static struct edge_event finish(struct call *c)
{
    end_fetch(c);
    if (edge_answer_hides_output(&c->meter, c->money.end))
        c->answer.whole = false;
    struct edge_event event = {.kind = EDGE_ON_finished, .finished = EDGE_UNCUT};
    if (c->ending == ENDED_CUT)
        event.finished = c->meter.done ? EDGE_CUT_AT_BOUND : EDGE_CUT_BY_EDGE;
    return event;
}

static const struct proto_result *end_hold(struct call *c, const struct proto_command *command)
{
    const struct proto_result *r = money_send(command);
    CHECK(r->code == PROTO_OK);
    c->has_hold = false;
    return r;
}

static void release(struct call *c)
{
    struct proto_command command = money_command(PROTO_CMD_release);
    command.body.release = (struct proto_release){.hold = c->hold, .token = token};
    end_fetch(c);
    (void)end_hold(c, &command);
}

static int64_t input_cost(const struct proto_settle *s)
{
    struct proto_units input = {{0}};
    for (uint32_t i = 0; i < s->units.n; i++)
        if (proto_unit_is_input(s->units.e[i].unit))
            input.n[s->units.e[i].unit] = s->units.e[i].n;
    return edge_units_cost(&edge.price, PROTO_CLASS_standard, &input);
}

static void settle(struct call *c)
{
#define X(name) #name,
    static const char *const reasons[] = {EDGE_CHARGE_REASONS(X)};
#undef X
    const struct edge_facts facts = facts_of(c);
    struct proto_command command = money_command(PROTO_CMD_settle);
    struct proto_settle *s = &command.body.settle;
    struct edge_uncounted unpriced;
    const enum edge_charge_reason reason = edge_charge(
        &facts.try, facts.answer, &(struct edge_charge){.settle = s, .unpriced = &unpriced});
    (void)edge_learn(&facts.try, facts.answer, s);
    if (c->client->is_neighbour)
        return;
    s->hold = c->hold;
    s->token = token;
    const struct proto_settled *settled = &end_hold(c, &command)->body.settled;
    c->estimated = s->source == PROTO_COST_ESTIMATE || s->source == PROTO_COST_HOLD;
    c->cost_nanos = settled->cost;
    c->input_cost_nanos = input_cost(s);
    trace(c, "settle", reasons[reason], c->cost_nanos);
    /* A budget counts what is written off. The balance does not pay it. */
    const int64_t unpaid_nanos = world.limit == LIMIT_BALANCE ? settled->written_off : 0;
    c->paid_nanos = c->cost_nanos + settled->fee - unpaid_nanos;
}

static void answer(struct call *c)
{
    if (c->state != CALL_RUNS)
        c->ending = ENDED_REFUSED;
    c->state = CALL_IDLE;
    edge_call_close(&c->request);
    if (!c->client->is_neighbour)
        check_call(c, c->paid_nanos);
}

/* ---- the driver ---- */

static struct edge_action tell(struct call *c, struct edge_event event)
{
    struct edge_facts facts = facts_of(c);
    return edge_money_step(&c->money, &facts, &event);
}

static struct edge_event stop(struct call *c, enum ending ending)
{
    c->ending = edge_end_is_deserted(c->money.end) ? ENDED_LEFT : ending;
    (void)tell(c, (struct edge_event){.kind = EDGE_ON_closed, .end.was_open = true});
    return (struct edge_event){.kind = EDGE_ON_ended};
}

/* Returns whether the call has time left to wait. It then asks again later. */
static bool wait_for_holds(struct call *c)
{
    const struct edge_try t = try_of(c);
    if (world.now_ms - c->began_ms >= edge_remedy_patience_ms(&t))
        return false;
    c->state = CALL_WAITS;
    c->ask_ms = world.now_ms + ASK_MS;
    c->reserves = 0;
    world.figures[FIGURE_waited]++;
    return true;
}

/* Does the action. Returns whether *next answers it at once. */
static bool perform(struct call *c, enum edge_action_kind action, struct edge_event *next)
{
    switch (action) {
    case EDGE_DO_size:
    case EDGE_DO_replan:
    case EDGE_DO_reprice:
    case EDGE_DO_retry:
        *next = size(c, false);
        return true;
    case EDGE_DO_lower:
        world.figures[FIGURE_lowered]++;
        *next = size(c, true);
        return true;
    case EDGE_DO_reserve:
        *next = reserve(c);
        return true;
    case EDGE_DO_leave:
    case EDGE_DO_reroute:
    case EDGE_DO_reload:
    case EDGE_DO_wait:
        *next = (struct edge_event){.kind = EDGE_ON_unable, .denial = &c->denial};
        return action != EDGE_DO_wait || !wait_for_holds(c);
    case EDGE_DO_top_up:
        *next = (struct edge_event){.kind = EDGE_ON_topup};
        return true;
    case EDGE_DO_check:
        *next = (struct edge_event){.kind = EDGE_ON_cleared};
        return true;
    case EDGE_DO_count:
        *next = count(c);
        return true;
    case EDGE_DO_extend:
        send_extend(c, &c->money.held.command);
        c->awaits_extend = world.ledger_is_slow && c->answer.running;
        if (!c->awaits_extend)
            *next = extended(c);
        return !c->awaits_extend;
    case EDGE_DO_cut:
        *next = (struct edge_event){.kind = EDGE_ON_cut, .parting.may_read_on = true};
        return true;
    case EDGE_DO_stop:
        *next = stop(c, ENDED_CUT);
        return true;
    case EDGE_DO_finish:
        *next = finish(c);
        return true;
    case EDGE_DO_settle:
    case EDGE_DO_release:
        if (action == EDGE_DO_settle)
            settle(c);
        else
            release(c);
        *next = (struct edge_event){.kind = EDGE_ON_decided, .decided.is_ok = true};
        return true;
    case EDGE_DO_forward:
        forward(c);
        return false;
    case EDGE_DO_answer:
        answer(c);
        return false;
    default:
        return false;
    }
}

/* Reports the event, and goes on until the machine waits for a later one. */
static void report(struct call *c, struct edge_event event)
{
#define X(name) #name,
    static const char *const events[] = {EDGE_MONEY_EVENTS(X)};
    static const char *const actions[] = {EDGE_MONEY_ACTIONS(X)};
#undef X
    for (bool goes_on = true; goes_on && world.failure[0] == '\0';) {
        struct edge_action action = tell(c, event);
        if (action.counts) {
            const struct edge_action after_count = tell(c, count(c));
            if (after_count.kind != EDGE_DO_go_on)
                action = after_count;
        }
        if (action.kind != EDGE_DO_go_on)
            trace(c, events[event.kind], actions[action.kind], c->money.bound.amount_nanos);
        goes_on = perform(c, action.kind, &event);
    }
}

/* ---- what happens to a call ---- */

static void report_end(struct call *c)
{
    answer_take_end(c);
    c->ending = ENDED_WHOLE;
    if (c->meter.usage.completion >= c->money.bound.max_output &&
        edge_remedy_has_lowered(&c->money.constraints, &c->money.bound))
        c->ending = ENDED_CUT;
    if (edge_end_is_deserted(c->money.end))
        c->ending = ENDED_LEFT;
    report(c, (struct edge_event){.kind = EDGE_ON_ended});
}

static void report_fault(struct call *c)
{
    struct edge_event event = {.kind = EDGE_ON_ended};
    if (c->work.fault == FAULT_PROXY || c->work.fault == FAULT_ERROR) {
        answer_take_error(c);
        c->answer.whole = !c->meter.opens;
        event.end.error.has_providers_format = c->work.has_format;
        event.end.error_is_billed = c->meter.usage.seen;
    }
    report(c, event);
}

_Static_assert((int)TICK_MS >= (int)EDGE_SWEEP_MS, "events must gather as long as at a real edge");

/* Like a busy worker (edge/exchange/reply/gather.h), this reads a whole tick's events first. */
static void run(struct call *c)
{
    const struct work *w = &c->work;
    const int64_t ms = (int64_t)(world.now_ms - w->sent_ms);
    c->answer.until_ms = world.now_ms;
    if (c->answer.status == 0 && MIN(ms, w->fault_ms) >= w->head_ms) {
        answer_take_head(c);
        if (c->request.stream && edge.provider.may_bill_all)
            report(c, (struct edge_event){.kind = EDGE_ON_host, .host_cancels = world.stops});
    }
    if (c->answer.is_stream)
        answer_take_events(c, ms);
    if (ms >= w->fault_ms)
        report_fault(c);
    else if (ms >= w->end_ms)
        report_end(c);
    else if (c->answer.is_stream)
        report(c, (struct edge_event){.kind = EDGE_ON_output, .output = {&c->request, &c->meter}});
    if (c->awaits_extend) {
        c->awaits_extend = false;
        report(c, extended(c));
    }
    if (c->state == CALL_RUNS && ms >= c->leaves_ms && !c->has_left) {
        c->left_unreported = !c->meter.usage.seen;
        report(c, (struct edge_event){.kind = EDGE_ON_left, .parting.may_read_on = true});
        c->has_left = true;
    }
    if (c->state == CALL_RUNS && ms >= c->closes_ms)
        report(c, stop(c, ENDED_FAILED));
    else if (c->state == CALL_RUNS)
        report(c, (struct edge_event){.kind = EDGE_ON_time});
}

void money_call_begin(struct call *c)
{
    struct edge_error error;
    c->request.dialect = &edge_dialect_chat;
    if (world.vendor == VENDOR_RESPONSES)
        c->request.dialect = &edge_dialect_responses;
    else if (world.vendor == VENDOR_MESSAGES)
        c->request.dialect = &edge_dialect_messages;
    CHECK(edge_call_read(&c->request, c->client->body, c->client->body_bytes, &error));
    c->began_ms = world.now_ms;
    report(c, size(c, false));
}

void money_call_tick(struct call *c)
{
    if (c->state == CALL_RUNS)
        run(c);
    else if (c->state == CALL_WAITS && world.now_ms >= c->ask_ms)
        report(c, (struct edge_event){.kind = EDGE_ON_turn});
}
