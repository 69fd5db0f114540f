/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/reserve/advice.h"

#include "edge/exchange/agent.h"
#include "edge/exchange/reserve/provisional.h"
#include "edge/money/afford.h"
#include "edge/money/tokens.h"
#include "proto/base/shell.h"
#include "proto/message/private_budget.h"
#include "proto/text/printed.h"

#include <stdio.h>
#include <sys/param.h>

enum {
    CAUSE_BYTES = 256,
    SHORTEST_TOKENS = 160, /* that are held for the input of a call with one short message */
};

/* Ends a sentence about the input with what makes it large. Returns the remedy. */
static const char *blame_input(const struct exchange_refused *f, struct proto_text *t)
{
    const struct edge_parts *parts = &f->t->call->parts;
    const bool is_sized =
        f->t->bound->for_count || f->t->bound->counted || f->t->bound->billed.bound > 0;
    if (parts->windowed != NULL && !is_sized) {
        proto_text_put(t, ": the model's whole context window counts for ");
        proto_text_put(t, parts->windowed);
        proto_text_put(t, ".");
        return f->holds_window_for_id ? "Send the conversation itself in 'input'"
                                      : "Leave that part out";
    }
    if (parts->hosted > parts->summaries) {
        proto_text_put(t, ": the model reads it again after each call of a hosted tool.");
        return "Allow fewer calls of hosted tools";
    }
    if (f->t->bound->stored_tokens > f->t->bound->input_tokens / 2) {
        proto_text_put(t, ", with up to ");
        proto_text_int(t, f->t->bound->stored_tokens);
        proto_text_put(t, " tokens of stored context.");
        return "Start a new conversation";
    }
    proto_text_put(t, ".");
    return "Send less";
}

/* Tokens of each answer that are held whatever max_tokens is. */
static int64_t beyond_bound(const struct exchange_refused *f)
{
    return edge_bound_beyond(f->t->bound, f->t->call);
}

/* ---- money ---- */

/* A part of the hold, with its share of the fee. */
static int64_t with_fee(const struct exchange_refused *f, int64_t nanos)
{
    const int64_t needed = edge_refusal_needed(f->error);
    const int64_t held = MAX(f->t->bound->amount_nanos, 1);
    return (int64_t)((__int128)MIN(nanos, held) * needed / held);
}

/* What the model costs for each call, whatever its size. */
static int64_t price_of_call(const struct exchange_refused *f)
{
    const struct edge_price *p = edge_prices_find(f->t->prices, f->t->bound->price_model);
    return p != NULL ? edge_unit_price(p, PROTO_UNIT_request) / EDGE_PRICE_UNITS : 0;
}

/* Ends a sentence about the hold with what has a price of its own. Returns the remedy. */
static const char *blame_others(const struct edge_parts *parts, struct proto_text *t)
{
    if (parts->image_calls > 0) {
        proto_text_put(t, " for its input and for the images that it may make.");
        return "Lower max_tool_calls";
    }
    if (parts->n_others > 0) {
        proto_text_put(t, " for its input and for its fallback models.");
        return "Name fewer fallbacks or lower max_tokens";
    }
    proto_text_put(t, " for its input and for the queries that grounding may make.");
    return "Leave grounding out";
}

static void begin_sentence(struct proto_text *t)
{
    if (t->n > 0)
        proto_text_put(t, " ");
}

static const char *spend_less(const struct exchange_refused *f, int64_t room, const char *lower,
                              struct proto_text *cause)
{
    const struct edge_call *call = f->t->call;
    const struct edge_cover *c = &f->t->bound->cover;
    if ((f->t->bound->flags & PROTO_RESERVE_UNPRICED) != 0 || room < EDGE_NOTHING_NANOS)
        return ""; /* the hold of a model without a price is the same for all calls */
    if (!call->bounds_output && call->parts.windowed == NULL && f->t->bound->stored_tokens == 0)
        return "Send less";
    const int64_t input = with_fee(f, edge_cover_nanos(c, 0));
    const int64_t least = with_fee(f, edge_cover_nanos(c, call->choices * (beyond_bound(f) + 1)));
    /* A conversation that has nearly filled the room would get only a few tokens more. */
    const bool outgrown =
        f->t->bound->stored_tokens > f->t->bound->input_tokens / 2 && input > room / 10 * 9;
    if (call->bounds_output && least <= room && !outgrown)
        return lower;
    if (call->bounds_output && least - input + with_fee(f, price_of_call(f)) > room)
        return "";
    const bool others = call->parts.n_others > 0 || call->parts.queries > 0;
    begin_sentence(cause);
    proto_text_put(cause, others ? "It holds $" : "Its input alone can cost up to $");
    proto_text_money(cause, input + (EDGE_NOTHING_NANOS - 1 - (input - 1) % EDGE_NOTHING_NANOS));
    return others ? blame_others(&call->parts, cause) : blame_input(f, cause);
}

static int64_t affordable_output(const struct exchange_refused *f, int64_t nanos)
{
    const int64_t needed = edge_refusal_needed(f->error);
    if (nanos >= needed)
        return 0;
    const int64_t cover = edge_afford_cover(f->t->bound, needed, nanos);
    return edge_afford_bound(f->t->bound, f->t->call, cover);
}

/* What the smallest call to this model holds. */
static int64_t smallest_hold(const struct exchange_refused *f)
{
    const struct edge_call *call = f->t->call;
    const struct edge_price *p = edge_prices_find(f->t->prices, f->t->bound->price_model);
    if (call->by_piece && call->pieces > 0)
        return with_fee(f, f->t->bound->amount_nanos / call->pieces);
    const int64_t each = p != NULL ? MAX(edge_unit_price(p, PROTO_UNIT_input), 0) : 0;
    const int64_t tokens = MIN(f->t->bound->input_tokens, SHORTEST_TOKENS);
    return with_fee(f, price_of_call(f) + each / EDGE_PRICE_UNITS * tokens);
}

/* Ends a sentence about the hold with the part that makes up most of it. */
static const char *why_needed(const struct exchange_refused *f)
{
    const struct edge_call *call = f->t->call;
    const struct edge_bound *b = f->t->bound;
    if (b->for_count)
        return " before its input can be counted";
    if ((b->flags & PROTO_RESERVE_UNPRICED) != 0)
        return "";
    const int64_t half = b->amount_nanos / 2;
    const int64_t unwritten = edge_cover_nanos(&b->cover, 0);
    if (call->bounds_output && unwritten < half)
        return ", mostly for its output";
    const bool has_others = call->parts.n_others > 0 || call->parts.queries > 0;
    const int64_t input = unwritten - b->margin_nanos - price_of_call(f);
    if (call->dialect->turns != NULL && !has_others && input >= half)
        return ", in case the provider's cache misses";
    return "";
}

/* Says what is left, and why the call needs more. Returns a remedy that helps with what is left. */
static const char *explain_money(const struct exchange_refused *f, const struct proto_result *r,
                                 const char *lower, struct proto_text *cause)
{
    struct edge_error *e = f->error;
    const struct edge_call *call = f->t->call;
    const int64_t room = edge_refusal_left(e, r);
    edge_error_word_left(e, r->code, why_needed(f));
    const bool tells_room = e->has_budget && !proto_budget_is_private(&e->budget);
    if (tells_room && r->code == PROTO_REQUEST_EXCEEDS_BUDGET && room < e->budget.limit)
        proto_text_printf(cause, "$%s of the budget is left.",
                          proto_dollars(room - room % EDGE_NOTHING_NANOS).text);
    if (f->t->bound->for_count) { /* The input is not known, so no bound is sure to fit. */
        edge_error_word_least(e);
        return "";
    }
    if (room < smallest_hold(f))
        return "";
    if (f->t->count.failed)
        edge_error_add(e, " The provider's count of the input failed. With a count, another try "
                          "may need less.");
    /* The figure would show the room. With hosted tools or fallbacks, it is not exact. */
    const bool names_bound = tells_room && call->parts.hosted == 0 && call->parts.n_others == 0;
    const int64_t fits = names_bound ? affordable_output(f, room) : 0;
    const char *remedy = spend_less(f, room, lower, cause);
    if (remedy == lower && fits > 0) {
        begin_sentence(cause);
        proto_text_printf(cause, "It holds %lld tokens of output, and a bound of %lld fits.",
                          (long long)f->t->bound->cover.tokens, (long long)fits);
    }
    const int64_t rounds = call->parts.hosted - call->parts.summaries;
    if (remedy == lower && call->bounds_round && rounds > 0) {
        begin_sentence(cause);
        proto_text_printf(cause,
                          "With hosted tools, the model may run %lld times, and write max_tokens "
                          "each time.",
                          (long long)rounds + 1);
    }
    return remedy;
}

static void name_allowance(const struct exchange_refused *f)
{
    if (beyond_bound(f) > 0 && f->t->call->bounds_output &&
        edge_cover_is_whole(&f->t->bound->cover))
        edge_error_add(f->error,
                       " This model can write more than max_tokens, so %lld more tokens are held.",
                       (long long)beyond_bound(f));
}

/* ---- tokens ---- */

static const char *need_less(const struct exchange_refused *f, const char *lower,
                             struct proto_text *cause)
{
    const struct edge_call *call = f->t->call;
    const struct proto_limited *l = &f->error->limit;
    const struct proto_tokens t = edge_tokens(f->t, f->raised);
    const bool strict = l->strict || (t.least == 0 && l->needed != t.likely);
    if (l->needed == UINT32_MAX && call->unbounded != NULL) {
        proto_text_put(cause, "The cause is ");
        proto_text_put(cause, call->unbounded);
        if (call->parts.culprit.of == call->unbounded && call->parts.culprit.name[0] != '\0') {
            proto_text_put(cause, ": ");
            proto_text_put(cause, call->parts.culprit.name);
        }
        proto_text_put(cause, ".");
        return "Leave that out";
    }
    const int64_t input = strict         ? f->t->bound->input_tokens + call->extra_output
                          : t.least != 0 ? edge_bound_least_input(f->t->bound, call)
                                         : f->t->bound->likely_input;
    const int64_t beyond = strict ? call->choices * beyond_bound(f) : 0;
    if (strict)
        proto_text_put(cause, l->skip_cache_reads
                                  ? "The limit is strict, so it counts the most that a call can "
                                    "need, with input that may miss the cache. "
                                  : "The limit is strict, so it counts the most that a call can "
                                    "need. ");
    if (call->bounds_output && input + beyond + call->choices <= l->limit) {
        if (strict && edge_bound_is_own(f->t->bound, call)) {
            proto_text_put(cause, "This call names no bound of its output, and gets ");
            proto_text_int(cause, f->t->bound->max_output);
            proto_text_put(cause, ". ");
        }
        proto_text_put(cause, "A bound of ");
        proto_text_int(cause, (l->limit - input - beyond) / call->choices);
        proto_text_put(cause, " tokens fits.");
        return lower;
    }
    if (beyond >= l->limit) {
        proto_text_put(cause, "This model can write more than max_tokens.");
        return "Use another model";
    }
    proto_text_put(cause, "Its input is too large");
    if (strict || t.least == 0)
        return blame_input(f, cause);
    proto_text_put(cause, "."); /* only its text has counted */
    return "Send less";
}

/* ---- no bound ---- */

static void explain_unbounded(const struct exchange_refused *f)
{
    struct edge_error *e = f->error;
    const struct edge_call *call = f->t->call;
    const bool lacks_window = f->t->bound->window == 0 && call->parts.unbounded == NULL &&
                              (call->parts.windowed != NULL || call->parts.found == EDGE_FOUND_ANY);
    const char *remedy = f->holds_window_for_id && lacks_window
                             ? "Send the conversation itself in 'input'"
                         : call->amends.endless ? "Name a bound of the output"
                                                : "Leave that out";
    char way_out[sizeof(struct base_shell_word) + 96] =
        "allow it: holdfastctl org set --allow-unbounded yes";
    const struct edge_price *row = edge_prices_find(f->t->prices, f->t->bound->price_model);
    const bool lacks_search =
        call->parts.searches > 0 && row != NULL && edge_unit_price(row, PROTO_UNIT_web_search) < 0;
    if (lacks_search)
        (void)snprintf(way_out, sizeof way_out,
                       "add that price: holdfastctl price set %s --per-search DOLLARS",
                       base_shell_word(row->model).text);
    else if (lacks_window)
        (void)snprintf(way_out, sizeof way_out, "%s",
                       edge_bound_is_provisional(f->t->bound)
                           ? "price this new model: holdfastctl price update"
                           : "add the window to the model's price (--max-input).");
    char culprit[EDGE_CULPRIT_BYTES];
    edge_call_name_culprit(call, culprit);
    edge_error_set(e, 400, "unbounded_request", "unbounded_request",
                   "The cost of this request has no upper bound (%s), and the organisation does "
                   "not allow such requests. %s%s%s, or ask the operator to %s",
                   call->unbounded, culprit,
                   lacks_window ? "The model's context window is not known. " : "", remedy,
                   way_out);
}

/* A person can seldom change max_tokens. Programs can, and may know the order of the sentences. */
static bool is_read_by_person(const struct exchange_refused *f)
{
    if (!f->error->has_budget || f->t->config->nm_budget_errors)
        return false;
    const unsigned scope = f->error->budget.scope;
    return scope == PROTO_SCOPE_member || scope == PROTO_SCOPE_team ||
           exchange_agent_of(f->request->http) != AGENT_OTHER;
}

void exchange_advise(const struct exchange_refused *f, const struct proto_result *r)
{
    char text[CAUSE_BYTES] = "", lower[CAUSE_BYTES] = "";
    struct proto_text cause = proto_text_over(text, sizeof text);
    struct edge_error *e = f->error;
    const uint64_t index = e->ledger_index;
    if (f->t->call->bounds_output)
        (void)snprintf(lower, sizeof lower, "Lower %s", f->t->call->dialect->bound_field);
    if (r->code == PROTO_UNBOUNDED_REQUEST && f->t->call->unbounded != NULL) {
        explain_unbounded(f);
    } else if (r->code == PROTO_MODEL_UNPRICED) {
        exchange_refuse_unpriced(f->t, f->request, e);
    } else if (r->code == PROTO_REQUEST_EXCEEDS_LIMIT) {
        edge_error_advise(e, text, need_less(f, lower, &cause), false);
    } else if (e->has_budget && r->body.refused.of_others) {
        edge_error_advise(e, "", "", false);
        edge_error_add(e, " The budget counts a fallback or tool model of this call. Without that "
                          "model, it does not apply.");
    } else if (e->has_budget || e->has_credit) {
        /* The clients of nm_budget_errors know the text, so only the remedy depends on the call. */
        const char *remedy = "";
        if (!e->has_budget || !f->t->config->nm_budget_errors)
            remedy = explain_money(f, r, lower, &cause);
        else if (edge_refusal_left(e, r) >= smallest_hold(f))
            remedy = spend_less(f, edge_refusal_left(e, r), lower, &cause);
        if (is_read_by_person(f))
            edge_error_advise_person(e, text, remedy, f->t->config->batches.enabled);
        else
            edge_error_advise(e, text, remedy, f->t->config->batches.enabled);
        name_allowance(f);
    }
    e->ledger_index = index; /* A new message has reset it. */
}

/* ---- an extend ---- */

/* A lower bound would only end the call sooner. Waiting does not help if its own hold is in the way. */
static void advise_extend(const struct edge_try *t, const struct proto_result *r,
                          struct edge_error *e)
{
    static const char wait[] = " Try again shortly.";
    const struct proto_short_of *s = &r->body.short_of;
    edge_error_advise(e, "", "", false);
    char *at = e->has_budget || e->has_credit ? strstr(e->message, wait) : NULL;
    if (at == NULL)
        return;
    const __int128 room =
        e->has_budget ? (__int128)e->budget.limit - e->budget.spent - e->budget.needed
                      : (__int128)s->available + s->promo + s->credit_left + s->held - s->needed;
    if (t->bound->amount_nanos <= room)
        return;
    memmove(at, at + strlen(wait), strlen(at + strlen(wait)) + 1);
    if (e->budget.child == 0)
        edge_error_add(e, " Ask an administrator to %s.",
                       e->has_budget ? "raise the limit" : "top up");
}

/* Words the refusal anew if other calls are not to blame. */
static void explain_extend(const struct edge_try *t, const struct edge_held *held, bool streams,
                           const struct proto_result *r, struct edge_error *e)
{
    const struct proto_short_of *s = &r->body.short_of;
    if (t->config->nm_budget_errors || (!e->has_budget && !e->has_credit))
        return;
    const __int128 own =
        (__int128)t->bound->amount_nanos * held->grant.nanos / MAX(held->first_nanos, 1);
    __int128 spare; /* after the extension, if nothing were held */
    if (e->has_budget)
        spare =
            (__int128)e->budget.limit - e->budget.spent - e->budget.set_aside - e->budget.needed;
    else
        spare = (__int128)edge_refusal_left(e, r) + s->held - s->needed;
    if (own <= spare)
        return;
    edge_error_word_outgrown(e, (int64_t)own);
    const struct edge_call *call = t->call;
    if (t->bound->watch.wanted > 0)
        edge_error_add(e, " The model may call more hosted tools, and reads its input again after "
                          "each call.");
    else if (streams && call->max_output > 0)
        edge_error_add(e, " A lower %s may help: no estimate cuts a stream whose whole bound fits.",
                       call->dialect->bound_field);
}

void exchange_advise_extend(const struct edge_try *t, const struct edge_held *held, bool streams,
                            const struct proto_result *r, struct edge_error *e)
{
    advise_extend(t, r, e);
    explain_extend(t, held, streams, r, e);
}
