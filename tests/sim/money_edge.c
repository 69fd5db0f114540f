/* SPDX-License-Identifier: Apache-2.0
 * Drives the edge's machine for money (edge/money/machine.h), as edge/exchange does: it reports what
 * happens, and does what the machine says. It decides nothing. There is no auto-topup.
 * Time passes only while a call waits or runs, so any other action is answered at once.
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

enum {
    ASK_MS = 500,
    EXTEND_MS = 10000, /* The edge waits at most so long for the answer to an extend. */
    RETRIES_MAX = 2,
};

static struct {
    struct edge_config config;
    struct edge_provider provider;
    struct edge_route routes[TARGETS];
    struct edge_price price;
    struct edge_profiles profiles;
    struct edge_billed *billed;
} edge;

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
    edge.config.hold_wait_max_ms = world.hold_wait_max_ms;
    edge.config.default_max_output = DEFAULT_OUTPUT;
    edge.provider = (struct edge_provider){.kind = kind,
                                           .counters = kind->counters,
                                           .counts_text = kind->counters != 0,
                                           .is_vendor = kind->counters != 0,
                                           .bills_all = world.vendor == VENDOR_BILLS_ALL};
    if (!world.is_trusted)
        edge.provider.stopping = EDGE_MAY_GO_ON;
    if (world.vendor == VENDOR_ROUTER)
        edge.provider.stopping = EDGE_STOPS_BY_HOST;
    for (unsigned i = 0; i < TARGETS; i++)
        edge.routes[i] =
            (struct edge_route){.serial = i, .provider = &edge.provider, .reasoning_allowance = -1};
    edge.price = (struct edge_price){.model = world.row.model.p,
                                     .max_input = world.row.max_input,
                                     .max_output = world.row.max_output,
                                     .n_points = world.row.points.n,
                                     .points = world.row.points.e};
    edge.profiles = (struct edge_profiles){.table = edge_profile_table_new(1), .owner = 1};
    edge.billed = edge_billed_new(1);
    CHECK(edge.billed != NULL && edge.profiles.table != NULL);
}

void money_edge_close(void)
{
    edge_billed_free(edge.billed);
    edge_profile_table_release(edge.profiles.table);
}

/* ---- the facts ---- */

static const struct edge_route *route_of(const struct call *c)
{
    return &edge.routes[c->client->target];
}

static struct edge_try try_of(const struct call *c)
{
    struct edge_count count = {0};
    if (c->money.counts.n > 0)
        count = edge_counts_of(&c->money.counts, route_of(c), &c->request);
    return (struct edge_try){.call = &c->request,
                             .route = route_of(c),
                             .upstream = c->request.dialect,
                             .bound = &c->money.bound,
                             .constraints = &c->money.constraints,
                             .count = count,
                             .config = &edge.config,
                             .profiles = &edge.profiles,
                             .billed = edge.billed,
                             .caller = c->client->is_neighbour ? 2 : 1,
                             .org = c->client->is_neighbour ? 2 : 1,
                             .strict_ceiling = world.is_strict && !c->client->is_neighbour,
                             .now_ms = world.now_ms};
}

/* The request ends when its client leaves, so no later count can follow. */
static struct edge_facts facts_of(struct call *c)
{
    const bool is_gone = c->has_left || c->is_parted;
    c->answer.end = c->money.end;
    c->answer.left_cached = c->money.reading.cached;
    return (struct edge_facts){.try = try_of(c),
                               .answer = &c->answer,
                               .same_prices = !c->has_old_prices,
                               .lacks_money = c->error.has_budget || c->error.has_credit,
                               .works = c->answer.status == 0,
                               .may_count = !is_gone && !world.key_is_revoked,
                               .has_time = true,
                               .client_gone = is_gone};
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

static struct edge_action tell(struct call *c, struct edge_event event)
{
    struct edge_facts facts = facts_of(c);
    reach_note(c->money.state, event.kind);
    return edge_money_step(&c->money, &facts, &event);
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
    edge_body_prepare(&s, t.route, c->client->stored_tokens);
    c->bound = edge_bound_to_write(s.bound);
    s.body_bytes = c->request.body_len +
                   (size_t)snprintf(NULL, 0, "\"max_tokens\":%lld,", (long long)c->bound);
    edge_body_measure(&s, &written, edge.billed);
    (void)edge_hold(&t, &s, price);
    const bool may_wait = edge_remedy_patience_ms(&t, c->waited_ms) > 0;
    return (struct edge_event){
        .kind = EDGE_ON_sized,
        .sized = {.raised = c->money.bound.default_output > 0 || c->request.uncaps_tools,
                  .may_wait = may_wait}};
}

static struct edge_event size_at_target(struct call *c)
{
    struct edge_event event = size(c, false);
    event.sized.failed = mishap_strikes(c, MISHAP_unfit_target);
    return event;
}

/* Returns false if the call is at its last target. */
static bool move_on(struct call *c)
{
    if (c->client->target + 1 == TARGETS)
        return false;
    client_move(c);
    c->reserves = 0;
    (void)tell(c, (struct edge_event){.kind = EDGE_ON_moved});
    return true;
}

/* Without its note, the call holds its input twice. */
static enum edge_excess add_excess(struct call *c)
{
    if (world.is_strict || mishap_below(2) == 0)
        return EDGE_EXCESS_DOWNGRADED;
    struct edge_bound *b = &c->money.bound;
    b->amount_nanos += b->cover.input_nanos;
    if (b->optional.nanos > 0)
        b->optional.nanos += b->cover.input_nanos;
    return EDGE_EXCESS_HELD;
}

static struct edge_event reserve(struct call *c)
{
    const struct edge_money *m = &c->money;
    if (c->client->is_neighbour)
        return (struct edge_event){.kind = EDGE_ON_granted, .granted.nanos = m->bound.amount_nanos};
    check_reserve(c);
    const bool lacked_notes = !c->had[MISHAP_late_note] && mishap_strikes(c, MISHAP_late_note);
    const enum edge_excess excess = lacked_notes ? add_excess(c) : EDGE_EXCESS_NONE;
    money_reserve(c);
    trace(c, "reserve", proto_code_name(c->result.code), m->bound.amount_nanos);
    if (c->result.code != PROTO_OK) {
        check_kept_out(c);
        edge_error_of_result(&c->error, &c->result, 1);
        c->denial = (struct edge_denial){
            .result = &c->result, .error = &c->error, .lacked_notes = lacked_notes};
        return (struct edge_event){.kind = EDGE_ON_refused, .denial = &c->denial};
    }
    c->error = (struct edge_error){0};
    c->has_old_prices = mishap_strikes(c, MISHAP_new_prices);
    const struct proto_reserved *r = &c->result.body.reserved;
    return (struct edge_event){.kind = EDGE_ON_granted,
                               .granted = {r->amount, r->most, r->without_fee, excess}};
}

static void read_request(struct call *c)
{
    struct edge_error error;
    edge_call_close(&c->request);
    c->request = (struct edge_call){.dialect = &edge_dialect_chat};
    if (world.vendor == VENDOR_RESPONSES)
        c->request.dialect = &edge_dialect_responses;
    else if (world.vendor == VENDOR_MESSAGES)
        c->request.dialect = &edge_dialect_messages;
    CHECK(edge_call_read(&c->request, c->client->body, c->client->body_bytes, &error));
}

/* A guardrail changes a request only under its first hold, and only if the prices are the same. */
static struct edge_event guard(struct call *c)
{
    const bool may_grow = !c->client->was_sent && !c->was_guarded && !c->has_old_prices;
    c->was_guarded = true;
    if (!may_grow || !mishap_strikes(c, MISHAP_grown))
        return (struct edge_event){.kind = EDGE_ON_cleared};
    client_grow_request(c);
    read_request(c);
    (void)size(c, true);
    return (struct edge_event){.kind = EDGE_ON_changed};
}

static struct edge_event count(struct call *c)
{
    char text[64];
    check_shown(c);
    c->awaits_count = false;
    if (mishap_strikes(c, MISHAP_failed_count))
        return (struct edge_event){.kind = EDGE_ON_counted};
    (void)snprintf(text, sizeof text, "{\"input_tokens\":%lld}",
                   (long long)provider_count(&c->work));
    world.figures[FIGURE_counted]++;
    const struct edge_token_counter *counter = edge_counter_of(&c->request, route_of(c));
    int64_t tokens = edge_counter_read(counter, proto_str_of(text));
    if (c->client->searches > 0) /* edge_counter_write adds these. */
        tokens += EDGE_COUNT_SEARCH_TOKENS;
    return (struct edge_event){.kind = EDGE_ON_counted, .counted_tokens = tokens};
}

static void report_count(struct call *c)
{
    CHECK(tell(c, count(c)).kind == EDGE_DO_go_on);
}

static void forward(struct call *c)
{
    const struct edge_try t = try_of(c);
    check_shown(c);
    check_limit(c);
    c->state = CALL_RUNS;
    c->ending = ENDED_FAILED;
    c->answer = (struct edge_answer){.meter = &c->meter, .output = &c->output, .running = true};
    edge_answer_expect(&t, &c->output);
    c->client->was_sent = true;
    c->client->lost_thinking |= c->bound <= client_thinking_budget(c->client);
    provider_take(&c->work, mishap_of_stream(c), c->request.stream);
}

static struct edge_event extended(struct call *c)
{
    c->error = (struct edge_error){0};
    if (c->is_unanswered)
        return (struct edge_event){.kind = EDGE_ON_extended};
    if (c->result.code != PROTO_OK)
        edge_error_of_result(&c->error, &c->result, 1);
    return (struct edge_event){.kind = EDGE_ON_extended, .extended = &c->result};
}

/* Returns whether *next answers the extend at once. */
static bool extend(struct call *c, struct edge_event *next)
{
    if (mishap_strikes(c, MISHAP_unsent_extend)) {
        c->lacks_extend = true;
        *next = (struct edge_event){.kind = EDGE_ON_unable};
        return true;
    }
    money_extend(c);
    trace(c, "extend", c->is_unanswered ? "unanswered" : proto_code_name(c->result.code),
          c->held_nanos);
    c->extended_ms = world.now_ms;
    if (c->is_unanswered)
        c->extended_ms += mishap_below(EXTEND_MS);
    c->awaits_extend = c->answer.running && (world.ledger_is_slow || c->is_unanswered);
    if (!c->awaits_extend)
        *next = extended(c);
    return !c->awaits_extend;
}

/* If this command is lost, the hold is only larger, which excuses nothing. */
static void shrink(struct call *c)
{
    const bool lacked_extend = c->lacks_extend;
    money_extend(c);
    c->lacks_extend = lacked_extend;
    c->is_unanswered = false;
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
    if (c->awaits_count && mishap_below(2) == 0)
        report_count(c);
    if (edge_answer_hides_output(&c->meter, c->money.end))
        c->answer.whole = false;
    struct edge_event event = {.kind = EDGE_ON_finished, .finished = EDGE_UNCUT};
    if (c->ending == ENDED_CUT)
        event.finished = c->meter.done ? EDGE_CUT_AT_BOUND : EDGE_CUT_BY_EDGE;
    return event;
}

static int64_t input_cost(const struct proto_settle *s)
{
    struct proto_units input = {{0}};
    for (uint32_t i = 0; i < s->units.n; i++)
        if (proto_unit_is_input(s->units.e[i].unit))
            input.n[s->units.e[i].unit] = s->units.e[i].n;
    return edge_units_cost(&edge.price, PROTO_CLASS_standard, &input);
}

static int64_t output_tokens(const struct proto_settle *s)
{
    struct proto_units units = {{0}};
    for (uint32_t i = 0; i < s->units.n; i++)
        units.n[s->units.e[i].unit] = s->units.e[i].n;
    return edge_units_output(&units);
}

static void settle(struct call *c)
{
#define X(name) #name,
    static const char *const reasons[] = {EDGE_CHARGE_REASONS(X)};
#undef X
    const struct edge_facts facts = facts_of(c);
    struct proto_settle *s = &(struct proto_settle){0};
    struct edge_uncounted unpriced;
    const enum edge_charge_reason reason = edge_charge(
        &facts.try, facts.answer, &(struct edge_charge){.settle = s, .unpriced = &unpriced});
    (void)edge_learn(&facts.try, facts.answer, s);
    if (c->client->is_neighbour)
        return;
    money_settle(c, s);
    const struct proto_settled *settled = &c->result.body.settled;
    c->estimated = s->source == PROTO_COST_ESTIMATE || s->source == PROTO_COST_HOLD;
    c->cost_nanos = settled->cost;
    c->input_cost_nanos = input_cost(s);
    c->charged_output = output_tokens(s);
    trace(c, "settle", reasons[reason], c->cost_nanos);
    /* A budget counts what is written off. The balance does not pay it. */
    const int64_t unpaid_nanos = world.limit == LIMIT_BALANCE ? settled->written_off : 0;
    c->paid_nanos = c->cost_nanos + settled->fee - unpaid_nanos;
}

/* A failed try can be repeated until the client has got a part of its answer. */
static struct edge_event decided(struct call *c)
{
    const bool may_retry =
        c->ending == ENDED_FAILED && c->meter.text_bytes == 0 && c->retries < RETRIES_MAX;
    c->awaits_count = false;
    return (struct edge_event){
        .kind = EDGE_ON_decided,
        .decided = {.is_ok = !c->is_unanswered,
                    .has_other_try = may_retry && mishap_strikes(c, MISHAP_retry)}};
}

static void end_try(struct call *c)
{
    if (c->state != CALL_RUNS)
        c->ending = ENDED_REFUSED;
    c->state = CALL_IDLE;
    if (!c->client->is_neighbour)
        check_call(c, c->paid_nanos);
}

static struct edge_event retry(struct call *c)
{
    end_try(c);
    client_retry(c);
    c->retries++;
    c->reserves = 0;
    c->ending = ENDED_REFUSED;
    c->meter = (struct edge_meter){0};
    c->output = (struct edge_output){0};
    c->answer = (struct edge_answer){0};
    c->estimated = c->lacks_target = false;
    c->cost_nanos = c->input_cost_nanos = c->paid_nanos = 0;
    (void)move_on(c);
    return size_at_target(c);
}

/* The edge repeats a lost release until it arrives. */
static void answer(struct call *c)
{
    while (c->has_hold && c->is_unanswered)
        money_release(c);
    edge_call_close(&c->request);
    end_try(c);
}

/* ---- the driver ---- */

static struct edge_event stop(struct call *c, enum ending ending)
{
    c->ending = edge_end_is_deserted(c->money.end) ? ENDED_LEFT : ending;
    (void)tell(c, (struct edge_event){.kind = EDGE_ON_closed,
                                      .end = {.was_open = true, .cause = c->close_cause}});
    return (struct edge_event){.kind = EDGE_ON_ended};
}

/* Returns whether the call has time left to wait. It then asks again later. */
static bool wait_for_holds(struct call *c)
{
    const struct edge_try t = try_of(c);
    if (edge_remedy_patience_ms(&t, c->waited_ms) == 0)
        return false;
    check_waiting(c);
    c->state = CALL_WAITS;
    c->asked_ms = world.now_ms;
    c->reserves = 0;
    world.figures[FIGURE_waited]++;
    return true;
}

/* Returns whether *next answers the action. Otherwise the call has ended. */
static bool leave_target(struct call *c, struct edge_event *next)
{
    if (move_on(c)) {
        *next = size_at_target(c);
        return true;
    }
    c->lacks_target = true;
    if (c->money.state == EDGE_IS_sizing) {
        answer(c);
        return false;
    }
    *next = (struct edge_event){.kind = EDGE_ON_unable, .denial = &c->denial};
    return true;
}

/* Returns whether *next ends the try, because it could not be sent. */
static bool fails_to_send(struct call *c, struct edge_event *next)
{
    if (!mishap_strikes(c, MISHAP_unreachable)) {
        forward(c);
        return false;
    }
    c->ending = ENDED_FAILED;
    c->lacks_target = true;
    *next = (struct edge_event){.kind = EDGE_ON_ended, .end.was_unsent = true};
    return true;
}

/* Does the action. Returns whether *next answers it at once. */
static bool perform(struct call *c, enum edge_action_kind action, struct edge_event *next)
{
    switch (action) {
    case EDGE_DO_size:
    case EDGE_DO_replan:
    case EDGE_DO_reprice:
        *next = size(c, false);
        return true;
    case EDGE_DO_retry:
        *next = retry(c);
        return true;
    case EDGE_DO_lower:
        world.figures[FIGURE_lowered] += !c->client->is_neighbour;
        *next = size(c, true);
        return true;
    case EDGE_DO_reserve:
        *next = reserve(c);
        return true;
    case EDGE_DO_leave:
    case EDGE_DO_reroute:
        return leave_target(c, next);
    case EDGE_DO_reload:
    case EDGE_DO_wait:
        *next = (struct edge_event){.kind = EDGE_ON_unable, .denial = &c->denial};
        return action != EDGE_DO_wait || !wait_for_holds(c);
    case EDGE_DO_top_up:
        *next = (struct edge_event){.kind = EDGE_ON_topup};
        return true;
    case EDGE_DO_check:
        *next = guard(c);
        return true;
    case EDGE_DO_count:
        *next = count(c);
        return true;
    case EDGE_DO_extend:
        return extend(c, next);
    case EDGE_DO_read_on:
        c->is_parted = true;
        return false;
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
        settle(c);
        *next = decided(c);
        return true;
    case EDGE_DO_release:
        end_fetch(c);
        money_release(c);
        *next = decided(c);
        return true;
    case EDGE_DO_forward:
        return fails_to_send(c, next);
    case EDGE_DO_answer:
        answer(c);
        return false;
    default:
        return false;
    }
}

/* The exchange can give up at any step between the grant and the sending of the call. */
static bool gives_up(struct call *c)
{
    return edge_money_holds(&c->money) && c->state != CALL_RUNS &&
           mishap_strikes(c, MISHAP_given_up);
}

/* Reports the event, and goes on until the machine waits for a later one. */
static void report(struct call *c, struct edge_event event)
{
#define X(name) #name,
    static const char *const events[] = {EDGE_MONEY_EVENTS(X)};
    static const char *const actions[] = {EDGE_MONEY_ACTIONS(X)};
#undef X
    for (bool goes_on = true; goes_on && world.failure[0] == '\0';) {
        const bool has_waited = c->money.state == EDGE_IS_waiting && event.kind != EDGE_ON_unable;
        const struct edge_action action = tell(c, event);
        if (event.kind == EDGE_ON_output && action.kind == EDGE_DO_cut)
            c->close_cause = EDGE_PROVIDER_PAST_BOUND;
        if (action.shrinks)
            shrink(c);
        if (action.counts && c->money.state == EDGE_IS_running) {
            c->awaits_count = mishap_strikes(c, MISHAP_slow_count);
            if (!c->awaits_count)
                report_count(c);
        }
        if (action.kind != EDGE_DO_go_on)
            trace(c, events[event.kind], actions[action.kind], c->money.bound.amount_nanos);
        if (c->money.state == EDGE_IS_counting_late)
            event = count(c);
        else if (has_waited && action.kind == EDGE_DO_answer && c->error.has_credit)
            event = (struct edge_event){.kind = EDGE_ON_topup};
        else if (gives_up(c))
            event = (struct edge_event){.kind = EDGE_ON_given_up};
        else
            goes_on = perform(c, action.kind, &event);
    }
}

/* ---- what happens to a call ---- */

static void report_end(struct call *c)
{
    const struct edge_bound *b = &c->money.bound;
    answer_take_end(c);
    c->ending = ENDED_WHOLE;
    if (c->meter.usage.completion >= b->max_output && edge_bound_shortens(b))
        c->ending = edge_remedy_has_lowered(&c->money.constraints, b) ? ENDED_CUT : ENDED_SHORTENED;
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

static void report_mishaps(struct call *c)
{
    if (world.key_is_revoked)
        report(c, (struct edge_event){.kind = EDGE_ON_barred,
                                      .parting = {.may_read_on = true, .is_revoked = true}});
    else if (mishap_strikes(c, MISHAP_timeout))
        report(c, (struct edge_event){.kind = EDGE_ON_dismissed, .parting.may_read_on = true});
}

_Static_assert((int)TICK_MS >= (int)EDGE_SWEEP_MS, "events must gather as long as at a real edge");

/* Like a busy worker (edge/exchange/reply/gather.h), this reads a whole tick's events first. */
static void run(struct call *c)
{
    const struct work *w = &c->work;
    const int64_t ms = (int64_t)(world.now_ms - w->sent_ms);
    const unsigned retries = c->retries;
    c->answer.until_ms = world.now_ms;
    if (c->answer.status == 0 && MIN(ms, w->fault_ms) >= w->head_ms) {
        answer_take_head(c);
        if (c->request.stream && edge.provider.stopping == EDGE_STOPS_BY_HOST)
            report(c, (struct edge_event){.kind = EDGE_ON_host, .host_cancels = world.is_trusted});
    }
    if (c->answer.is_stream)
        answer_take_events(c, ms);
    if (ms >= w->fault_ms)
        report_fault(c);
    else if (ms >= w->end_ms)
        report_end(c);
    else if (c->answer.is_stream)
        report(c, (struct edge_event){.kind = EDGE_ON_output, .output = {&c->request, &c->meter}});
    if (c->retries != retries) /* The next try has only just begun. */
        return;
    if (c->awaits_extend && world.now_ms >= c->extended_ms) {
        c->awaits_extend = false;
        report(c, extended(c));
    }
    if (c->state == CALL_RUNS && !c->is_parted)
        report_mishaps(c);
    if (c->state == CALL_RUNS && ms >= c->leaves_ms && !c->has_left && !c->is_parted) {
        c->left_unreported = !c->meter.usage.seen;
        report(c, (struct edge_event){.kind = EDGE_ON_left, .parting.may_read_on = true});
        c->has_left = true;
    }
    if (c->state == CALL_RUNS && ms >= c->closes_ms)
        report(c, stop(c, ENDED_FAILED));
    else if (c->state == CALL_RUNS)
        report(c, (struct edge_event){.kind = EDGE_ON_time});
}

static enum edge_event_kind end_of_wait(struct call *c)
{
    const struct edge_try t = try_of(c);
    c->waited_ms += world.now_ms - c->asked_ms;
    if (edge_remedy_patience_ms(&t, c->waited_ms) == 0)
        return EDGE_ON_time;
    if (mishap_strikes(c, MISHAP_given_up))
        return EDGE_ON_given_up;
    return EDGE_ON_turn;
}

void money_call_begin(struct call *c)
{
    read_request(c);
    report(c, size_at_target(c));
}

void money_call_tick(struct call *c)
{
    if (!world.key_is_revoked && mishap_strikes(c, MISHAP_revoked))
        money_revoke_key();
    if (c->state == CALL_RUNS)
        run(c);
    else if (c->state == CALL_WAITS && world.now_ms >= c->asked_ms + ASK_MS)
        report(c, (struct edge_event){.kind = end_of_wait(c)});
    if (c->state == CALL_RUNS)
        check_running(c);
}
