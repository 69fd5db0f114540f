/* SPDX-License-Identifier: Apache-2.0
 * What the ledger's refusals say to people: which ceiling it was, what is left, what the call can
 * cost, and what to do (F17, F52).
 */
#include "edge/dialect/error.h"

#include "proto/base/str.h"
#include "proto/budget.h"
#include "proto/message/private_budget.h"
#include "proto/message/tentative.h"
#include "proto/text/printed.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>

enum {
    RETRY_AFTER_MAX_S = 60, /* some coding agents sleep for as long as they are told */
    PAYMENT_S = 5,          /* from a payment that is due to its credit, usually */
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

/* ---- remedies that depend on the call ---- */

#define LOWER "Lower max_tokens"
#define SEND_LESS "Send less, lower max_tokens"

/* An earlier match may be in a budget's name, which can have any text. */
static char *find_last(struct edge_error *e, const char *words)
{
    char *last = NULL;
    for (char *p = e->message; (p = strstr(p, words)) != NULL; p++)
        last = p;
    return last;
}

/* The sentence at `place` begins with n bytes of a remedy, and goes on with a comma. */
static void replace_remedy(struct edge_error *e, char *place, size_t n, const char *cause,
                           const char *smaller)
{
    char text[sizeof e->message], *rest = text;
    (void)snprintf(text, sizeof text, "%s", place + n);
    if (*smaller == '\0' && *rest == ',') {
        rest += strlen(strncmp(rest, ", or ", strlen(", or ")) == 0 ? ", or " : ", ");
        *rest = (char)toupper((unsigned char)*rest);
    }
    struct proto_text t = proto_text_over(place, sizeof e->message - (size_t)(place - e->message));
    proto_text_put(&t, cause);
    proto_text_put(&t, *cause != '\0' ? " " : "");
    proto_text_put(&t, smaller);
    proto_text_put(&t, rest);
}

void edge_error_advise(struct edge_error *e, const char *cause, const char *smaller, bool batches)
{
    const char *usual = e->has_limit ? ". " SEND_LESS : ". " LOWER;
    if (!e->has_budget && !e->has_credit && !e->has_limit)
        return;
    if (e->has_budget && edge_error_left(e) < EDGE_NOTHING_NANOS)
        smaller = "";
    char *place = find_last(e, usual);
    if (place != NULL && smaller != NULL)
        replace_remedy(e, place + 2, strlen(usual) - 2, cause, smaller);
    if (batches && e->retry && !e->has_limit && e->budget.child == 0)
        edge_error_add(e, " A batch holds its money until it ends, which can take a day.");
}

/* The causes call the call "it". Behind a sentence about the limit, they must name it. */
static void add_cause(struct edge_error *e, const char *cause)
{
    const char *its = base_after(cause, "Its "), *it = base_after(cause, "It ");
    if (its != NULL)
        edge_error_add(e, " This call's %s", its);
    else if (it != NULL)
        edge_error_add(e, " This call %s", it);
    else if (*cause != '\0')
        edge_error_add(e, " %s", cause);
}

void edge_error_advise_person(struct edge_error *e, const char *cause, const char *smaller,
                              bool batches)
{
    const bool has_remedy = find_last(e, ". " LOWER) != NULL;
    if (!has_remedy || *smaller == '\0' || edge_error_left(e) < EDGE_NOTHING_NANOS) {
        edge_error_advise(e, cause, smaller, batches);
        return;
    }
    edge_error_advise(e, "", "", batches);
    add_cause(e, cause);
    edge_error_add(e, " %s to use what is left.", smaller);
}

void edge_error_word_least(struct edge_error *e)
{
    static const char most[] = "can cost up to", least[] = "needs at least";
    _Static_assert(sizeof most == sizeof least, "one overwrites the other");
    char *place = find_last(e, most);
    if (place == NULL)
        return;
    memcpy(place, least, sizeof least - 1);
    edge_error_add(e, " The call's input has not been counted yet.");
}

/* ---- budgets ---- */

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

/* "Team 'research' monthly budget of $15.00" */
static void name_budget(struct proto_text *t, const struct edge_error *e)
{
    put_owner(t, e);
    if (!proto_budget_is_private(&e->budget))
        put_dollars(t, " of ", e->budget.limit);
    put_extent(t, &e->budget);
}

/* " Lower max_tokens, wait until ..., or ask an administrator to raise the limit." */
static void put_remedies(struct proto_text *t, const struct proto_refused *r, bool smaller,
                         int64_t reset_us)
{
    if (smaller)
        proto_text_put(t, " " LOWER);
    if (r->child != 0) { /* Nobody can raise its budget. */
        proto_text_put(t, smaller ? ", or start" : " Start");
        proto_text_put(t, " again with a larger budget.");
        return;
    }
    if (reset_us != 0) {
        proto_text_put(t, smaller ? ", wait until " : " Wait until ");
        put_minute(t, reset_us);
    }
    proto_text_put(t, smaller || reset_us != 0 ? ", or ask" : " Ask");
    proto_text_put(t, r->ask_lead ? " your team's lead" : " an administrator");
    proto_text_put(t, " to raise the limit.");
}

static void put_other_models(struct proto_text *t, const struct proto_refused *r)
{
    if (r->narrowed)
        proto_text_put(t, " Other models do not count towards this budget.");
}

/* ": $1.00 is spent, $2.00 is held, and $4.00 is set aside for child keys." */
static void put_uses(struct proto_text *t, const struct proto_refused *r)
{
    if (proto_budget_is_private(r)) {
        proto_text_put(t, ".");
        return;
    }
    put_about(t, ": ", r->spent);
    if (r->set_aside == 0) {
        put_about(t, " is spent and ", r->held);
        proto_text_put(t, " is held.");
        return;
    }
    put_about(t, " is spent, ", r->held - r->set_aside);
    put_about(t, " is held, and ", r->set_aside);
    proto_text_put(t, " is set aside for child keys.");
}

/* If the call would fit what is left, only the room for growth has kept it out. A ledger below
 * PROTO_LEVEL_GROWTH_ROOM does not tell that amount. */
static void put_growth_room(struct proto_text *t, const struct edge_error *e)
{
    const struct proto_refused *r = &e->budget;
    if (r->needed > edge_error_left(e))
        return;
    if (r->growth_room > 0 && !proto_budget_is_private(r))
        put_needed(t, " Another ", r->growth_room);
    else
        proto_text_put(t, " Some room");
    proto_text_put(t, " is kept free, so that running streams can grow.");
}

#define WAIT " Try again shortly."
#define UNTIL_CHILDREN_END " What those keys do not spend returns when they end."

static void refuse_budget(struct edge_error *e, unsigned code, const struct proto_refused *r)
{
    e->has_budget = true;
    e->budget = *r;
    keep(e->instance, &e->budget.instance);
    keep(e->label, &e->budget.label);
    struct proto_text t = proto_text_over(e->message, sizeof e->message);
    int64_t left = edge_error_left(e);
    name_budget(&t, e);
    if (code == PROTO_REQUEST_EXCEEDS_BUDGET) {
        put_needed(&t, " is too small for this call, which can cost up to ", r->needed);
        proto_text_put(&t, ".");
        put_remedies(&t, r, true, 0);
    } else if (code == PROTO_BUDGET_IN_FLIGHT) {
        proto_text_put(&t, e->retry ? " is taken up by calls under way" : " is taken up");
        put_uses(&t, r);
        put_needed(&t, " This call can cost up to ", r->needed);
        proto_text_put(&t, ".");
        put_growth_room(&t, e);
        proto_text_put(&t, e->retry ? WAIT : UNTIL_CHILDREN_END);
    } else if (code == PROTO_BUDGET_UNCONFIRMED) {
        proto_text_put(&t, " is taken up by calls whose cost is not confirmed");
        if (!proto_budget_is_private(r)) {
            put_about(&t, ": ", r->spent);
            put_about(&t, " is spent and ", r->unconfirmed);
            proto_text_put(&t, " is unconfirmed");
        }
        put_needed(&t, ". This call can cost up to ", r->needed);
        proto_text_put(&t, ". Ask an administrator to end their holds");
        proto_text_put(&t, r->child != 0 ? "." : " or to raise the limit.");
    } else {
        if (proto_budget_is_private(r)) {
            put_needed(&t, " does not cover this call, which can cost up to ", r->needed);
        } else {
            put_about(&t, " exceeded. ", left);
            put_needed(&t, " of it is left, and this call can cost up to ", r->needed);
        }
        proto_text_put(&t, ".");
        put_remedies(&t, r, left >= EDGE_NOTHING_NANOS, r->reset_us);
    }
    put_other_models(&t, r);
    if (r->status == 402 || r->status == 429)
        e->status = r->status;
}

void edge_error_word_left(struct edge_error *e, unsigned code, const char *why)
{
    const struct proto_refused *r = &e->budget;
    if (!e->has_budget || code != PROTO_BUDGET_EXCEEDED || r->limit - r->spent < EDGE_NOTHING_NANOS)
        return;
    if (proto_budget_is_private(r))
        return;
    const int64_t left = edge_error_left(e);
    struct proto_text t = proto_text_over(e->message, sizeof e->message);
    put_owner(&t, e);
    put_extent(&t, r);
    put_about(&t, " has ", left);
    put_dollars(&t, " of ", r->limit);
    put_needed(&t, " left. This call needs ", r->needed);
    proto_text_printf(&t, "%s.", why);
    if (r->held > 0) {
        proto_text_put(&t, r->set_aside > 0 ? " Child keys and other calls" : " Other calls");
        put_needed(&t, " hold ", r->held);
        proto_text_put(&t, ", but it would not fit without them either.");
    }
    put_remedies(&t, r, left >= EDGE_NOTHING_NANOS, r->reset_us);
    put_other_models(&t, r);
}

void edge_error_as_nm(struct edge_error *e, const char *agent, bool exact)
{
    if (!e->has_budget || e->retry)
        return;
    e->status = 429;
    e->code = "NM_BUDGET_HARD_LIMIT";
    e->nm_agent = agent;
    e->nm_exact = exact;
}

/* ---- credit ---- */

#define OR_PAY_IN ", or ask an administrator to top up."
#define PAY_IN " Ask an administrator to top up."

/* Whoever has a key may read this, so it does not tell the organisation's balance. */
static void refuse_credit(struct edge_error *e, unsigned code, const struct proto_short_of *s)
{
    const char *why = "The organisation's balance does not cover this call";
    const bool has_some = s->available >= EDGE_NOTHING_NANOS - s->promo - s->credit_left;
    const char *remedy = has_some ? LOWER OR_PAY_IN : &PAY_IN[1];
    if (code == PROTO_CREDIT_IN_FLIGHT && !e->retry) {
        why = "The rest of the organisation's balance is set aside for child keys";
        remedy = &PAY_IN[1];
    } else if (code == PROTO_CREDIT_IN_FLIGHT) {
        why = "Calls under way hold the rest of the organisation's balance";
        remedy = &WAIT[1];
    } else if (code == PROTO_CREDIT_UNCONFIRMED) {
        why = "Calls whose cost is not confirmed hold the rest of the organisation's balance";
        remedy = "Ask an administrator to end their holds, or to top up.";
    }
    e->has_credit = true;
    e->balance_set_aside = s->set_aside > 0;
    e->needed_nanos = s->needed;
    struct proto_text t = proto_text_over(e->message, sizeof e->message);
    proto_text_put(&t, why);
    put_needed(&t, ". This call can cost up to ", s->needed);
    proto_text_put(&t, ". ");
    proto_text_put(&t, remedy);
}

void edge_error_word_outgrown(struct edge_error *e, int64_t held_nanos)
{
    const struct proto_refused *r = &e->budget;
    struct proto_text t = proto_text_over(e->message, sizeof e->message);
    const bool is_private = e->has_budget && proto_budget_is_private(r);
    if (is_private) {
        name_budget(&t, e);
        proto_text_put(&t, " does not cover the rest of this call");
    } else if (e->has_budget) {
        name_budget(&t, e);
        put_about(&t, " does not cover the rest of this call: ", edge_error_left(e));
        proto_text_put(&t, " is left");
        if (r->set_aside > 0)
            put_about(&t, ", and child keys have set aside ", r->set_aside);
    } else {
        proto_text_put(&t, "The organisation's balance does not cover the rest of this call");
    }
    proto_text_put(&t, ". The call");
    if (!is_private) { /* The hold is about what the budget had left. */
        put_about(&t, " holds ", held_nanos);
        proto_text_put(&t, ", and");
    }
    put_needed(&t, " needs ", e->has_budget ? r->needed : e->needed_nanos);
    proto_text_put(&t, " more.");
    if (e->has_budget) {
        const bool fits_next_window = held_nanos <= r->limit - r->needed;
        put_remedies(&t, r, false, fits_next_window ? r->reset_us : 0);
        put_other_models(&t, r);
    } else {
        proto_text_put(&t, PAY_IN);
    }
}

void edge_error_word_order(struct edge_error *e, const char *verb)
{
    if (!e->has_budget && !e->has_credit)
        return;
    struct proto_text t = proto_text_over(e->message, sizeof e->message);
    put_needed(&t, "", e->has_budget ? e->budget.needed : e->needed_nanos);
    proto_text_printf(&t, " cannot be %s. ", verb);
    if (e->has_budget && proto_budget_is_private(&e->budget)) {
        name_budget(&t, e);
        proto_text_put(&t, " does not cover it.");
    } else if (e->has_budget) {
        name_budget(&t, e);
        put_about(&t, " has ", edge_error_left(e));
        proto_text_put(&t, " left");
        put_uses(&t, &e->budget);
    } else {
        proto_text_put(&t, "The organisation's balance does not cover it");
        proto_text_put(&t, e->balance_set_aside ? " beside what child keys have set aside." : ".");
    }
    if (e->has_budget)
        put_growth_room(&t, e);
    if (e->retry)
        proto_text_put(&t, WAIT);
}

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
    const bool may_pass = strstr(e->message, WAIT) != NULL; /* when running calls end */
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
    proto_text_put(t, e->topup.web_url[0] != '\0' ? ": " : " on the dashboard's page Billing.");
    proto_text_put(t, e->topup.web_url);
    proto_text_put(t, e->topup.web_url[0] != '\0' ? EDGE_BILLING_PAGE : "");
}

static void cut(char *message, const char *sentence)
{
    char *at = strstr(message, sentence);
    if (at != NULL)
        memmove(at, at + strlen(sentence), strlen(at + strlen(sentence)) + 1);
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
    const char *usual = strstr(e->message, OR_PAY_IN);
    char *stop = usual != NULL ? memrchr(e->message, '.', (size_t)(usual - e->message)) : NULL;
    if (stop != NULL) /* the whole sentence goes */
        memmove(stop + 1, usual + strlen(OR_PAY_IN), strlen(usual + strlen(OR_PAY_IN)) + 1);
    cut(e->message, PAY_IN);
    if (pending)
        cut(e->message, WAIT);
    const size_t n = strlen(e->message);
    struct proto_text t = proto_text_over(e->message + n, sizeof e->message - n);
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
        proto_text_put(&t, " " SEND_LESS ", or ask an administrator to ");
        proto_text_put(&t, l->needed == UINT32_MAX ? "change the limit." : "raise the limit.");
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
    const bool in_flight =
        result->code == PROTO_BUDGET_IN_FLIGHT || result->code == PROTO_CREDIT_IN_FLIGHT;
    if (in_flight && !proto_only_holds_refuse(result))
        forbid_retry(e);
    if (result->shape == PROTO_SHAPE_refused)
        refuse_budget(e, result->code, &result->body.refused);
    else if (result->shape == PROTO_SHAPE_short_of)
        refuse_credit(e, result->code, &result->body.short_of);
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
