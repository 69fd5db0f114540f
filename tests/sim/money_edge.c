/* SPDX-License-Identifier: Apache-2.0
 * What edge/exchange does, without bytes and callbacks: it gathers the facts, asks the rules, and
 * does what they say. No amount is computed here. The ledger and the counter answer at once.
 */
#include "tests/sim/money_sim.h"

#include "edge/dialect/counter.h"
#include "edge/exchange/exchange.h"
#include "edge/money/body.h"
#include "edge/money/charge.h"
#include "edge/money/error.h"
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
    return (struct edge_try){.call = &c->request,
                             .route = &edge.route,
                             .upstream = c->request.dialect,
                             .bound = &c->bound,
                             .constraints = &c->constraints,
                             .count = c->count,
                             .config = &edge.config,
                             .profiles = &edge.profiles,
                             .billed = edge.billed,
                             .caller = c->client->is_neighbour ? 2 : 1,
                             .org = c->client->is_neighbour ? 2 : 1,
                             .level = PROTO_LEVEL_LATEST,
                             .strict_ceiling = world.is_strict && !c->client->is_neighbour,
                             .now_ms = world.now_ms};
}

static void trace(const struct call *c, const char *what, const char *why, int64_t nanos)
{
    if (world.trace && !c->client->is_neighbour)
        (void)printf("%llu ms: call %d: %s %s $%.6f; bound %lld, covered %lld, input %lld\n",
                     (unsigned long long)world.now_ms, (int)(c - world.calls), what, why,
                     (double)nanos / 1e9, (long long)c->bound.max_output,
                     (long long)c->bound.cover.tokens, (long long)c->bound.input_tokens);
}

static void size(struct call *c, bool has_hold)
{
    static const struct edge_cloud_terms no_terms;
    const struct edge_try t = try_of(c);
    struct edge_sizing s = {.call = &c->request,
                            .bound = &c->bound,
                            .constraints = &c->constraints,
                            .has_hold = has_hold};
    const struct proto_hash cred = {{(uint8_t)t.caller}};
    const struct edge_written written = {.route = t.route, .terms = &no_terms, .cred = &cred};
    const struct edge_price *price;
    CHECK(edge_price_find(&t, s.call, s.bound, &price) == EDGE_PRICE_FOUND);
    edge_hold_begin(&t, &s, price);
    edge_hold_output(&t, &s, price, (struct edge_recalled){0});
    edge_body_prepare(&s, t.route, 0);
    s.body_bytes = c->request.body_len + (size_t)snprintf(NULL, 0, "\"max_tokens\":%lld,",
                                                          (long long)c->bound.max_output);
    edge_body_measure(&s, &written, edge.billed);
    (void)edge_hold(&t, &s, price);
}

static void count(struct call *c)
{
    char text[64];
    (void)snprintf(text, sizeof text, "{\"input_tokens\":%lld}",
                   (long long)provider_count(&c->work));
    c->count.asked = true;
    c->count.tokens =
        edge_counter_read(edge_counter_of(&c->request, &edge.route), proto_str_of(text));
    world.figures[FIGURE_counted]++;
}

static void count_late(struct call *c)
{
    const struct edge_try t = try_of(c);
    if (edge_hold_may_count(&t) && !edge_answer_has_input(&t, &c->answer))
        count(c);
}

/* ---- the end ---- */

static void release(const struct call *c)
{
    struct proto_command command = money_command(PROTO_CMD_release);
    command.body.release = (struct proto_release){.hold = c->hold, .token = token};
    CHECK(money_send(&command)->code == PROTO_OK);
}

static void end(struct call *c, enum ending ending, int64_t paid_nanos)
{
    c->ending = ending;
    c->state = CALL_IDLE;
    edge_call_close(&c->request);
    if (!c->client->is_neighbour)
        check_call(c, paid_nanos);
}

static struct proto_command extend_command(const struct call *c)
{
    struct proto_command command = money_command(PROTO_CMD_extend);
    command.body.extend = (struct proto_extend){.hold = c->hold, .token = token};
    return command;
}

static void extend(struct call *c, struct edge_step step)
{
    struct proto_command command = extend_command(c);
    command.body.extend.ttl_us = 1;
    command.body.extend.amount = step.nanos - c->bound.amount_nanos;
    command.body.extend.whole = step.whole;
    const unsigned code = money_send(&command)->code;
    c->extension = (struct edge_extension){.asked_ms = world.now_ms, .failed = code != PROTO_OK};
    if (code == PROTO_OK)
        edge_grow_take(&c->bound, step);
    world.figures[FIGURE_extended]++;
    trace(c, "extend", proto_code_name(code), step.nanos);
}

static int64_t input_cost(const struct proto_settle *s)
{
    struct proto_units input = {{0}};
    for (uint32_t i = 0; i < s->units.n; i++)
        if (proto_unit_is_input(s->units.e[i].unit))
            input.n[s->units.e[i].unit] = s->units.e[i].n;
    return edge_units_cost(&edge.price, PROTO_CLASS_standard, &input);
}

static void end_fetch(struct call *c)
{
    provider_close(&c->work, (int64_t)(world.now_ms - c->work.sent_ms), c->request.stream);
    c->answer.running = false;
}

static void settle(struct call *c, enum ending ending)
{
#define X(name) #name,
    static const char *const reasons[] = {EDGE_CHARGE_REASONS(X)};
#undef X
    end_fetch(c);
    count_late(c);
    const struct edge_try t = try_of(c);
    struct edge_step step;
    if (edge_grow_catch_up(&t, &c->answer, c->extension.failed, &step) && !c->client->is_neighbour)
        extend(c, step);
    struct proto_command command = money_command(PROTO_CMD_settle);
    struct proto_settle *s = &command.body.settle;
    struct edge_uncounted unpriced;
    const enum edge_charge_reason reason =
        edge_charge(&t, &c->answer, &(struct edge_charge){.settle = s, .unpriced = &unpriced});
    (void)edge_learn(&t, &c->answer, s);
    if (c->client->is_neighbour) {
        end(c, ending, 0);
        return;
    }
    s->hold = c->hold;
    s->token = token;
    const struct proto_result *r = money_send(&command);
    CHECK(r->code == PROTO_OK && r->shape == PROTO_SHAPE_settled);
    c->estimated = s->source == PROTO_COST_ESTIMATE || s->source == PROTO_COST_HOLD;
    c->cost_nanos = r->body.settled.cost;
    c->input_cost_nanos = input_cost(s);
    trace(c, "settle", reasons[reason], c->cost_nanos);
    /* A budget counts what is written off. The balance does not pay it. */
    const int64_t unpaid_nanos = world.limit == LIMIT_BALANCE ? r->body.settled.written_off : 0;
    end(c, ending, c->cost_nanos + r->body.settled.fee - unpaid_nanos);
}

/* ---- while the call runs ---- */

static void meter_input(struct call *c)
{
    struct edge_usage *u = &c->meter.usage;
    u->seen = true;
    u->prompt = c->work.input;
    u->cached = c->work.cached;
    if (world.cache == CACHE_WRITES)
        u->cache_write = u->prompt - u->cached;
}

static void meter_event(struct call *c, int64_t thought, int64_t text)
{
    c->meter.thought_bytes = thought * TOKEN_BYTES;
    c->meter.text_bytes = c->meter.plain_bytes = (thought + text) * TOKEN_BYTES;
    c->meter.words = (thought + text) * 3 / 4;
    if (c->request.stream)
        edge_output_meter(&c->output, &c->meter, world.now_ms);
}

/* Thinking, a search and the answer come in events of their own. */
static void meter_events(struct call *c, int64_t ms)
{
    const int64_t thought = provider_thought_by(&c->work, ms);
    if (thought * TOKEN_BYTES > c->meter.thought_bytes)
        meter_event(c, thought, 0);
    if (c->request.stream && provider_searches_by(&c->work, ms))
        c->meter.usage.begun_tools = c->meter.usage.begun_searches =
            1 + rounds_later_by(&c->work, ms);
    meter_event(c, thought, provider_text_by(&c->work, ms));
}

static void take_head(struct call *c)
{
    const struct edge_try t = try_of(c);
    c->answer.status = 200;
    edge_output_head(&c->output, c->answer.status, world.now_ms);
    if (c->request.stream && edge.provider.may_bill_all)
        edge_learn_host(&t, &c->bound, world.stops);
    c->answer.is_stream = c->answer.passed = c->request.stream;
    if (c->request.stream && world.vendor == VENDOR_MESSAGES) {
        meter_input(c);
        c->meter.opens = true;
    }
}

static void take_end(struct call *c)
{
    meter_events(c, c->work.end_ms);
    meter_input(c);
    if (provider_searches_by(&c->work, c->work.end_ms)) {
        const int64_t later = rounds_later_by(&c->work, c->work.end_ms);
        const int64_t input = provider_search_input(&c->work) + rounds_later_input(&c->work, later);
        c->meter.usage.searches = 1 + later;
        c->meter.usage.prompt += input;
        if (world.cache == CACHE_WRITES)
            c->meter.usage.cache_write += input;
    }
    c->meter.usage.completion = c->work.silent + c->work.text;
    c->meter.usage.reasoning = c->work.silent;
    c->meter.opens = false;
    c->meter.done = c->answer.whole = true;
    c->answer.reported_bytes = c->meter.text_bytes;
    enum ending ending = ENDED_WHOLE;
    if (c->meter.usage.completion >= c->bound.max_output &&
        edge_remedy_has_lowered(&c->constraints, &c->bound))
        ending = ENDED_CUT;
    settle(c, edge_end_is_deserted(c->answer.end) ? ENDED_LEFT : ending);
}

static void take_error(struct call *c)
{
    const struct edge_try t = try_of(c);
    const struct work *w = &c->work;
    struct edge_answer *a = &c->answer;
    if (a->status == 0)
        edge_output_head(&c->output, w->status, world.now_ms);
    a->status = w->status;
    a->is_error = w->status != 200;
    a->error_after_ms = world.now_ms - w->sent_ms;
    c->meter.failed = !a->is_error;
    a->end_has_report = w->has_zeros && !c->meter.usage.seen;
    c->meter.usage.seen |= w->has_zeros;
    const struct edge_error_body body = {.has_providers_format = w->has_format};
    edge_end_note(&a->end, (struct edge_end){.provider = edge_error_end(&t, a, body)});
    a->whole = !c->meter.opens && !edge_end_is_doubtful_error(a->end);
    if (c->meter.usage.seen || c->meter.text_bytes > 0 || edge_end_is_doubtful_error(a->end)) {
        settle(c, ENDED_FAILED);
        return;
    }
    end_fetch(c);
    release(c);
    end(c, ENDED_FAILED, 0);
}

static void take_fault(struct call *c)
{
    if (c->work.fault == FAULT_PROXY || c->work.fault == FAULT_ERROR)
        take_error(c);
    else
        settle(c, ENDED_FAILED);
}

static void leave(struct call *c)
{
    const struct edge_try t = try_of(c);
    c->left_unreported = !c->meter.usage.seen;
    c->reading = edge_reading_begin(&t, &c->answer);
    c->answer.left_cached = c->reading.cached;
    edge_end_note(&c->answer.end, (struct edge_end){.client = EDGE_CLIENT_LEFT});
    if (c->request.stream)
        count_late(c);
}

static void close_call(struct call *c, enum ending ending)
{
    edge_end_note(&c->answer.end, (struct edge_end){.provider = EDGE_PROVIDER_CLOSED});
    settle(c, edge_end_is_deserted(c->answer.end) ? ENDED_LEFT : ending);
}

static bool has_read_enough(struct call *c)
{
    const struct edge_try t = try_of(c);
    return c->request.stream && edge_end_is_deserted(c->answer.end) &&
           !edge_reads_on(&t, &c->answer, &c->reading);
}

static void shrink(struct call *c, const struct edge_try *t)
{
    struct proto_command command = extend_command(c);
    command.body.extend.shrink_from = c->grant.nanos;
    command.body.extend.shrink_to = edge_grow_shrink(t, &c->answer, &c->bound).nanos;
    const struct proto_result *r = money_send(&command);
    CHECK(r->code == PROTO_OK && r->body.reserved.amount < c->grant.nanos);
    world.figures[FIGURE_shrunk]++;
    trace(c, "shrink", "", c->bound.amount_nanos);
}

static void grow(struct call *c)
{
    const struct edge_try t = try_of(c);
    const enum edge_growth growth = edge_grow(&t, &c->answer, &c->extension, true, &c->bound);
    if (growth != EDGE_GROW_COVERED && edge_grow_fails(&c->extension, t.now_ms))
        count_late(c);
    if (growth == EDGE_GROW_SHRINKS)
        shrink(c, &t);
    else if (growth == EDGE_GROW_EXTENDS)
        extend(c, edge_grow_next(&c->bound));
    else if (growth == EDGE_GROW_REFUSED || growth == EDGE_GROW_USED_UP)
        close_call(c, ENDED_CUT);
}

_Static_assert((int)TICK_MS >= (int)EDGE_SWEEP_MS, "events must gather as long as at a real edge");

/* Like a busy worker (edge/exchange/reply/gather.h), this reads a whole tick's events and then
 * decides. */
static void run(struct call *c)
{
    const struct work *w = &c->work;
    const int64_t ms = (int64_t)(world.now_ms - w->sent_ms);
    c->answer.until_ms = world.now_ms;
    if (c->answer.status == 0 && MIN(ms, w->fault_ms) >= w->head_ms)
        take_head(c);
    if (c->answer.is_stream)
        meter_events(c, ms);
    if (ms >= w->fault_ms) {
        take_fault(c);
        return;
    }
    if (ms >= w->end_ms) {
        take_end(c);
        return;
    }
    if (ms >= c->leaves_ms && !edge_end_is_deserted(c->answer.end))
        leave(c);
    if (ms >= c->closes_ms)
        close_call(c, ENDED_FAILED);
    else if (has_read_enough(c))
        close_call(c, ENDED_LEFT);
    else if (edge_grow_applies(&c->bound) && !c->client->is_neighbour)
        grow(c);
}

static void forward(struct call *c)
{
    const struct edge_try t = try_of(c);
    c->state = CALL_RUNS;
    c->answer = (struct edge_answer){.meter = &c->meter, .output = &c->output, .running = true};
    edge_answer_expect(&t, &c->output);
    provider_take(&c->work, c->bound.max_output, c->request.stream);
}

/* ---- the reserve ---- */

static bool may_wait(const struct call *c)
{
    const struct edge_try t = try_of(c);
    return world.now_ms - c->began_ms < edge_remedy_patience_ms(&t);
}

static const struct proto_result *send_reserve(struct call *c, const struct edge_repeats *repeats)
{
    struct proto_command command = money_command(PROTO_CMD_reserve);
    command.body.reserve = (struct proto_reserve){
        .token = token,
        .price_version = 1,
        .ttl_us = TTL_S * INT64_C(1000000),
        .flags = c->bound.flags,
        .waits = repeats->waits,
        .least_amount = repeats->least_amount,
        .candidates = {1, {{.model = world.row.model, .amount = c->bound.amount_nanos}}}};
    c->hold = command.head.id;
    check_reserve(c);
    const struct proto_result *r = money_send(&command);
    trace(c, "reserve", proto_code_name(r->code), c->bound.amount_nanos);
    return r;
}

/* Returns whether the call asks again at once. It has one target, and no auto-topup. */
static bool remedy(struct call *c, const struct proto_result *r, const struct edge_repeats *repeats)
{
#define X(name) #name,
    static const char *const names[] = {EDGE_REMEDIES(X)};
#undef X
    const struct edge_try t = try_of(c);
    struct edge_error error = {0};
    edge_error_of_result(&error, r, 1);
    const struct edge_denial d = {.result = r, .error = &error, .announced = *repeats};
    struct edge_remedy m = edge_remedy(&t, &d, EDGE_REMEDY_FIRST);
    while (m.kind == EDGE_REMEDY_top_up || (m.kind == EDGE_REMEDY_wait && !may_wait(c)))
        m = edge_remedy(&t, &d, m.kind + 1);
    trace(c, "remedy", names[m.kind], 0);
    edge_remedy_take(&c->constraints, m);
    if (m.kind == EDGE_REMEDY_wait) {
        c->state = CALL_WAITS;
        c->ask_ms = world.now_ms + ASK_MS;
        edge_remedy_waited(&c->constraints);
        c->reserves = 0;
        world.figures[FIGURE_waited]++;
    } else if (m.kind == EDGE_REMEDY_none) {
        end(c, ENDED_REFUSED, 0);
    }
    return m.kind != EDGE_REMEDY_wait && m.kind != EDGE_REMEDY_none;
}

/* Returns whether the call asks again at once. */
static bool take_hold(struct call *c, const struct proto_reserved *r)
{
    const struct edge_try t = try_of(c);
    c->grant = (struct edge_grant){r->amount, r->most};
    edge_hold_granted(&t, &c->grant, &c->bound);
    if (c->bound.for_count) {
        count(c);
        release(c);
        edge_remedy_renew(&c->constraints);
        return true;
    }
    if (edge_hold_must_lower(&t, &c->grant, &c->constraints)) {
        size(c, true);
        world.figures[FIGURE_lowered]++;
        trace(c, "lower", "the bound", c->bound.cover.most_nanos);
    }
    forward(c);
    return false;
}

static void reserve(struct call *c)
{
    for (bool again = true; again && world.failure[0] == '\0';) {
        size(c, false);
        const struct edge_try t = try_of(c);
        const struct edge_repeats repeats = edge_remedy_announce(&t, may_wait(c));
        const struct proto_result *r = send_reserve(c, &repeats);
        again = r->code == PROTO_OK ? take_hold(c, &r->body.reserved) : remedy(c, r, &repeats);
    }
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
    if (c->client->is_neighbour) {
        size(c, false);
        forward(c);
    } else {
        reserve(c);
    }
}

void money_call_tick(struct call *c)
{
    if (c->state == CALL_RUNS)
        run(c);
    else if (c->state == CALL_WAITS && world.now_ms >= c->ask_ms)
        reserve(c);
}
