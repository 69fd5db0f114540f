/* SPDX-License-Identifier: Apache-2.0
 * Simpler rules for child keys, each of which breaks a promise. core-shadow must find them. They
 * are switched on as in mutants.c.
 */
#include "tests/sim/shadow_world.h"

#include "tests/sim/campaign.h"
#include "tests/sim/wrap.h"

#include "ledger/core/child/child_end.h"
#include "ledger/core/child/child_hold.h"
#include "ledger/core/overrun.h"
#include "ledger/core/write_off.h"

#define BUGS(X)                                                                                    \
    X(window_of_cut, "calls on money set aside count in the window of the cut")                    \
    X(no_check_inside, "calls on money set aside skip the budgets' own check")                     \
    X(no_running, "others leave free only the part that is not held")                              \
    X(no_covered, "others leave free all that is not spent, beside the holds")                     \
    X(old_window, "others leave room also in a window that is over and has no inside hold")        \
    X(spare_inside, "calls on money set aside leave room for other growing holds")                 \
    X(correct_child, "a late correction gives money back to the child")                            \
    X(overrun_child, "an overrun has room only within the child's budget")                         \
    X(overrun_aside, "an overrun may not touch money set aside")                                   \
    X(return_at_expiry, "a revoked root's money returns only when its children expire")            \
    X(move_keeps, "children outlive their root's move to another team")                            \
    X(dead_by_time, "a child's record is dead a day after its end, whatever it holds")             \
    X(dead_if_no_holds, "a child's record can be dead while its money is set aside")               \
    X(write_off_free, "a write-off uses up no room")                                               \
    X(stopped_keeps, "a key that was stopped keeps its money aside")
#define X(name, text) BUG_##name,
static enum { BUG_NONE, BUGS(X) } bug;
#undef X

static void choose(unsigned i)
{
    bug = i + 1;
}

unsigned child_mutants_survive(const struct campaign *c, unsigned seeds)
{
#define X(name, text) {#name, text, seeds},
    const struct campaign_mutant mutants[] = {BUGS(X)};
#undef X
    return campaign_mutants(c, mutants, sizeof mutants / sizeof *mutants, choose);
}

/* ---- budgets ---- */
static int64_t cut_us; /* When the job of the last checked child was cut. */

WRAP(enum proto_code, core_child_check, struct core_machine *m, const struct proto_uuid *org,
     struct core_child *c, struct core_path *path)
{
    const enum proto_code code = __real_core_child_check(m, org, c, path);
    if (code == PROTO_OK && path->n > 0)
        cut_us = core_path_top(path)->created_us;
    return code;
}

static void count_at_cut(struct core_machine *m, const struct proto_uuid *org_id,
                         const struct core_org *org, struct core_budget_match *match)
{
    const int64_t age_us = m->at.clock_us - cut_us;
    m->at.clock_us -= age_us;
    core_budget_find(m, org_id, org, match->budget, proto_str_of(""), match);
    m->at.clock_us += age_us;
    match->inside = true;
}

static void keep_wrong_sum(struct core_aside sum, struct core_budget_match *match)
{
    const int64_t covered = match->counter ? match->counter->covered : 0;
    if (bug == BUG_no_running && match->aside > 0)
        match->aside = sum.free;
    if (bug == BUG_no_covered)
        match->aside = core_add_capped(match->aside, covered);
    if (bug == BUG_old_window)
        match->aside = core_add_capped(sum.free, sum.running - covered);
}

/* Budgets of members stay right. */
WRAP(void, core_aside_mark, struct core_machine *m, const struct proto_uuid *org_id,
     const struct core_org *org, bool inside, struct core_budget_matches *matches)
{
    __real_core_aside_mark(m, org_id, org, inside || bug != BUG_NONE, matches);
    for (uint32_t i = 0; i < matches->n && bug != BUG_NONE; i++) {
        struct core_budget_match *match = &matches->e[i];
        if (!match->inside) /* This budget keeps nothing. */
            continue;
        const struct core_budget *b = match->budget;
        match->inside = inside && bug != BUG_spare_inside;
        if (!inside)
            match->aside = core_aside_kept(m, org_id, org, match);
        if (b->scope == PROTO_SCOPE_member)
            continue;
        if (!inside && b->scope == PROTO_SCOPE_org)
            keep_wrong_sum(org->aside, match);
        else if (!inside)
            keep_wrong_sum(core_aside_of(m, org_id, b->scope, b->subject), match);
        else if (bug == BUG_window_of_cut && !matches->running)
            count_at_cut(m, org_id, org, match);
    }
}

WRAP(enum proto_code, core_budget_check, struct core_machine *m,
     const struct core_budget_matches *matches, const struct proto_uuid *org, int64_t amount,
     struct proto_result *r)
{
    if (bug != BUG_no_check_inside)
        return __real_core_budget_check(m, matches, org, amount, r);
    struct core_budget_matches fewer = *matches;
    for (uint32_t i = 0; i < fewer.n; i++)
        if (fewer.e[i].inside)
            fewer.e[i].budget = NULL;
    return __real_core_budget_check(m, &fewer, org, amount, r);
}

/* ---- settlements ---- */
static struct core_path path_of(struct core_machine *m, const struct proto_uuid *org_id,
                                const struct core_hold *h)
{
    struct core_path path = {0};
    if (h->candidate & CORE_HOLD_HAS_CHILD)
        (void)core_child_check_hold(m, org_id, h, &path);
    return path;
}

WRAP(void, core_budget_correct, struct core_machine *m, const struct proto_uuid *org_id,
     const struct core_hold *h, int64_t given_back, const int64_t *others)
{
    __real_core_budget_correct(m, org_id, h, given_back, others);
    if (bug != BUG_correct_child)
        return;
    const struct core_path path = path_of(m, org_id, h);
    for (uint32_t i = 0; i < path.n; i++) {
        struct core_child *c = path.e[i];
        const int64_t before = core_child_left(c);
        c->spent -= given_back;
        core_touch(m, c);
        if (c->queued)
            core_aside_tell_parent(m, org_id, c, core_child_left(c) - before);
    }
}

static int64_t overrun_room = INT64_MAX;

WRAP(int64_t, core_budget_room, const struct core_budget_matches *matches)
{
    return shadow_least(__real_core_budget_room(matches), overrun_room);
}

WRAP(int64_t, core_overrun_take, struct core_machine *m, const struct proto_uuid *org_id,
     struct core_org *org, const struct core_hold *h, int64_t missing)
{
    if (bug == BUG_overrun_child) {
        const struct core_path path = path_of(m, org_id, h);
        for (uint32_t i = 0; i < path.n; i++)
            overrun_room = shadow_least(overrun_room, core_child_left(path.e[i]));
    } else if (bug == BUG_overrun_aside) {
        const struct core_path path = path_of(m, org_id, h);
        struct core_budget_matches budgets;
        core_budget_match_hold(m, org_id, org, h, &budgets);
        __real_core_aside_mark(m, org_id, org, core_path_inside(&path), &budgets);
        overrun_room = __real_core_budget_room(&budgets);
    }
    const int64_t taken = __real_core_overrun_take(m, org_id, org, h, missing);
    overrun_room = INT64_MAX;
    return taken;
}

WRAP(int64_t, core_write_off_counted, struct core_machine *m, const struct proto_uuid *org_id,
     const struct core_org *org, const struct core_hold *h, int64_t spent, int64_t written_off)
{
    if (bug == BUG_write_off_free)
        return 0;
    return __real_core_write_off_counted(m, org_id, org, h, spent, written_off);
}

/* ---- ends ---- */
WRAP(void, core_children_review, struct core_machine *m, const struct proto_uuid *org_id)
{
    if (bug != BUG_stopped_keeps)
        __real_core_children_review(m, org_id);
}

WRAP(void, core_children_end_all, struct core_machine *m, const struct proto_uuid *org_id,
     uint32_t root)
{
    if (bug != (w.executing == PROTO_CMD_key_set ? BUG_move_keeps : BUG_return_at_expiry))
        __real_core_children_end_all(m, org_id, root);
}

WRAP(bool, core_child_dead, const struct core_child *c, int64_t clock_us)
{
    struct core_child seen = *c;
    if (bug == BUG_dead_by_time)
        seen.holds = 0;
    if (bug == BUG_dead_if_no_holds)
        seen.queued = false;
    return __real_core_child_dead(&seen, clock_us);
}
