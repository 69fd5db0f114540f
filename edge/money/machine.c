/* SPDX-License-Identifier: Apache-2.0
 * The table at the end of this file has the machine's moves. Each function before it takes one kind
 * of event, and chooses among the moves of its row.
 */
#include "edge/money/machine.h"

#include "edge/money/hold.h"
#include "edge/money/learn.h"
#include "edge/money/tokens.h"
#include "proto/base/check.h"
#include "proto/base/invariant.h"
#include "proto/provider/own_server.h"

#include <sys/param.h>

enum { EXCESS_PART = 16 }; /* To free less than this part of a hold is not worth a command. */

/* One call of edge_money_step. */
struct step {
    struct edge_money *m;
    struct edge_facts *facts;
    const struct edge_try *t;
    const struct edge_event *event;
    struct edge_action action;
};

/* Sets the step's action, and returns the next state. */
static enum edge_money_state act(struct step *s, enum edge_action_kind kind,
                                 enum edge_money_state next)
{
    s->action.kind = kind;
    return next;
}

static enum edge_money_state go_on(struct step *s)
{
    return act(s, EDGE_DO_go_on, s->m->state);
}

static enum edge_money_state answer_client(struct step *s)
{
    return act(s, EDGE_DO_answer, EDGE_IS_over);
}

static enum edge_money_state release(struct step *s)
{
    return act(s, EDGE_DO_release, EDGE_IS_ending);
}

/* Notes how one side of the try has ended. */
static void note_end(struct step *s, struct edge_end event)
{
    edge_end_note(&s->m->end, event);
    s->facts->answer->end = s->m->end;
}

/* ---- the reserve ---- */

static enum edge_money_state on_moved(struct step *s)
{
    edge_remedy_leave_target(&s->m->constraints);
    return go_on(s);
}

static enum edge_money_state on_sized(struct step *s)
{
    struct edge_money *m = s->m;
    const bool failed = s->event->sized.failed;
    m->raised = s->event->sized.raised;
    if (edge_hold_must_unraise(s->t, &m->constraints, m->raised && !failed))
        return act(s, EDGE_DO_size, EDGE_IS_sizing);
    if (failed)
        return act(s, EDGE_DO_leave, EDGE_IS_sizing);
    if (s->event->sized.has_better_target)
        return act(s, EDGE_DO_replan, EDGE_IS_sizing);
    m->constraints.may_wait = s->event->sized.may_wait;
    m->announced = edge_remedy_announce(s->t);
    if (s->event->sized.awaits_notes)
        m->announced = (struct edge_repeats){.waits = true, .least_amount = 1};
    m->announced.reroutes = s->event->sized.may_reroute;
    return act(s, EDGE_DO_reserve, EDGE_IS_reserving);
}

/* Follows the first remedy that applies, beginning with `from`. */
static enum edge_money_state remedy(struct step *s, enum edge_remedy_kind from)
{
    struct edge_money *m = s->m;
    struct edge_denial denial = *s->event->denial;
    denial.announced = m->announced;
    denial.raised = m->raised;
    m->remedy = edge_remedy(s->t, &denial, from);
    edge_remedy_take(&m->constraints, m->remedy);
    switch (m->remedy.kind) {
    case EDGE_REMEDY_other_provider:
        return act(s, EDGE_DO_reroute, EDGE_IS_remedying);
    case EDGE_REMEDY_wait:
        return act(s, EDGE_DO_wait, EDGE_IS_waiting);
    case EDGE_REMEDY_top_up:
        m->after_topup = edge_remedy(s->t, &denial, EDGE_REMEDY_top_up + 1);
        return act(s, EDGE_DO_top_up, EDGE_IS_topping_up);
    case EDGE_REMEDY_new_rules:
        if (denial.result->body.versions.not_provisional)
            edge_remedy_take(&m->constraints, (struct edge_remedy){.kind = EDGE_REMEDY_unpriced});
        return act(s, EDGE_DO_reload, EDGE_IS_remedying);
    case EDGE_REMEDY_unpriced:
        return act(s, EDGE_DO_replan, EDGE_IS_sizing);
    case EDGE_REMEDY_other_target:
        return act(s, EDGE_DO_leave, EDGE_IS_remedying);
    case EDGE_REMEDY_new_prices:
        return act(s, EDGE_DO_reprice, EDGE_IS_sizing);
    case EDGE_REMEDY_guardrail:
    case EDGE_REMEDY_none:
        return answer_client(s);
    default:
        return act(s, EDGE_DO_size, EDGE_IS_sizing);
    }
}

static enum edge_money_state on_refused(struct step *s)
{
    if (s->event->denial->lacked_notes) {
        s->m->remedy = (struct edge_remedy){.kind = EDGE_REMEDY_none};
        return act(s, EDGE_DO_size, EDGE_IS_sizing);
    }
    return remedy(s, EDGE_REMEDY_FIRST);
}

static enum edge_money_state next_remedy(struct step *s)
{
    return remedy(s, s->m->remedy.kind + 1);
}

static enum edge_money_state on_turn(struct step *s)
{
    edge_remedy_waited(&s->m->constraints);
    return act(s, EDGE_DO_size, EDGE_IS_sizing);
}

/* The ledger has not counted a tentative refusal, so such a call asks a last time. */
static enum edge_money_state stop_waiting(struct step *s)
{
    if (s->m->announced.waits)
        return on_turn(s);
    return answer_client(s);
}

static enum edge_money_state on_topup(struct step *s)
{
    struct edge_money *m = s->m;
    if (m->after_topup.tokens == 0 || s->event->topup_is_pending || s->facts->client_gone)
        return answer_client(s);
    edge_remedy_take(&m->constraints, m->after_topup);
    return act(s, EDGE_DO_size, EDGE_IS_sizing);
}

/* If the money does not buy the whole output bound, the hold may serve for a count instead. */
static enum edge_money_state on_granted(struct step *s)
{
    struct edge_money *m = s->m;
    edge_limit_take(&m->bound, s->event->granted.without_fee_nanos);
    m->held = (struct edge_held){.grant = s->event->granted, .first_nanos = m->bound.amount_nanos};
    m->counts.under_way = false;
    INVARIANT(m->held.grant.nanos >= m->bound.amount_nanos);
    INVARIANT(m->held.grant.nanos >= m->held.grant.without_fee_nanos);
    if (edge_remedy_granted(s->t, &m->held.grant).kind == EDGE_REMEDY_count)
        m->bound.for_count = true;
    if (!m->bound.for_count) {
        m->end = (struct edge_end){0};
        m->reading = (struct edge_reading){0};
    }
    return act(s, EDGE_DO_check, EDGE_IS_held);
}

/* ---- extends ---- */

static enum edge_money_state send_extend(struct step *s, struct edge_step step,
                                         enum edge_money_state next)
{
    struct edge_held *held = &s->m->held;
    held->asked = step;
    held->extension.asked_ms = s->t->now_ms;
    held->extension.under_way = true;
    return act(s, EDGE_DO_extend, next);
}

static enum edge_money_state extend(struct step *s, struct edge_step step,
                                    enum edge_money_state next)
{
    const struct edge_bound *b = &s->m->bound;
    INVARIANT(!s->m->held.extension.under_way);
    INVARIANT(step.nanos >= b->amount_nanos);
    int64_t tokens = b->likely_input + step.tokens;
    if (next == EDGE_IS_covering)
        tokens = edge_tokens_likely(s->t);
    s->m->held.command = (struct proto_extend){.amount = step.nanos - b->amount_nanos,
                                               .ttl_us = 1,
                                               .whole = step.whole,
                                               .tokens = (uint32_t)MIN(tokens, UINT32_MAX)};
    s->m->held.whole_nanos = 0;
    return send_extend(s, step, next);
}

static enum edge_money_state shrink(struct step *s, const struct edge_answer *a)
{
    struct edge_money *m = s->m;
    m->held.whole_nanos = m->bound.amount_nanos;
    const struct edge_step step = edge_grow_shrink(s->t, a, &m->bound);
    INVARIANT(step.nanos <= m->held.whole_nanos);
    s->m->held.command =
        (struct proto_extend){.shrink_from = m->held.grant.nanos, .shrink_to = step.nanos};
    return send_extend(s, step, EDGE_IS_running);
}

/* Returns the step to all output that the covered tools allow, with a hold of this amount. */
static struct edge_step all_output(const struct edge_bound *b, int64_t nanos)
{
    struct edge_step step = edge_grow_step(b, b->cover.most, b->cover.rounds.tools);
    step.nanos = nanos;
    return step;
}

/* Takes the event `extended` or `unable`. Returns whether the ledger has granted the extend. */
static bool take_extension(struct step *s)
{
    struct edge_money *m = s->m;
    struct edge_held *held = &m->held;
    held->extension.under_way = false;
    if (s->event->kind == EDGE_ON_unable)
        return false;
    const struct proto_result *r = s->event->extended;
    held->extension.failed = r == NULL || r->code != PROTO_OK;
    if (held->extension.failed) {
        if (r != NULL)
            held->extension.refused = !edge_grow_refusal_may_pass(r->code);
        return false;
    }
    if (held->whole_nanos > 0 && r->body.reserved.amount >= held->grant.nanos)
        held->asked = all_output(&m->bound, held->whole_nanos); /* The hold has not shrunk. */
    edge_grow_take(&m->bound, held->asked);
    /* After the call's end, the edge may assume that a lost extend was granted (catch_up). */
    INVARIANT(m->state > EDGE_IS_running || r->body.reserved.amount >= m->bound.amount_nanos);
    return true;
}

/* ---- under the hold, before the call ---- */

/* A longer request takes its money from the optional part, unless the client's own bound was kept. */
static enum edge_money_state on_changed(struct step *s)
{
    const struct edge_bound *b = &s->m->bound;
    struct edge_step step = edge_grow_step(b, b->cover.tokens, b->cover.rounds.tools);
    if (edge_bound_awaits_optional(b) && b->optional.tokens == s->t->call->max_output)
        step.nanos = MAX(step.nanos, b->optional.cover.most_nanos);
    if ((b->flags & (PROTO_RESERVE_FREE | PROTO_RESERVE_UNPRICED)) != 0 ||
        step.nanos <= b->amount_nanos)
        return act(s, EDGE_DO_check, EDGE_IS_held);
    return extend(s, step, EDGE_IS_covering);
}

/* If the money does not buy the extend, a new reserve asks for the longer request, because only a
 * refused reserve leads to remedies such as a lower output bound. */
static enum edge_money_state on_covered(struct step *s)
{
    struct edge_money *m = s->m;
    if (take_extension(s)) {
        m->held.grant.nanos = s->event->extended->body.reserved.amount;
        m->held.first_nanos = m->bound.amount_nanos;
        return act(s, EDGE_DO_check, EDGE_IS_held);
    }
    if (s->event->kind == EDGE_ON_extended && s->facts->lacks_money)
        return act(s, EDGE_DO_release, EDGE_IS_replacing);
    return release(s);
}

/* The bound has the lower amount at once. If the command is lost or late, the ledger only holds more
 * than the call relies on. */
static void drop_excess(struct step *s)
{
    struct edge_bound *b = &s->m->bound;
    const int64_t nanos = edge_cover_nanos(&b->cover, b->cover.tokens);
    if (b->amount_nanos - nanos <= b->amount_nanos / EXCESS_PART)
        return;
    b->amount_nanos = nanos;
    s->m->held.command = (struct proto_extend){.whole = (b->flags & PROTO_RESERVE_GROWS) == 0,
                                               .shrink_from = s->m->held.grant.nanos,
                                               .shrink_to = nanos};
    s->action.shrinks = true;
    INVARIANT(s->m->held.command.shrink_to < s->m->held.command.shrink_from);
}

/* The provider gets a call only under a hold that covers it. */
static void forward_invariants(const struct step *s)
{
    const struct edge_bound *b = &s->m->bound;
    const struct edge_held *held = &s->m->held;
    INVARIANT(!b->for_count && held->grant.excess != EDGE_EXCESS_DOWNGRADED);
    INVARIANT(!held->extension.under_way);
    INVARIANT(b->amount_nanos <= held->grant.nanos);
    INVARIANT(!s->action.shrinks || b->amount_nanos <= held->command.shrink_to);
    if (!edge_bound_is_exact(b))
        return;
    INVARIANT(edge_cover_nanos(&b->cover, b->cover.tokens) <= b->amount_nanos);
    INVARIANT(edge_cover_is_whole(&b->cover) || edge_bound_can_grow(b));
}

/* A hold shrinks only once, and a stream at OpenRouter frees more when it names its host (grow.h). */
static enum edge_money_state forward(struct step *s)
{
    if (s->m->held.grant.excess == EDGE_EXCESS_HELD && !edge_try_names_host(s->t))
        drop_excess(s);
    INVARIANTS(forward_invariants(s));
    return act(s, EDGE_DO_forward, EDGE_IS_running);
}

static enum edge_money_state on_cleared(struct step *s)
{
    struct edge_money *m = s->m;
    if (m->held.grant.excess == EDGE_EXCESS_DOWNGRADED)
        return act(s, EDGE_DO_release, EDGE_IS_replacing);
    const struct edge_remedy lower = edge_remedy_granted(s->t, &m->held.grant);
    if (lower.kind == EDGE_REMEDY_count) /* A guardrail has made the request worth a count. */
        m->bound.for_count = true;
    if (m->bound.for_count) {
        edge_counts_begin(&m->counts, s->t);
        return act(s, EDGE_DO_count, EDGE_IS_counting);
    }
    if (!edge_limit_apply(&m->bound, s->t->call))
        return act(s, EDGE_DO_lower, EDGE_IS_lowering);
    if (lower.kind != EDGE_REMEDY_lower_bound || m->bound.optional.applies)
        return forward(s);
    edge_remedy_take(&m->constraints, lower);
    return act(s, EDGE_DO_lower, EDGE_IS_lowering);
}

/* A count hold does not bound the call's cost, so it never leads to the call. A new reserve replaces
 * it, because only a reserve applies strict token limits, downgrades and throttles. */
static enum edge_money_state replace(struct step *s)
{
    if (s->event->kind == EDGE_ON_counted)
        edge_counts_take(&s->m->counts, s->event->counted_tokens);
    return act(s, EDGE_DO_release, EDGE_IS_replacing);
}

static enum edge_money_state on_lowered(struct step *s)
{
    if (!s->facts->same_prices) { /* The edge no longer knows the prices of the hold. */
        edge_remedy_leave_target(&s->m->constraints);
        return replace(s);
    }
    if (s->event->sized.failed)
        return release(s);
    if (edge_limit_must_reduce(&s->m->bound))
        return act(s, EDGE_DO_lower, EDGE_IS_lowering);
    return forward(s);
}

/* ---- while the call runs ---- */

/* Lets the action ask for a count, if a count would tell more about the call that was sent. */
static void count_late(struct step *s, const struct edge_answer *a)
{
    struct edge_counts *counts = &s->m->counts;
    s->action.counts = !counts->under_way && s->facts->may_count && edge_count_is_wanted(s->t, a);
    if (s->action.counts)
        edge_counts_begin(counts, s->t);
}

static enum edge_money_state keep_count(struct step *s)
{
    edge_counts_take(&s->m->counts, s->event->counted_tokens);
    return go_on(s);
}

static enum edge_money_state on_host(struct step *s)
{
    edge_learn_host(s->t, &s->m->bound, s->event->host_cancels);
    return go_on(s);
}

static enum edge_money_state on_output(struct step *s)
{
    if (edge_grow_is_past_hold(s->event->output.call, &s->m->bound, s->event->output.meter))
        return act(s, EDGE_DO_cut, EDGE_IS_running);
    return go_on(s);
}

/* Returns whether the client has left a stream that is not worth reading any further. */
static bool has_read_enough(struct step *s, const struct edge_answer *a)
{
    return s->t->call->stream && edge_end_is_deserted(a->end) &&
           !edge_reads_on(s->t, a, &s->m->reading);
}

static enum edge_money_state grow(struct step *s)
{
    const struct edge_held *held = &s->m->held;
    const struct edge_step step =
        edge_grow_next(&s->m->bound, s->facts->answer, &held->extension, held->grant.most_nanos);
    return extend(s, step, EDGE_IS_running);
}

static enum edge_money_state on_tick(struct step *s)
{
    struct edge_money *m = s->m;
    const struct edge_answer *a = s->facts->answer;
    if (has_read_enough(s, a))
        return act(s, EDGE_DO_stop, EDGE_IS_running);
    const bool has_shrunk = m->bound.amount_nanos < m->held.first_nanos;
    if (!has_shrunk && s->facts->same_prices && edge_grow_spares_input(s->t, a, &m->bound))
        drop_excess(s);
    if (!edge_grow_applies(&m->bound))
        return go_on(s);
    const struct edge_extension *last = &m->held.extension;
    const enum edge_growth growth = edge_grow(s->t, a, last, s->facts->same_prices, &m->bound);
    if (growth == EDGE_GROW_COVERED)
        return go_on(s);
    if (growth == EDGE_GROW_SHRINKS)
        return shrink(s, a);
    /* A count may show that the input does not need all of its money. */
    if (edge_grow_fails(last, s->t->now_ms))
        count_late(s, a);
    if (growth == EDGE_GROW_EXTENDS)
        return grow(s);
    if (growth == EDGE_GROW_WAITS)
        return go_on(s);
    return act(s, EDGE_DO_cut, EDGE_IS_running);
}

static bool lacks_money_to_grow(const struct step *s)
{
    const struct proto_result *r = s->event->kind == EDGE_ON_extended ? s->event->extended : NULL;
    return r != NULL && proto_code_http(r->code) == 402 && s->m->held.whole_nanos == 0;
}

/* Neither the next extend nor a count waits for a tick, because that may already cut a fast stream. */
static enum edge_money_state on_grown(struct step *s)
{
    const struct edge_bound *b = &s->m->bound;
    const struct edge_answer *a = s->facts->answer;
    struct edge_held *held = &s->m->held;
    bool asks_again = take_extension(s);
    if (a == NULL)
        return go_on(s);
    if (asks_again)
        edge_grow_ask_more(b, &held->extension);
    else if (lacks_money_to_grow(s))
        asks_again = edge_grow_ask_less(b, a, held->asked, &held->extension);
    if (held->extension.failed)
        count_late(s, a);
    if (asks_again && edge_grow_runs_out(b, a, EDGE_GROW_ASK_MS))
        return grow(s);
    return go_on(s);
}

/* It is not known whether ollama.com bills a call after its connection has closed. The provider's
 * `stopping` covers that host, and the model's name covers an own Ollama that passes the call on. */
static bool stops_at_close(const struct edge_try *t)
{
    const struct edge_provider *p = t->route->provider;
    const char *model = edge_route_model(t->route, t->call->model);
    return p->kind->stops_at_close && p->stopping != EDGE_MAY_GO_ON &&
           !provider_is_ollama_cloud("", model);
}

/* Once the answer arrives, the work is done, and its report is better than an estimate. */
static bool can_cancel(const struct step *s)
{
    const struct edge_try *t = s->t;
    return s->facts->works && !t->call->stream && t->call->bounds_output && stops_at_close(t) &&
           !edge_try_goes_on(t);
}

static enum edge_money_state on_left(struct step *s)
{
    struct edge_money *m = s->m;
    struct edge_answer *a = s->facts->answer;
    if (m->end.client != EDGE_CLIENT_WAITS || a->meter->done)
        return go_on(s);
    m->reading = edge_reading_begin(s->t, a);
    a->left_cached = m->reading.cached;
    note_end(s, (struct edge_end){.client = EDGE_CLIENT_LEFT});
    if (!s->event->parting.may_read_on || can_cancel(s) || has_read_enough(s, a))
        return act(s, EDGE_DO_stop, EDGE_IS_running);
    if (s->t->call->stream) /* A whole answer will bring its report. */
        count_late(s, a);
    return act(s, EDGE_DO_read_on, EDGE_IS_running);
}

static enum edge_money_state on_dismissed(struct step *s)
{
    const struct edge_answer *shown = s->facts->answer;
    if (shown->is_error || shown->meter->done || !s->event->parting.may_read_on)
        return act(s, EDGE_DO_stop, EDGE_IS_running);
    note_end(s, (struct edge_end){.client = EDGE_CLIENT_DISMISSED});
    count_late(s, shown);
    return act(s, EDGE_DO_read_on, EDGE_IS_running);
}

/* A provider bills a whole answer anyway. A key's holder can revoke its child keys, and must not get
 * a free answer that way. */
static enum edge_money_state on_barred(struct step *s)
{
    const struct edge_try *t = s->t;
    const bool reads_on = s->event->parting.is_revoked && edge_try_is_unstoppable(t);
    if (t->call->stream && !reads_on)
        return act(s, EDGE_DO_cut, EDGE_IS_running);
    return on_dismissed(s);
}

/* If a close would not stop the provider, only the end of a stream tells its cost. So the edge reads
 * on without the client. */
static enum edge_money_state on_cut(struct step *s)
{
    if (!s->t->call->stream || !edge_try_may_go_on(s->t))
        return act(s, EDGE_DO_stop, EDGE_IS_running);
    if (s->m->end.client != EDGE_CLIENT_WAITS || s->event->parting.awaits_review)
        return go_on(s);
    return on_dismissed(s);
}

/* ---- the end of the call ---- */

static void note_close(struct step *s, enum edge_provider_end how)
{
    note_end(s, (struct edge_end){.provider = how});
}

/* Notes the end of a try whose error is charged for unseen work (error.h). */
static void judge_error(struct step *s)
{
    note_close(s, edge_error_end(s->t, s->facts->answer, s->event->end.error));
}

/* The first cause counts, so the special ones come before the general one. */
static enum edge_money_state on_closed(struct step *s)
{
    const bool was_open = s->event->end.was_open;
    const bool is_unwanted = edge_end_is_deserted(s->m->end) || s->facts->answer->shut_down;
    if (was_open)
        note_close(s, s->event->end.cause);
    if (was_open && is_unwanted && can_cancel(s))
        note_close(s, EDGE_PROVIDER_CANCELLED);
    judge_error(s);
    if (was_open)
        note_close(s, EDGE_PROVIDER_CLOSED);
    return go_on(s);
}

static enum edge_money_state on_ended(struct step *s)
{
    struct edge_held *held = &s->m->held;
    if (s->event->end.was_unsent)
        return release(s);
    if (held->extension.under_way)
        held->unanswered = held->asked;
    held->extension.under_way = false;
    judge_error(s);
    if (!edge_answer_is_charged(s->facts->answer, s->event->end.error_is_billed))
        return release(s);
    return act(s, EDGE_DO_finish, EDGE_IS_finishing);
}

/* ---- from there to the charge; each function goes on to the one before it ---- */

static enum edge_money_state settle(struct step *s)
{
    INVARIANT(!s->m->bound.for_count);
    INVARIANT(!s->m->held.extension.under_way);
    return act(s, EDGE_DO_settle, EDGE_IS_ending);
}

/* A stream has reached a lowered bound. As after any cut, a refused extend names the ceiling. */
static enum edge_money_state name_ceiling(struct step *s)
{
    const struct edge_money *m = s->m;
    const int64_t wanted_nanos = m->constraints.wanted_nanos;
    if (m->held.cut != EDGE_CUT_AT_BOUND || s->facts->lacks_money || s->facts->is_last_try ||
        wanted_nanos <= m->bound.amount_nanos)
        return settle(s);
    return extend(s, all_output(&m->bound, wanted_nanos), EDGE_IS_naming);
}

static enum edge_money_state catch_up(struct step *s)
{
    struct edge_money *m = s->m;
    const struct edge_answer *a = s->facts->answer;
    if (!edge_bound_can_grow(&m->bound) || s->facts->is_last_try)
        return name_ceiling(s);
    const bool stuck = m->held.cut == EDGE_CUT_BY_EDGE || m->held.extension.failed;
    /* The ledger has probably granted that step, and the money may not buy it twice. If it has not,
     * the report is charged all the same. */
    const struct edge_step *asked = &m->held.unanswered;
    const struct edge_cover *c = &m->bound.cover;
    const bool is_more = asked->tokens > c->tokens || asked->tools > c->rounds.tools;
    if (!stuck && is_more && edge_answer_is_reported(s->t, a))
        edge_grow_take(&m->bound, *asked);
    struct edge_step step;
    if (!edge_grow_catch_up(s->t, a, stuck, &step))
        return name_ceiling(s);
    return extend(s, step, EDGE_IS_catching_up);
}

static enum edge_money_state on_finished(struct step *s)
{
    const struct edge_answer *a = s->facts->answer;
    s->m->held.cut = s->event->finished;
    if (!s->facts->has_time)
        return catch_up(s);
    count_late(s, a);
    if (!s->m->counts.under_way || edge_answer_has_input(s->t, a))
        return catch_up(s);
    return act(s, EDGE_DO_go_on, EDGE_IS_counting_late);
}

static enum edge_money_state on_counted_late(struct step *s)
{
    edge_counts_take(&s->m->counts, s->event->counted_tokens);
    s->facts->try.count = edge_counts_of(&s->m->counts, s->t->route, s->t->call);
    return catch_up(s);
}

static enum edge_money_state on_caught_up(struct step *s)
{
    (void)take_extension(s);
    return name_ceiling(s);
}

static enum edge_money_state on_named(struct step *s)
{
    (void)take_extension(s);
    return settle(s);
}

/* ---- the ledger's decision ---- */

/* The next hold is reserved only after the ledger has ended the last one, so a call never has two. */
static enum edge_money_state reserve_again(struct step *s, enum edge_action_kind kind)
{
    if (!s->event->decided.is_ok || s->facts->client_gone || s->facts->is_last_try)
        return answer_client(s);
    edge_remedy_renew(&s->m->constraints);
    return act(s, kind, EDGE_IS_sizing);
}

static enum edge_money_state on_replaced(struct step *s)
{
    return reserve_again(s, EDGE_DO_replan);
}

static enum edge_money_state on_decided(struct step *s)
{
    if (!s->event->decided.has_other_try || s->m->bound.for_count)
        return answer_client(s);
    return reserve_again(s, EDGE_DO_retry);
}

/* ---- the moves ---- */

#define IN(state, event) [EDGE_IS_##state][EDGE_ON_##event]
#define TO(state) (1U << EDGE_IS_##state)
#define TO_RESERVE (TO(sizing) | TO(reserving))
#define TO_REMEDY (TO(sizing) | TO(remedying) | TO(waiting) | TO(topping_up) | TO(over))

/* Each row has a state, an event, the function that takes it, and the states that may follow. */
static const struct move {
    enum edge_money_state (*take)(struct step *s);
    uint32_t to;
} moves[EDGE_MONEY_STATE_COUNT][EDGE_MONEY_EVENT_COUNT] = {
    IN(sizing, moved) = {on_moved, TO(sizing)},
    IN(sizing, sized) = {on_sized, TO_RESERVE},
    IN(reserving, granted) = {on_granted, TO(held)},
    IN(reserving, refused) = {on_refused, TO_REMEDY},
    IN(remedying, moved) = {on_moved, TO(remedying)},
    IN(remedying, sized) = {on_sized, TO_RESERVE},
    IN(remedying, unable) = {next_remedy, TO_REMEDY},
    IN(waiting, unable) = {next_remedy, TO_REMEDY},
    IN(waiting, turn) = {on_turn, TO(sizing)},
    IN(waiting, time) = {stop_waiting, TO(sizing) | TO(over)},
    IN(waiting, given_up) = {answer_client, TO(over)},
    IN(topping_up, topup) = {on_topup, TO(sizing) | TO(over)},

    IN(held, changed) = {on_changed, TO(held) | TO(covering)},
    IN(held, cleared) = {on_cleared, TO(counting) | TO(lowering) | TO(running) | TO(replacing)},
    IN(held, given_up) = {release, TO(ending)},
    IN(covering, extended) = {on_covered, TO(held) | TO(replacing) | TO(ending)},
    IN(covering, unable) = {on_covered, TO(ending)},
    IN(covering, given_up) = {release, TO(ending)},
    IN(counting, counted) = {replace, TO(replacing)},
    IN(counting, given_up) = {replace, TO(replacing)},
    IN(lowering, sized) = {on_lowered, TO(lowering) | TO(running) | TO(replacing) | TO(ending)},
    IN(lowering, given_up) = {release, TO(ending)},

    IN(running, given_up) = {release, TO(ending)},
    IN(running, host) = {on_host, TO(running)},
    IN(running, output) = {on_output, TO(running)},
    IN(running, time) = {on_tick, TO(running)},
    IN(running, extended) = {on_grown, TO(running)},
    IN(running, unable) = {on_grown, TO(running)},
    IN(running, counted) = {keep_count, TO(running)},
    IN(running, left) = {on_left, TO(running)},
    IN(running, dismissed) = {on_dismissed, TO(running)},
    IN(running, barred) = {on_barred, TO(running)},
    IN(running, cut) = {on_cut, TO(running)},
    IN(running, closed) = {on_closed, TO(running)},
    IN(running, ended) = {on_ended, TO(finishing) | TO(ending)},

    IN(finishing, counted) = {keep_count, TO(finishing)},
    IN(finishing, finished) = {on_finished,
                               TO(counting_late) | TO(catching_up) | TO(naming) | TO(ending)},
    IN(counting_late, counted) = {on_counted_late, TO(catching_up) | TO(naming) | TO(ending)},
    IN(catching_up, extended) = {on_caught_up, TO(naming) | TO(ending)},
    IN(catching_up, unable) = {on_caught_up, TO(naming) | TO(ending)},
    IN(naming, extended) = {on_named, TO(ending)},
    IN(naming, unable) = {on_named, TO(ending)},

    IN(replacing, decided) = {on_replaced, TO(sizing) | TO(over)},
    IN(ending, decided) = {on_decided, TO(sizing) | TO(over)},
    IN(over, topup) = {answer_client, TO(over)}, /* That state only explains the refusal. */
};

/* A call has one hold at a time, and only a settle or a release ends it. */
static void step_invariants(const struct edge_money *m, bool had_hold, enum edge_action_kind action)
{
    const bool ends_hold = action == EDGE_DO_settle || action == EDGE_DO_release;
    INVARIANT(ends_hold == (had_hold && !edge_money_holds(m)));
    INVARIANT(action != EDGE_DO_reserve || !had_hold);
    INVARIANT(action != EDGE_DO_extend || edge_money_holds(m));
    INVARIANT(action != EDGE_DO_count || edge_money_holds(m));
    INVARIANT(action != EDGE_DO_answer || !had_hold);
}

struct edge_action edge_money_step(struct edge_money *m, struct edge_facts *facts,
                                   const struct edge_event *event)
{
    const struct move *move = &moves[m->state][event->kind];
    struct step s = {.m = m, .facts = facts, .event = event};
    if (facts != NULL)
        s.t = &facts->try;
    const bool had_hold = edge_money_holds(m);
    CHECK(move->take != NULL);
    const enum edge_money_state next = move->take(&s);
    CHECK((move->to & (1U << next)) != 0);
    m->state = next;
    INVARIANTS(step_invariants(m, had_hold, s.action.kind));
    return s.action;
}
