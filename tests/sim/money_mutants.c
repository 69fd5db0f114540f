/* SPDX-License-Identifier: Apache-2.0
 * Bugs that are planted in the rules for money, and in the order of the machine's steps. The checks
 * must find each of them.
 */
#include "tests/sim/money_sim.h"

#include "edge/dialect/prefix.h"
#include "edge/dialect/size.h"
#include "edge/money/broken.h"
#include "edge/money/charge.h"
#include "edge/money/error.h"
#include "edge/money/hold.h"
#include "edge/money/rounds.h"
#include "tests/sim/wrap.h"

#include <stdlib.h>
#include <sys/param.h>

enum mutant {
    BIG_BOUND,
    NO_MARGIN,
    EACH_MISS,
    NO_PATIENCE,
    NO_CUT,
    TIME_BEFORE_HEAD,
    FREE_BRACKETS,
    SUMMARY_IS_ANSWER,
    UNHELD_HEAD,
    FREE_PROXY,
    OFFERED_TOOLS,
    NO_READING,
    NO_ROUND,
    ALL_ROUNDS,
    ENDLESS_READING,
    SHAPED_TIMEOUT,
    FREE_EVENT,
    LEFT_MISS,
    LEFT_RENEWS,
    LEFT_ONCE,
    UNSTEERED,
    HASTY_LOWERING,
    LOW_FLOOR,
    HASTY_CLOSE,
    CUT_OPTIONAL,
    NO_DISCOUNT,
    NO_THINKING_ROOM,
    NO_OPTIONAL,
    NEEDED_OPTIONAL,
    LOWERED_OWN,
    PAID_OPTIONAL,
    SILENT_LIMIT,
    EARLY_FORWARD, /* From here to NO_CATCH_UP, each changes one move of the machine. */
    SECOND_HOLD,
    COUNT_HOLD_PAYS,
    LATE_LOWERING,
    EARLY_COVER,
    EARLY_SETTLE,
    SILENCE_GRANTS,
    UNHEARD_RELEASE,
    UNCOVERED_GROWTH,
    NEVER_BARRED,
    ENDLESS_OUTPUT,
    NO_CATCH_UP,
    STRICT_FREE_ERROR, /* This one and the following ones run under the strict ceiling. */
    STALE_END,
    STRICT_ESTIMATE,
    STRICT_PIECE,
    STRICT_PAID_OVERLOAD,
    STRICT_PAID_REJECTION,
    STRICT_PAID_EARLY_EVENT,
    STRICT_FREE_THINKING,
    VAIN_WAIT,
    NO_RAISE,
    UNHELD_RAISE,
    STRICT_QUARTER,
    NO_MUTANT,
};

const struct campaign_mutant money_mutants[MONEY_MUTANTS] = {
    [BIG_BOUND] = {"big_bound", "a granted stream keeps a bound that the money does not buy", 1000},
    [NO_MARGIN] = {"no_margin", "an excess teaches nothing", 4000},
    [EACH_MISS] = {"each_miss", "each dropped try pays a cache miss", 1000},
    [NO_PATIENCE] = {"no_patience", "no stream waits for another one to name its host", 8000},
    [NO_CUT] = {"no_cut", "a stream goes on when its hold is used up", 1000},
    [TIME_BEFORE_HEAD] = {"time_before_head", "the time before a head is output", 1000},
    [FREE_BRACKETS] = {"free_brackets", "the brackets of new messages hold nothing", 2000},
    [SUMMARY_IS_ANSWER] = {"summary_is_answer", "a summary hides the time of thinking", 2000},
    [UNHELD_HEAD] = {"unheld_head", "the time before a head is not held", 2000},
    [FREE_PROXY] = {"free_proxy", "a proxy's late error is free, unless it is a timeout", 2000},
    [OFFERED_TOOLS] = {"offered_tools", "a dropped stream pays for tools that never began", 8000},
    [NO_READING] = {"no_reading", "a stream is closed as soon as its client leaves", 8000},
    [NO_ROUND] = {"no_round", "a hold does not grow when a hosted tool begins", 4000},
    [ALL_ROUNDS] = {"all_rounds", "a stream holds all hosted tools from the start", 4000},
    [ENDLESS_READING] = {"endless_reading", "a left stream is always read to its end", 1000},
    [SHAPED_TIMEOUT] = {"shaped_timeout", "a late timeout in a provider's format is free", 4000},
    [FREE_EVENT] = {"free_event", "a late error event is free", 8000},
    [LEFT_MISS] = {"left_miss", "a left stream always pays a cache miss", 2000},
    [LEFT_RENEWS] = {"left_renews", "a left stream renews the cache's five minutes", 20000},
    [LEFT_ONCE] = {"left_once", "a report serves only one left stream", 8000},
    [UNSTEERED] = {"unsteered", "a client chooses another cache, and keeps its discount", 8000},
    [HASTY_LOWERING] = {"hasty_lowering", "a call goes below its minimum without a wait", 2000},
    [LOW_FLOOR] = {"low_floor", "a client's bound is lowered below its minimum", 2000},
    [HASTY_CLOSE] = {"hasty_close", "a left stream is closed at a provider that goes on", 1000},
    [CUT_OPTIONAL] = {"cut_optional", "under bills_all, a revoked key's stream is closed", 8000},
    [NO_DISCOUNT] = {"no_discount", "a provider that goes on has no cache discount", 2000},
    [NO_THINKING_ROOM] = {"no_thinking_room", "the minimum ignores the thinking budget", 2000},
    [NO_OPTIONAL] = {"no_optional", "a call gets only its minimum", 1000},
    [NEEDED_OPTIONAL] = {"needed_optional", "a call waits for its optional part", 1000},
    [LOWERED_OWN] = {"lowered_own", "a client's bound must share a quarter with open holds", 4000},
    [PAID_OPTIONAL] = {"paid_optional", "an estimate includes the whole optional part", 2000},
    [SILENT_LIMIT] = {"silent_limit", "an answer at the edge's minimum is a success", 4000},
    [EARLY_FORWARD] = {"early_forward", "a call is forwarded before its grant", 1000},
    [SECOND_HOLD] = {"second_hold", "the reserve after a count comes before the release", 1000},
    [COUNT_HOLD_PAYS] = {"count_hold_pays", "a counted call is sent under its count hold", 1000},
    [LATE_LOWERING] = {"late_lowering", "a call is sent before its bound is lowered", 1000},
    [EARLY_COVER] = {"early_cover", "a stream uses an extend before the ledger grants it", 1000},
    [EARLY_SETTLE] = {"early_settle", "the charge comes before the count and the last extend",
                      1000},
    [SILENCE_GRANTS] = {"silence_grants", "an unanswered extend counts as granted", 4000},
    [UNHEARD_RELEASE] = {"unheard_release", "a new reserve follows a lost release", 4000},
    [UNCOVERED_GROWTH] = {"uncovered_growth", "a grown request is sent without its extend", 4000},
    [NEVER_BARRED] = {"never_barred", "the call of a revoked key goes on", 1000},
    [ENDLESS_OUTPUT] = {"endless_output", "a stream beyond its bound is not cut", 4000},
    [NO_CATCH_UP] = {"no_catch_up", "a hold does not catch up with the output", 4000},
    [STRICT_FREE_ERROR] = {"strict_free_error", "strict: errors are as free as otherwise", 1000},
    [STALE_END] = {"stale_end", "strict: a new try keeps the end of the last one", 4000},
    [STRICT_ESTIMATE] = {"strict_estimate", "strict: a try without a report is estimated", 1000},
    [STRICT_PIECE] = {"strict_piece", "strict: a stream's hold starts small", 1000},
    [STRICT_PAID_OVERLOAD] = {"strict_paid_overload", "strict: an overload pays its hold", 2000},
    [STRICT_PAID_REJECTION] = {"strict_paid_rejection", "strict: a 400 event pays its hold", 20000},
    [STRICT_PAID_EARLY_EVENT] = {"strict_paid_early_event", "strict: an early event pays its hold",
                                 2000},
    [STRICT_FREE_THINKING] = {"strict_free_thinking", "strict: begun thinking is no output", 8000},
    [VAIN_WAIT] = {"vain_wait", "strict: a wait for open holds lowers no bound", 1000},
    [NO_RAISE] = {"no_raise", "strict: a stream keeps the default bound", 2000},
    [UNHELD_RAISE] = {"unheld_raise", "strict: a bound is raised beyond its hold", 2000},
    [STRICT_QUARTER] = {"strict_quarter", "strict: a bound is raised within a quarter", 1000},
};

static enum mutant chosen = NO_MUTANT;

void money_mutant_choose(unsigned mutant)
{
    chosen = mutant;
    world.is_strict |= mutant >= STRICT_FREE_ERROR;
}

/* Returns the try as if its ceiling were the standard one, if this mutant is chosen. */
static struct edge_try lenient(const struct edge_try *t, enum mutant mutant)
{
    struct edge_try copy = *t;
    if (chosen == mutant)
        copy.strict_ceiling = false;
    return copy;
}

static struct edge_action move(struct edge_money *m, enum edge_action_kind action,
                               enum edge_money_state next)
{
    m->state = next;
    return (struct edge_action){.kind = action};
}

/* Returns the event as the chosen mutant understands it. */
static struct edge_event misread(const struct edge_event *event)
{
    static const struct proto_result granted = {.code = PROTO_OK};
    struct edge_event seen = *event;
    if (chosen == SILENCE_GRANTS && seen.kind == EDGE_ON_extended && seen.extended == NULL)
        seen.extended = &granted;
    if (chosen == UNHEARD_RELEASE && seen.kind == EDGE_ON_decided)
        seen.decided.is_ok = true;
    return seen;
}

/* The reserve is about to be sent. */
static void spoil_reserve(struct edge_money *m)
{
    struct edge_optional *part = &m->bound.optional;
    if (chosen == HASTY_LOWERING) {
        m->constraints.waited = true;
        m->constraints.may_wait = false;
    }
    if (chosen == NO_RAISE || chosen == NO_OPTIONAL)
        part->tokens = part->minimum;
    if (chosen == UNHELD_RAISE && part->nanos > 0)
        part->nanos = m->bound.amount_nanos + 1;
    if (chosen == NEEDED_OPTIONAL && part->nanos > 0)
        m->bound.amount_nanos = part->nanos - 1;
    if ((chosen == LOWERED_OWN || chosen == STRICT_QUARTER) && part->nanos > 0)
        part->share = PROTO_SHARE_OPTIONAL;
}

WRAP(struct edge_action, edge_money_step, struct edge_money *m, struct edge_facts *facts,
     const struct edge_event *event)
{
    if (chosen == EARLY_SETTLE && event->kind == EDGE_ON_finished)
        return move(m, EDGE_DO_settle, EDGE_IS_ending);
    if ((chosen == NEVER_BARRED && event->kind == EDGE_ON_barred) ||
        (chosen == ENDLESS_OUTPUT && event->kind == EDGE_ON_output))
        return move(m, EDGE_DO_go_on, m->state);
    if (chosen == CUT_OPTIONAL && event->kind == EDGE_ON_barred && facts->try.call->stream &&
        facts->try.route->provider->bills_all)
        return move(m, EDGE_DO_stop, m->state);
    const bool was_covering = m->state == EDGE_IS_covering;
    const struct edge_end last_end = m->end;
    const struct edge_event seen = misread(event);
    const struct edge_action action = __real_edge_money_step(m, facts, &seen);
    if (chosen == UNCOVERED_GROWTH && was_covering && event->kind == EDGE_ON_extended)
        return move(m, EDGE_DO_check, EDGE_IS_held);
    if (chosen == NO_CATCH_UP && m->state == EDGE_IS_catching_up)
        return move(m, EDGE_DO_settle, EDGE_IS_ending);
    if (chosen == STALE_END && event->kind == EDGE_ON_granted)
        m->end = last_end;
    if ((chosen == EARLY_FORWARD && action.kind == EDGE_DO_reserve) ||
        (chosen == COUNT_HOLD_PAYS && m->state == EDGE_IS_replacing) ||
        (chosen == LATE_LOWERING && action.kind == EDGE_DO_lower))
        return move(m, EDGE_DO_forward, EDGE_IS_running);
    if (chosen == SECOND_HOLD && m->state == EDGE_IS_replacing)
        return move(m, EDGE_DO_size, EDGE_IS_sizing);
    if (chosen == VAIN_WAIT)
        m->constraints.waited = false;
    if (action.kind == EDGE_DO_reserve)
        spoil_reserve(m);
    if (chosen == SILENT_LIMIT && action.kind == EDGE_DO_forward)
        m->bound.full_output = MIN(m->bound.full_output, EDGE_MINIMUM_OUTPUT);
    if (chosen == UNHELD_RAISE && event->kind == EDGE_ON_sized && action.kind == EDGE_DO_lower)
        return move(m, EDGE_DO_forward, EDGE_IS_running);
    if (chosen == EARLY_COVER && action.kind == EDGE_DO_extend)
        edge_grow_take(&m->bound, m->held.asked);
    return action;
}

WRAP(struct edge_remedy, edge_remedy_granted, const struct edge_try *t, const struct edge_grant *g)
{
    if (chosen == BIG_BOUND)
        return (struct edge_remedy){.kind = EDGE_REMEDY_none};
    return __real_edge_remedy_granted(t, g);
}

WRAP(struct edge_remedy, edge_remedy, const struct edge_try *t, const struct edge_denial *d,
     enum edge_remedy_kind from)
{
    if (chosen != LOW_FLOOR)
        return __real_edge_remedy(t, d, from);
    struct edge_call call = *t->call;
    struct edge_try seen = *t;
    call.max_output = 0;
    seen.call = &call;
    return __real_edge_remedy(&seen, d, from);
}

WRAP(void, edge_limit_prepare, struct edge_bound *b, bool has_hold)
{
    if (chosen == NO_THINKING_ROOM)
        b->thinking_budget = 0;
    __real_edge_limit_prepare(b, has_hold);
}

WRAP(int64_t, edge_limit_assumed, const struct edge_try *t)
{
    return chosen == PAID_OPTIONAL ? t->bound->max_output : __real_edge_limit_assumed(t);
}

WRAP(int64_t, edge_broken_cached, const struct edge_try *t, const struct edge_answer *a)
{
    if (chosen == NO_DISCOUNT && t->route->provider->stopping == EDGE_MAY_GO_ON)
        return 0;
    return __real_edge_broken_cached(t, a);
}

WRAP(int64_t, edge_billed_margin, struct edge_billed *t, uint64_t caller, size_t route, uint64_t ms)
{
    return chosen == NO_MARGIN ? 0 : __real_edge_billed_margin(t, caller, route, ms);
}

WRAP(int64_t, edge_cached_tokens, struct edge_cached *c, const struct edge_cache_use *use,
     uint64_t ms)
{
    return chosen == EACH_MISS ? 0 : __real_edge_cached_tokens(c, use, ms);
}

WRAP(uint64_t, edge_remedy_patience_ms, const struct edge_try *t, uint64_t waited_ms)
{
    if (chosen == NO_PATIENCE && t->call->stream)
        return 0;
    return __real_edge_remedy_patience_ms(t, waited_ms);
}

WRAP(enum edge_growth, edge_grow, const struct edge_try *t, const struct edge_answer *a,
     const struct edge_extension *last, bool same_prices, struct edge_bound *b)
{
    const enum edge_growth growth = __real_edge_grow(t, a, last, same_prices, b);
    return chosen == NO_CUT && growth == EDGE_GROW_USED_UP ? EDGE_GROW_WAITS : growth;
}

WRAP(int64_t, edge_rounds_watch, const struct edge_answer *a, struct edge_bound *b)
{
    return chosen == NO_ROUND ? b->cover.rounds.tools : __real_edge_rounds_watch(a, b);
}

WRAP(int64_t, edge_rounds_first, const struct edge_try *t)
{
    return chosen == ALL_ROUNDS ? t->bound->cover.rounds.most_tools : __real_edge_rounds_first(t);
}

WRAP(void, edge_answer_expect, const struct edge_try *t, struct edge_output *o)
{
    __real_edge_answer_expect(t, o);
    if (chosen == TIME_BEFORE_HEAD)
        o->awaits_head = false;
}

WRAP(int64_t, edge_json_size, yyjson_val *value)
{
    int64_t bytes = __real_edge_json_size(value);
    if (chosen != FREE_BRACKETS)
        return bytes;
    char *json = yyjson_val_write(value, 0, NULL);
    for (const char *p = json; p != NULL && *p != '\0'; p++)
        if (*p == '[' || *p == ']')
            bytes--;
    free(json);
    return bytes;
}

WRAP(void, edge_output_meter, struct edge_output *o, const struct edge_meter *meter, uint64_t ms)
{
    struct edge_meter seen = *meter;
    if (chosen == SUMMARY_IS_ANSWER)
        seen.thought_bytes = 0;
    __real_edge_output_meter(o, &seen, ms);
}

WRAP(int64_t, edge_output_tokens, const struct edge_output *o, uint64_t ms)
{
    const int64_t tokens = __real_edge_output_tokens(o, ms);
    return chosen == UNHELD_HEAD ? tokens - edge_output_before_head(o, ms) : tokens;
}

WRAP(enum edge_charge_reason, edge_charge, const struct edge_try *t, const struct edge_answer *a,
     const struct edge_charge *out)
{
    const struct edge_try seen = lenient(t, STRICT_ESTIMATE);
    const enum edge_charge_reason reason = __real_edge_charge(&seen, a, out);
    if (chosen == FREE_PROXY && a->is_error && a->status != 504 && a->status != 524)
        *out->settle = (struct proto_settle){.source = PROTO_COST_USAGE};
    return reason;
}

WRAP(int64_t, edge_broken_unseen_tools, const struct edge_try *t, const struct edge_answer *a)
{
    if (chosen == OFFERED_TOOLS)
        return t->call->parts.hosted;
    return __real_edge_broken_unseen_tools(t, a);
}

WRAP(bool, edge_reads_on, const struct edge_try *t, const struct edge_answer *a,
     struct edge_reading *r)
{
    if (chosen == NO_READING && !edge_try_is_unstoppable(t))
        return false;
    if (chosen == HASTY_CLOSE && edge_try_is_unstoppable(t))
        return false;
    return chosen == ENDLESS_READING || __real_edge_reads_on(t, a, r);
}

WRAP(enum edge_provider_end, edge_error_end, const struct edge_try *t, const struct edge_answer *a,
     struct edge_error_body body)
{
    struct edge_meter *meter = (struct edge_meter *)a->meter; /* The charge must see this, too. */
    if (chosen == STRICT_PAID_OVERLOAD)
        meter->overloaded = false;
    if (chosen == STRICT_PAID_REJECTION)
        meter->blames_request = false;
    if (chosen == STRICT_PAID_EARLY_EVENT && !a->is_error &&
        a->error_after_ms < EDGE_EARLY_ERROR_MS)
        ((struct edge_answer *)a)->error_after_ms = EDGE_EARLY_ERROR_MS;
    if (chosen == STRICT_FREE_THINKING)
        meter->output_began = false;
    if (chosen == SHAPED_TIMEOUT && a->is_error && body.has_providers_format)
        return EDGE_PROVIDER_OWN_END;
    if (chosen == FREE_EVENT && !a->is_error)
        return EDGE_PROVIDER_OWN_END;
    const struct edge_try seen = lenient(t, STRICT_FREE_ERROR);
    return __real_edge_error_end(&seen, a, body);
}

WRAP(int64_t, edge_cached_claim, struct edge_cached *c, const struct edge_cache_use *use,
     uint64_t sent_ms, uint64_t now_ms)
{
    struct edge_cached_entry *last_turn = &c->entries[use->earlier % EDGE_CACHED_ENTRIES];
    if (chosen == LEFT_RENEWS)
        last_turn->until_ms = now_ms + EDGE_CACHED_LIFE_MS;
    const int64_t tokens = __real_edge_cached_claim(c, use, sent_ms, now_ms);
    if (chosen == LEFT_ONCE)
        last_turn->is_complete = false;
    return chosen == LEFT_MISS ? 0 : tokens;
}

WRAP(uint64_t, edge_prefix_steering, const struct edge_prefix *p, const struct edge_call *call,
     const char *const *headers, bool chooses_hosts)
{
    return chosen == UNSTEERED ? 0 : __real_edge_prefix_steering(p, call, headers, chooses_hosts);
}

WRAP(enum edge_hold_reason, edge_hold, const struct edge_try *t, const struct edge_sizing *s,
     const struct edge_price *price)
{
    const struct edge_try seen = lenient(t, STRICT_PIECE);
    return __real_edge_hold(&seen, s, price);
}
