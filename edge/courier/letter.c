/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/courier/letter.h"

#include "proto/base/format.h"
#include "proto/message/attention.h"
#include "proto/message/billing.h"
#include "proto/message/role.h"
#include "proto/rules/alert.h"
#include "proto/rules/budget.h"
#include "proto/rules/money.h"
#include "proto/status/health.h"
#include "proto/text/printed.h"

#include <ctype.h>
#include <stdio.h>
#include <time.h>
#include <utf8proc.h>

enum { MONEY_TEXT = PROTO_MONEY_TEXT_MAX + 8 };

char *letter_time(int64_t us, char out[LETTER_TIME])
{
    const time_t seconds = (time_t)(us / 1000000);
    struct tm tm;
    if (gmtime_r(&seconds, &tm) == NULL ||
        strftime(out, LETTER_TIME, "%-d %b %Y, %H:%M UTC", &tm) == 0)
        return strcpy(out, "?");
    return out;
}

/* "$1,234.50": whole cents from one dollar on; smaller amounts exactly. */
static char *dollars(int64_t nanos, char out[MONEY_TEXT])
{
    const int64_t cent = PROTO_NANOS_PER_DOLLAR / 100;
    const bool small = nanos < PROTO_NANOS_PER_DOLLAR && nanos > -PROTO_NANOS_PER_DOLLAR;
    char plain[PROTO_MONEY_TEXT_MAX], *p = plain, *to = out;
    proto_money_print(small ? nanos : nanos - nanos % cent, plain);
    if (*p == '-')
        *to++ = *p++;
    *to++ = '$';
    for (size_t left = strcspn(p, "."); left > 0; left--) {
        *to++ = *p++;
        if (left % 3 == 1 && left > 1)
            *to++ = ',';
    }
    strcpy(to, p);
    return out;
}

void letter_fact(struct letter_note *n, const char *name, const char *format, ...)
{
    struct letter_fact *f = &n->fact[n->n++];
    f->name = name;
    BASE_FORMAT(f->value, sizeof f->value, format);
}

struct letter_note *letter_begin(struct letter *l)
{
    l->n = 1;
    l->left_out = 0;
    l->button = NULL;
    l->title[0] = l->intro[0] = l->sender[0] = l->link[0] = '\0';
    l->note[0] = (struct letter_note){0};
    return l->note;
}

/* Also those that host names take for one (RFC 3490, section 3.1), or that look like one. */
static bool is_dot(int32_t c)
{
    return c == '.' || c == 0x3002 || c == 0xff0e || c == 0xff61 || c == 0x2024 || c == 0xfe52;
}

/* Signs of a URL, blanks, line ends, and what changes the direction of the text. */
static bool parts_words(int32_t c)
{
    const utf8proc_property_t *p = utf8proc_get_property(c);
    return c <= ' ' || c == '/' || c == ':' || c == '@' || c == '\\' || is_dot(c) ||
           (p->category >= UTF8PROC_CATEGORY_ZS && p->category <= UTF8PROC_CATEGORY_CC) ||
           (c >= 0x202a && c <= 0x202e) || (c >= 0x2066 && c <= 0x2069);
}

/* A full stop stays if a space or the end follows: "Acme Inc.", "Dr. Ann". */
void letter_without_links(struct proto_str name, char out[LETTER_NAME])
{
    size_t used = 0;
    bool gap = false;
    for (uint32_t at = 0, n; at < name.n && used + 5 < LETTER_NAME; at += n) {
        int32_t c;
        const utf8proc_ssize_t got =
            utf8proc_iterate((const uint8_t *)name.p + at, name.n - at, &c);
        n = got > 0 ? (uint32_t)got : 1;
        const bool full_stop = c == '.' && (at + 1 == name.n || name.p[at + 1] == ' ');
        if (got <= 0 || (parts_words(c) && !full_stop)) {
            gap = used > 0;
            continue;
        }
        if (gap)
            out[used++] = ' ';
        gap = false;
        memcpy(out + used, name.p + at, n);
        used += n;
    }
    out[used] = '\0';
}

/* Adds a sentence to what the alert means. */
__attribute__((format(printf, 2, 3))) static void say(struct letter_note *n, const char *format,
                                                      ...)
{
    const size_t at = strlen(n->text);
    const int blank = at > 0 ? snprintf(n->text + at, sizeof n->text - at, " ") : 0;
    BASE_FORMAT(n->text + at + blank, sizeof n->text - at - (size_t)blank, format);
}

/* ---- budgets ---- */

/* Whose money it is: "acme", "Team research". A counter without a name is one that many share. */
static void whose(const struct proto_item_row *r, char out[LETTER_NAME])
{
    const char *scope = proto_scope_name(r->scope);
    if (r->scope == PROTO_SCOPE_org)
        snprintf(out, LETTER_NAME, "%.*s", (int)letter_org(r).n, letter_org(r).p);
    else if (r->name.n > 0)
        snprintf(out, LETTER_NAME, "%c%s %.*s", toupper((unsigned char)scope[0]), scope + 1,
                 (int)r->name.n, r->name.p);
    else if (r->scope == PROTO_SCOPE_member && r->subject > 0) /* the address was erased */
        snprintf(out, LETTER_NAME, "Member #%u", (unsigned)r->subject);
    else if (r->scope == PROTO_SCOPE_key && r->subject > 0) /* it has no label */
        snprintf(out, LETTER_NAME, "Key #%u", (unsigned)r->subject);
    else
        snprintf(out, LETTER_NAME, "Other %ss", scope);
}

/* "the budget \"nightly jobs\"", "the monthly budget" */
static void which(const struct proto_item_row *r, char out[LETTER_NAME])
{
    if (r->label.n > 0)
        snprintf(out, LETTER_NAME, "the budget \"%.*s\"", (int)r->label.n, r->label.p);
    else if (r->window == PROTO_WINDOW_absolute)
        snprintf(out, LETTER_NAME, "the budget");
    else
        snprintf(out, LETTER_NAME, "the %s budget", proto_window_name(r->window));
}

static bool is_for_admin(const struct proto_item_row *r)
{
    return r->owner != 0 && r->role != PROTO_ROLE_none;
}

/* Says who can raise the budget. `condition` begins the sentence. */
static void advise(struct letter_note *n, const struct proto_item_row *r, const char *condition)
{
    if (is_for_admin(r))
        say(n, "%s, you can raise this budget.", condition);
    else if (!r->lead_may_raise)
        say(n, "%s, ask an administrator to raise this budget.", condition);
    else if (r->led_team.n > 0)
        say(n, "%s, you can raise this budget until it resets. The team's budget still applies.",
            condition);
    else
        say(n, "%s, ask your team lead to raise this budget.", condition);
}

/* What follows for calls, and who can change it. */
static void explain(struct letter_note *n, const struct proto_item_row *r, const char *limit,
                    const char *reset)
{
    const bool reached = r->percent >= 100;
    const char *what = r->mode == PROTO_MODE_throttle ? "slowed down or refused" : "refused";
    if (r->mode == PROTO_MODE_alert_only) {
        say(n, "Calls continue, because this budget only sends alerts.");
        return;
    }
    if (!reached)
        say(n, "Calls still work. Once %s is spent, they are %s.", limit, what);
    else
        say(n, "Calls that this budget covers are %s%s%s.", what, reset[0] != '\0' ? " until " : "",
            reset);
    advise(n, r, "To allow more spending");
}

static void write_budget(struct letter_note *n, const struct proto_item_row *r)
{
    char name[LETTER_NAME], who[LETTER_NAME], reset[LETTER_TIME] = "";
    char spent[MONEY_TEXT], limit[MONEY_TEXT];
    which(r, name);
    whose(r, who);
    dollars(r->limit, limit);
    if (r->reset_us > 0)
        letter_time(r->reset_us, reset);
    n->percent = r->percent;
    if (r->percent >= 100)
        snprintf(n->title, sizeof n->title, "%s: %s is used up", who, name);
    else
        snprintf(n->title, sizeof n->title, "%s: %u%% of %s is spent", who, (unsigned)r->percent,
                 name);
    explain(n, r, limit, reset);
    letter_fact(n, "Spent", "%s of %s", dollars(r->spent, spent), limit);
    if (reset[0] != '\0')
        letter_fact(n, "Resets", "%s", reset);
}

static bool is_about_colleague(const struct proto_item_row *r)
{
    return r->kind == PROTO_ALERT_own_budget && r->owner != r->subject;
}

/* A lead's mail names the team, and an admin's the role. Any other reader owns the key. */
static bool is_about_own_key(const struct proto_item_row *r)
{
    const bool is_own_mail = r->kind == PROTO_ALERT_own_budget || r->kind == PROTO_ALERT_refusal ||
                             r->kind == PROTO_ALERT_raised;
    return is_own_mail && r->owner != 0 && r->scope == PROTO_SCOPE_key && r->led_team.n == 0 &&
           !is_for_admin(r);
}

static bool is_about_reader(const struct proto_item_row *r)
{
    return r->scope == PROTO_SCOPE_member && r->owner == r->subject && r->budget != 0;
}

static void write_own_title(struct letter_note *n, const struct proto_item_row *r)
{
    char name[LETTER_NAME], who[LETTER_NAME], limit[MONEY_TEXT];
    const unsigned percent = r->percent;
    which(r, name);
    whose(r, who);
    const char *own = name + strlen("the ");
    if (r->kind == PROTO_ALERT_raised && r->scope == PROTO_SCOPE_key)
        snprintf(n->title, sizeof n->title, "%s: %s was raised to %s", who, name,
                 dollars(r->limit, limit));
    else if (r->kind == PROTO_ALERT_raised)
        snprintf(n->title, sizeof n->title, "Your %s was raised to %s", own,
                 dollars(r->limit, limit));
    else if (!is_about_reader(r) && r->refused)
        snprintf(n->title, sizeof n->title, "%s: %s has refused a call", who, name);
    else if (!is_about_reader(r))
        snprintf(n->title, sizeof n->title, "%s: %u%% of %s is spent", who, percent, name);
    else if (r->refused)
        snprintf(n->title, sizeof n->title, "Your %s has refused a call", own);
    else
        snprintf(n->title, sizeof n->title, "You have spent %u%% of your %s", percent, own);
}

static void write_own_budget(struct letter_note *n, const struct proto_item_row *r)
{
    char when[LETTER_TIME], spent[MONEY_TEXT], limit[MONEY_TEXT];
    dollars(r->limit, limit);
    n->percent = r->percent;
    write_own_title(n, r);
    if (r->kind == PROTO_ALERT_raised) {
        say(n, "The new limit applies immediately%s. Other budgets still apply.",
            r->reset_us > 0 ? ", and lasts until the budget resets" : "");
    } else if (r->refused) {
        say(n, "The call could cost more than is left.");
        advise(n, r, is_about_reader(r) ? "If you need more" : "To allow more spending");
    } else {
        explain(n, r, limit, "");
    }
    letter_fact(n, "Spent", "%s of %s", dollars(r->spent, spent), limit);
    if (r->reset_us > 0)
        letter_fact(n, "Resets", "%s", letter_time(r->reset_us, when));
}

/* The title names no day: it would be that of UTC, and the org's own may be another. */
static void write_forecast(struct letter_note *n, const struct proto_item_row *r)
{
    char name[LETTER_NAME], who[LETTER_NAME], when[LETTER_TIME];
    char amount[MONEY_TEXT], limit[MONEY_TEXT];
    which(r, name);
    whose(r, who);
    dollars(r->limit, limit);
    dollars(r->forecast, amount);
    n->percent = r->percent;
    snprintf(n->title, sizeof n->title, "%s: %s is on pace for %s, above its %s", who, name, amount,
             limit);
    say(n, "At the current pace, it runs out on %s.", letter_time(r->runs_out_us, when));
    explain(n, r, limit, "");
    letter_fact(n, "Forecast", "%s %s", amount,
                r->reset_us > 0 ? "before it resets" : "in 30 days");
    letter_fact(n, "Runs out", "%s", when);
    letter_fact(n, "Spent", "%s of %s", dollars(r->spent, amount), limit);
    if (r->reset_us > 0)
        letter_fact(n, "Resets", "%s", letter_time(r->reset_us, when));
}

/* ---- payments ---- */

static void write_payment_failed(struct letter_note *n, const struct proto_item_row *r)
{
    char amount[MONEY_TEXT], when[LETTER_TIME];
    const bool again = r->reset_us > 0;
    snprintf(n->title, sizeof n->title, "%.*s: a top-up of %s %s", (int)letter_org(r).n,
             letter_org(r).p, dollars(r->spent, amount), again ? "was declined" : "has failed");
    say(n, "Nothing was added to the balance. When it is used up, all calls are refused.");
    say(n, again ? "An owner can change the card, or top up manually, on the Billing page."
                 : "This payment will not be retried. If it was automatic, auto-topup has "
                   "stopped. To restart it, an owner must top up on the Billing page and save "
                   "that card.");
    if (r->label.n > 0)
        letter_fact(n, "Reason", "%.*s", (int)r->label.n, r->label.p);
    if (again)
        letter_fact(n, "Next attempt", "%s", letter_time(r->reset_us, when));
    letter_fact(n, "Payment", "#%u", (unsigned)r->subject);
}

static void write_topup_capped(struct letter_note *n, const struct proto_item_row *r)
{
    char amount[MONEY_TEXT], cap[MONEY_TEXT], when[LETTER_TIME];
    snprintf(n->title, sizeof n->title, "%.*s: auto-topup has reached its monthly cap of %s",
             (int)letter_org(r).n, letter_org(r).p, dollars(r->limit, cap));
    say(n,
        "The balance is low, but another top-up would exceed the cap. When the balance is used "
        "up, all calls are refused. An owner can raise the cap, or top up manually, on the "
        "Billing page.");
    letter_fact(n, "Topped up", "%s of %s", dollars(r->spent, amount), cap);
    letter_fact(n, "Resumes", "%s", letter_time(r->reset_us, when));
}

static void write_topup_stuck(struct letter_note *n, const struct proto_item_row *r)
{
    char amount[MONEY_TEXT];
    snprintf(n->title, sizeof n->title, "%.*s: a top-up of %s is stuck", (int)letter_org(r).n,
             letter_org(r).p, dollars(r->spent, amount));
    say(n,
        "The automatic payment has not gone through for %d minutes, and is retried every minute. "
        "When the balance is used up, all calls are refused. The card is not the cause, so "
        "contact the operator. An owner can also try to top up manually on the Billing page.",
        PROTO_STUCK_S / 60);
    letter_fact(n, "Payment", "#%u", (unsigned)r->subject);
}

static void write_taken_back(struct letter_note *n, const struct proto_item_row *r)
{
    char amount[MONEY_TEXT], paid[MONEY_TEXT];
    snprintf(n->title, sizeof n->title, "%.*s: %s of a payment was taken back",
             (int)letter_org(r).n, letter_org(r).p, dollars(r->spent, amount));
    say(n,
        "The payment was refunded, or disputed by the cardholder, so this amount no longer "
        "counts towards the balance. If auto-topup was on, it has stopped until an owner turns "
        "it on again on the Billing page. If the payment bought a plan and the remainder no "
        "longer covers it, the plan loses those days.");
    letter_fact(n, "Reversed", "%s of %s", amount, dollars(r->limit, paid));
    if (r->label.n > 0)
        letter_fact(n, "Unclear", "%.*s", (int)r->label.n, r->label.p);
    letter_fact(n, "Payment", "#%u", (unsigned)r->subject);
}

bool letter_is_about_payment(const struct proto_item_row *r)
{
    return r->kind >= PROTO_ALERT_payment_failed && r->kind <= PROTO_ALERT_topup_stuck;
}

/* ---- links ---- */

static bool needs_budget_link(const struct proto_item_row *r)
{
    if (r->kind == PROTO_ALERT_own_budget || is_about_own_key(r))
        return r->owner == 0 || r->led_team.n > 0 || is_for_admin(r);
    return r->kind == PROTO_ALERT_budget || r->kind == PROTO_ALERT_forecast ||
           r->kind == PROTO_ALERT_refusal;
}

/* The link grants nothing: the page asks for a sign-in. It names the org, because the operator reads
 * the alerts of several. */
static void link_budget(struct letter *l, const struct proto_item_row *r, const char *web_url)
{
    const bool may_raise = r->owner == 0 || r->lead_may_raise || is_for_admin(r);
    char org[PROTO_UUID_TEXT];
    proto_uuid_print(&r->org, org);
    if (l->n == 1 && r->scope == PROTO_SCOPE_member && may_raise) {
        l->button = "Raise the budget";
        snprintf(l->link, sizeof l->link, "%s/#/members?member=%u&raise=%u&org=%s", web_url,
                 (unsigned)r->subject, (unsigned)r->budget, org);
    } else {
        l->button = "Open Budgets";
        snprintf(l->link, sizeof l->link, "%s/#/budgets?org=%s", web_url, org);
    }
}

/* Callers choose the names, so no name becomes part of a command that somebody may paste. */
static void add_command(struct letter_note *n, const struct proto_item_row *r)
{
    const bool has_names = r->scope != PROTO_SCOPE_org && r->subject == 0;
    const bool is_for_channel =
        (r->kind == PROTO_ALERT_budget || proto_alert_is_refusal(r->kind, r->refused)) &&
        r->owner == 0;
    if (!(is_for_channel || is_for_admin(r)) || r->mode == PROTO_MODE_alert_only)
        return;
    letter_fact(n, "Command", "holdfastctl budget raise --org %s --budget \"#%u\" --by AMOUNT",
                proto_uuid_string(&r->org).text, (unsigned)r->budget);
    if (r->scope == PROTO_SCOPE_member)
        say(n, "If it is a budget for each member, add --member ADDRESS to the command.");
    else if (r->scope == PROTO_SCOPE_key)
        say(n, "If it is a budget for each key, add --name \"#%u\" to the command.",
            (unsigned)r->subject);
    else if (has_names)
        say(n, "If it is a budget for each %s, add --name NAME to the command.",
            proto_scope_name(r->scope));
}

void letter_link(struct letter *l, const struct proto_item_row *rows, unsigned n,
                 const char *web_url)
{
    if (web_url[0] == '\0' && l->n == 1)
        add_command(&l->note[0], &rows[n - 1]);
    for (unsigned i = 0; i < n && web_url[0] != '\0'; i++) {
        if (letter_is_about_payment(&rows[i])) {
            l->button = "Open Billing";
            snprintf(l->link, sizeof l->link, "%s/#/billing", web_url);
            return;
        }
        if (needs_budget_link(&rows[i]))
            link_budget(l, &rows[i], web_url);
    }
}

/* ---- the others ---- */

static void write_low_balance(struct letter_note *n, const struct proto_item_row *r)
{
    char balance[MONEY_TEXT], line[MONEY_TEXT];
    dollars(r->spent, balance);
    snprintf(n->title, sizeof n->title, "%.*s: only %s left", (int)letter_org(r).n, letter_org(r).p,
             balance);
    say(n,
        "Calls still work. When the balance is used up, all calls are refused. Add money before "
        "then.");
    letter_fact(n, "Balance", "%s", balance);
    letter_fact(n, "Alert threshold", "%s", dollars(r->limit, line));
}

static void write_maker_left(struct letter_note *n, const struct proto_item_row *r)
{
    char who[LETTER_NAME];
    whose(r, who);
    snprintf(n->title, sizeof n->title, "%s has left, and knows shared keys", who);
    say(n, "This person created or rotated these keys, and they still work. Rotate or revoke "
           "them. The API keys page marks each one.");
    letter_fact(n, "Keys", "%.*s", (int)r->label.n, r->label.p);
}

static void write_certificate(struct letter_note *n, const struct proto_item_row *r)
{
    snprintf(n->title, sizeof n->title, "A certificate of Holdfast expires");
    say(n, "Calls will fail unless the operator renews it. Other certificates may expire on the "
           "same day. See 'holdfastctl certs renew --help' for instructions.");
    letter_fact(n, "Cause", "%.*s", (int)r->label.n, r->label.p);
}

static void write_provider_failing(struct letter_note *n, const struct proto_item_row *r)
{
    snprintf(n->title, sizeof n->title, "The provider %.*s is failing", (int)r->name.n, r->name.p);
    say(n,
        "Most of its calls have failed for %d minutes. Clients receive errors unless a fallback "
        "serves their calls. See the Overview page or 'holdfastctl status' for next steps.",
        PROTO_HEALTH_WINDOW_S / 60);
    letter_fact(n, "Cause", "It %.*s", (int)r->label.n, r->label.p);
}

static void write_provider_healthy(struct letter_note *n, const struct proto_item_row *r)
{
    snprintf(n->title, sizeof n->title, "The provider %.*s is healthy again", (int)r->name.n,
             r->name.p);
    say(n, "It is serving calls again. No action is needed.");
}

/* Returns the length of the text's first clause, such as "Node 3 is unreachable". */
static int headline_length(struct proto_str text)
{
    for (uint32_t i = 0; i < text.n; i++)
        if (strchr(".:;,", text.p[i]) != NULL && (i + 1 == text.n || text.p[i + 1] == ' '))
            return (int)i;
    return (int)text.n;
}

static void write_trouble(struct letter_note *n, const struct proto_item_row *r)
{
    char since[LETTER_TIME];
    const char *severity = r->severity == ATTENTION_critical ? "Critical" : "Warning";
    snprintf(n->title, sizeof n->title, "%s: %.*s", severity, headline_length(r->text), r->text.p);
    say(n, "%.*s", (int)r->text.n, r->text.p);
    letter_fact(n, "What to do", "%.*s", (int)r->advice.n, r->advice.p);
    letter_fact(n, "Since", "%s", letter_time(r->since_us, since));
}

static void write_trouble_ended(struct letter_note *n, const struct proto_item_row *r)
{
    char since[LETTER_TIME];
    snprintf(n->title, sizeof n->title, "Resolved: %.*s", headline_length(r->text), r->text.p);
    say(n, "This is no longer listed as a health warning.");
    letter_fact(n, "Started", "%s", letter_time(r->since_us, since));
}

static void write_test(struct letter_note *n, const struct proto_item_row *r)
{
    snprintf(n->title, sizeof n->title, "Test: alerts of %.*s arrive here", (int)letter_org(r).n,
             letter_org(r).p);
    say(n, "Somebody tested this channel. No action is needed.");
}

/* This mail goes to an address that may be a stranger's, so the org's name must not carry a link. */
static void write_confirm(struct letter_note *n, const struct proto_item_row *r, const char *code)
{
    char name[LETTER_NAME];
    letter_without_links(letter_org(r), name);
    snprintf(n->title, sizeof n->title, "Confirm this address for alerts of %s", name);
    say(n, "Give this code to the administrator who entered your address. If you did not expect "
           "this email, ignore it and you will receive no alerts.");
    letter_fact(n, "Code", "%s", code);
}

void letter_note_write(struct letter_note *n, const struct proto_item_row *r, const char *code)
{
    char when[LETTER_TIME];
    n->n = n->percent = 0;
    n->text[0] = '\0';
    if (r->kind == PROTO_ALERT_budget)
        write_budget(n, r);
    else if (r->kind == PROTO_ALERT_forecast)
        write_forecast(n, r);
    else if (r->kind == PROTO_ALERT_low_balance)
        write_low_balance(n, r);
    else if (r->kind == PROTO_ALERT_payment_failed)
        write_payment_failed(n, r);
    else if (r->kind == PROTO_ALERT_topup_capped)
        write_topup_capped(n, r);
    else if (r->kind == PROTO_ALERT_topup_stuck)
        write_topup_stuck(n, r);
    else if (r->kind == PROTO_ALERT_taken_back)
        write_taken_back(n, r);
    else if (r->kind == PROTO_ALERT_maker_left)
        write_maker_left(n, r);
    else if (r->kind == PROTO_ALERT_certificate)
        write_certificate(n, r);
    else if (r->kind == PROTO_ALERT_provider_failing)
        write_provider_failing(n, r);
    else if (r->kind == PROTO_ALERT_provider_healthy)
        write_provider_healthy(n, r);
    else if (r->kind == PROTO_ALERT_trouble)
        write_trouble(n, r);
    else if (r->kind == PROTO_ALERT_trouble_ended)
        write_trouble_ended(n, r);
    else if (r->kind == PROTO_ALERT_own_budget || r->kind == PROTO_ALERT_refusal ||
             r->kind == PROTO_ALERT_raised)
        write_own_budget(n, r);
    else if (r->kind == PROTO_ALERT_confirm)
        write_confirm(n, r, code != NULL ? code : "");
    else
        write_test(n, r);
    if (is_about_colleague(r) && r->led_team.n > 0)
        letter_fact(n, "Team", "%.*s", (int)r->led_team.n, r->led_team.p);
    if (r->kind != PROTO_ALERT_confirm)
        letter_fact(n, "Time", "%s", letter_time(r->time_us, when));
    if (r->last && proto_alert_is_refusal(r->kind, r->refused))
        letter_fact(n, "Note",
                    "No more refusals like this will be reported today. See the Budgets page for "
                    "the rest.");
    else if (r->last)
        letter_fact(n, "Note",
                    "The daily limit is reached. Until midnight UTC, further alerts like this one "
                    "are not sent here.");
}

static const char *why_mailed(const struct proto_item_row *r)
{
    if (r->owner == 0)
        return "";
    if (r->kind == PROTO_ALERT_maker_left)
        return " You are receiving this because you are an owner or admin.";
    if (is_about_reader(r))
        return " You are receiving this because the budget is yours.";
    if (is_about_own_key(r))
        return " You are receiving this because the key is yours.";
    if (is_for_admin(r) && r->led_team.n == 0)
        return " You are receiving this because you are an owner or admin. You can turn these "
               "emails off on the Settings page.";
    if (r->budget != 0)
        return " You are receiving this because you are the team lead.";
    return " You are receiving this because you are an owner.";
}

/* A later alert tells the same with newer figures. */
static bool is_outdated(const struct proto_item_row *rows, unsigned n, unsigned i)
{
    const struct proto_item_row *r = &rows[i];
    if (r->kind != PROTO_ALERT_budget && r->kind != PROTO_ALERT_low_balance)
        return false;
    for (unsigned k = i + 1; k < n; k++)
        if (rows[k].kind == r->kind && rows[k].budget == r->budget &&
            rows[k].reset_us == r->reset_us && rows[k].subject == r->subject &&
            proto_str_eq(rows[k].name, r->name))
            return true;
    return false;
}

static bool same_rule(const struct proto_item_row *rows, unsigned n)
{
    for (unsigned i = 1; i < n; i++)
        if (rows[i].kind != rows[0].kind || rows[i].budget != rows[0].budget)
            return false;
    return rows[0].kind == PROTO_ALERT_budget || rows[0].kind == PROTO_ALERT_forecast ||
           rows[0].kind == PROTO_ALERT_refusal;
}

static void write_head(struct letter *l, const struct proto_item_row *rows, unsigned n,
                       unsigned told)
{
    const struct proto_str org = letter_org(rows);
    char name[LETTER_NAME], first[LETTER_TIME], last[LETTER_TIME];
    int64_t from = rows[0].time_us, to = from;
    for (unsigned i = 1; i < n; i++) {
        from = rows[i].time_us < from ? rows[i].time_us : from;
        to = rows[i].time_us > to ? rows[i].time_us : to;
    }
    which(&rows[0], name);
    snprintf(l->title, sizeof l->title, "%.*s: %u alerts%s%s", (int)org.n, org.p, told,
             same_rule(rows, n) ? " about " : "", same_rule(rows, n) ? name : "");
    snprintf(l->intro, sizeof l->intro, "From %s to %s.", letter_time(from, first),
             letter_time(to, last));
}

void letter_write(struct letter *l, const struct proto_item_row *rows, unsigned n, const char *code)
{
    (void)letter_begin(l);
    l->n = 0;
    for (unsigned i = 0; i < n; i++) {
        if (is_outdated(rows, n, i))
            continue;
        if (l->n < LETTER_NOTES)
            letter_note_write(&l->note[l->n++], &rows[i], code);
        else
            l->left_out++;
    }
    if (rows[0].kind != PROTO_ALERT_confirm)
        snprintf(l->sender, sizeof l->sender, "Sent by Holdfast for %.*s.%s",
                 (int)letter_org(rows).n, letter_org(rows).p,
                 why_mailed(&rows[0]));
    if (l->n > 1)
        write_head(l, rows, n, l->n + l->left_out);
    else
        memcpy(l->title, l->note[0].title, sizeof l->title);
}
