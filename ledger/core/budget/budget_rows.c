/* SPDX-License-Identifier: Apache-2.0
 * The queries that list budgets with what they have counted.
 */
#include "ledger/core/budget/budget_added.h"
#include "ledger/core/budget/budget_check.h"
#include "ledger/core/budget/budget_picks.h"
#include "ledger/core/budget/budget_spender.h"
#include "ledger/core/budget/budget_state.h"
#include "ledger/core/budget/refusing.h"
#include "ledger/core/caller.h"
#include "ledger/core/models.h"
#include "ledger/core/name.h"
#include "ledger/core/page.h"
#include "ledger/core/people/user.h"
#include "ledger/core/sight_refusal.h"

/* The user whose personal key asks; 0: none. */
static uint32_t asking_user(struct page *p)
{
    const struct core_apikey *key = core_get_numbered(p->m, CORE_TABLE_key, &p->q->org, p->who.key);
    return key ? key->user : 0;
}

static bool binds_spender(struct page *p, const struct core_budget *b, uint32_t spender)
{
    if (!proto_scope_has_record_defaults(b->scope) || b->deleted || spender == 0)
        return false;
    if (b->wildcard)
        return !core_budget_is_replaced(p->m, &p->q->org, b, spender);
    return b->subject == spender;
}

/* Returns the budgets of the org, a team or a key, or NULL if there are none. */
static const struct core_budget_index *budgets_of(struct page *p, uint8_t scope, uint32_t subject)
{
    struct core_key k;
    core_key_budget_index(&k, &p->q->org, scope, false, subject, core_str("", 0));
    return core_get(p->m, &k);
}

/* Returns the member whose budget the row shows, or the key whose counter in a default it shows. */
static uint32_t spender_in(const struct proto_budget_row *v)
{
    return v->key != 0 ? v->key : v->member;
}

/* Names `b` in a spender's row, if it leaves that spender less than what the row names so far. */
static void compare_binding(struct page *p, struct core_budget *b, struct proto_budget_row *v)
{
    struct core_budget_match match;
    struct proto_budget_row other = {0};
    if (!b || b->deleted || b->number == v->budget || !core_budget_is_ceiling(b))
        return;
    if (b->scope == v->scope && !binds_spender(p, b, spender_in(v)))
        return;
    core_budget_find_spender(p->m, &p->q->org, p->org, b, spender_in(v), &match);
    core_budget_state(p, &match, &other);
    if (other.left >= (v->binding != 0 ? v->binding_left : v->left))
        return;
    v->binding = b->number;
    v->binding_scope = b->scope;
    v->binding_name = core_str("", 0);
    if (b->scope == PROTO_SCOPE_team)
        v->binding_name = core_page_name(p, PROTO_SCOPE_team, b->subject);
    v->binding_window = b->window;
    v->binding_left = other.left;
    v->binding_reset_us = core_budget_left_of(&match).reset_us;
    v->binding_refuses = other.refusing_since_us != 0 || other.left == 0;
}

static void add_binding(struct page *p, struct proto_budget_row *v)
{
    const struct proto_uuid *org = &p->q->org;
    const struct core_spender spender = core_spender_get(p->m, org, v->scope, spender_in(v));
    if (!spender.is_live)
        return;
    const struct core_budget_index *const lists[] = {
        core_spender_budgets(p->m, org, v->scope, spender_in(v)),
        core_team_defaults(p->m, org, v->scope, spender.team),
        core_spender_budgets(p->m, org, v->scope, 0), budgets_of(p, PROTO_SCOPE_team, spender.team),
        budgets_of(p, PROTO_SCOPE_org, 0)};
    for (size_t k = 0; k < sizeof lists / sizeof lists[0]; k++)
        for (uint32_t i = 0; lists[k] && i < lists[k]->n; i++)
            compare_binding(p, core_get_numbered(p->m, CORE_TABLE_budget, org, lists[k]->budget[i]),
                            v);
}

/* If `counts` is set, the row describes the counter of `found`. Otherwise it sums up a `*` budget. */
static void fill_row(struct page *p, struct core_budget_match *found, struct proto_str name,
                     bool counts, struct proto_budget_row *v)
{
    struct core_budget *b = found->budget;
    *v = (struct proto_budget_row){.budget = b->number,
                                   .generation = b->generation,
                                   .deleted = b->deleted,
                                   .scope = b->scope,
                                   .subject = b->subject,
                                   .selector = core_str(b->selector, b->selector_n),
                                   .name = name,
                                   .window = b->window,
                                   .limit = b->limit,
                                   .left = b->limit,
                                   .soft_limit = b->soft_limit,
                                   .mode = b->mode,
                                   .status = b->status,
                                   .label = core_str(b->label, b->label_n),
                                   .window_start_us = found->window.start_us,
                                   .reset_us =
                                       found->window.end_us == INT64_MAX ? 0 : found->window.end_us,
                                   .downgrade_to = core_str(b->downgrade, b->downgrade_n),
                                   .rpm = b->rpm,
                                   .forecast_alert = b->forecast_alert,
                                   .alerts = core_str((const char *)b->alerts, b->alerts_n)};
    if (name.n == 0)
        v->name = core_name_of(p->m, &p->q->org, b->scope, b->subject, v->selector);
    core_budget_name_spender(p, found, v);
    v->models.n = core_models_of_budget(b, v->models.e);
    v->address = core_user_address(p->m, &p->q->org, v->member);
    if (proto_scope_has_record_defaults(b->scope)) {
        const struct core_spender spender =
            core_spender_get(p->m, &p->q->org, b->scope, core_budget_subject(b, &found->ref));
        v->member_team = core_team_if_live(p->m, &p->q->org, spender.team);
    }
    v->team = b->team;
    v->replaceable = b->replaceable;
    v->may_add = core_budget_may_add(b);
    v->stays_added = core_budget_stays_added(b);
    if (b->team != 0)
        v->team_name = core_page_name(p, PROTO_SCOPE_team, b->team);
    if (counts)
        core_budget_state(p, found, v);
    else if (!b->deleted)
        core_budget_state_of_each(p, b, v);
    if (counts && found->counter) { /* The state and the forecast go by the sum. */
        v->written_off = found->counter->written_off;
        v->spent -= v->written_off;
    }
    /* The holder of a shared key may not see the budgets of its team and org. */
    const bool tells_binding = v->key == 0 || p->who.role != PROTO_ROLE_key;
    if (tells_binding && core_machine_level(p->m) >= PROTO_LEVEL_BINDING &&
        binds_spender(p, b, spender_in(v)))
        add_binding(p, v);
}

static bool add_row(struct page *p, struct core_budget_match *found, struct proto_str name,
                    bool counts)
{
    struct proto_budget_row v;
    fill_row(p, found, name, counts, &v);
    if (p->q->kind == PROTO_QUERY_refusing && v.refusing_since_us == 0)
        return core_page_skip(p);
    RETURN_ROW(p, budget_row, &v)
}

/* If the budget has a counter for each, the row shows that of `spender`, or else that of `name`. */
static bool budget_row_of(struct page *p, uint32_t number, struct proto_str name, uint32_t spender)
{
    struct core_budget *b = core_get_numbered(p->m, CORE_TABLE_budget, &p->q->org, number);
    struct core_budget_match found;
    if (!b)
        return true;
    if (spender == 0)
        spender = core_spender_named(b->scope, name);
    if (p->who.role == PROTO_ROLE_key) {
        spender = b->scope == PROTO_SCOPE_key ? p->who.key : asking_user(p);
        const bool of_this_key = b->scope == PROTO_SCOPE_key && b->subject == p->who.key;
        if (!of_this_key && !binds_spender(p, b, spender))
            return true;
    }
    if (b->scope == PROTO_SCOPE_member || core_budget_is_for_each_spender(b)) {
        core_budget_find_spender(p->m, &p->q->org, p->org, b, spender, &found);
        return add_row(p, &found, core_str("", 0), !b->wildcard || spender != 0);
    }
    core_budget_find(p->m, &p->q->org, p->org, b, name, &found);
    return add_row(p, &found, name, !b->wildcard || name.n > 0);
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
        if (b && binds_spender(p, b, user))
            (void)budget_row_of(p, b->number, core_str("", 0), user);
    }
}

/* A page has all rows of a member, or none. */
static bool list_of_member(struct page *p, uint32_t user)
{
    enum { ROWS_MAX = 3 * CORE_BUDGETS_PER_SUBJECT, BYTES_MAX = ROWS_MAX * CORE_ROW_MAX };
    if (p->n + ROWS_MAX > PROTO_ANSWER_ROWS || p->rows.n + BYTES_MAX > p->rows.cap)
        return false;
    list_binding(p, core_spender_budgets(p->m, &p->q->org, PROTO_SCOPE_member, user), user);
    const struct core_user *u = core_user_get(p->m, &p->q->org, user);
    if (u)
        list_binding(p, core_team_defaults(p->m, &p->q->org, PROTO_SCOPE_member, u->team), user);
    list_binding(p, core_spender_budgets(p->m, &p->q->org, PROTO_SCOPE_member, 0), user);
    return true;
}

/* ---- the budgets that bind a caller ---- */

/* A shared key may be in a customer's hands, so it learns nothing about its team and org. A child key
 * learns nothing about its root. */
static bool key_may_see(struct page *p, const struct core_subject *s, const struct core_budget *b)
{
    const bool wider = p->q->kind == PROTO_QUERY_left || p->q->of == PROTO_BUDGETS_WIDER;
    switch (b->scope) {
    case PROTO_SCOPE_customer:
        return wider && !core_sight_hides_refusal(p->m, &p->q->cred, b->scope);
    case PROTO_SCOPE_key:
    case PROTO_SCOPE_member:
        return !p->who.child;
    case PROTO_SCOPE_team:
    case PROTO_SCOPE_org:
        return wider && !p->who.child && s->apikey->user != 0 && core_budget_is_ceiling(b);
    default:
        return false;
    }
}

static void list_in_scope(struct page *p, const struct core_subject *s,
                          struct core_budget_matches *matches, uint8_t scope)
{
    for (uint32_t i = 0; i < matches->n; i++) {
        struct core_budget_match *match = &matches->e[i];
        if (match->budget->scope != scope || match->replaced)
            continue;
        if (p->who.role != PROTO_ROLE_key || key_may_see(p, s, match->budget))
            (void)add_row(p, match, match->instance, true);
    }
}

/* The list comes from the walk that admits a call. The key's budgets come first, and the org's last. */
static void read_left(struct page *p)
{
    struct core_caller caller;
    struct core_budget_matches matches;
    if (!core_caller_find(p, &caller) || caller.subject.apikey->revoked)
        return;
    core_budget_match_all(p->m, &caller.subject, &matches);
    if (caller.subject.key != 0)
        list_in_scope(p, &caller.subject, &matches, PROTO_SCOPE_key);
    for (uint8_t scope = PROTO_SCOPE_LAST; scope > 0; scope--)
        if (scope != PROTO_SCOPE_key)
            list_in_scope(p, &caller.subject, &matches, scope);
}

const struct core_reader core_read_left = {.rows = read_left};

/* ---- other lists ---- */

static void read_budgets(struct page *p)
{
    if (p->q->of == 0)
        core_page_list_budgets(p, budget_row);
    else if (p->who.role == PROTO_ROLE_key)
        read_left(p);
    else if (core_user_get(p->m, &p->q->org, p->q->of))
        (void)list_of_member(p, p->q->of);
}

const struct core_reader core_read_budgets = {.rows = read_budgets};

static void read_budget(struct page *p)
{
    (void)budget_row_of(p, p->q->of, p->q->name, 0);
    if (p->n == 0)
        p->code = PROTO_BUDGET_UNKNOWN;
}

const struct core_reader core_read_budget = {.rows = read_budget};

static bool list_of_live_member(struct page *p, uint32_t user)
{
    const struct core_user *u = core_user_live(p->m, &p->q->org, user);
    return !u || !core_sight_covers(p->sight, user, u->team) || list_of_member(p, user);
}

static void read_member_budgets(struct page *p)
{
    core_page_list(p, core_people_get(p->m, &p->q->org)->users, list_of_live_member);
}

const struct core_reader core_read_member_budgets = {.rows = read_member_budgets};

static void list_refused(struct page *p, struct core_budget *b)
{
    struct core_streak_walk walk = core_streak_walk(p->m, &p->q->org, p->org, b);
    struct core_budget_match found;
    for (uint32_t i = 0; core_streak_next(p->m, &p->q->org, p->org, b, &walk, &found); i++) {
        if (i >= p->after && !add_row(p, &found, found.instance, true)) {
            p->next = i;
            return;
        }
    }
}

static void read_refusing(struct page *p)
{
    if (p->q->of == 0) {
        core_page_list_budgets(p, budget_row);
        return;
    }
    struct core_budget *b = core_get_numbered(p->m, CORE_TABLE_budget, &p->q->org, p->q->of);
    if (b != NULL)
        list_refused(p, b);
}

const struct core_reader core_read_refusing = {.rows = read_refusing};
