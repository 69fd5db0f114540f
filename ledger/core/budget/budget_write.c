/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/budget_write.h"

#include "ledger/core/budget/budget_added.h"
#include "ledger/core/budget/budget_carry.h"
#include "ledger/core/budget/budget_check.h"
#include "ledger/core/budget/budget_count.h"
#include "ledger/core/budget/budget_raise.h"
#include "ledger/core/budget/budget_spender.h"
#include "ledger/core/budget/counter.h"
#include "ledger/core/budget/lead_raise.h"
#include "ledger/core/budget/limit_index.h"
#include "ledger/core/calendar.h"
#include "ledger/core/label_index.h"
#include "ledger/core/models.h"
#include "ledger/core/name.h"
#include "ledger/core/people/invitee.h"
#include "ledger/core/people/user.h"
#include "ledger/core/quota.h"
#include "ledger/core/rules.h"

#include <errno.h>

static struct core_budget *budget_get(struct core_machine *m, const struct proto_uuid *org,
                                      uint32_t number)
{
    struct core_budget *b = core_get_numbered(m, CORE_TABLE_budget, org, number);
    return b && !b->deleted ? b : NULL;
}

static uint32_t team_of_key(struct core_machine *m, const struct proto_uuid *org, uint32_t number)
{
    const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, org, number);
    return key ? key->team : 0;
}

/* ---- the index by whom they apply to ---- */
static void index_key(struct core_key *k, const struct proto_uuid *org, const struct core_budget *b)
{
    struct proto_str name = core_str(b->selector, b->wildcard ? 0 : b->selector_n);
    const uint32_t subject = b->team != 0 ? b->team : b->subject;
    core_key_budget_index(k, org, b->scope, b->wildcard, subject, name);
}

static struct core_budget_index *index_get(struct core_machine *m, const struct proto_uuid *org,
                                           const struct core_budget *b)
{
    struct core_key k;
    index_key(&k, org, b);
    return core_get(m, &k);
}

static void index_add(struct core_machine *m, struct core_command *x, const struct core_budget *b)
{
    struct core_key k;
    index_key(&k, &x->org_id, b);
    struct core_budget_index *index = core_get(m, &k);
    if (!index)
        index = core_put(m, &k, sizeof *index);
    index->budget[index->n++] = b->number;
    core_touch(m, index);
}

static void index_remove(struct core_machine *m, struct core_command *x,
                         const struct core_budget *b)
{
    struct core_budget_index *index = index_get(m, &x->org_id, b);
    uint32_t i = 0;
    while (index && i < index->n && index->budget[i] != b->number)
        i++;
    if (!index || i == index->n)
        return;
    index->n--;
    memmove(&index->budget[i], &index->budget[i + 1], (index->n - i) * sizeof index->budget[0]);
    index->budget[index->n] = 0;
    core_touch(m, index);
    if (index->n == 0)
        core_drop(m, index);
}

/* ---- parents and children ----
 * The org's budgets are the parents of all others, and a team's are parents of its keys' budgets. A
 * budget must not allow more than a parent whose window is at least as long. One for some models is no
 * parent. */
/* The lowest-numbered budget of a parent that allows less than b. */
static const struct core_budget *lower_parent(struct core_machine *m, const struct core_command *x,
                                              const struct core_budget *b, enum proto_scope scope,
                                              uint32_t subject)
{
    const struct core_budget parent = {.scope = (uint8_t)scope, .subject = subject}, *found = NULL;
    const struct core_budget_index *index = index_get(m, &x->org_id, &parent);
    for (uint32_t i = 0; index && i < index->n; i++) {
        const struct core_budget *o = budget_get(m, &x->org_id, index->budget[i]);
        if (o && o->number != b->number && o->limit < b->limit && core_budget_is_ceiling(o) &&
            proto_window_rank(o->window) >= proto_window_rank(b->window) &&
            (!found || o->number < found->number))
            found = o;
    }
    return found;
}

/* The lowest-numbered budget among the children of b that allows more than b. */
static const struct core_budget *higher_child(struct core_machine *m, const struct core_command *x,
                                              const struct core_budget *b)
{
    uint32_t team = b->scope == PROTO_SCOPE_team ? b->subject : 0, number = 0;
    if (b->scope != PROTO_SCOPE_org && b->scope != PROTO_SCOPE_team)
        return NULL;
    do {
        number = core_limit_index_find(m, &x->org_id, team, proto_window_rank(b->window), b->limit,
                                       number);
    } while (number != 0 && number == b->number);
    return number != 0 ? budget_get(m, &x->org_id, number) : NULL;
}

static const struct core_budget *lower_number(const struct core_budget *a,
                                              const struct core_budget *b)
{
    return a && (!b || a->number < b->number) ? a : b;
}

/* The lowest-numbered parent or child that b contradicts; NULL: none. Children are compared only if
 * b was `narrowed`. */
static const struct core_budget *find_conflict(struct core_machine *m, const struct core_command *x,
                                               const struct core_budget *b, bool narrowed)
{
    const struct core_budget *found = narrowed ? higher_child(m, x, b) : NULL;
    if (b->limit == PROTO_NO_LIMIT)
        return NULL;
    if (b->scope != PROTO_SCOPE_org)
        found = lower_number(found, lower_parent(m, x, b, PROTO_SCOPE_org, 0));
    uint32_t team = b->scope == PROTO_SCOPE_key ? team_of_key(m, &x->org_id, b->subject) : 0;
    if (team != 0)
        found = lower_number(found, lower_parent(m, x, b, PROTO_SCOPE_team, team));
    return found;
}

/* Adds or removes the budget in the limit indexes. Its record has its new values already. */
static void index_limit(struct core_machine *m, const struct core_command *x,
                        const struct core_budget *b, bool live)
{
    live = live && b->limit != PROTO_NO_LIMIT;
    uint32_t team = b->scope == PROTO_SCOPE_key ? team_of_key(m, &x->org_id, b->subject) : 0;
    if (b->scope != PROTO_SCOPE_org)
        core_limit_index_set(m, &x->org_id, 0, b->number, live);
    if (team != 0)
        core_limit_index_set(m, &x->org_id, team, b->number, live);
}

/* ---- the quota ----
 * A budget that counts stands in the org's numbers and limit indexes, and its cheaper model in the
 * org's rules. */
bool core_budget_scope_counts(struct core_machine *m, const struct proto_uuid *org, uint8_t scope,
                              uint32_t subject)
{
    if (scope != PROTO_SCOPE_key || core_machine_level(m) < PROTO_LEVEL_REVOKED_KEYS)
        return true;
    const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, org, subject);
    return !key || !key->revoked;
}

/* b, if there is one and it counts; else NULL. */
static const struct core_budget *if_counted(struct core_machine *m, const struct core_command *x,
                                            const struct core_budget *b)
{
    return b && core_budget_scope_counts(m, &x->org_id, b->scope, b->subject) ? b : NULL;
}

/* The cheaper model that the budget names; NULL: there is no budget. */
static struct proto_str downgrade_of(const struct core_budget *b)
{
    return core_str(b ? b->downgrade : "", b ? b->downgrade_n : 0);
}

/* Calls skip a scope whose count is 0, so a count must never wrap around. */
static void add_to_count(uint16_t *count, int more)
{
    if (*count != UINT16_MAX)
        *count = (uint16_t)(*count + more);
}

static void count_in_scope(struct core_machine *m, struct core_command *x,
                           const struct core_budget *b, int more)
{
    uint16_t *count = core_budgets_in_scope(x->org, b->scope);
    if (b->scope == PROTO_SCOPE_key && b->wildcard)
        count = core_budgets_in_scope(x->org, CORE_KEY_DEFAULTS);
    if (count)
        add_to_count(count, more);
    if (b->scope != PROTO_SCOPE_member)
        return;
    struct core_user *u = core_user_get(m, &x->org_id, b->subject);
    if (u) {
        u->budgets = (uint8_t)(u->budgets + more);
        core_touch(m, u);
    }
}

/* `to` counts in the place of `from`. Each may be NULL. */
static void recount(struct core_machine *m, struct core_command *x, const struct core_budget *from,
                    const struct core_budget *to)
{
    core_rules_change(m, x, downgrade_of(from), downgrade_of(to));
    if (from) {
        x->org->live_budgets--;
        count_in_scope(m, x, from, -1);
    }
    if (to) {
        x->org->live_budgets++;
        count_in_scope(m, x, to, 1);
    }
    core_touch(m, x->org);
}

void core_budget_free_key(struct core_machine *m, struct core_command *x, uint32_t key)
{
    const struct core_budget of_key = {.scope = PROTO_SCOPE_key, .subject = key};
    const struct core_budget_index *index = index_get(m, &x->org_id, &of_key);
    for (uint32_t i = 0; index && i < index->n; i++) {
        const struct core_budget *b = budget_get(m, &x->org_id, index->budget[i]);
        if (!b)
            continue;
        recount(m, x, b, NULL);
        index_limit(m, x, b, false);
    }
}

void core_budget_index_key(struct core_machine *m, struct core_command *x, uint32_t key, bool live)
{
    const struct core_budget of_key = {.scope = PROTO_SCOPE_key, .subject = key};
    const struct core_budget_index *index = index_get(m, &x->org_id, &of_key);
    for (uint32_t i = 0; index && i < index->n; i++) {
        const struct core_budget *b = budget_get(m, &x->org_id, index->budget[i]);
        if (b)
            index_limit(m, x, b, live);
    }
}

/* ---- put ---- */
/* A mode has what it needs, and nothing of another one. */
static bool mode_is_valid(const struct proto_budget_put *b)
{
    const bool downgrades = b->mode == PROTO_MODE_auto_downgrade;
    const bool throttles = b->mode == PROTO_MODE_throttle;
    return b->mode >= 1 && b->mode <= PROTO_MODE_LAST && (b->downgrade_to.n > 0) == downgrades &&
           (b->rpm > 0) == throttles && (b->soft_limit > 0 || !throttles) &&
           (b->limit != PROTO_NO_LIMIT || throttles);
}

static enum proto_code settings_check(const struct proto_budget_put *b)
{
    const uint8_t *alert = (const uint8_t *)b->alerts.p;
    for (uint32_t i = 0; i < b->alerts.n; i++)
        if (alert[i] < 1 || alert[i] > 100 || (i > 0 && alert[i] <= alert[i - 1]))
            return PROTO_MALFORMED;
    if (!proto_scope_takes(b->scope, b->subject, b->selector) || !mode_is_valid(b) ||
        b->window < 1 || b->window > PROTO_WINDOW_LAST ||
        (b->status != 0 && b->status != 402 && b->status != 429))
        return PROTO_MALFORMED;
    if (b->limit < 0 || b->soft_limit < 0)
        return PROTO_AMOUNT_INVALID;
    return core_valid_if(b->soft_limit <= b->limit);
}

static bool is_partial(const struct proto_budget_put *b)
{
    return b->budget != 0 && b->given != 0;
}

static enum proto_code put_check(const struct proto_command *c)
{
    const struct proto_budget_put *b = &c->body.budget_put;
    if (!core_patterns_are_valid(b->models.n, b->models.e))
        return PROTO_MALFORMED;
    if (b->invited && (b->budget != 0 || b->scope != PROTO_SCOPE_member || b->subject == 0))
        return PROTO_MALFORMED;
    return is_partial(b) ? PROTO_OK : settings_check(b); /* put_run checks the whole budget */
}

PROTO_DEFINE_MERGE(budget_put)

static struct proto_budget_put settings(const struct core_budget *b)
{
    return (struct proto_budget_put){.scope = b->scope,
                                     .subject = b->subject,
                                     .selector = core_str(b->selector, b->selector_n),
                                     .window = b->window,
                                     .limit = b->limit,
                                     .soft_limit = b->soft_limit,
                                     .mode = b->mode,
                                     .status = b->status,
                                     .label = core_str(b->label, b->label_n),
                                     .alerts = core_str((const char *)b->alerts, b->alerts_n),
                                     .downgrade_to = core_str(b->downgrade, b->downgrade_n),
                                     .rpm = b->rpm,
                                     .forecast_alert = b->forecast_alert};
}

static void fill(struct core_budget *b, const struct proto_budget_put *c)
{
    b->limit = c->limit;
    b->soft_limit = c->soft_limit;
    b->subject = c->subject;
    b->status = c->status ? c->status : 402;
    b->scope = c->scope;
    b->window = c->window;
    b->mode = c->mode;
    b->wildcard = c->selector.n == 1 && c->selector.p[0] == '*';
    b->selector_n = (uint8_t)c->selector.n;
    b->label_n = (uint8_t)c->label.n;
    b->alerts_n = (uint8_t)c->alerts.n;
    b->downgrade_n = (uint8_t)c->downgrade_to.n;
    b->rpm = c->rpm;
    memset(b->selector, 0, sizeof b->selector);
    memset(b->label, 0, sizeof b->label);
    memset(b->alerts, 0, sizeof b->alerts);
    memset(b->downgrade, 0, sizeof b->downgrade);
    memcpy(b->selector, c->selector.p, c->selector.n);
    memcpy(b->label, c->label.p, c->label.n);
    memcpy(b->alerts, c->alerts.p, c->alerts.n);
    memcpy(b->downgrade, c->downgrade_to.p, c->downgrade_to.n);
}

/* A sender that knows no models must not take them from a budget. */
static void fill_models(struct core_budget *b, const struct proto_budget_put *c)
{
    if (is_partial(c) ? !proto_is_given(c->given, offsetof(struct proto_budget_put_nth, models))
                      : c->models.n == 0)
        return;
    memset(b->models, 0, sizeof b->models);
    b->models_bytes = core_models_pack(c->models.n, c->models.e, b->models);
}

static bool is_for_each_name(const struct core_machine *m, const struct core_budget *b)
{
    return b->wildcard && proto_scope_is_named(b->scope) &&
           core_machine_level(m) >= PROTO_LEVEL_REPLACEABLE;
}

/* The same goes for the team. It ends when the budget ceases to be a default for members or for
 * keys, or to be for each name. */
static enum proto_code fill_team(const struct core_machine *m, const struct core_budget *old,
                                 struct core_budget *b, const struct proto_budget_put *c)
{
    const bool is_given =
        is_partial(c) ? proto_is_given(c->given, offsetof(struct proto_budget_put_nth, team))
                      : c->team != 0;
    if (is_given)
        b->team = c->team;
    else if (old && proto_scope_is_numbered(old->scope) && b->scope != old->scope)
        b->team = 0;
    if (core_budget_is_for_each_spender(b) || is_for_each_name(m, b))
        return PROTO_OK;
    b->team = 0;
    return core_valid_if(c->team == 0);
}

/* And for the mark of a default. */
static enum proto_code fill_replaceable(const struct core_machine *m, struct core_budget *b,
                                        const struct proto_budget_put *c)
{
    const uint32_t nth = offsetof(struct proto_budget_put_nth, replaceable);
    if (is_partial(c) ? proto_is_given(c->given, nth) : c->replaceable)
        b->replaceable = c->replaceable;
    if (is_for_each_name(m, b))
        return PROTO_OK;
    b->replaceable = false;
    return core_valid_if(!c->replaceable);
}

static bool same_subject(const struct core_budget *a, const struct core_budget *b)
{
    return a->scope == b->scope && a->subject == b->subject && a->team == b->team &&
           a->selector_n == b->selector_n && memcmp(a->selector, b->selector, a->selector_n) == 0;
}

enum proto_code core_budget_scope_check(struct core_machine *m, const struct proto_uuid *org,
                                        uint8_t scope, uint32_t subject)
{
    if (scope == PROTO_SCOPE_team) {
        const struct core_team *t = core_get_numbered(m, CORE_TABLE_team, org, subject);
        return t && !t->deleted ? PROTO_OK : PROTO_TEAM_UNKNOWN;
    }
    if (scope == PROTO_SCOPE_key && subject != 0)
        return core_get_numbered(m, CORE_TABLE_key, org, subject) ? PROTO_OK : PROTO_KEY_UNKNOWN;
    if (scope == PROTO_SCOPE_member && subject != 0)
        return core_user_live(m, org, subject) ? PROTO_OK : PROTO_MEMBER_UNKNOWN;
    return PROTO_OK;
}

static void print_scope(struct proto_text *t, const struct core_budget *b)
{
    proto_text_put(t, proto_scope_name(b->scope));
    if (b->subject) {
        proto_text_put(t, "=");
        proto_text_uint(t, b->subject);
    } else if (b->selector_n) {
        proto_text_put(t, "=");
        proto_text_json(t, core_str(b->selector, b->selector_n));
    }
    if (b->team != 0) {
        proto_text_put(t, " team=");
        proto_text_uint(t, b->team);
    }
}

static void print_budget(struct proto_text *t, const struct core_budget *b)
{
    if (b->scope == PROTO_SCOPE_member) { /* first, so that audit.c finds the address */
        print_scope(t, b);
        proto_text_put(t, " ");
    }
    proto_text_put(t, "budget=");
    proto_text_uint(t, b->number);
    if (b->scope != PROTO_SCOPE_member) {
        proto_text_put(t, " ");
        print_scope(t, b);
    }
    proto_text_put(t, " ");
    proto_text_put(t, proto_window_name(b->window));
    proto_text_put(t, " limit=");
    if (b->limit == PROTO_NO_LIMIT)
        proto_text_put(t, "none");
    else
        proto_text_money(t, b->limit);
    proto_text_put(t, " soft=");
    proto_text_money(t, b->soft_limit);
    proto_text_put(t, " ");
    proto_text_put(t, proto_mode_name(b->mode));
    if (b->downgrade_n) {
        proto_text_put(t, " to=");
        proto_text_json(t, downgrade_of(b));
    }
    if (b->rpm) {
        proto_text_put(t, " rpm=");
        proto_text_uint(t, b->rpm);
    }
    proto_text_put(t, b->replaceable ? " default" : "");
    proto_text_put(t, b->forecast_alert ? " forecast_alert" : "");
    struct proto_allowed models[PROTO_MAX_allowed];
    core_patterns_print(t, core_models_of_budget(b, models), models);
}

static bool is_full(const struct core_machine *m, const struct core_org *org)
{
    return org->live_budgets >= core_budgets_max(m) || org->budgets == UINT32_MAX;
}

static void answer_conflict(struct core_command *x, const struct core_budget *conflict)
{
    *x->r = (struct proto_result){.code = PROTO_LIMIT_EXCEEDS_PARENT, .shape = PROTO_SHAPE_parent};
    x->r->body.parent = (struct proto_parent){conflict->number, conflict->limit};
}

/* old: the budget that b replaces; NULL: b is new. *overridden: b contradicts a parent or child,
 * and the command says to write it all the same. */
static enum proto_code decide(struct core_machine *m, struct core_command *x,
                              const struct core_budget *old, const struct core_budget *b,
                              bool *overridden)
{
    bool same = old && same_subject(old, b);
    enum proto_code code = core_budget_scope_check(m, &x->org_id, b->scope, b->subject);
    if (code == PROTO_MEMBER_UNKNOWN &&
        (x->c->body.budget_put.invited || core_invitee_waits(m, &x->org_id, b->subject)))
        code = PROTO_OK;
    if (b->team != 0)
        code = core_budget_scope_check(m, &x->org_id, PROTO_SCOPE_team, b->team);
    if (code != PROTO_OK)
        return code;
    const struct core_budget *from = if_counted(m, x, old), *to = if_counted(m, x, b);
    if ((!old && x->org->budgets == UINT32_MAX) || (to && !from && is_full(m, x->org)))
        return PROTO_QUOTA_EXCEEDED;
    if (!same) {
        const struct core_budget_index *index = index_get(m, &x->org_id, b);
        if (index && index->n >= CORE_BUDGETS_PER_SUBJECT)
            return PROTO_QUOTA_EXCEEDED;
    }
    if (!core_rules_have_room(m, &x->org_id, downgrade_of(from), downgrade_of(to)))
        return PROTO_QUOTA_EXCEEDED;
    bool narrowed =
        core_budget_is_ceiling(b) &&
        (!same || b->window != old->window || b->limit < old->limit || !core_budget_is_ceiling(old));
    const struct core_budget *conflict = find_conflict(m, x, b, narrowed);
    *overridden = conflict && x->c->body.budget_put.override;
    if (!conflict || *overridden)
        return PROTO_OK;
    answer_conflict(x, conflict);
    return PROTO_LIMIT_EXCEEDS_PARENT;
}

/* Another subject's money is counted from zero, in new counters. */
static void start_again(struct core_budget *b)
{
    b->generation++;
    b->changed_us = 0;
    b->changed_start_us = 0;
    b->recounted_us = 0;
}

/* b has a new window, and goes on with the counters of the old one. */
static void change_window(struct core_machine *m, const struct core_command *x,
                          const struct core_budget *old, struct core_budget *b)
{
    b->changed_start_us = core_budget_window(m, x->org, old).start_us;
    b->changed_us = core_now_us(m);
    b->recounted_us = 0;
    b->times_set = m->group.times_set;
    if (b->wildcard) /* the counters are too many: the next reserve under each name does it */
        return;
    struct core_counter_ref ref = {
        .budget = b->number, .generation = b->generation, .start_us = b->changed_start_us};
    struct core_counter *counter = core_counter_get(m, &x->org_id, &ref);
    if (!counter)
        return;
    counter->used_until_us = core_on_clock(m, core_budget_window(m, x->org, b).end_us);
    core_touch(m, counter);
}

/* A team's default takes spending over by a walk through all spenders. A new limit needs no walk,
 * because the default has counted the same calls as the org's default since the last one. */
static bool counts_as_before(const struct core_machine *m, const struct core_budget *before,
                             const struct core_budget *b)
{
    return core_machine_level(m) >= PROTO_LEVEL_KEY_DEFAULTS && b->team != 0 &&
           before->window == b->window && core_budgets_are_alike(before, b);
}

static void store(struct core_machine *m, struct core_command *x, struct core_budget *old,
                  struct core_budget *b)
{
    struct core_key k;
    bool same = old && same_subject(old, b);
    const struct core_budget *counted = if_counted(m, x, b);
    /* Before a recount, the counters have spending that the budget no longer describes. */
    const bool carries = x->c->head.kind != PROTO_CMD_budget_put || !x->c->body.budget_put.recount;
    if (old && carries)
        core_budget_carry(m, x, old, false);
    recount(m, x, if_counted(m, x, old), counted);
    if (same)
        core_budget_edit_raises(m, x, old, b);
    if (!same || old->window != b->window)
        b->may_add = core_machine_level(m) >= PROTO_LEVEL_ADDED_CAPS;
    else if (b->limit > old->limit)
        b->may_add &= CORE_MAY_ADD;
    if (same)
        core_budget_keep_added(m, x, old, b);
    if (old && !same) {
        index_remove(m, x, old);
        index_limit(m, x, old, false);
        start_again(b);
    } else if (old && old->window != b->window) {
        change_window(m, x, old, b);
    }
    if (!same && core_machine_level(m) >= PROTO_LEVEL_BILLING)
        b->since_us = core_now_us(m);
    if (!old)
        x->org->budgets++;
    core_key_org_number(&k, CORE_TABLE_budget, &x->org_id, b->number);
    if (!old)
        old = core_put(m, &k, sizeof *old);
    const struct core_budget before = *old;
    *old = *b;
    old->revision = old->revision == UINT16_MAX ? 1 : old->revision + 1;
    core_touch(m, old);
    if (!same)
        index_add(m, x, old);
    index_limit(m, x, old, counted != NULL);
    if (carries && (!same || !counts_as_before(m, &before, old)))
        core_budget_carry(m, x, old, true);
    if (before.number == 0)
        return;
    core_lead_raises_review(m, &x->org_id, &before);
    core_label_change(m, &x->org_id, CORE_TABLE_budget, before.number,
                      core_str(before.label, before.label_n));
}

static bool counts_same_calls(const struct core_budget *old, const struct core_budget *b)
{
    return same_subject(old, b) && old->window == b->window && old->replaceable <= b->replaceable &&
           core_budgets_share_models(old, b);
}

static void put_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_budget_put *c = &x->c->body.budget_put;
    struct core_budget b = {.number = x->org->budgets + 1, .generation = 1}, *old = NULL;
    struct proto_budget_put now = *c;
    enum proto_code code = PROTO_OK;
    bool overridden = false;
    if (c->budget != 0) {
        old = budget_get(m, &x->org_id, c->budget);
        if (!old) {
            core_answer(x, PROTO_BUDGET_UNKNOWN);
            return;
        }
        b = *old;
        print_budget(&x->before, old);
    }
    if (c->invited) {
        now.subject = core_invitee_number(m, &x->org_id, c->subject);
        if (now.subject == 0)
            code = PROTO_MEMBER_UNKNOWN;
    }
    if (is_partial(c)) {
        now = settings(old);
        proto_budget_put_merge(&now, c);
        const bool early = core_machine_level(m) < proto_budget_level(now.scope, now.selector);
        code = early ? PROTO_MALFORMED : settings_check(&now);
    }
    if (!proto_str_eq(now.selector,
                      core_str(b.selector, b.selector_n))) /* else it keeps its counters */
        now.selector = core_name_plain(m, now.selector);
    fill(&b, &now);
    fill_models(&b, c);
    if (is_partial(c) || c->forecast_alert) /* a sender that does not know it must not end it */
        b.forecast_alert = now.forecast_alert;
    if (code == PROTO_OK)
        code = fill_team(m, old, &b, c);
    if (code == PROTO_OK)
        code = fill_replaceable(m, &b, c);
    if (code == PROTO_OK)
        code = core_budget_count_check(x, &b);
    if (code == PROTO_OK)
        code = decide(m, x, old, &b, &overridden);
    if (code != PROTO_OK) {
        core_answer_refusal(x, code);
        return;
    }
    if (c->invited)
        core_invitee_add(m, &x->org_id, c->subject);
    if (old && core_machine_level(m) >= PROTO_LEVEL_REPEATS && counts_same_calls(old, &b))
        x->retry_flags = PROTO_FLAG_SAME_CALLS;
    store(m, x, old, &b);
    print_budget(&x->after, &b);
    proto_text_put(&x->after, overridden ? " override" : "");
    core_budget_count(m, x, budget_get(m, &x->org_id, b.number));
    core_answer_created(x, b.number);
    x->r->flags = overridden ? PROTO_FLAG_OVERRIDE : 0;
}

const struct core_handler core_handle_budget_put = {.check = put_check, .run = put_run};

/* ---- with a new key ---- */
static struct core_budget of_key(const struct core_command *x, uint32_t key)
{
    const struct proto_key_create *c = &x->c->body.key_create;
    struct core_budget b = {.number = x->org->budgets + 1,
                            .generation = 1,
                            .scope = PROTO_SCOPE_key,
                            .subject = key,
                            .window = c->window,
                            .limit = c->budget,
                            .mode = PROTO_MODE_hard_block,
                            .status = 402,
                            .alerts = {50, 80, 100},
                            .alerts_n = 3,
                            .label_n = (uint8_t)c->label.n};
    memcpy(b.label, c->label.p, c->label.n);
    return b;
}

bool core_budget_of_key_fits(struct core_machine *m, struct core_command *x, uint32_t team)
{
    const struct core_budget b = of_key(x, 0);
    const struct core_budget *conflict = lower_number(
        lower_parent(m, x, &b, PROTO_SCOPE_org, 0), lower_parent(m, x, &b, PROTO_SCOPE_team, team));
    if (is_full(m, x->org))
        core_answer(x, PROTO_QUOTA_EXCEEDED);
    else if (conflict)
        answer_conflict(x, conflict);
    else
        return true;
    return false;
}

void core_budget_of_key_make(struct core_machine *m, struct core_command *x, uint32_t key)
{
    struct core_budget b = of_key(x, key);
    store(m, x, NULL, &b);
    proto_text_put(&x->after, " ");
    print_budget(&x->after, &b);
}

/* ---- delete ---- */
static void delete_budget(struct core_machine *m, struct core_command *x, struct core_budget *b)
{
    core_budget_carry(m, x, b, false);
    index_remove(m, x, b);
    recount(m, x, if_counted(m, x, b), NULL);
    b->deleted = 1;
    core_touch(m, b);
    index_limit(m, x, b, false);
    core_lead_raises_review(m, &x->org_id, b);
}

/* Deletes the budgets that have the subject of `whose`. */
static uint32_t delete_indexed(struct core_machine *m, struct core_command *x,
                               const struct core_budget *whose)
{
    const struct core_budget_index *index;
    uint32_t n = 0;
    while (n < CORE_BUDGETS_PER_SUBJECT && (index = index_get(m, &x->org_id, whose)) != NULL) {
        struct core_budget *b = budget_get(m, &x->org_id, index->budget[0]);
        if (!b) {
            core_fail(m, -EIO, "the index of budgets names one that does not exist");
            return n;
        }
        delete_budget(m, x, b);
        n++;
    }
    return n;
}

uint32_t core_budget_delete_all(struct core_machine *m, struct core_command *x, uint8_t scope,
                                uint32_t subject)
{
    const struct core_budget own = {.scope = scope, .subject = subject};
    uint32_t n = delete_indexed(m, x, &own);
    if (scope != PROTO_SCOPE_team)
        return n;
    for (uint8_t each = 1; each <= (uint8_t)PROTO_SCOPE_LAST; each++) {
        const struct core_budget of_team = {.scope = each, .wildcard = true, .team = subject};
        if (proto_scope_has_defaults(each))
            n += delete_indexed(m, x, &of_team);
    }
    return n;
}

static void delete_run(struct core_machine *m, struct core_command *x)
{
    struct core_budget *b = budget_get(m, &x->org_id, x->c->body.budget_delete.budget);
    x->reason = x->c->body.budget_delete.reason;
    if (!b) {
        core_answer(x, PROTO_BUDGET_UNKNOWN);
        return;
    }
    print_budget(&x->before, b);
    delete_budget(m, x, b);
    proto_text_put(&x->after, "deleted");
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_budget_delete = {.run = delete_run};
