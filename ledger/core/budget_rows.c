/* SPDX-License-Identifier: Apache-2.0
 * The queries `budgets` and `budget`: budgets with what they have counted.
 */
#include "ledger/core/aside.h"
#include "ledger/core/budget_check.h"
#include "ledger/core/budget_member.h"
#include "ledger/core/forecast.h"
#include "ledger/core/models.h"
#include "ledger/core/name.h"
#include "ledger/core/page.h"
#include "ledger/core/user.h"

/* The user whose personal key asks; 0: none. */
static uint32_t asking_user(struct page *p)
{
    const struct core_apikey *key = core_get_numbered(p->m, CORE_TABLE_key, &p->q->org, p->who.key);
    return key ? key->user : 0;
}

static bool binds_member(struct page *p, const struct core_budget *b, uint32_t user)
{
    if (b->scope != PROTO_SCOPE_member || b->deleted || user == 0)
        return false;
    return b->wildcard ? !core_budget_is_replaced(p->m, &p->q->org, b, user) : b->subject == user;
}

static void add_forecast(struct page *p, const struct core_budget_match *found,
                         struct proto_budget_row *v)
{
    const int64_t limit = v->limit == PROTO_NO_LIMIT ? v->soft_limit : v->limit;
    const struct proto_forecast f = core_forecast(p->m, found->budget, &found->window, v->spent,
                                                  core_add_capped(limit, v->raised));
    v->outlook = f.outlook;
    v->forecast = f.amount;
    v->runs_out_us = f.runs_out_us;
    v->forecast_from_us = f.from_us;
    v->counts_since_us = core_forecast_since(p->m, found->budget, &found->window);
}

/* name, user: whose counter is shown, if the budget has one for each. */
static bool budget_row_of(struct page *p, uint32_t number, struct proto_str name, uint32_t user)
{
    struct core_budget *b = core_get_numbered(p->m, CORE_TABLE_budget, &p->q->org, number);
    struct core_budget_match found;
    if (!b)
        return true;
    if (p->who.role == PROTO_ROLE_key) {
        user = asking_user(p);
        const bool of_this_key = b->scope == PROTO_SCOPE_key && b->subject == p->who.key;
        if (!of_this_key && !binds_member(p, b, user))
            return true;
    }
    const bool personal = b->scope == PROTO_SCOPE_member;
    if (personal) {
        name = core_str("", 0);
        core_budget_find_member(p->m, &p->q->org, p->org, b, user, &found);
    } else {
        core_budget_find(p->m, &p->q->org, p->org, b, name, &found);
    }
    const bool counts = !b->wildcard || (personal ? user != 0 : name.n > 0);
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
        .forecast_alert = b->forecast_alert,
        .alerts = core_str((const char *)b->alerts, b->alerts_n)};
    if (b->scope == PROTO_SCOPE_key) {
        const struct core_apikey *key =
            core_get_numbered(p->m, CORE_TABLE_key, &p->q->org, b->subject);
        v.key_revoked = key && key->revoked;
    }
    v.models.n = core_models_of_budget(b, v.models.e);
    v.member = personal ? core_budget_subject(b, &found.ref) : 0;
    v.address = core_user_address(p->m, &p->q->org, v.member);
    if (v.limit != PROTO_NO_LIMIT)
        v.left = core_add_capped(v.limit, v.raised) - v.spent - v.held;
    else
        v.left = PROTO_NO_LIMIT;
    if (counts && !v.deleted)
        v.set_aside = core_aside_kept(p->m, &p->q->org, p->org, &found);
    if (v.limit != PROTO_NO_LIMIT)
        v.left = v.left > v.set_aside ? v.left - v.set_aside : 0;
    if (counts && !v.deleted && !v.key_revoked)
        add_forecast(p, &found, &v);
    RETURN_ROW(p, budget_row, &v)
}

static bool budget_row(struct page *p, uint32_t number)
{
    return budget_row_of(p, number, core_str("", 0), 0);
}

static void list_binding(struct page *p, const struct core_budget_index *index, uint32_t user)
{
    for (uint32_t i = 0; index && i < index->n; i++) {
        const struct core_budget *b =
            core_get_numbered(p->m, CORE_TABLE_budget, &p->q->org, index->budget[i]);
        if (b && binds_member(p, b, user))
            (void)budget_row_of(p, b->number, core_str("", 0), user);
    }
}

static void list_of_key(struct page *p)
{
    struct core_key k;
    core_key_budget_index(&k, &p->q->org, PROTO_SCOPE_key, false, p->who.key, core_str("", 0));
    const struct core_budget_index *index = core_get(p->m, &k);
    for (uint32_t i = 0; index && i < index->n; i++)
        (void)budget_row(p, index->budget[i]);
}

static void read_budgets(struct page *p)
{
    const bool of_key = p->who.role == PROTO_ROLE_key && p->q->of != 0;
    const uint32_t user = of_key ? asking_user(p) : p->q->of;
    if (of_key)
        list_of_key(p);
    if (p->q->of == 0) {
        core_page_list(p, p->org->budgets, budget_row);
    } else if (core_user_get(p->m, &p->q->org, user)) {
        list_binding(p, core_member_budgets(p->m, &p->q->org, user), user);
        list_binding(p, core_member_budgets(p->m, &p->q->org, 0), user);
    }
}

const struct core_reader core_read_budgets = {.rows = read_budgets};

static void read_budget(struct page *p)
{
    (void)budget_row_of(p, p->q->of, p->q->name, core_member_named(p->q->name));
    if (p->n == 0)
        p->code = PROTO_BUDGET_UNKNOWN;
}

const struct core_reader core_read_budget = {.rows = read_budget};
