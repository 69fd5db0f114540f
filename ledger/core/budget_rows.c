/* SPDX-License-Identifier: Apache-2.0
 * The queries `budgets` and `budget`: budgets with what they have counted.
 */
#include "ledger/core/budget_check.h"
#include "ledger/core/name.h"
#include "ledger/core/page.h"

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

static void read_budgets(struct page *p)
{
    core_page_list(p, p->org->budgets, budget_row);
}

const struct core_reader core_read_budgets = {.rows = read_budgets};

static void read_budget(struct page *p)
{
    (void)budget_row_of(p, p->q->of, p->q->name);
    if (p->n == 0)
        p->code = PROTO_BUDGET_UNKNOWN;
}

const struct core_reader core_read_budget = {.rows = read_budget};
