/* SPDX-License-Identifier: Apache-2.0
 * What the ledger's refusals say to people: which ceiling it was, what is left, and what to do
 * (F17, F52).
 */
#include "edge/dialect/error.h"

#include "proto/message/private_budget.h"
#include "proto/message/tentative.h"
#include "proto/rules/budget.h"
#include "proto/text/printed.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>

enum {
    RETRY_AFTER_MAX_S = 60, /* some coding agents sleep for as long as they are told */
    PAYMENT_S = 5,          /* from a payment that is due to its credit, usually */
    PHRASE_BYTES = 64,      /* a few words with an amount or a time */
};

/* Copies a name of the ledger's answer, which ends before the error does, and lets *s view the
 * copy. */
static void keep(char out[PROTO_NAME_MAX + 1], struct proto_str *s)
{
    uint32_t n = s->n <= PROTO_NAME_MAX ? s->n : PROTO_NAME_MAX;
    if (n > 0)
        memcpy(out, s->p, n);
    out[n] = '\0';
    *s = (struct proto_str){out, n};
}

/* ---- amounts and times, short enough to read; the body's members are exact ---- */

static void put_dollars(struct proto_text *t, const char *before, int64_t nanos)
{
    proto_text_printf(t, "%s$%s", before, proto_dollars(nanos).text);
}

/* To a millionth of a dollar, down. */
static void put_about(struct proto_text *t, const char *before, int64_t nanos)
{
    put_dollars(t, before, nanos - nanos % 1000);
}

/* ... up, so that it is above what was said to be left. */
static void put_needed(struct proto_text *t, const char *before, int64_t nanos)
{
    int64_t more = nanos % 1000 == 0 || nanos > INT64_MAX - 1000 ? 0 : 1000 - nanos % 1000;
    put_dollars(t, before, nanos + more);
}

/* "2025-12-01 00:00 UTC" */
static void put_minute(struct proto_text *t, int64_t us)
{
    const struct proto_printed time = proto_timestamp(us);
    proto_text_printf(t, "%.10s %.5s UTC", time.text, time.text + 11);
}

/* Returns a writer that replaces the message from this offset on. */
static struct proto_text rewrite_from(struct edge_error *e, size_t offset)
{
    return proto_text_over(e->message + offset, sizeof e->message - offset);
}

/* Writes " Lower max_tokens, wait until ..., or ask ..." from the choices that are not empty. */
static void put_choices(struct proto_text *t, const char *const *choices, size_t n)
{
    bool is_first = true;
    for (size_t i = 0; i < n; i++) {
        const char *choice = choices[i];
        if (*choice == '\0')
            continue;
        if (is_first)
            proto_text_printf(t, " %c%s", toupper((unsigned char)*choice), choice + 1);
        else
            proto_text_printf(t, ", %s%s", i == n - 1 ? "or " : "", choice);
        is_first = false;
    }
    proto_text_put(t, ".");
}

/* ---- money: which budget, what is left, and what to do ---- */

int64_t edge_error_left(const struct edge_error *e)
{
    const struct proto_refused *r = &e->budget;
    int64_t left;
    if (__builtin_sub_overflow(r->limit, r->spent, &left) ||
        __builtin_sub_overflow(left, r->held, &left) || left < 0)
        return 0;
    return left;
}

/* "Team" */
static void put_scope(struct proto_text *t, unsigned scope)
{
    const char *name = scope == PROTO_SCOPE_org      ? "organisation"
                       : scope == PROTO_SCOPE_member ? "your personal"
                                                     : proto_scope_name(scope);
    proto_text_printf(t, "%c%s", toupper((unsigned char)name[0]), name + 1);
}

/* "Team 'research' monthly budget" */
static void put_owner(struct proto_text *t, const struct edge_error *e)
{
    const struct proto_refused *r = &e->budget;
    if (r->child != 0)
        proto_text_put(t, "Child key");
    else
        put_scope(t, r->scope);
    const char *name = r->instance.n > 0 ? e->instance : e->label;
    /* "Organisation 'monthly' monthly budget" would read as the organisation's name. */
    if (r->scope == PROTO_SCOPE_org && r->window != PROTO_WINDOW_absolute &&
        strcmp(name, proto_window_name(r->window)) == 0)
        name = "";
    if (*name != '\0')
        proto_text_printf(t, " '%s'", name);
    else if (r->child != 0)
        proto_text_printf(t, " %" PRIu64, r->child);
    else if (proto_refused_subject(r) != 0 && r->scope != PROTO_SCOPE_member)
        proto_text_printf(t, " %u", r->subject);
    if (r->window != PROTO_WINDOW_absolute)
        proto_text_printf(t, " %s", proto_window_name(r->window));
    proto_text_put(t, " budget");
}

static void put_extent(struct proto_text *t, const struct proto_refused *r)
{
    proto_text_put(t, r->shared ? " (shared by new names)" : "");
    proto_text_put(t, r->narrowed ? " for certain models" : "");
}

/* Whoever has a key may read a refusal, so it never tells the organisation's balance. */
static bool tells_amounts(const struct edge_error *e)
{
    return e->has_budget && !proto_budget_is_private(&e->budget);
}

static void put_shortfall(struct proto_text *t, const struct edge_error *e, const char *what)
{
    if (e->has_budget) {
        put_owner(t, e);
        put_extent(t, &e->budget);
    } else {
        proto_text_put(t, "The organisation's balance");
    }
    if (tells_amounts(e)) {
        put_about(t, " has ", edge_error_left(e));
        put_dollars(t, " of ", e->budget.limit);
        proto_text_printf(t, " left, too little for %s.", what);
    } else {
        proto_text_printf(t, " does not cover %s.", what);
    }
}

static void put_holders(struct proto_text *t, const struct edge_error *e, const char *who,
                        int64_t nanos)
{
    if (tells_amounts(e))
        put_about(t, who, nanos);
    else
        proto_text_printf(t, "%spart of it", who);
}

/* If the call would fit what is left, only the room for growth has kept it out. A ledger below
 * PROTO_LEVEL_GROWTH_ROOM does not tell that amount. */
static void put_growth_room(struct proto_text *t, const struct edge_error *e)
{
    const struct proto_refused *r = &e->budget;
    if (!e->has_budget || r->needed > edge_error_left(e))
        return;
    if (r->growth_room > 0 && tells_amounts(e))
        put_needed(t, ", and another ", r->growth_room);
    else
        proto_text_put(t, ", and more");
    proto_text_put(t, " is kept free for them");
}

static void put_more_money(struct proto_text *t, const struct edge_error *e, bool reset_helps)
{
    const struct proto_refused *r = &e->budget;
    const char *raise =
        r->ask_lead ? "your team's lead can raise it" : "an administrator can raise it";
    if (e->has_credit) {
        proto_text_put(t, " Ask an administrator to top up.");
    } else if (r->child != 0) { /* Nobody can raise its budget. */
        proto_text_put(t, " Start again with a larger budget.");
    } else if (reset_helps) {
        proto_text_put(t, " It resets on ");
        put_minute(t, r->reset_us);
        proto_text_printf(t, ", or %s.", raise);
    } else if (r->reset_room > 0 && r->spent > 0) {
        proto_text_printf(t, " Its next reset may not be enough; %s.", raise);
    } else {
        put_choices(t, &raise, 1);
    }
}

void edge_error_word_money(struct edge_error *e, const char *what, bool reset_helps)
{
    if (!e->has_budget && !e->has_credit)
        return;
    const struct proto_refused *r = &e->budget;
    struct proto_text t = rewrite_from(e, 0);
    put_shortfall(&t, e, what);
    e->advice_at = strlen(e->message);
    switch (e->lack) {
    case EDGE_LACK_SPENT:
        put_more_money(&t, e, reset_helps);
        break;
    case EDGE_LACK_RUNNING:
        put_holders(&t, e, " Running calls hold ", r->held - r->set_aside - r->unconfirmed);
        put_growth_room(&t, e);
        proto_text_put(&t, "; try again shortly.");
        break;
    case EDGE_LACK_UNCONFIRMED:
        put_holders(&t, e, " Calls whose cost is not confirmed hold ", r->unconfirmed);
        proto_text_put(&t, "; ask an administrator to end their holds");
        proto_text_put(&t, e->has_credit ? " or to top up." : ".");
        break;
    case EDGE_LACK_CHILDREN:
        put_holders(&t, e, " Child keys have set aside ", r->set_aside);
        proto_text_put(&t, "; wait until they end");
        proto_text_put(&t, e->has_credit ? ", or ask an administrator to top up." : ".");
        break;
    }
}

void edge_error_word_order(struct edge_error *e, const char *noun)
{
    char what[PHRASE_BYTES];
    struct proto_text t = proto_text_over(what, sizeof what);
    proto_text_printf(&t, "a %s", noun);
    put_needed(&t, " of ", e->has_budget ? e->budget.needed : e->needed_nanos);
    edge_error_word_money(e, what, e->budget.needed <= e->budget.reset_room);
}

static enum edge_lack lack_of(const struct proto_result *r)
{
    if (proto_only_holds_refuse(r))
        return EDGE_LACK_RUNNING;
    if (r->code == PROTO_BUDGET_IN_FLIGHT || r->code == PROTO_CREDIT_IN_FLIGHT)
        return EDGE_LACK_CHILDREN;
    if (r->code == PROTO_BUDGET_UNCONFIRMED || r->code == PROTO_CREDIT_UNCONFIRMED)
        return EDGE_LACK_UNCONFIRMED;
    return EDGE_LACK_SPENT;
}

static void refuse_budget(struct edge_error *e, const struct proto_refused *r)
{
    e->has_budget = true;
    e->budget = *r;
    keep(e->instance, &e->budget.instance);
    keep(e->label, &e->budget.label);
    if (r->status == 402 || r->status == 429)
        e->status = r->status;
    edge_error_word_money(e, "this call", r->needed <= r->reset_room);
}

static void refuse_credit(struct edge_error *e, const struct proto_short_of *s)
{
    e->has_credit = true;
    e->needed_nanos = s->needed;
    edge_error_word_money(e, "this call", false);
}

/* ---- nm_budget_errors: programs match this text, so it must not change ---- */

bool edge_error_has_nm_form(const struct edge_error *e)
{
    return e->has_budget && !e->retry;
}

void edge_error_as_nm(struct edge_error *e, const char *agent, bool exact)
{
    if (!edge_error_has_nm_form(e))
        return;
    e->status = 429;
    e->code = "NM_BUDGET_HARD_LIMIT";
    e->nm_agent = agent;
    e->nm_exact = exact;
}

static void put_nm_spent(struct proto_text *t, const struct edge_error *e, const char *cause,
                         const char *smaller)
{
    const struct proto_refused *r = &e->budget;
    const bool is_too_small = r->needed > r->limit;
    if (is_too_small) {
        proto_text_put(t, " is too small for this call, which");
    } else if (tells_amounts(e)) {
        put_about(t, " exceeded. ", edge_error_left(e));
        proto_text_put(t, " of it is left, and this call");
    } else {
        proto_text_put(t, " does not cover this call, which");
    }
    put_needed(t, " can cost up to ", r->needed);
    proto_text_printf(t, ".%s%s", *cause != '\0' ? " " : "", cause);

    char wait[PHRASE_BYTES] = "";
    if (r->reset_us != 0 && !is_too_small) {
        struct proto_text until = proto_text_over(wait, sizeof wait);
        proto_text_put(&until, "wait until ");
        put_minute(&until, r->reset_us);
    }
    const char *more = "ask an administrator to raise the limit";
    if (r->child != 0)
        more = "start again with a larger budget";
    else if (r->ask_lead)
        more = "ask your team's lead to raise the limit";
    if (edge_error_left(e) < EDGE_NOTHING_NANOS)
        smaller = "";
    put_choices(t, (const char *[]){smaller, wait, more}, 3);
}

static void put_nm_unconfirmed(struct proto_text *t, const struct edge_error *e)
{
    const struct proto_refused *r = &e->budget;
    proto_text_put(t, " is taken up by calls whose cost is not confirmed");
    if (tells_amounts(e)) {
        put_about(t, ": ", r->spent);
        put_about(t, " is spent and ", r->unconfirmed);
        proto_text_put(t, " is unconfirmed");
    }
    put_needed(t, ". This call can cost up to ", r->needed);
    proto_text_put(t, ". Ask an administrator to end their holds");
    proto_text_put(t, r->child != 0 ? "." : " or to raise the limit.");
}

static void put_nm_children(struct proto_text *t, const struct edge_error *e)
{
    const struct proto_refused *r = &e->budget;
    proto_text_put(t, " is taken up");
    if (tells_amounts(e)) {
        put_about(t, ": ", r->spent);
        put_about(t, " is spent, ", r->held - r->set_aside);
        put_about(t, " is held, and ", r->set_aside);
        proto_text_put(t, " is set aside for child keys");
    }
    put_needed(t, ". This call can cost up to ", r->needed);
    proto_text_put(t, ". What those keys do not spend returns when they end.");
}

void edge_error_word_nm(struct edge_error *e, const char *cause, const char *smaller)
{
    struct proto_text t = rewrite_from(e, 0);
    put_owner(&t, e);
    if (tells_amounts(e))
        put_dollars(&t, " of ", e->budget.limit);
    put_extent(&t, &e->budget);
    if (e->lack == EDGE_LACK_UNCONFIRMED)
        put_nm_unconfirmed(&t, e);
    else if (e->lack == EDGE_LACK_CHILDREN)
        put_nm_children(&t, e);
    else
        put_nm_spent(&t, e, cause, smaller);
    if (e->budget.narrowed)
        proto_text_put(&t, " Other models do not count towards this budget.");
}

/* ---- auto-topup ---- */

/* The SDKs wait so long, and then repeat the call. So a payment that works fails no call. */
static void wait_for_payment(struct edge_error *e, struct proto_text *t, int64_t wait_us)
{
    const int64_t wait_s = (wait_us > 0 ? wait_us / 1000000 : 0) + PAYMENT_S;
    if (!e->retry || wait_s == PAYMENT_S) /* else running calls may give money back sooner */
        e->retry_after_s = wait_s < RETRY_AFTER_MAX_S ? (unsigned)wait_s : RETRY_AFTER_MAX_S;
    e->retry = true;
    e->no_retry = false;
    proto_text_printf(t, " An automatic top-up is under way. Try again in %u s.", e->retry_after_s);
}

/* Whoever has a key may read this, so it tells nothing of the card, the amounts or a dispute. */
static void ask_for_payment(const struct edge_error *e, struct proto_text *t,
                            const struct proto_topup_row *row)
{
    const unsigned state = row->stuck ? 0 : row->state;
    const bool may_pass = e->lack == EDGE_LACK_RUNNING;
    proto_text_put(t, row->stuck                      ? " The automatic top-up is stuck"
                      : state == PROTO_TOPUP_capped   ? " Auto-topup has reached its monthly cap"
                      : state == PROTO_TOPUP_retrying ? " The automatic top-up has failed"
                                                      : " Auto-topup has stopped");
    if (e->topup.retry_us != 0) {
        proto_text_put(t, state == PROTO_TOPUP_capped ? ", and goes on at "
                                                      : ", and is tried again at ");
        put_minute(t, e->topup.retry_us);
    }
    proto_text_put(t, row->stuck ? ". Tell the operator, or ask an owner"
                      : may_pass ? ". If the call is refused again, ask an owner"
                                 : ". Ask an owner");
    proto_text_put(t, state == PROTO_TOPUP_capped ? " to raise the cap or" : "");
    proto_text_put(t, " to top up");
    proto_text_put(t,
                   e->topup.web_url[0] != '\0' ? ": " : " on the Billing page of the dashboard.");
    proto_text_put(t, e->topup.web_url);
    proto_text_put(t, e->topup.web_url[0] != '\0' ? EDGE_BILLING_PAGE : "");
}

void edge_error_add_topup(struct edge_error *e, const struct proto_topup_row *row,
                          const char *web_url, int64_t now_us)
{
    static const char *const told[] = {[PROTO_TOPUP_failed] = "failed",
                                       [PROTO_TOPUP_halted] = "failed",
                                       [PROTO_TOPUP_retrying] = "failed",
                                       [PROTO_TOPUP_pending] = "pending",
                                       [PROTO_TOPUP_capped] = "capped"};
    if (row->state >= sizeof told / sizeof *told || told[row->state] == NULL)
        return;
    const bool pending = row->state == PROTO_TOPUP_pending && !row->stuck;
    e->topup.state = row->stuck ? "stuck" : told[row->state];
    e->topup.retry_us = row->retry_us;
    e->topup.web_url = web_url;
    const bool replaces_advice = pending || e->lack == EDGE_LACK_SPENT;
    struct proto_text t = rewrite_from(e, replaces_advice ? e->advice_at : strlen(e->message));
    if (pending)
        wait_for_payment(e, &t, row->retry_us - now_us);
    else
        ask_for_payment(e, &t, row);
}

/* ---- limits on calls and tokens ---- */

/* "Team 'research' is limited to 60" */
static void name_limit(struct proto_text *t, const struct edge_error *e)
{
    const struct proto_limited *l = &e->limit;
    put_scope(t, l->scope);
    if (l->scope == PROTO_SCOPE_member)
        proto_text_put(t, " use");
    else if (l->instance.n > 0)
        proto_text_printf(t, " '%s'", e->instance);
    else if (l->subject != 0)
        proto_text_printf(t, " %u", l->subject);
    else if (l->scope != PROTO_SCOPE_org)
        proto_text_put(t, " (new names together)");
    proto_text_printf(t, " is limited to %u", l->limit);
}

void edge_error_advise_tokens(struct edge_error *e, const char *cause, const char *smaller)
{
    if (!e->has_limit || e->retry)
        return;
    struct proto_text t = rewrite_from(e, e->advice_at);
    if (*cause != '\0')
        proto_text_printf(&t, " %s", cause);
    const char *ask = e->limit.needed == UINT32_MAX ? "ask an administrator to change the limit"
                                                    : "ask an administrator to raise the limit";
    put_choices(&t, (const char *[]){smaller, ask}, 2);
}

static void refuse_limit(struct edge_error *e, unsigned code, const struct proto_limited *l)
{
    struct proto_text t = proto_text_over(e->message, sizeof e->message);
    e->has_limit = true;
    e->limit = *l;
    keep(e->instance, &e->limit.instance);
    bool tokens = code == PROTO_LIMIT_TOKENS || code == PROTO_REQUEST_EXCEEDS_LIMIT;
    name_limit(&t, e);
    proto_text_put(&t, tokens ? " token" : " call");
    proto_text_put(&t, l->limit == 1 ? "" : "s");
    proto_text_put(&t, code == PROTO_LIMIT_PARALLEL ? " at once" : " a minute");
    proto_text_put(&t, l->narrowed ? " for certain models" : "");
    if (l->budget != 0)
        proto_text_printf(&t, " above the soft limit of budget %u", l->budget);
    proto_text_put(&t, tokens && l->skip_cache_reads ? ", not counting cache reads." : ".");
    if (tokens && l->needed == UINT32_MAX)
        proto_text_put(&t, " The tokens of this call have no upper bound.");
    else if (tokens)
        proto_text_printf(&t, " %u %s left, and this call needs about %u.", l->left,
                          l->left == 1 ? "is" : "are", l->needed);
    if (code == PROTO_REQUEST_EXCEEDS_LIMIT) {
        e->advice_at = strlen(e->message);
        edge_error_advise_tokens(e, "", "Send less, lower max_tokens");
        return;
    }
    int64_t wait_s = l->wait_us / 1000000 + (l->wait_us % 1000000 != 0);
    if (wait_s > 1)
        e->retry_after_s = wait_s < RETRY_AFTER_MAX_S ? (unsigned)wait_s : RETRY_AFTER_MAX_S;
    proto_text_printf(&t, " Try again in %u s.", e->retry_after_s);
}

/* ---- child keys ---- */

static void forbid_retry(struct edge_error *e)
{
    e->retry = false;
    e->no_retry = true;
    e->retry_after_s = 0;
}

static void refuse_child_quota(struct edge_error *e, const struct proto_child_quota *q)
{
    static const struct {
        const char *before, *after;
    } words[] = {
        [PROTO_CHILD_BOUND_DEPTH] = {"A tree of child keys can have", "levels"},
        [PROTO_CHILD_BOUND_DESCENDANTS] = {"A root key's child can have", "descendants"},
        [PROTO_CHILD_BOUND_ROOT_CUTS] = {"This root key can get", "new child keys a day (UTC)"},
        [PROTO_CHILD_BOUND_ORG_CUTS] = {"An organisation can make", "child keys a day (UTC)"},
        [PROTO_CHILD_BOUND_ROOT_ASIDE] = {"A root key can set money aside for", "child keys"},
        [PROTO_CHILD_BOUND_ORG_ASIDE] = {"An organisation can set money aside for", "child keys"},
        [PROTO_CHILD_BOUND_HOLDS] = {"A child key and its descendants can have", "open holds"},
    };
    if (q->bound == 0 || q->bound >= sizeof words / sizeof *words)
        return;
    (void)snprintf(e->message, sizeof e->message, "%s at most %u %s.", words[q->bound].before,
                   q->limit, words[q->bound].after);
    if (q->bound < PROTO_CHILD_BOUND_ROOT_ASIDE)
        forbid_retry(e);
}

/* ---- all of them ---- */

static void refuse_repeat(struct edge_error *e, const struct proto_repeated *r)
{
    e->has_repeat = true;
    e->repeat = *r;
    snprintf(e->message, sizeof e->message,
             "A call with this Idempotency-Key %s; it is not made a second time.",
             r->settled ? "was made and settled" : "is under way");
}

void edge_error_of_result(struct edge_error *e, const struct proto_result *result, uint64_t index)
{
    edge_error_of_code(e, result->code);
    e->ledger_index = index;
    e->cause = proto_cause_of(result);
    e->lack = lack_of(result);
    if (e->lack == EDGE_LACK_CHILDREN)
        forbid_retry(e);
    if (result->shape == PROTO_SHAPE_refused)
        refuse_budget(e, &result->body.refused);
    else if (result->shape == PROTO_SHAPE_short_of)
        refuse_credit(e, &result->body.short_of);
    else if (result->shape == PROTO_SHAPE_limited)
        refuse_limit(e, result->code, &result->body.limited);
    else if (result->shape == PROTO_SHAPE_child_quota)
        refuse_child_quota(e, &result->body.child_quota);
    else if (result->shape == PROTO_SHAPE_repeated)
        refuse_repeat(e, &result->body.repeated);
    else if (result->shape == PROTO_SHAPE_stopped && result->code != PROTO_UNAUTHENTICATED)
        e->stop = result->body.stopped.stop;
    else if (result->shape == PROTO_SHAPE_earlier)
        e->ledger_index = result->body.earlier.index;
    if (result->code == PROTO_PAUSED)
        snprintf(e->message, sizeof e->message,
                 "The organisation is paused: no call goes through until an administrator resumes "
                 "it.");
}
