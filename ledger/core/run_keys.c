/* SPDX-License-Identifier: Apache-2.0
 * The keys are found by the index of limits, so the work does not depend on how many keys the org
 * has ever had. One command reads at most SWEPT_MAX budgets, and the next one goes on from there.
 */
#include "ledger/core/run_keys.h"

#include "ledger/core/apikey.h"
#include "ledger/core/audit.h"
#include "ledger/core/budget/limit_index.h"
#include "ledger/core/budget/run_budget.h"
#include "ledger/core/key_block.h"
#include "ledger/core/people/user.h"
#include "ledger/core/progress.h"
#include "ledger/core/quota.h"

enum { SWEPT_MAX = 10000 };

/* Returns NULL if the command creates no key, or the key has no member. */
static const struct core_user *owner_of_new_key(struct core_machine *m,
                                                const struct core_command *x)
{
    if (x->c->head.kind != PROTO_CMD_key_create)
        return NULL;
    const uint32_t member = x->c->body.key_create.member;
    return core_user_get(m, &x->org_id, member != 0 ? member : x->who.user);
}

static bool lacks_room(struct core_machine *m, const struct core_command *x)
{
    const bool budgets_full = x->org->live_budgets >= core_budgets_max(m);
    if (x->c->head.kind == PROTO_CMD_budget_put)
        return budgets_full && x->c->body.budget_put.budget == 0;
    if (x->c->head.kind != PROTO_CMD_key_create)
        return false;
    const struct proto_key_create *c = &x->c->body.key_create;
    const struct core_user *u = owner_of_new_key(m, x);
    return (budgets_full && c->window != 0) || x->org->live_keys >= core_keys_max(m) ||
           (u && u->keys_n >= CORE_PERSONAL_KEYS_MAX);
}

static bool is_of_expired_run(struct core_machine *m, const struct core_command *x,
                              const struct core_budget *b)
{
    const struct core_apikey *key = core_run_key_of(m, &x->org_id, b);
    return key && !key->revoked && core_apikey_expired(key, core_now_us(m)) &&
           !core_key_block_binds(m, key);
}

/* Returns how many keys it has revoked, which is 0 or 1. */
static uint32_t revoke_if_expired(struct core_machine *m, struct core_command *x, uint32_t budget)
{
    const struct core_budget *b = core_get_numbered(m, CORE_TABLE_budget, &x->org_id, budget);
    if (b == NULL || !is_of_expired_run(m, x, b))
        return 0;
    core_apikey_revoke(m, x, b->subject);
    return 1;
}

/* Reads the budgets after *after. Leaves 0 there if it has read the last one. */
static uint32_t sweep(struct core_machine *m, struct core_command *x, uint32_t *after)
{
    const unsigned rank = proto_window_rank(PROTO_WINDOW_absolute);
    const bool is_bounded = core_machine_level(m) >= PROTO_LEVEL_MANY_KEYS;
    uint32_t revoked = 0;
    for (uint32_t read = 0; !is_bounded || read < SWEPT_MAX; read++) {
        *after = core_limit_index_find(m, &x->org_id, 0, rank, -1, *after);
        if (*after == 0)
            break;
        revoked += revoke_if_expired(m, x, *after);
    }
    return revoked;
}

/* A part of the org's budgets need not have the runs of the member who lacks room. */
static uint32_t sweep_member(struct core_machine *m, struct core_command *x)
{
    const struct core_user *u = owner_of_new_key(m, x);
    uint32_t revoked = 0;
    for (unsigned i = u ? u->keys_n : 0; i > 0; i--) { /* A revocation moves the later keys. */
        struct core_key k;
        core_key_budget_index(&k, &x->org_id, PROTO_SCOPE_key, false, u->keys[i - 1],
                              core_str("", 0));
        const struct core_budget_index *index = core_get(m, &k);
        for (uint32_t j = 0; index != NULL && j < index->n; j++)
            revoked += revoke_if_expired(m, x, index->budget[j]);
    }
    return revoked;
}

void core_run_keys_make_room(struct core_machine *m, struct core_command *x)
{
    if (core_machine_level(m) < PROTO_LEVEL_RUNS || !lacks_room(m, x))
        return;
    const uint32_t before = core_progress_get(m, &x->org_id).swept_budgets;
    uint32_t after = before;
    uint32_t revoked = sweep(m, x, &after);
    if (before != 0 || after != 0) {
        core_progress_change(m, &x->org_id)->swept_budgets = after;
        revoked += sweep_member(m, x);
    }
    if (revoked > 0) {
        core_audit_number(&x->before, "expired_runs_revoked=", revoked);
        x->audited = true;
    }
}
