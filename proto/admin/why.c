/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/why.h"

#include "proto/message/release_reason.h"
#include "proto/rules/budget.h"

#include <strings.h>

enum { WHY_MAX = 1280 }; /* bytes; enough for the longest names */

/* ---- for programs ---- */

static const char *detector_name(unsigned number)
{
    return number <= PROTO_DETECTOR_COUNT ? proto_detector_name(number - 1) : "?";
}

#define KIND ADMIN(cause, "kind", kind, NAMED, NULL, .name_of = proto_cause_name)
#define WHOSE                                                                                      \
    ADMIN(cause, "scope", scope, NAMED, NULL, .name_of = proto_scope_name),                        \
        ADMIN_COLUMN(cause, subject, NUMBER), ADMIN(cause, "name", instance, TEXT, NULL),          \
        ADMIN_COLUMN(cause, budget, NUMBER)
#define NEEDED                                                                                     \
    ADMIN_COLUMN(cause, held, MONEY), ADMIN_COLUMN(cause, unconfirmed, MONEY),                     \
        ADMIN_COLUMN(cause, left, MONEY), ADMIN_COLUMN(cause, needed, MONEY)

const struct admin_field *admin_why_fields(unsigned kind)
{
    static const struct admin_field budget[] = {
        KIND,
        WHOSE,
        ADMIN_COLUMN(cause, label, TEXT),
        ADMIN(cause, "window", window, NAMED, NULL, .name_of = proto_window_name),
        ADMIN(cause, "reset", reset_us, TIME, NULL),
        ADMIN_COLUMN(cause, shared, SWITCH),
        ADMIN(cause, "some_models", narrowed, SWITCH, NULL),
        ADMIN_COLUMN(cause, limit, MONEY),
        ADMIN_COLUMN(cause, spent, MONEY),
        NEEDED,
        {0}};
    static const struct admin_field limit[] = {KIND,
                                               WHOSE,
                                               ADMIN(cause, "rate_limit", limit, SIGNED, NULL),
                                               ADMIN(cause, "rate_left", left, SIGNED, NULL),
                                               ADMIN(cause, "rate_needed", needed, SIGNED, NULL),
                                               ADMIN(cause, "some_models", narrowed, SWITCH, NULL),
                                               {0}};
    static const struct admin_field credit[] = {
        KIND, NEEDED, ADMIN(cause, "credit_left", limit, MONEY, NULL), {0}};
    static const struct admin_field guardrail[] = {
        KIND,
        ADMIN(cause, "guardrail", label, TEXT, NULL),
        ADMIN(cause, "detector", detector, NAMED, NULL, .name_of = detector_name),
        {0}};
    static const struct admin_field *const all[] = {[PROTO_CAUSE_budget] = budget,
                                                    [PROTO_CAUSE_limit] = limit,
                                                    [PROTO_CAUSE_credit] = credit,
                                                    [PROTO_CAUSE_guardrail] = guardrail};
    return kind < sizeof all / sizeof *all ? all[kind] : NULL;
}

/* ---- for people ---- */

struct story {
    struct proto_text *t;
    const struct proto_call_row *row;
    const struct proto_cause *cause;
    unsigned code;       /* PROTO_OK: the reason is none of the ledger's */
    const char *address; /* of the key's member; NULL: not known */
};

static void say(const struct story *s, const char *text)
{
    proto_text_put(s->t, text);
}

static void say_name(const struct story *s, const char *before, struct proto_str name)
{
    say(s, before);
    if (name.n == 0)
        return;
    say(s, " '");
    proto_text_raw(s->t, name.p, name.n);
    say(s, "'");
}

static void say_dollars(const struct story *s, const char *before, int64_t nanos)
{
    say(s, before);
    say(s, "$");
    proto_text_money(s->t, nanos);
}

static void say_number(const struct story *s, const char *before, int64_t number)
{
    say(s, before);
    proto_text_int(s->t, number);
}

/* "team 'research'" */
static void say_whose(const struct story *s)
{
    const struct proto_cause *c = s->cause;
    if (c->scope == PROTO_SCOPE_org) {
        say(s, "the organisation");
    } else if (c->scope == PROTO_SCOPE_member && s->address) {
        say_name(s, "member", proto_str_of(s->address));
    } else if (c->instance.n == 0 && c->subject != 0) {
        say(s, proto_scope_name(c->scope));
        say_number(s, " ", c->subject);
    } else {
        say(s, c->shared ? "each new " : c->instance.n == 0 ? "the call's " : "");
        say_name(s, proto_scope_name(c->scope), c->instance);
        say(s, c->shared ? ", counted together," : "");
    }
}

/* Returns the money that was set aside for child keys, from where proto/message/cause.c has put
 * it. */
static int64_t set_aside_of(const struct proto_cause *c)
{
    if (c->kind == PROTO_CAUSE_credit)
        return c->spent;
    const __int128 rest = (__int128)c->limit - c->spent - c->held - c->left;
    return rest > 0 && rest <= INT64_MAX ? (int64_t)rest : 0;
}

static void say_needed(const struct story *s)
{
    const int64_t set_aside = set_aside_of(s->cause);
    if (set_aside > 0)
        say_dollars(s, ", set aside for child keys ", set_aside);
    if (s->cause->unconfirmed > 0)
        say_dollars(s, ". Of what was held, no call had confirmed ", s->cause->unconfirmed);
    say_dollars(s, ". The call could cost up to ", s->cause->needed);
    say(s,
        s->code == PROTO_REQUEST_EXCEEDS_BUDGET ? ", which is more than the whole budget." : ".");
    if (set_aside == 0 && (s->code == PROTO_BUDGET_IN_FLIGHT || s->code == PROTO_CREDIT_IN_FLIGHT))
        say(s, " It would have fitted without the calls that were running.");
}

static void say_which_budget(const struct story *s)
{
    const struct proto_cause *c = s->cause;
    if (c->budget == 0) {
        say_name(s, "The budget of the child key", c->label);
        return;
    }
    say(s, "The ");
    say(s, c->window == PROTO_WINDOW_absolute ? "total" : proto_window_name(c->window));
    say_name(s, " budget", c->label);
    say_number(s, " (number ", c->budget);
    say(s, c->narrowed ? ", for some models) of " : ") of ");
    say_whose(s);
}

static void say_budget(const struct story *s)
{
    const struct proto_cause *c = s->cause;
    say_which_budget(s);
    say_dollars(s, " refused it.\nLimit ", c->limit);
    say_dollars(s, ", spent ", c->spent);
    say_dollars(s, ", held ", c->held);
    say_dollars(s, ", left ", c->left);
    say_needed(s);
    if (s->code == PROTO_BUDGET_IN_FLIGHT && c->needed <= c->left)
        say(s, " Half of what running streams held was also kept free, so that they could grow.");
}

static void say_limit(const struct story *s)
{
    const struct proto_cause *c = s->cause;
    const bool tokens = s->code == PROTO_LIMIT_TOKENS || s->code == PROTO_REQUEST_EXCEEDS_LIMIT;
    say(s, "The rate limit of ");
    say_whose(s);
    say_number(s, " refused it.\nLimit ", c->limit);
    say(s, tokens ? " token" : " call");
    say(s, c->limit == 1 ? "" : "s");
    say(s, s->code == PROTO_LIMIT_PARALLEL ? " at once" : " a minute");
    say(s, c->narrowed ? " for some models" : "");
    if (c->budget != 0)
        say_number(s, " above the soft limit of budget ", c->budget);
    say_number(s, ", left ", c->left);
    if (tokens)
        say_number(s, ". The call needed about ", c->needed);
    say(s, ".");
}

static void say_credit(const struct story *s)
{
    say_dollars(s, "The balance did not cover it.\nFree to spend ", s->cause->left);
    if (s->cause->limit > 0)
        say_dollars(s, ", left of the credit line ", s->cause->limit);
    say_dollars(s, ", held ", s->cause->held);
    say_needed(s);
}

static void say_guardrail(const struct story *s)
{
    say_name(s, "The guardrail", s->cause->label);
    say_name(s, " blocked it, by its detector", proto_str_of(detector_name(s->cause->detector)));
    say(s, ". The text that it found is not kept.");
}

static bool has_figures(unsigned code)
{
    return proto_code_http(code) == 402 ||
           (code >= PROTO_LIMIT_REQUESTS && code <= PROTO_REQUEST_EXCEEDS_LIMIT);
}

/* The reason is all that is known. */
static void say_reason(const struct story *s)
{
    if (s->code == PROTO_PAUSED) {
        say(s, "The organisation was paused. The audit trail tells who paused it.");
    } else if (s->code == PROTO_MODEL_NOT_ALLOWED) {
        say_name(s, "The key", s->row->key_label);
        say_name(s, " was not allowed to use the model", s->row->model);
        say(s, ".");
    } else if (s->code == PROTO_CUSTOMER_BLOCKED) {
        say_name(s, "The customer", s->row->customer);
        say(s, " was blocked.");
    } else if (s->code != PROTO_OK) {
        say(s, "The ledger refused it: ");
        say(s, proto_code_text(s->code));
        if (s->cause->needed > 0) /* the asker may not see the balance or budget */
            say_needed(s);
        else
            say(s, has_figures(s->code)
                       ? ". The figures are not kept: an earlier release or feature "
                         "level has recorded it."
                       : ".");
    } else {
        say_number(s, "The edge refused it with status ", s->row->status);
        say_name(s, s->row->reason.n > 0 ? " and the code" : "", s->row->reason);
        say(s, ". Only the client got the error's message; it is not kept.");
    }
}

static unsigned code_of(struct proto_str reason)
{
    for (unsigned code = 1; code < PROTO_CODE_COUNT; code++)
        if (strlen(proto_code_name(code)) == reason.n &&
            strncasecmp(proto_code_name(code), reason.p, reason.n) == 0)
            return code;
    return PROTO_OK;
}

static void say_refusal(const struct story *s)
{
    static void (*const by_kind[])(const struct story *s) = {
        say_reason, [PROTO_CAUSE_budget] = say_budget, [PROTO_CAUSE_limit] = say_limit,
        [PROTO_CAUSE_credit] = say_credit, [PROTO_CAUSE_guardrail] = say_guardrail};
    by_kind[admin_why_fields(s->cause->kind) ? s->cause->kind : 0](s);
    if (s->row->refused > 1) {
        say_number(s, "\nAn edge has counted ", s->row->refused);
        say(s, " such calls of one second together.");
        say(s, s->cause->needed > 0 ? " The figures are those of the first." : "");
    }
}

void admin_why_write(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct proto_call_row *row)
{
    static const struct proto_cause unknown;
    char text[WHY_MAX];
    struct proto_text t = proto_text_over(text, sizeof text);
    const struct story s = {.t = &t,
                            .row = row,
                            .cause = row->cause.n > 0 ? row->cause.e : &unknown,
                            .code = code_of(row->reason),
                            .address = yyjson_mut_get_str(yyjson_mut_obj_get(to, "email"))};
    if (row->event == PROTO_EVENT_REFUSED)
        say_refusal(&s);
    else if (proto_str_eq(row->reason, proto_str_of(PROTO_RELEASE_COUNT_NAME)))
        say(&s,
            "This hold only let the provider count the input. The call itself has its own row.");
    else if (row->event == PROTO_EVENT_RELEASED && row->status == 0)
        say(&s, "It had a hold, but was not sent. If a moderator blocked it, the request id of its "
                "error finds the guardrail.");
    if (t.n > 0)
        yyjson_mut_obj_add_strcpy(doc, to, "why", text);
}
