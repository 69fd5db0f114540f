/* SPDX-License-Identifier: Apache-2.0
 * The message of a 402 mentions the reset only if the call will then fit all its budgets, and the
 * team's lead only if a lead's raise would help a personal key. If holds are the cause, it names
 * them and any money kept free for streams; a batch counts as a running call. At most one hint
 * follows. For a cut stream, the amount left excludes that stream's hold, although a part of it may
 * be released.
 */
#include "edge/exchange/reserve/advice.h"

#include "edge/dialect/counter.h"
#include "edge/exchange/agent.h"
#include "edge/exchange/reserve/futile_counts.h"
#include "edge/exchange/reserve/provisional.h"
#include "edge/money/afford.h"
#include "edge/money/tokens.h"
#include "proto/base/shell.h"
#include "proto/message/private_budget.h"
#include "proto/message/tentative.h"

#include <stdio.h>
#include <sys/param.h>

enum {
    CAUSE_BYTES = 256,
    SHORTEST_TOKENS = 160, /* that are held for the input of a call with one short message */
    LOWEST_BOUND = 16,     /* OpenAI's Responses API rejects a lower output bound. */
};

#define HOSTED_TOOLS_HINT "The call needs less without hosted tools, such as web search."
#define INPUT_HINT "A shorter or new conversation needs less."
#define UNCOUNTED_HINT                                                                             \
    "The input was not counted, because many counted calls were just refused; a later try may "    \
    "need less."
#define OTHER_MODEL_HINT "The budget counts a fallback or tool model of this call."

/* Returns the field in which the client sends its output bound. */
static const char *bound_field(const struct edge_call *call)
{
    if (call->bound_alias != NULL)
        return call->bound_alias;
    return call->dialect->bound_field;
}

static bool holds_window(const struct exchange_refused *f)
{
    const struct edge_bound *b = f->t->bound;
    const bool is_sized = b->for_count || b->counted || b->billed.bound > 0;
    return f->t->call->parts.windowed != NULL && !is_sized;
}

static bool is_mostly_stored(const struct exchange_refused *f)
{
    return f->t->bound->stored_tokens > f->t->bound->input_tokens / 2;
}

/* Ends a sentence about the input with what makes it large. Returns the remedy. */
static const char *blame_input(const struct exchange_refused *f, struct proto_text *t)
{
    const struct edge_parts *parts = &f->t->call->parts;
    if (holds_window(f)) {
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
    if (is_mostly_stored(f)) {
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

static void name_allowance(const struct exchange_refused *f)
{
    if (beyond_bound(f) > 0 && f->t->call->bounds_output &&
        edge_cover_is_whole(&f->t->bound->cover))
        edge_error_add(f->error,
                       " This model can write more than max_tokens, so %lld more tokens are held.",
                       (long long)beyond_bound(f));
}

/* Returns a hint about a part of the request that makes its hold large, or NULL. */
static const char *hint_at_part(const struct exchange_refused *f)
{
    const struct edge_parts *parts = &f->t->call->parts;
    if (parts->image_calls > 0)
        return "A lower max_tool_calls holds less for images.";
    if (parts->n_others > 0)
        return "The call needs less without its fallback models.";
    if (parts->queries > 0 || parts->hosted > parts->summaries)
        return HOSTED_TOOLS_HINT;
    if (f->holds_window_for_id && holds_window(f))
        return "The call needs less with the conversation itself in 'input'.";
    return NULL;
}

/* Returns the output bound with which the call fits `room`, or 0 if its sender cannot use one. The
 * user of a coding agent does not choose the bound. */
static int64_t fitting_bound(const struct exchange_refused *f, int64_t room)
{
    const struct edge_call *call = f->t->call;
    if (!call->bounds_output || call->max_output == 0 || call->lifted_output > 0 ||
        exchange_agent_of(f->request->http) != AGENT_OTHER)
        return 0;
    const int64_t cover = edge_afford_cover(f->t->bound, edge_refusal_needed(f->error), room);
    const int64_t tokens = edge_afford_bound(f->t->bound, call, cover);
    if (tokens < LOWEST_BOUND || tokens <= f->t->bound->thinking_budget)
        return 0;
    return tokens;
}

/* Returns whether the input alone exceeds `room`, or leaves too little of it for the output. */
static bool is_input_too_long(const struct exchange_refused *f, int64_t room)
{
    const struct edge_bound *b = f->t->bound;
    if (!f->t->call->bounds_output || b->input_tokens <= SHORTEST_TOKENS)
        return false;
    const int64_t input = with_fee(f, edge_cover_nanos(&b->cover, 0));
    const int64_t needed = edge_refusal_needed(f->error);
    return input > room || edge_remedy_would_fit(f->t, needed, room + input - smallest_hold(f));
}

/* Adds at most one hint on how the call can fit `room`. */
static void add_hint(const struct exchange_refused *f, int64_t room)
{
    struct edge_error *e = f->error;
    const struct edge_call *call = f->t->call;
    const char *part = hint_at_part(f);
    const int64_t tokens = fitting_bound(f, room);
    /* The figure would show a hidden amount. With summaries, it is not exact. */
    const bool tells_tokens =
        e->has_budget && !proto_budget_is_private(&e->budget) && call->parts.hosted == 0;
    if (f->t->count.failed)
        edge_error_add(e, " The provider's count of the input failed; another try may need less.");
    else if (part != NULL)
        edge_error_add(e, " %s", part);
    else if (tokens > 0 && tells_tokens)
        edge_error_add(e, " A %s of %lld fits this budget.", bound_field(call), (long long)tokens);
    else if (tokens > 0)
        edge_error_add(e, " A lower %s may fit.", bound_field(call));
    else if (holds_window(f))
        edge_error_add(e, " The model's whole context window is held for %s.",
                       call->parts.windowed);
    else if (is_input_too_long(f, room))
        edge_error_add(e, " " INPUT_HINT);
    else if (call->max_output > 0)
        name_allowance(f);
}

static bool fits_after_reset(const struct exchange_refused *f)
{
    const struct proto_refused *r = &f->error->budget;
    if (f->t->bound->for_count) /* The need is not known, so no other budget may be tighter. */
        return r->reset_room >= MAX(r->needed, r->limit);
    if (r->of_others) /* `needed` is only this budget's part of the hold. */
        return r->reset_room >= MAX(r->needed, f->t->bound->amount_nanos);
    return edge_remedy_would_fit(f->t, r->needed, r->reset_room);
}

static bool lacked_count(const struct exchange_refused *f)
{
    return f->lacked_count && edge_counter_of(f->t->call, f->t->route) != NULL;
}

/* A count cannot add much to such an input, so the output bound is what does not fit. */
static bool has_short_input(const struct exchange_refused *f)
{
    return f->t->call->parts.windows == 0 && f->t->bound->input_tokens <= SHORTEST_TOKENS;
}

static void explain_money(const struct exchange_refused *f, const struct proto_result *r)
{
    struct edge_error *e = f->error;
    const struct edge_bound *b = f->t->bound;
    edge_error_word_money(e, "this call", e->has_budget && fits_after_reset(f));
    const int64_t room = edge_refusal_left(e, r) - e->budget.growth_room;
    const bool is_priced = (b->flags & PROTO_RESERVE_UNPRICED) == 0;
    const bool less_may_fit = e->lack == EDGE_LACK_SPENT && is_priced &&
                              room >= MAX(smallest_hold(f), EDGE_NOTHING_NANOS);
    if (f->lacked_seat && e->lack == EDGE_LACK_RUNNING)
        edge_error_add(e, " Too many calls are waiting already.");
    else if (less_may_fit && lacked_count(f))
        edge_error_add(e, " " UNCOUNTED_HINT);
    else if (e->budget.of_others)
        edge_error_add(e, " " OTHER_MODEL_HINT);
    else if (e->budget.narrowed)
        edge_error_add(e, " Other models do not count towards this budget.");
    else if (less_may_fit && !b->for_count)
        add_hint(f, room);
    else if (less_may_fit && is_input_too_long(f, room)) /* It is held at its fewest tokens. */
        edge_error_add(e, " " INPUT_HINT);
    else if (less_may_fit && has_short_input(f) && fitting_bound(f, room) > 0)
        edge_error_add(e, " A lower %s may fit.", bound_field(f->t->call));
}

/* ---- nm_budget_errors: programs match this text, so it must not change ---- */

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
    const bool outgrown = is_mostly_stored(f) && input > room / 10 * 9;
    if (call->bounds_output && least <= room && !outgrown)
        return lower;
    if (call->bounds_output && least - input + with_fee(f, price_of_call(f)) > room)
        return "";
    const bool others = call->parts.n_others > 0 || call->parts.queries > 0;
    proto_text_put(cause, others ? "It holds $" : "Its input alone can cost up to $");
    proto_text_money(cause, input + (EDGE_NOTHING_NANOS - 1 - (input - 1) % EDGE_NOTHING_NANOS));
    return others ? blame_others(&call->parts, cause) : blame_input(f, cause);
}

static void explain_as_nm(const struct exchange_refused *f)
{
    struct edge_error *e = f->error;
    if (e->budget.of_others) {
        edge_error_word_nm(e, "", "");
        edge_error_add(e, " " OTHER_MODEL_HINT " Without that model, it does not apply.");
        return;
    }
    char text[CAUSE_BYTES] = "", lower[CAUSE_BYTES] = "";
    struct proto_text cause = proto_text_over(text, sizeof text);
    const char *smaller = "";
    if (f->t->call->bounds_output)
        (void)snprintf(lower, sizeof lower, "Lower %s", f->t->call->dialect->bound_field);
    if (edge_error_left(e) >= smallest_hold(f))
        smaller = spend_less(f, edge_error_left(e), lower, &cause);
    edge_error_word_nm(e, text, smaller);
    name_allowance(f);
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
        if (strict && call->max_output == 0 && edge_bound_is_own(f->t->bound, call)) {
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
    char way_out[sizeof(struct base_shell_word) + 128] =
        "allow it: holdfastctl org set --allow-unbounded yes";
    const struct edge_price *row = edge_prices_find(f->t->prices, f->t->bound->price_model);
    const bool lacks_search =
        call->parts.searches > 0 && row != NULL && edge_unit_price(row, PROTO_UNIT_web_search) < 0;
    const bool lacks_image =
        row != NULL && call->parts.unbounded == NULL && call->unbounded == call->parts.image_out.of;
    if (lacks_search)
        (void)snprintf(way_out, sizeof way_out,
                       "add that price: holdfastctl price set %s --per-search DOLLARS",
                       base_shell_word(row->model).text);
    else if (lacks_image)
        (void)snprintf(way_out, sizeof way_out,
                       "add the model's image_output price: holdfastctl price update, or "
                       "holdfastctl price set %s --image-output DOLLARS",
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

void exchange_advise(const struct exchange_refused *f, const struct proto_result *r)
{
    char text[CAUSE_BYTES] = "", lower[CAUSE_BYTES] = "";
    struct proto_text cause = proto_text_over(text, sizeof text);
    struct edge_error *e = f->error;
    const uint64_t index = e->ledger_index;
    if (f->t->call->bounds_output)
        (void)snprintf(lower, sizeof lower, "Lower %s", bound_field(f->t->call));
    if (r->code == PROTO_UNBOUNDED_REQUEST && f->t->call->unbounded != NULL) {
        explain_unbounded(f);
    } else if (r->code == PROTO_MODEL_UNPRICED) {
        exchange_refuse_unpriced(f->t, f->request, e);
    } else if (r->code == PROTO_REQUEST_EXCEEDS_LIMIT && f->t->call->parts.windows > 0 &&
               lacked_count(f)) {
        edge_error_add(e, " " UNCOUNTED_HINT);
        e->no_retry = false;
        e->retry = true;
        e->retry_after_s = EDGE_FUTILE_PERIOD_S;
    } else if (r->code == PROTO_REQUEST_EXCEEDS_LIMIT) {
        edge_error_advise_tokens(e, text, need_less(f, lower, &cause));
    } else if (f->t->config->nm_budget_errors && edge_error_has_nm_form(e)) {
        explain_as_nm(f);
    } else if (e->has_budget || e->has_credit) {
        explain_money(f, r);
    }
    e->ledger_index = index; /* A new message has reset it. */
}

/* ---- an extend ---- */

/* The ledger counts the call's own hold among the running calls, but waiting does not free it.
 * `whole_nanos` is that hold with the refused extension. */
static enum edge_lack lack_of_extend(const struct proto_result *r, __int128 whole_nanos)
{
    const bool of_budget = r->shape == PROTO_SHAPE_refused;
    const int64_t set_aside = of_budget ? r->body.refused.set_aside : r->body.short_of.set_aside;
    const int64_t unconfirmed =
        of_budget ? r->body.refused.unconfirmed : r->body.short_of.unconfirmed;
    const __int128 lacking = whole_nanos - proto_unspent(r);
    if (lacking <= 0)
        return EDGE_LACK_RUNNING;
    if (lacking <= set_aside)
        return EDGE_LACK_CHILDREN;
    if (lacking <= unconfirmed)
        return EDGE_LACK_UNCONFIRMED;
    return EDGE_LACK_SPENT;
}

void exchange_advise_extend(const struct edge_try *t, const struct edge_held *held, bool streams,
                            const struct proto_result *r, struct edge_error *e)
{
    if (!e->has_budget && !e->has_credit) {
        edge_error_advise_tokens(e, "", "");
        return;
    }
    if (t->config->nm_budget_errors && edge_error_has_nm_form(e)) {
        edge_error_word_nm(e, "", "");
        return;
    }
    const __int128 own =
        (__int128)t->bound->amount_nanos * held->grant.nanos / MAX(held->first_nanos, 1);
    const __int128 whole = own + edge_refusal_needed(e);
    e->lack = lack_of_extend(r, whole);
    edge_error_word_money(e, "the rest of this call", whole <= e->budget.reset_room);
    if (e->lack != EDGE_LACK_SPENT)
        return;
    /* No estimate cuts a stream whose whole bound is held. */
    const bool is_cut_early = streams && !edge_remedy_has_lowered(t->constraints, t->bound);
    if (t->bound->watch.wanted > 0)
        edge_error_add(e, " " HOSTED_TOOLS_HINT);
    else if (is_cut_early && t->call->max_output > 0)
        edge_error_add(e, " A lower %s may help.", bound_field(t->call));
}
