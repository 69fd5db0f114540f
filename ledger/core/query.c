/* SPDX-License-Identifier: Apache-2.0
 * Answers to queries. A query reads one org, or what belongs to none. The machine checks itself who
 * asks and what they may read (F36). Nothing here changes a record.
 */
#include "ledger/core/account.h"
#include "ledger/core/budget_check.h"
#include "ledger/core/calendar.h"
#include "ledger/core/catalogue.h"
#include "ledger/core/hold_list.h"
#include "ledger/core/limit.h"
#include "ledger/core/login.h"
#include "ledger/core/name.h"
#include "ledger/core/overrun.h"
#include "ledger/core/page.h"
#include "ledger/core/rate.h"
#include "ledger/core/rules.h"

#include <errno.h>

/* Adds the rows with numbers after q->after up to `last`, until the page is full. `row` returns
 * true where a number has no row. */
static void list(struct page *p, uint32_t last, bool (*row)(struct page *p, uint32_t number))
{
    for (uint32_t i = p->after; i < last && p->m->failed == 0; i++) {
        if (!row(p, i + 1)) {
            p->next = i;
            return;
        }
    }
}

/* The same from `last` down. */
static void list_back(struct page *p, uint32_t last, bool (*row)(struct page *p, uint32_t number))
{
    if (p->q->after != 0 && p->q->after <= last)
        last = (uint32_t)p->q->after - 1;
    for (uint32_t i = last; i > 0 && p->m->failed == 0; i--) {
        if (!row(p, i)) {
            p->next = i + 1;
            return;
        }
    }
}

/* ---- rows ---- */
static void login_identity(struct page *p, struct proto_identity *v)
{
    const struct core_login *login = p->who.login;
    const struct core_token *t =
        core_get_numbered(p->m, CORE_TABLE_token, &login->org, login->token);
    int64_t end_us = core_time_of_day(p->m, login->until_us);
    if (t && t->expires_us != 0 && t->expires_us < end_us)
        end_us = t->expires_us;
    if (t)
        v->label = core_str(t->label, t->label_n);
    v->expires_us = end_us == INT64_MAX ? 0 : end_us;
}

static bool whoami_row(struct page *p)
{
    struct proto_identity v = {.operator= p->who.role == PROTO_ROLE_operator,
                               .role = (uint8_t)p->who.role,
                               .org = p->who.org};
    const struct core_org *org = core_org_get(p->m, &p->who.org);
    v.org_name = v.label = core_str("", 0);
    if (p->who.login)
        login_identity(p, &v);
    if (p->who.role == PROTO_ROLE_key) {
        const struct core_apikey *key = core_authority_key(p->m, &p->who, &p->code);
        if (!key) /* revoked or expired: with the org the edge can still end the key's holds */
            RETURN_ROW(p, identity, &v)
        v.team = key->team;
        v.key = p->who.key;
        v.label = core_str(key->label, key->label_n);
        v.expires_us = key->expires_us;
        core_authority_models(key, &v.models.n, v.models.e);
    }
    if (org) {
        v.org_name = core_str(org->name, org->name_n);
        v.paused = org->paused;
    }
    RETURN_ROW(p, identity, &v)
}

/* Whether a budget of the whole org refuses calls when it is full. */
static bool has_hard_budget(struct page *p, const struct proto_uuid *org)
{
    struct core_key k;
    core_key_budget_index(&k, org, PROTO_SCOPE_org, false, 0, core_str("", 0));
    const struct core_budget_index *index = core_get(p->m, &k);
    for (uint32_t i = 0; index && i < index->n; i++) {
        const struct core_budget *b =
            core_get_numbered(p->m, CORE_TABLE_budget, org, index->budget[i]);
        if (b && b->mode != PROTO_MODE_alert_only && b->limit != PROTO_NO_LIMIT)
            return true;
    }
    return false;
}

static bool org_row(struct page *p, const struct proto_uuid *id, const struct core_org *o)
{
    const int64_t *a = o->account;
    const struct core_zone *z = core_org_zone(p->m, o);
    struct proto_org_row v = {.number = o->number,
                              .org = *id,
                              .name = core_str(o->name, o->name_n),
                              .paused = o->paused,
                              .billing_day = o->billing_day,
                              .fee_ppm = o->fee_ppm,
                              .allow_unpriced = o->allow_unpriced,
                              .allow_unbounded = o->allow_unbounded,
                              .unconfirmed_s = o->unconfirmed_s,
                              .waive_unconfirmed = o->waive_unconfirmed,
                              .overrun_limit = o->overrun_limit,
                              .overrun_today = core_overrun_today(p->m, o),
                              .allow_provider_cost = o->allow_provider_cost,
                              .new_names = o->new_names_max,
                              .max_rpm = o->max_rpm,
                              .max_tpm = o->max_tpm,
                              .max_parallel = o->max_parallel,
                              .low_balance = o->low_balance,
                              .utc_offset = core_org_minutes(p->m, o) / 60,
                              .zone = core_str(z ? z->name : "", z ? z->name_n : 0),
                              .offsets = core_str(z ? z->offsets : "", z ? z->offsets_n : 0),
                              .rules_version = o->rules_version,
                              .open_holds = o->open_holds,
                              .settled = o->settled,
                              .refused = o->refused,
                              .available = a[CORE_AVAILABLE],
                              .promo = a[CORE_PROMO],
                              .held = a[CORE_HELD],
                              .unconfirmed = o->unconfirmed,
                              .usage = a[CORE_USAGE],
                              .fees = a[CORE_FEES],
                              .funding = a[CORE_FUNDING],
                              .writeoff = a[CORE_WRITEOFF],
                              .created_us = o->created_us,
                              .credit_line = o->credit_line,
                              .drawn = o->drawn,
                              .credit_left = core_credit_left(o),
                              .uncapped = o->credit_line == PROTO_CREDIT_LINE_MAX &&
                                          !has_hard_budget(p, id)};
    if (v.unconfirmed_s == 0)
        v.unconfirmed_s = PROTO_UNCONFIRMED_S;
    if (v.new_names == 0)
        v.new_names = PROTO_NEW_NAMES;
    RETURN_ROW(p, org_row, &v)
}

static bool org_by_number(struct page *p, uint32_t number)
{
    struct core_key k;
    core_key_number(&k, CORE_TABLE_org_number, number);
    const struct proto_uuid *id = core_get(p->m, &k);
    const struct core_org *o = id ? core_org_get(p->m, id) : NULL;
    return o ? org_row(p, id, o) : true;
}

/* Of a team or key. */
static struct proto_str name_of(struct page *p, unsigned scope, uint32_t subject)
{
    return core_name_of(p->m, &p->q->org, scope, subject, core_str("", 0));
}

static bool team_row(struct page *p, uint32_t number)
{
    const struct core_team *t = core_get_numbered(p->m, CORE_TABLE_team, &p->q->org, number);
    if (!t)
        return true;
    struct proto_team_row v = {.team = number,
                               .name = core_str(t->name, t->name_n),
                               .deleted = t->deleted,
                               .keys = t->keys,
                               .created_us = t->created_us};
    RETURN_ROW(p, team_row, &v)
}

static bool key_row(struct page *p, uint32_t number)
{
    const struct core_apikey *key = core_get_numbered(p->m, CORE_TABLE_key, &p->q->org, number);
    if (!key)
        return true;
    struct proto_key_row v = {.key = number,
                              .team = key->team,
                              .public = core_str(key->public, key->public_n),
                              .label = core_str(key->label, key->label_n),
                              .env = core_str(key->env, key->env_n),
                              .revoked = key->revoked,
                              .expires_us = key->expires_us,
                              .created_us = key->created_us,
                              .spent = key->spent,
                              .team_name = name_of(p, PROTO_SCOPE_team, key->team)};
    core_authority_models(key, &v.models.n, v.models.e);
    if (!key->revoked && core_now_us(p->m) < key->overlap_us)
        v.overlap_us = key->overlap_us;
    RETURN_ROW(p, key_row, &v)
}

static bool token_row(struct page *p, uint32_t number)
{
    const struct core_token *t = core_get_numbered(p->m, CORE_TABLE_token, &p->q->org, number);
    if (!t)
        return true;
    struct proto_token_row v = {.token = number,
                                .public = core_str(t->public, t->public_n),
                                .label = core_str(t->label, t->label_n),
                                .role = t->role,
                                .revoked = t->revoked,
                                .expires_us = t->expires_us,
                                .created_us = t->created_us};
    RETURN_ROW(p, token_row, &v)
}

static bool customer_row(struct page *p, uint32_t number)
{
    const struct core_blocked *b = core_get_numbered(p->m, CORE_TABLE_blocked, &p->q->org, number);
    if (!b)
        return true;
    struct proto_customer_row v = {.name = core_str(b->name, b->name_n), .since_us = b->since_us};
    RETURN_ROW(p, customer_row, &v)
}

/* name: whose counter is shown, if the budget has one for each. */
static bool budget_row_of(struct page *p, uint32_t number, struct proto_str name)
{
    struct core_budget *b = core_get_numbered(p->m, CORE_TABLE_budget, &p->q->org, number);
    struct core_budget_match found;
    if (!b)
        return true;
    if (p->who.role == PROTO_ROLE_key && (b->scope != PROTO_SCOPE_key || b->subject != p->who.key))
        return true;
    core_budget_find(p->m, &p->q->org, p->org, b, name, &found);
    const bool counts = !b->wildcard || name.n > 0;
    struct proto_budget_row v = {
        .budget = number,
        .generation = b->generation,
        .deleted = b->deleted,
        .scope = b->scope,
        .subject = b->subject,
        .selector = core_str(b->selector, b->selector_n),
        .name = name.n > 0 ? name
                           : core_name_of(p->m, &p->q->org, b->scope, b->subject,
                                          core_str(b->selector, b->selector_n)),
        .window = b->window,
        .limit = b->limit,
        .soft_limit = b->soft_limit,
        .mode = b->mode,
        .status = b->status,
        .label = core_str(b->label, b->label_n),
        .window_start_us = found.window.start_us,
        .reset_us = found.window.end_us == INT64_MAX ? 0 : found.window.end_us,
        .spent = counts ? core_budget_spent(&found) : 0,
        .held = counts ? core_budget_held(&found) : 0,
        .raised = counts && found.counter ? found.counter->raised : 0,
        .shared = counts && core_budget_is_shared(&found.ref),
        .downgrade_to = core_str(b->downgrade, b->downgrade_n),
        .rpm = b->rpm,
        .alerts = core_str((const char *)b->alerts, b->alerts_n)};
    if (b->scope == PROTO_SCOPE_key) {
        const struct core_apikey *key =
            core_get_numbered(p->m, CORE_TABLE_key, &p->q->org, b->subject);
        v.key_revoked = key && key->revoked;
    }
    if (v.limit != PROTO_NO_LIMIT)
        v.left = core_add_capped(v.limit, v.raised) - v.spent - v.held;
    else
        v.left = PROTO_NO_LIMIT;
    if (v.left < 0)
        v.left = 0;
    RETURN_ROW(p, budget_row, &v)
}

static bool budget_row(struct page *p, uint32_t number)
{
    return budget_row_of(p, number, core_str("", 0));
}

static uint32_t last_binding(struct page *p)
{
    const struct core_rules *rules = core_rules_get(p->m, &p->q->org);
    return rules ? rules->bindings : 0;
}

static bool limit_row(struct page *p, uint32_t number)
{
    const struct core_limit_subject *s;
    const struct core_limit *l = core_limit_numbered(p->m, &p->q->org, p->org, number, &s);
    if (!l)
        return true;
    const struct core_rate_ref ref = {
        s->scope, s->scope == PROTO_SCOPE_customer ? number : s->subject, {{0}}};
    const struct core_rate_use use = core_rate_used(p->m, &p->q->org, p->org, &ref);
    struct proto_limit_row v = {.scope = s->scope,
                                .subject = s->subject,
                                .selector = core_str(s->selector, s->selector_n),
                                .name = core_name_of(p->m, &p->q->org, s->scope, s->subject,
                                                     core_str(s->selector, s->selector_n)),
                                .rpm = l->rpm,
                                .tpm = l->tpm,
                                .parallel = l->parallel,
                                .strict = l->strict,
                                .calls = use.calls,
                                .tokens = use.tokens,
                                .open = use.open};
    RETURN_ROW(p, limit_row, &v)
}

static bool price_row(struct page *p, const struct core_price *s)
{
    struct proto_price v = {.model = core_str(s->model, s->model_n),
                            .max_input = s->max_input,
                            .max_output = s->max_output};
    v.points.n = s->points;
    memcpy(v.points.e, s->point, s->points * sizeof s->point[0]);
    RETURN_ROW(p, price, &v)
}

/* The upper half of `after` names a version; 0: the active one. It stands there and not in `of`,
 * because a node that does not know it must give no rows of another version. */
static void list_prices(struct page *p)
{
    const uint32_t active = p->m->group.price_version, asked = (uint32_t)(p->q->after >> 32);
    if (asked > active)
        return; /* the rows of an import under way are no prices yet */
    for (uint32_t done = (uint32_t)p->q->after; done < CORE_PRICE_ROWS_MAX; done++) {
        const struct core_price *s = core_price_get(p->m, asked != 0 ? asked : active, done + 1);
        if (!s)
            return;
        if (!price_row(p, s)) {
            p->next = done;
            return;
        }
    }
}

static bool audit_row(struct page *p, uint32_t number)
{
    const struct core_audit *a = core_get_numbered(p->m, CORE_TABLE_audit, &p->q->org, number);
    if (!a)
        return true;
    const struct core_token *t = core_get_numbered(p->m, CORE_TABLE_token, &p->q->org, a->token);
    struct proto_audit_row v = {.number = number,
                                .who = t ? core_str(t->label, t->label_n) : core_str("", 0),
                                .index = a->index,
                                .time_us = a->time_us,
                                .kind = a->kind,
                                .role = a->role,
                                .actor = core_str((const char *)a->actor, sizeof a->actor),
                                .ip = core_str((const char *)a->ip, a->ip_n),
                                .before = core_str(a->text, a->before_n),
                                .after = core_str(a->text + a->before_n, a->after_n),
                                .reason =
                                    core_str(a->text + a->before_n + a->after_n, a->reason_n)};
    RETURN_ROW(p, audit_row, &v)
}

static bool totals_row(struct page *p)
{
    const struct core_machine *m = p->m;
    const struct core_group *g = &m->group;
    struct proto_totals_row v = {.cluster = g->cluster,
                                 .price_version = g->price_version,
                                 .price_rows = g->price_rows,
                                 .orgs = g->orgs,
                                 .open_holds = g->open_holds,
                                 .settled = g->settled,
                                 .refused = g->refused,
                                 .unconfirmed_holds = m->expiry.n - g->open_holds,
                                 .clock_us = core_now_us(m),
                                 .applied_index = m->at.index,
                                 .chain = m->at.chain};
    RETURN_ROW(p, totals_row, &v)
}

static bool hold_row(struct page *p, const struct proto_uuid *id, const struct core_hold *h)
{
    struct proto_hold_row v = {.hold = *id,
                               .amount = core_hold_amount(h),
                               .key = h->key,
                               .label = name_of(p, PROTO_SCOPE_key, h->key),
                               .created_us = core_time_of_day(p->m, h->created_us),
                               .end_us = core_time_of_day(p->m, h->end_us)};
    RETURN_ROW(p, hold_row, &v)
}

static void list_holds(struct page *p)
{
    const struct core_open_hold *list[PROTO_ANSWER_ROWS];
    uint32_t n = core_hold_list(p->m, &p->q->org, p->after, list, PROTO_ANSWER_ROWS);
    for (uint32_t i = 0; i < n && p->m->failed == 0; i++) {
        const struct core_hold *h = core_hold_get(p->m, &p->q->org, &list[i]->id);
        if (!h || !hold_row(p, &list[i]->id, h))
            return;
    }
}

/* ---- rights, and the rows of each kind ---- */
static bool needs_org(unsigned kind)
{
    return kind != PROTO_QUERY_orgs && kind != PROTO_QUERY_audit && kind != PROTO_QUERY_services &&
           kind != PROTO_QUERY_outbox;
}

static enum proto_code may_read(struct page *p)
{
    const struct proto_query_head *q = p->q;
    enum proto_code code = PROTO_OK;
    if (proto_query_public(q->kind))
        return PROTO_OK;
    p->who = core_authority_of(p->m, &q->cred);
    if (p->who.role == PROTO_ROLE_none)
        return PROTO_UNAUTHENTICATED;
    if (!core_authority_may_read(&p->who, q->kind))
        return PROTO_FORBIDDEN;
    if (q->kind == PROTO_QUERY_whoami)
        return PROTO_OK; /* whoami_row checks whether the key may still be used */
    if (p->who.role == PROTO_ROLE_key && !core_authority_key(p->m, &p->who, &code))
        return code;
    if (!proto_uuid_none(&p->who.org) && !proto_uuid_eq(&q->org, &p->who.org))
        return PROTO_FORBIDDEN;
    if (proto_uuid_none(&q->org))
        return needs_org(q->kind) ? PROTO_ORG_UNKNOWN : PROTO_OK;
    p->org = core_org_get(p->m, &q->org);
    if (!p->org)
        return PROTO_ORG_UNKNOWN;
    const bool must_open = p->who.role == PROTO_ROLE_operator && p->who.login;
    return must_open && !core_login_has_opened(p->who.login, p->org) ? PROTO_ORG_NOT_OPEN
                                                                     : PROTO_OK;
}

static void read_rows(struct page *p)
{
    const struct core_group *g = &p->m->group;
    if (proto_query_about_usage(p->q->kind))
        return; /* the host has these rows; the machine only says who may read them */
    p->after = p->q->after < UINT32_MAX ? (uint32_t)p->q->after : UINT32_MAX;
    switch (p->q->kind) {
    case PROTO_QUERY_whoami:
        (void)whoami_row(p);
        break;
    case PROTO_QUERY_orgs: /* the named one, or all */
        if (p->org)
            (void)org_row(p, &p->q->org, p->org);
        else
            list(p, g->orgs, org_by_number);
        break;
    case PROTO_QUERY_teams:
        list(p, p->org->teams, team_row);
        break;
    case PROTO_QUERY_keys:
        if (p->who.role == PROTO_ROLE_key)
            (void)key_row(p, p->who.key);
        else
            list(p, p->org->keys, key_row);
        break;
    case PROTO_QUERY_tokens:
        list(p, p->org->tokens, token_row);
        break;
    case PROTO_QUERY_customers:
        list(p, p->org->blocked, customer_row);
        break;
    case PROTO_QUERY_budgets:
        list(p, p->org->budgets, budget_row);
        break;
    case PROTO_QUERY_budget:
        (void)budget_row_of(p, p->q->of, p->q->name);
        if (p->n == 0)
            p->code = PROTO_BUDGET_UNKNOWN;
        break;
    case PROTO_QUERY_rules:
        (void)core_page_rules(p);
        break;
    case PROTO_QUERY_guardrails:
        list(p, CORE_GUARDRAILS_MAX, core_page_guardrail);
        if (p->n == 0 && p->q->name.n > 0)
            p->code = PROTO_GUARDRAIL_UNKNOWN;
        break;
    case PROTO_QUERY_bindings:
    case PROTO_QUERY_prompts:
        list(p, last_binding(p), core_page_binding);
        break;
    case PROTO_QUERY_limits:
        list(p, p->org->limits, limit_row);
        break;
    case PROTO_QUERY_prices:
        list_prices(p);
        break;
    case PROTO_QUERY_audit:
        (p->q->of ? list_back : list)(p, p->org ? p->org->audits : g->audits, audit_row);
        break;
    case PROTO_QUERY_totals:
        (void)totals_row(p);
        break;
    case PROTO_QUERY_holds:
        list_holds(p);
        break;
    case PROTO_QUERY_services:
    case PROTO_QUERY_courier:
    case PROTO_QUERY_channels:
    case PROTO_QUERY_alerts:
    case PROTO_QUERY_outbox:
    case PROTO_QUERY_items:
        core_page_alerts(p);
        break;
    default:
        p->code = PROTO_MALFORMED;
    }
}

/* Replicated time stands still while no entry comes. Sessions and budget windows end all the same.
 * `totals` tells that time itself, and the outbox is due by it. */
static void answer(struct page *p, int64_t now_us)
{
    struct core_machine *m = p->m;
    const int64_t clock_us = m->at.clock_us;
    if (now_us > core_now_us(m) && p->q->kind != PROTO_QUERY_totals &&
        p->q->kind != PROTO_QUERY_outbox)
        m->at.clock_us = core_on_clock(m, now_us);
    p->code = may_read(p);
    if (p->code == PROTO_OK)
        read_rows(p);
    m->at.clock_us = clock_us;
}

int core_machine_query(struct core_machine *m, const void *query, size_t n, int64_t now_us,
                       struct proto_writer *w)
{
    struct proto_query q;
    if (m->failed)
        return m->failed;
    struct page p = {.m = m, .q = &q.head, .code = PROTO_OK};
    p.rows = proto_writer_over(m->rows, PROTO_ANSWER_MAX - 64); /* 64: the answer's own frame */
    if (!proto_query_get(query, n, &q, NULL) || q.head.kind < 1 || q.head.kind > PROTO_QUERY_LAST)
        p.code = PROTO_MALFORMED;
    else if (!m->group.initialised && q.head.kind != PROTO_QUERY_totals)
        p.code = PROTO_NOT_INITIALISED;
    else
        answer(&p, now_us);
    if (m->failed == 0 &&
        !proto_answer_put(w, (uint16_t)p.code, p.next, p.n, p.rows.base, p.rows.n))
        core_fail(m, -EOVERFLOW, "an answer does not fit its bound");
    if (m->failed == 0)
        core_cache_trim(&m->cache);
    return m->failed;
}
