/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/reconcile/fetch.h"

#include "proto/admin/health.h"
#include "proto/base/clock.h"
#include "proto/text/str.h"
#include "tools/ctl/host/rights.h"
#include "tools/ctl/price/price.h"
#include "tools/ctl/reconcile/charges.h"
#include "tools/ctl/reconcile/download.h"
#include "tools/ctl/reconcile/findings.h"
#include "tools/ctl/reconcile/settings.h"

#include <sys/param.h>

enum { HOUR_S = 3600, DAY_S = 24 * HOUR_S };

/* One run for one account. */
struct run {
    struct ctl *c;
    const struct own_node *node;
    const struct account *account;
    yyjson_mut_val *report;
    struct daily_bill outcome; /* It begins as the last one. */
    struct charges charges;
    struct download_bill bill;
    struct correction_settings settings;
    struct judge_verdict verdict;
};

static int today(void)
{
    return (int)(base_wall_us() / BILL_DAY_US);
}

/* Returns the part of a finding's id that follows the account's name, or NULL for any other id. */
static const char *short_id(const char *account, const char *id)
{
    const size_t n = strlen(account);
    if (strncmp(id, account, n) != 0 || id[n] != '-' || strlen(id + n + 1) != DAILY_BILL_ID)
        return NULL;
    return id + n + 1;
}

static bool lists(const struct daily_bill *outcome, const char *id)
{
    for (unsigned i = 0; i < outcome->n_findings; i++)
        if (strcmp(outcome->findings[i].id, id) == 0)
            return true;
    return false;
}

/* ---- one account ---- */

static void list_finding(struct run *r, enum daily_cause cause, const char *id)
{
    struct daily_bill *outcome = &r->outcome;
    id = short_id(r->account->name, id);
    if (!id || lists(outcome, id) || outcome->n_findings == DAILY_BILL_FINDINGS)
        return;
    struct daily_finding *added = &outcome->findings[outcome->n_findings++];
    added->cause = cause;
    memcpy(added->id, id, sizeof added->id);
}

static void take_verdict(struct run *r)
{
    const struct tally_ids *accepted = &r->account->accepted;
    r->outcome.state = r->verdict.state;
    r->outcome.agrees_through = r->verdict.agrees_through;
    r->outcome.n_findings = 0;
    TALLY_EACH (judge_finding, f, r->verdict.findings)
        if (f->status == JUDGE_OPEN)
            list_finding(r, f->cause, f->id);
    for (unsigned i = accepted->n; i-- > 0;)
        list_finding(r, DAILY_ACCEPTED, accepted->e[i].text);
}

static int judge(struct run *r)
{
    const struct tally_input in = {
        .rows = (void *)r->bill.rows.base,
        .n_rows = r->bill.rows.end / sizeof *in.rows,
        .charges = (void *)r->charges.rows.base,
        .n_charges = r->charges.rows.end / sizeof *in.charges,
        .ours = &r->account->ours,
        .accepted = &r->account->accepted,
        .detailed = r->charges.detailed,
    };
    const int rv = settings_read(r->c, &r->node->place, r->account, &r->settings);
    if (rv != CTL_OK)
        return rv;
    if (!judge_bill(&r->verdict, &in, &r->settings, r->account->name))
        return ctl_fail(r->c, CTL_USAGE, "memory", "no memory");
    int since = TALLY_FOR_EVER;
    TALLY_EACH (judge_finding, f, r->verdict.findings)
        if ((f->cause == DAILY_PRICE_FACTOR || f->cause == DAILY_WRONG_PRICE) &&
            f->status != JUDGE_ACCEPTED)
            since = MIN(since, MAX(f->first, f->last - JUDGE_ADVICE_DAYS));
    if (since != TALLY_FOR_EVER)
        settings_find_changes(r->c, &in, since, &r->settings);
    return findings_write(
        &(struct findings){r->c, &r->node->place, r->account, &in, &r->settings, &r->verdict},
        r->report);
}

/* A report without any row would look like a difference, but is more likely a fault. */
static int check_bill(struct run *r)
{
    const struct judge_verdict *v = &r->verdict;
    bool has_calls = false, has_cost = false;
    if (r->bill.refreshed_us != 0 && r->bill.refreshed_us / BILL_DAY_US < today() - FETCH_LAG_DAYS)
        return ctl_fail(r->c, CTL_UNAVAILABLE, "download", "%s: its reports end at %s",
                        r->account->name, bill_date(r->bill.refreshed_us).text);
    TALLY_EACH (tally_charge, c, r->charges.rows)
        if (c->exact && c->cost > 0 && c->first >= v->first && c->last <= v->last)
            has_calls = true;
    TALLY_EACH (bill_row, row, r->bill.rows)
        has_cost = has_cost || row->has_cost;
    if (has_calls && !has_cost)
        return ctl_fail(r->c, CTL_UNAVAILABLE, "download",
                        "%s: the bill from %s to %s is empty, although Holdfast has made calls. Is "
                        "the reporting key of another account?",
                        r->account->name, daily_date(v->first).text, daily_date(v->last).text);
    return CTL_OK;
}

/* A verdict on only the days after a gap would end the findings of the days before it. */
static int check_books(struct run *r)
{
    if (r->charges.complete <= r->verdict.first)
        return CTL_OK;
    return ctl_fail(r->c, CTL_UNAVAILABLE, "gap",
                    "%s: the node's usage store has a gap on %s. The comparison goes on once the "
                    "node has closed it. To begin after the gap, use --disconnect, and --connect",
                    r->account->name, daily_date(r->charges.complete - 1).text);
}

static void say_waiting(struct run *r)
{
    struct disk_path text = disk_format("No day can be compared yet. The first is %s, a day after "
                                        "its end, once the provider has it.",
                                        daily_date(r->verdict.first).text);
    if (r->charges.first_call == 0)
        text =
            disk_format("No day can be compared yet: no call has gone to the provider %s. If the "
                        "edges have another name for it, give --provider with --connect.",
                        r->account->providers.e[0].text);
    out_text(r->c, r->report, "result", text.text);
    r->verdict.state = DAILY_BILL_WAITING;
}

/* Empty books and an empty bill prove nothing, because both may be the wrong ones. */
static bool is_idle(const struct run *r)
{
    TALLY_EACH (bill_row, row, r->bill.rows)
        if (row->has_cost && row->cost != 0)
            return false;
    return r->charges.first_call == 0;
}

/* The key may have been used without Holdfast until the first call, or else until the first run. So
 * the comparison begins on the next day. That day never moves forward, which would end findings. */
static void find_first_day(struct run *r)
{
    int day = today() + 1;
    if (r->charges.first_call != 0)
        day = MAX(r->charges.first_call + 1, r->charges.complete);
    if (r->outcome.first_day == 0 || day < r->outcome.first_day)
        r->outcome.first_day = day;
}

/* A day is judged 24 hours after its end. A waiting account is downloaded, too, to try its key. */
static int compare(struct run *r)
{
    struct judge_verdict *v = &r->verdict;
    v->earlier = r->outcome;
    v->last = today() - 2;
    v->first = v->last + 1 - JUDGE_DAYS;
    int rv = charges_read(r->c, &r->account->providers, v->first - 1, &r->charges);
    if (rv != CTL_OK)
        return rv;
    find_first_day(r);
    v->first = MAX(v->first, r->outcome.first_day);
    rv = check_books(r);
    if (rv == CTL_OK)
        rv = download_bill(r->c, r->account, MIN(v->first, v->last), v->last, &r->bill);
    if (r->bill.refreshed_us != 0)
        v->last = MIN(v->last, (int)(r->bill.refreshed_us / BILL_DAY_US) - 1);
    if (rv == CTL_OK)
        rv = check_bill(r);
    if (rv != CTL_OK)
        return rv;
    if (v->first > v->last || is_idle(r)) {
        say_waiting(r);
        return CTL_OK;
    }
    return judge(r);
}

/* The time is published first, so that a run that is killed is not repeated every ten minutes. */
static int publish_try(struct ctl *c, const struct own_node *node, enum daily_account kind,
                       struct daily_bill *outcome)
{
    *outcome = account_outcome(node, kind);
    outcome->tried_s = base_wall_us() / 1000000;
    if (outcome->state == DAILY_BILL_OFF) {
        outcome->state = DAILY_BILL_WAITING;
        outcome->compared_s = outcome->tried_s - DAY_S;
    }
    return account_publish(c, node, kind, outcome);
}

static int run_account(struct run *r)
{
    struct ctl *c = r->c;
    int rv = publish_try(c, r->node, r->account->kind, &r->outcome);
    if (rv == CTL_OK)
        rv = compare(r);
    r->outcome.refused = rv != CTL_OK && strcmp(c->code, DOWNLOAD_REFUSED) == 0;
    if (rv == CTL_OK) {
        r->outcome.compared_s = r->outcome.tried_s;
        take_verdict(r);
        return account_publish(c, r->node, r->account->kind, &r->outcome);
    }
    if (r->outcome.refused && account_publish(c, r->node, r->account->kind, &r->outcome) != CTL_OK)
        return CTL_USAGE;
    return rv;
}

/* `out` is NULL if the report is only added to c->out. */
static int fetch_to(struct ctl *c, const struct own_node *node, const struct account *account,
                    FILE *out)
{
    struct run r = {c, node, account, .report = yyjson_mut_obj(c->doc)};
    out_text(c, r.report, "account", account->name);
    const int rv = run_account(&r);
    base_buf_close(&r.charges.rows);
    base_buf_close(&r.bill.rows);
    judge_close(&r.verdict);
    prices_close(&r.settings.catalogue);
    if (rv != CTL_OK)
        return rv;
    admin_bill_write(c->doc, r.report, &r.outcome);
    yyjson_mut_val *reports = yyjson_mut_obj_get(c->out, "accounts");
    if (out && reports)
        disk_print(out, "\n");
    yyjson_mut_arr_append(reports ? reports : out_list(c, "accounts"), r.report);
    if (out) {
        findings_print(c, out, r.report);
        (void)fflush(out);
        c->printed = true;
    }
    return r.outcome.state == DAILY_BILL_DIFFERS ? CTL_REFUSED : CTL_OK;
}

int fetch_account(struct ctl *c, const struct own_node *node, const struct account *account)
{
    return fetch_to(c, node, account, c->json ? NULL : stdout);
}

/* Open findings stay, so that they do not alert again. The next run is due as after a failure. */
int fetch_withdraw(struct ctl *c, const struct own_node *node, enum daily_account kind)
{
    struct daily_bill outcome = account_outcome(node, kind);
    if (outcome.state == DAILY_BILL_OFF)
        return CTL_OK;
    outcome.state = MAX(outcome.state, DAILY_BILL_WAITING);
    outcome.agrees_through = 0;
    outcome.compared_s = MIN(outcome.compared_s, base_wall_us() / 1000000 - DAY_S);
    return account_publish(c, node, kind, &outcome);
}

/* ---- the commands ---- */

static int open_ledger(struct ctl *c, const struct own_node *node)
{
    c->url = NULL; /* $HOLDFAST_ADMIN_URL may name another cluster. */
    c->config = ctl_copy(c, proto_str_of(node->place.dir));
    int rv = rights_lower(c, &node->place);
    if (rv == CTL_OK)
        rv = ctl_open(c, true);
    (void)rights_restore();
    return rv;
}

/* These two errors are worded for `setup`. A cluster that exists needs other advice. */
int fetch_open(struct ctl *c, const struct args *a, struct own_node *node)
{
    const int rv = own_node_find(c, a, node);
    if (rv != CTL_OK && proto_plain_word("not_set_up|exists", proto_str_of(c->code)).n > 0)
        return ctl_fail(
            c, rv, "not_set_up",
            "%s has no node that 'holdfastctl setup' has installed%s. With a cluster of "
            "'init', Compose or Kubernetes, compare exported files: "
            "docs/guides/reconcile.md",
            node->place.dir, node->place.usual ? place_sudo_hint() : "");
    return rv == CTL_OK ? open_ledger(c, node) : rv;
}

/* A secret that is given by mistake must not be stored as an id, or be sent in a URL. */
int fetch_take_ids(struct ctl *c, const struct args *a, const char *option, struct tally_ids *ids)
{
    const char *id;
    int rv = CTL_OK;
    for (unsigned at = 0; rv == CTL_OK && (id = args_next(a, option, &at)) != NULL;) {
        if (proto_str_starts_with(proto_str_of(id), "sk-"))
            return ctl_fail(c, CTL_USAGE, "usage", "--%s takes an id, and not a secret key",
                            option);
        rv = account_add_id(c, ids, id, TALLY_FOR_EVER);
    }
    return rv;
}

/* Checks that `id` names a published finding. If an account's list has reached its limit, some
 * findings may be missing from it, so any id of that account is accepted. */
static int check_accepted(struct ctl *c, const struct own_node *node, const char *id)
{
    for (enum daily_account kind = 0; kind < DAILY_ACCOUNTS; kind++) {
        const struct daily_bill outcome = account_outcome(node, kind);
        const char *part = short_id(daily_account_name(kind), id);
        if (part && (lists(&outcome, part) || outcome.n_findings == DAILY_BILL_FINDINGS))
            return CTL_OK;
    }
    return ctl_fail(c, CTL_USAGE, "not_found",
                    "--accept: this machine has no such open finding. --fetch lists them");
}

/* Today's calls may have been made before a correction, so today is accepted, too. */
static int take_choices(struct ctl *c, const struct args *a, const struct own_node *node,
                        struct account *account)
{
    const char *id;
    if (!args_given(a, "accept") && !args_given(a, "expect"))
        return CTL_OK;
    int rv = fetch_take_ids(c, a, "expect", &account->accepted);
    for (unsigned at = 0; rv == CTL_OK && (id = args_next(a, "accept", &at)) != NULL;)
        if (short_id(account->name, id))
            rv = account_add_id(c, &account->accepted, id, today() + 1);
    return rv == CTL_OK ? account_save(c, node, account) : rv;
}

/* One account's failure does not stop the other. All errors are told at the end. */
int fetch_bills(struct ctl *c, const struct args *a)
{
    char room[CTL_ERROR_MAX], code[sizeof c->code] = "";
    struct proto_text errors = proto_text_over(room, sizeof room);
    struct own_node node;
    const char *id;
    bool any = false;
    int status = fetch_open(c, a, &node);
    for (unsigned at = 0; status == CTL_OK && (id = args_next(a, "accept", &at)) != NULL;)
        status = check_accepted(c, &node, id);
    if (status != CTL_OK)
        return status;
    for (enum daily_account kind = 0; kind < DAILY_ACCOUNTS; kind++) {
        struct account account;
        if (!account_is_connected(&node, kind))
            continue;
        any = true;
        int rv = account_load(c, &node, kind, &account);
        if (rv == CTL_OK)
            rv = take_choices(c, a, &node, &account);
        if (rv == CTL_OK)
            rv = fetch_account(c, &node, &account);
        account_close(&account);
        status = MAX(status, rv);
        if (c->error[0] && !strstr(room, c->error)) {
            proto_text_printf(&errors, "%s%s", errors.n > 0 ? "; " : "", c->error);
            memcpy(code, c->code, sizeof code);
        }
        price_forgive(c);
    }
    if (!any)
        return ctl_fail(c, CTL_USAGE, "not_connected", "no account is connected: run '%s'",
                        place_command(&node.place, "reconcile --connect openai").text);
    return errors.n > 0 ? ctl_fail(c, status, code, "%s", room) : status;
}

/* A new day can be judged after each midnight. */
static bool is_due(const struct own_node *node, enum daily_account kind)
{
    const struct daily_bill last = account_outcome(node, kind);
    const int64_t now_s = base_wall_us() / 1000000;
    if (!account_can_publish(node))
        return false;
    if (last.tried_s > now_s)
        return true;
    return last.compared_s / DAY_S < now_s / DAY_S &&
           now_s - last.tried_s >= (int64_t)FETCH_RETRY_HOURS * HOUR_S;
}

/* An operator may have deleted the key's file. Then the outcome must not become overdue. */
static void run_daily(struct ctl *c, const struct args *a, const struct own_node *node,
                      enum daily_account kind, FILE *out)
{
    struct account account;
    struct daily_bill outcome;
    if (!account_is_connected(node, kind)) {
        if (account_outcome(node, kind).state != DAILY_BILL_OFF)
            (void)account_remove(c, node, kind);
        return;
    }
    if (args_given(a, "if-due") && !is_due(node, kind))
        return;
    if (publish_try(c, node, kind, &outcome) == CTL_OK && open_ledger(c, node) == CTL_OK &&
        account_load(c, node, kind, &account) == CTL_OK)
        (void)fetch_to(c, node, &account, out);
    account_close(&account);
}

/* With --json, standard output belongs to the backup. That has also told why there is no node. */
bool fetch_daily(struct ctl *c, const struct args *a)
{
    struct ctl own = {.config = c->config,
                      .token_file = c->token_file,
                      .timeout_ms = c->timeout_ms,
                      .doc = c->doc,
                      .out = yyjson_mut_obj(c->doc)};
    struct own_node node;
    bool ok = true;
    if (own_node_find(&own, a, &node) != CTL_OK)
        return true;
    for (enum daily_account kind = 0; kind < DAILY_ACCOUNTS; kind++) {
        run_daily(&own, a, &node, kind, c->json ? stderr : stdout);
        if (own.error[0]) {
            disk_print(stderr, "holdfastctl: a bill was not compared: %s\n", own.error);
            ok = false;
        }
        price_forgive(&own);
    }
    ctl_close(&own);
    return ok;
}
