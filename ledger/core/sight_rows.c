/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/sight_rows.h"

#include "ledger/core/state.h"

struct filter {
    struct core_machine *m;
    const struct proto_uuid *org;
    struct core_sight sight;
    struct proto_reader row;
    struct proto_writer *reduced; /* What a rule writes here replaces the row. */
};

/* Returns whether the asker gets the row. */
typedef bool rule(struct filter *f);

static bool covers(const struct filter *f, unsigned scope, uint32_t subject)
{
    return core_sight_covers_subject(f->m, f->org, f->sight, scope, subject);
}

static bool is_wildcard(struct proto_str selector)
{
    return proto_str_eq(selector, core_str("*", 1));
}

static bool every_row(struct filter *f)
{
    (void)f;
    return true;
}

static bool no_row(struct filter *f)
{
    (void)f;
    return false;
}

/* ---- rows that belong to somebody ---- */

static bool team_rule(struct filter *f)
{
    struct proto_team_row v;
    return proto_team_row_get(&f->row, &v) && covers(f, PROTO_SCOPE_team, v.team);
}

/* A total of all time may include calls in another team, and no record tells whether it does. So a
 * lead gets only their own. The admin API shows PROTO_NO_LIMIT as null. */
static int64_t total_of(const struct filter *f, uint32_t user, int64_t spent)
{
    return user == f->sight.user ? spent : PROTO_NO_LIMIT;
}

static bool member_rule(struct filter *f)
{
    struct proto_member_row v;
    if (!proto_member_row_get(&f->row, &v) || !covers(f, PROTO_SCOPE_member, v.member))
        return false;
    v.spent = total_of(f, v.member, v.spent);
    proto_member_row_put(f->reduced, &v);
    return true;
}

static bool key_rule(struct filter *f)
{
    struct proto_key_row v;
    if (!proto_key_row_get(&f->row, &v) || !covers(f, PROTO_SCOPE_key, v.key))
        return false;
    v.spent = total_of(f, v.member, v.spent);
    proto_key_row_put(f->reduced, &v);
    return true;
}

/* The reader has checked that the sight covers the key (caller.c). */
static bool caller_rule(struct filter *f)
{
    struct proto_caller_row v;
    if (!proto_caller_row_get(&f->row, &v) || v.key.n == 0)
        return false;
    v.key.e[0].spent = total_of(f, v.key.e[0].member, v.key.e[0].spent);
    proto_caller_row_put(f->reduced, &v);
    return true;
}

static bool child_rule(struct filter *f)
{
    struct proto_child_row v;
    return proto_child_row_get(&f->row, &v) && covers(f, PROTO_SCOPE_key, v.key);
}

static bool hold_rule(struct filter *f)
{
    struct proto_hold_row v;
    return proto_hold_row_get(&f->row, &v) && covers(f, PROTO_SCOPE_key, v.key);
}

static bool batch_rule(struct filter *f)
{
    struct proto_batch_row v;
    return proto_batch_row_get(&f->row, &v) && covers(f, PROTO_SCOPE_key, v.key);
}

static bool binding_rule(struct filter *f)
{
    struct proto_binding_row v;
    return proto_binding_row_get(&f->row, &v) && covers(f, v.scope, v.subject);
}

static bool note_rule(struct filter *f)
{
    struct proto_note_row v;
    if (!proto_note_row_get(&f->row, &v))
        return false;
    if (v.kind == PROTO_NOTE_key)
        return covers(f, PROTO_SCOPE_key, v.subject);
    return v.kind == PROTO_NOTE_team && covers(f, PROTO_SCOPE_team, v.subject);
}

/* A `*` limit shows no counts. */
static bool limit_rule(struct filter *f)
{
    struct proto_limit_row v;
    return proto_limit_row_get(&f->row, &v) &&
           (is_wildcard(v.selector) || covers(f, v.scope, v.subject));
}

/* The summary of a `*` budget has only the counters that the sight covers (budget_state.c). */
static bool budget_rule(struct filter *f)
{
    struct proto_budget_row v;
    if (!proto_budget_row_get(&f->row, &v))
        return false;
    if (v.team != 0 && !covers(f, PROTO_SCOPE_team, v.team))
        return false;
    if (v.scope == PROTO_SCOPE_member)
        return v.member == 0 || covers(f, v.scope, v.member);
    if (v.key != 0)
        return covers(f, v.scope, v.key);
    if (!is_wildcard(v.selector)) /* `name` may only repeat what the query has asked for. */
        return covers(f, v.scope, v.subject);
    return is_wildcard(v.name) || covers(f, v.scope, v.subject);
}

static bool alert_rule(struct filter *f)
{
    struct proto_alert_row v;
    return proto_alert_row_get(&f->row, &v) && v.budget != 0 && covers(f, v.scope, v.subject);
}

/* ---- rows of the whole org. They keep its terms, and lose its money and its counts ---- */

static bool org_rule(struct filter *f)
{
    struct proto_org_row v;
    if (!proto_org_row_get(&f->row, &v))
        return false;
    const struct proto_org_row terms = {.number = v.number,
                                        .org = v.org,
                                        .name = v.name,
                                        .title = v.title,
                                        .paused = v.paused,
                                        .deleted = v.deleted,
                                        .created_us = v.created_us,
                                        .billing_day = v.billing_day,
                                        .utc_offset = v.utc_offset,
                                        .zone = v.zone,
                                        .offsets = v.offsets,
                                        .fee_ppm = v.fee_ppm,
                                        .models = v.models,
                                        .allow_unpriced = v.allow_unpriced,
                                        .allow_unbounded = v.allow_unbounded,
                                        .allow_provider_cost = v.allow_provider_cost,
                                        .provisional_prices = v.provisional_prices,
                                        .ceiling = v.ceiling,
                                        .refusal_mail = v.refusal_mail,
                                        .unconfirmed_s = v.unconfirmed_s,
                                        .waive_unconfirmed = v.waive_unconfirmed,
                                        .overrun_limit = v.overrun_limit,
                                        .new_names = v.new_names,
                                        .max_rpm = v.max_rpm,
                                        .max_tpm = v.max_tpm,
                                        .max_parallel = v.max_parallel,
                                        .rules_version = v.rules_version};
    proto_org_row_put(f->reduced, &terms);
    return true;
}

static bool billing_rule(struct filter *f)
{
    struct proto_billing_row v;
    if (!proto_billing_row_get(&f->row, &v))
        return false;
    const struct proto_billing_row terms = {.plan = v.plan,
                                            .plan_until_us = v.plan_until_us,
                                            .month_until_us = v.month_until_us,
                                            .topup = v.topup,
                                            .fee_ppm = v.fee_ppm,
                                            .max_rpm = v.max_rpm,
                                            .max_tpm = v.max_tpm,
                                            .max_parallel = v.max_parallel};
    proto_billing_row_put(f->reduced, &terms);
    return true;
}

static rule *const rules[PROTO_QUERY_LAST + 1] = {
    [PROTO_QUERY_teams] = team_rule,
    [PROTO_QUERY_members] = member_rule,
    [PROTO_QUERY_keys] = key_rule,
    [PROTO_QUERY_caller] = caller_rule,
    [PROTO_QUERY_children] = child_rule,
    [PROTO_QUERY_child] = child_rule,
    [PROTO_QUERY_holds] = hold_rule,
    [PROTO_QUERY_batches] = batch_rule,
    [PROTO_QUERY_bindings] = binding_rule,
    [PROTO_QUERY_prompts] = binding_rule,
    [PROTO_QUERY_notes] = note_rule,
    [PROTO_QUERY_limits] = limit_rule,
    [PROTO_QUERY_budgets] = budget_rule,
    [PROTO_QUERY_budget] = budget_rule,
    [PROTO_QUERY_member_budgets] = budget_rule,
    [PROTO_QUERY_refusing] = budget_rule,
    [PROTO_QUERY_left] = budget_rule,
    [PROTO_QUERY_alerts] = alert_rule,
    [PROTO_QUERY_orgs] = org_rule,
    [PROTO_QUERY_billing] = billing_rule,

    /* These are about the asker, or are settings. */
    [PROTO_QUERY_whoami] = every_row,
    [PROTO_QUERY_repeat] = every_row,
    [PROTO_QUERY_sessions] = every_row,
    [PROTO_QUERY_people] = every_row,
    [PROTO_QUERY_calendar] = every_row,
    [PROTO_QUERY_guardrails] = every_row,
    [PROTO_QUERY_topup] = every_row,
    [PROTO_QUERY_plans] = every_row,
    [PROTO_QUERY_batch_quota] = every_row,

    /* These are empty instead of forbidden, so that pages which list them still open. */
    [PROTO_QUERY_channels] = no_row,
    [PROTO_QUERY_items] = no_row,
    [PROTO_QUERY_customers] = no_row,

    /* The host has these rows, and ledger/server/usage.c applies the sight. */
    [PROTO_QUERY_usage] = no_row,
    [PROTO_QUERY_calls] = no_row,
    [PROTO_QUERY_facts] = no_row,
    [PROTO_QUERY_live] = no_row,
    [PROTO_QUERY_gaps] = no_row,
    [PROTO_QUERY_provisional] = no_row,
    /* A member gets only the lines about their own keys (ledger/attention/org_lines.c). */
    [PROTO_QUERY_attention] = no_row,
};

bool core_sight_may_ask(struct core_sight sight, unsigned query_kind)
{
    return !core_sight_is_narrow(sight) || rules[query_kind] != NULL;
}

struct proto_str core_sight_filter(struct core_machine *m, const struct proto_query_head *q,
                                   struct core_sight sight, struct proto_str row,
                                   struct proto_writer *spare)
{
    struct filter f = {m, &q->org, sight, proto_reader_over(row.p, row.n), spare};
    if (!rules[q->kind](&f))
        return core_str("", 0);
    if (spare->n > 0)
        return core_str((const char *)spare->base, spare->n);
    return row;
}
