/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/attention/org_lines.h"

#include "ledger/attention/guardrail_lines.h"
#include "ledger/attention/lifted_default.h"
#include "ledger/attention/quotas.h"
#include "ledger/core/alert.h"
#include "ledger/core/billing/billing.h"
#include "ledger/core/budget/refusing.h"
#include "ledger/core/child/aside.h"
#include "ledger/core/credit.h"
#include "ledger/core/guardrail.h"
#include "ledger/core/rules.h"
#include "ledger/core/write_off.h"
#include "proto/base/format.h"
#include "proto/base/shell.h"
#include "proto/secret/sign_in_key.h"
#include "proto/text/printed.h"
#include "proto/text/str.h"

#include <sys/param.h>

#define DAY_US INT64_C(86400000000)

#define PLACES_ADVICE(name)                                                                        \
    "To check them, run 'holdfastctl guardrail put --name " name                                   \
    " --whole-request secrets_and_pii'. To keep skipping them and end this notice, run "           \
    "'holdfastctl guardrail put --name " name " --whole-request secrets'."

static const struct {
    const char *redacted, *advice;
} texts[ATTENTION_KIND_END] = {
    [ATTENTION_channel] = {"Alerts do not reach a channel of an organisation.",
                           "Fix the receiver or the channel's address, and test the channel."},
    [ATTENTION_dropped_alerts] =
        {"Alerts of an organisation were dropped.",
         "To get fewer alerts, give these budgets fewer thresholds with 'holdfastctl budget put "
         "--alert-at'. If the outbox is full, fix or delete the channels that 'holdfastctl outbox "
         "list' shows, and run 'holdfastctl outbox retry'. This warning ends a day after the last "
         "drop."},
    [ATTENTION_topup] = {"An automatic top-up of an organisation is stuck.",
                         "Top up manually. The operator can find the cause in the log of the "
                         "edge that takes payments."},
    [ATTENTION_key] = {"An API key of an organisation expires soon.",
                       "Extend it with 'holdfastctl key set --expires', or replace and revoke it."},
    [ATTENTION_token] = {"An admin token of an organisation expires soon.",
                         "Create a new token, and revoke this one."},
    [ATTENTION_write_off] =
        {"Calls of an organisation have cost more than it was charged.",
         "If the provider reports its own cost, the model's price may be too low: run "
         "'holdfastctl price update', or set it. If the calls have more input tokens than "
         "expected, raise the route's input_overhead_tokens. If "
         "a report was wrong, 'holdfastctl adjust --amount 0 --free-budget' with "
         "the call's hold frees its budgets. 'holdfastctl calls' lists the others."},
    [ATTENTION_set_aside] = {"Money that is set aside blocks an organisation's other calls.",
                             "Find the child keys with 'holdfastctl child list --active'. "
                             "'holdfastctl child revoke' ends one, and returns its money."},
    [ATTENTION_hidden_check] = {"A guardrail of an organisation turns off checks of a wider one.",
                                GUARDRAIL_HIDDEN_ADVICE},
    [ATTENTION_stuck_guardrail] = {"An edge lacks a pattern or moderator that a guardrail of an "
                                   "organisation needs, so it refuses every call under it.",
                                   GUARDRAIL_STUCK_ADVICE},
    [ATTENTION_lifted_default] =
        {"A budget of an organisation lifts a default that has a longer window.",
         "To keep both limits, give the same member, team or name a second budget with the "
         "default's window and limit."},
    [ATTENTION_quota] = {"An organisation has nearly used up one of its quotas.",
                         "Its admins see which one with 'holdfastctl attention'."},
    [ATTENTION_narrow_guardrail] =
        {"A guardrail of an organisation does not check system prompts and tool definitions for "
         "personal data.",
         PLACES_ADVICE("NAME")},
};

struct scan {
    struct attention_list *list;
    struct core_machine *m;
    const struct proto_uuid *id;
    const struct core_org *org;
    int64_t now_us;
    unsigned records;
};

static const void *read_record(struct scan *s, enum core_table table, uint32_t number)
{
    s->records++;
    return core_get_numbered(s->m, table, s->id, number);
}

/* The subject is the record's number, because labels can repeat. */
static void add_line(struct scan *s, enum attention_kind kind, uint32_t number, int64_t since_us,
                     const char *text, const char *advice)
{
    char subject[16];
    (void)snprintf(subject, sizeof subject, "%u", (unsigned)number);
    const struct proto_attention_row row = {.kind = (uint8_t)kind,
                                            .subject = proto_str_of(subject),
                                            .org = core_str(s->org->name, s->org->name_n),
                                            .since_us = since_us,
                                            .text = proto_str_of(text),
                                            .advice = proto_str_of(advice)};
    attention_add(s->list, &row);
}

/* Adds a line with the usual advice of its kind. */
__attribute__((format(printf, 5, 6))) static void say(struct scan *s, enum attention_kind kind,
                                                      uint32_t number, int64_t since_us,
                                                      const char *format, ...)
{
    char text[PROTO_ATTENTION_TEXT_MAX + 1];
    BASE_FORMAT(text, sizeof text, format);
    add_line(s, kind, number, since_us, text, texts[kind].advice);
}

static void add_channel(struct scan *s, uint32_t number, const struct core_channel *c)
{
    const struct core_outbox_item *item = read_record(s, CORE_TABLE_item, c->failed_item);
    const struct core_alert *alert = item ? core_alert_get(s->m, s->id, item->alert) : NULL;
    struct proto_str name = core_str(c->label, c->label_n);
    if (name.n == 0)
        name = core_str(c->hint, c->hint_n);
    if (alert != NULL)
        say(s, ATTENTION_channel, number, alert->time_us,
            "Alerts do not reach the channel '%.*s': %.*s", (int)name.n, name.p, item->note_n,
            item->note);
}

static void add_channels(struct scan *s)
{
    for (uint32_t number = s->org->first_channel; number != 0;) {
        const struct core_channel *c = read_record(s, CORE_TABLE_channel, number);
        if (c == NULL)
            return;
        if (c->failed_item != 0)
            add_channel(s, number, c);
        number = c->next;
    }
}

static void put_share(struct proto_text *t, unsigned share)
{
    static const char *const names[PROTO_SHARE_SCOPES + 1] = {
        [PROTO_SHARE_GENERAL] = "payments, providers or certificates",
        [PROTO_SHARE_CLUSTER] = "the cluster",
        [PROTO_SHARE_LEAVERS] = "members who left",
        [PROTO_SHARE_LETTERS] = "invitations"};
    if (share <= PROTO_SHARE_SCOPES) {
        proto_text_put(t, names[share]);
        return;
    }
    proto_text_put(t, proto_scope_name(share - PROTO_SHARE_SCOPES));
    proto_text_put(t, " budgets");
}

static void add_drops(struct scan *s, enum core_drop_cause cause)
{
    const struct core_drops *drops = &core_shares_get(s->m, s->id)->drops[cause];
    if (drops->n == 0 || s->now_us >= drops->last_us + CORE_DROPS_SHOWN_US)
        return;
    char subjects[PROTO_ATTENTION_TEXT_MAX];
    struct proto_text t = proto_text_over(subjects, sizeof subjects);
    for (unsigned share = PROTO_SHARE_GENERAL; share <= PROTO_SHARE_LAST; share++) {
        if ((drops->shares >> share & 1) == 0)
            continue;
        if (t.n > 0)
            proto_text_put(&t, ", ");
        put_share(&t, share);
    }
    const char *why = "the daily limit was reached";
    if (cause == CORE_DROP_FULL_OUTBOX)
        why = "the outbox was full";
    say(s, ATTENTION_dropped_alerts, cause + 1, drops->since_us,
        "Alerts were dropped because %s: %u about %.*s.", why, (unsigned)drops->n, (int)t.n,
        subjects);
}

static void add_topup(struct scan *s)
{
    const uint32_t number = s->org->topup_payment;
    const struct core_payment *p = core_payment_get(s->m, s->id, number).p;
    if (p != NULL && core_payment_is_stuck(s->m, p))
        say(s, ATTENTION_topup, number, p->created_us, "The automatic top-up of $%s is stuck.",
            proto_dollars(p->amount).text);
}

static void add_write_off(struct scan *s, uint32_t place, const struct core_route_write_off *r)
{
    char hold[PROTO_UUID_TEXT];
    struct proto_str model = core_str(r->model, r->model_n);
    if (model.n == 0)
        model = proto_str_of("no priced model");
    proto_uuid_print(&r->hold, hold);
    say(s, ATTENTION_write_off, place, r->since_us,
        "$%s was written off in %u %s of %.*s%s%.*s. One of them has the hold %s.",
        proto_dollars(r->amount).text, (unsigned)r->calls, r->calls == 1 ? "call" : "calls",
        (int)model.n, model.p, r->provider_n > 0 ? " at " : "", r->provider_n, r->provider, hold);
}

static void add_write_offs(struct scan *s)
{
    const struct core_write_offs *all = core_write_offs_get(s->m, s->id);
    for (uint32_t i = 0; all != NULL && i < CORE_WRITE_OFF_ROUTES; i++)
        if (all->route[i].calls > 0 && s->now_us < all->route[i].last_us + CORE_WRITE_OFF_SHOWN_US)
            add_write_off(s, i + 1, &all->route[i]);
}

/* Returns whether the balance or a budget of the whole org has little left beside what is set aside.
 * A budget that refuses calls counts as soon as more is set aside than left. */
static bool aside_leaves_no_room(struct scan *s)
{
    const int64_t aside = s->org->aside.free;
    if (core_spendable(s->org) - aside <= aside / ORG_LINES_ASIDE_PART)
        return true;
    struct core_key k;
    core_key_budget_index(&k, s->id, PROTO_SCOPE_org, false, 0, core_str("", 0));
    const struct core_budget_index *index = core_get(s->m, &k);
    for (uint32_t i = 0; index != NULL && i < index->n; i++) {
        struct core_budget *b = core_get_numbered(s->m, CORE_TABLE_budget, s->id, index->budget[i]);
        struct core_budget_match match;
        if (b == NULL || b->mode == PROTO_MODE_alert_only)
            continue;
        core_budget_find(s->m, s->id, s->org, b, core_str("", 0), &match);
        match.aside = core_aside_kept(s->m, s->id, s->org, &match);
        int64_t little = match.aside / ORG_LINES_ASIDE_PART;
        if (core_refusing_since(s->m, s->id, &match) != 0)
            little = match.aside;
        if (match.aside > 0 && core_budget_headroom(&match) <= little)
            return true;
    }
    return false;
}

/* The line names the key that has set the most aside. */
static void add_set_aside(struct scan *s)
{
    uint32_t root = 0;
    int64_t most = 0, unseen = s->org->aside.free;
    if (unseen == 0 || !aside_leaves_no_room(s))
        return;
    const uint32_t unread = s->org->keys - MIN(s->org->keys, ORG_LINES_ASIDE_KEYS);
    for (uint32_t number = s->org->keys; number > unread && unseen > most; number--) {
        const int64_t amount = core_aside_of(s->m, s->id, PROTO_SCOPE_key, number).free;
        s->records++;
        unseen -= amount;
        if (amount > most) {
            most = amount;
            root = number;
        }
    }
    const struct core_apikey *key = read_record(s, CORE_TABLE_key, root);
    if (key == NULL || unseen > most)
        say(s, ATTENTION_set_aside, 0, 0,
            "$%s is set aside for child keys, so other calls have little or no room.",
            proto_dollars(s->org->aside.free).text);
    else
        say(s, ATTENTION_set_aside, root, 0,
            "The API key '%.*s' (number %u) has set $%s aside for child keys, so other calls have "
            "little or no room.",
            key->label_n, key->label, (unsigned)root, proto_dollars(most).text);
}

static bool awaits_choice(const struct core_guardrail *g)
{
    const unsigned pii = g->action[PROTO_DETECTOR_pii];
    return (pii == PROTO_ACTION_flag || pii == PROTO_ACTION_block) &&
           core_guardrail_completed(g).is_undecided;
}

/* The commands stand in quotes, so they show the name only if it needs no quotes itself. */
static void add_guardrail(struct scan *s, uint32_t number, const struct core_guardrail *g)
{
    char name[PROTO_NAME_MAX + 1], text[PROTO_ATTENTION_TEXT_MAX + 1], advice[sizeof text];
    (void)snprintf(name, sizeof name, "%.*s", g->name_n, g->name);
    (void)snprintf(text, sizeof text,
                   "The guardrail '%s' does not check system prompts and tool definitions for "
                   "personal data.",
                   name);
    const int n = snprintf(advice, sizeof advice, PLACES_ADVICE("%s"), name, name);
    const bool fits = (size_t)n < sizeof advice && strcmp(base_shell_word(name).text, name) == 0;
    add_line(s, ATTENTION_narrow_guardrail, number, 0, text, fits ? advice : PLACES_ADVICE("NAME"));
}

/* Most orgs have never bound a guardrail. For those, the search ends at the first free number. */
static void add_guardrails(struct scan *s)
{
    const bool has_rules = core_rules_get(s->m, s->id) != NULL;
    for (uint32_t number = 1; number <= CORE_GUARDRAILS_MAX; number++) {
        const struct core_guardrail *g = read_record(s, CORE_TABLE_guardrail, number);
        if (g == NULL && !has_rules)
            return;
        if (g != NULL && awaits_choice(g))
            add_guardrail(s, number, g);
    }
}

/* Only old budgets can lift a default, so the search begins with the oldest. */
static void add_lifted_defaults(struct scan *s)
{
    for (uint32_t number = 1; number <= s->org->budgets && number <= CORE_OLD_BUDGETS_MAX;
         number++) {
        const struct core_budget *b = read_record(s, CORE_TABLE_budget, number);
        if (b == NULL || b->may_add)
            continue;
        const struct core_budget *lifted = lifted_default(s->m, s->id, b);
        if (lifted != NULL)
            say(s, ATTENTION_lifted_default, number, 0,
                "The %s %s budget of $%s (number %u) replaces the %s default of $%s, so more can "
                "be spent than the default allows.",
                proto_window_name(b->window), proto_scope_name(b->scope),
                proto_dollars(b->limit).text, (unsigned)number, proto_window_name(lifted->window),
                proto_dollars(lifted->limit).text);
    }
}

static void add_quotas(struct scan *s)
{
    const struct quotas all = quotas_of(s->m, s->id, s->org);
    for (uint32_t i = 0; i < QUOTAS; i++) {
        const struct quota *q = &all.e[i];
        char text[PROTO_ATTENTION_TEXT_MAX + 1];
        if (!quota_is_nearly_used(q))
            continue;
        (void)snprintf(text, sizeof text, "The quota of %s is nearly used up: %u of %u.", q->what,
                       (unsigned)q->used, (unsigned)q->most);
        add_line(s, ATTENTION_quota, i + 1, 0, text, q->advice);
    }
}

/* A secret that was made for a day or less is meant to end. */
static void add_ending(struct scan *s, enum attention_kind kind, uint32_t number,
                       struct proto_str label, struct proto_span life)
{
    if (life.end_us <= s->now_us || life.end_us - life.start_us <= DAY_US)
        return;
    const int64_t listed_us = life.end_us - ORG_LINES_DAYS * DAY_US;
    if (s->now_us >= listed_us)
        say(s, kind, number, MAX(listed_us, life.start_us),
            "The %s '%.*s' (number %u) expires on %.10s.",
            kind == ATTENTION_key ? "API key" : "admin token", (int)label.n, label.p,
            (unsigned)number, proto_timestamp(life.end_us).text);
}

static void add_key(struct scan *s, uint32_t number)
{
    const struct core_apikey *key = read_record(s, CORE_TABLE_key, number);
    if (key == NULL || key->revoked)
        return;
    const struct proto_str label = core_str(key->label, key->label_n);
    if (!proto_str_starts_with(label, PROTO_RUN_LABEL) &&
        !proto_is_sign_in_key(label, core_str(key->public, key->public_n)))
        add_ending(s, ATTENTION_key, number, label,
                   (struct proto_span){key->created_us, key->expires_us});
}

static void add_token(struct scan *s, uint32_t number)
{
    const struct core_token *token = read_record(s, CORE_TABLE_token, number);
    if (token != NULL && !token->revoked)
        add_ending(s, ATTENTION_token, number, core_str(token->label, token->label_n),
                   (struct proto_span){token->created_us, token->expires_us});
}

static void add_newest(struct scan *s, uint32_t last, void (*add)(struct scan *s, uint32_t number))
{
    for (uint32_t i = 0; i < last && i < ORG_LINES_NEWEST; i++)
        add(s, last - i);
}

static void add_personal_keys(struct scan *s, uint32_t number)
{
    const struct core_user *user = read_record(s, CORE_TABLE_user, number);
    for (unsigned i = 0; user != NULL && i < user->keys_n; i++)
        add_key(s, user->keys[i]);
}

unsigned org_lines_add(struct attention_list *list, struct core_machine *m,
                       const struct proto_uuid *org, struct org_viewer viewer, int64_t now_us)
{
    struct scan s = {list, m, org, core_org_get(m, org), now_us, 1};
    if (s.org == NULL || s.org->paused == CORE_ORG_DELETED)
        return s.records;
    if (viewer.rights & PROTO_RIGHT_audit) {
        add_channels(&s);
        add_drops(&s, CORE_DROP_DAILY_LIMIT);
        add_drops(&s, CORE_DROP_FULL_OUTBOX);
        add_topup(&s);
        add_write_offs(&s);
        add_set_aside(&s);
        add_lifted_defaults(&s);
        add_guardrails(&s);
        add_quotas(&s);
        add_newest(&s, s.org->keys, add_key);
    } else if (viewer.user != 0) {
        add_personal_keys(&s, viewer.user);
    }
    if (viewer.rights & PROTO_RIGHT_access)
        add_newest(&s, s.org->tokens, add_token);
    return s.records;
}

void org_lines_redact(struct proto_attention_row *row)
{
    if (texts[row->kind].redacted == NULL)
        return;
    row->org = row->subject = proto_str_of("");
    row->text = proto_str_of(texts[row->kind].redacted);
    row->advice = proto_str_of(texts[row->kind].advice);
}
