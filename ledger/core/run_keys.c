/* SPDX-License-Identifier: Apache-2.0
 * The keys are found by the index of limits. So the work is bounded by CORE_BUDGETS_MAX, however
 * many keys the org has ever had.
 */
#include "ledger/core/run_keys.h"

#include "ledger/core/apikey.h"
#include "ledger/core/audit.h"
#include "ledger/core/budget/limit_index.h"
#include "ledger/core/budget/run_budget.h"
#include "ledger/core/key_block.h"
#include "ledger/core/people/user.h"
#include "ledger/core/quota.h"

static bool lacks_room(struct core_machine *m, const struct core_command *x)
{
    const bool budgets_full = x->org->live_budgets >= core_budgets_max(m);
    if (x->c->head.kind == PROTO_CMD_budget_put)
        return budgets_full && x->c->body.budget_put.budget == 0;
    if (x->c->head.kind != PROTO_CMD_key_create)
        return false;
    const struct proto_key_create *c = &x->c->body.key_create;
    const struct core_user *u =
        core_user_get(m, &x->org_id, c->member != 0 ? c->member : x->who.user);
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

void core_run_keys_make_room(struct core_machine *m, struct core_command *x)
{
    if (core_machine_level(m) < PROTO_LEVEL_RUNS || !lacks_room(m, x))
        return;
    const unsigned rank = proto_window_rank(PROTO_WINDOW_absolute);
    uint32_t number = 0, revoked = 0;
    while ((number = core_limit_index_find(m, &x->org_id, 0, rank, -1, number)) != 0) {
        const struct core_budget *b = core_get_numbered(m, CORE_TABLE_budget, &x->org_id, number);
        if (b && is_of_expired_run(m, x, b)) {
            core_apikey_revoke(m, x, b->subject);
            revoked++;
        }
    }
    if (revoked > 0) {
        core_audit_number(&x->before, "expired_runs_revoked=", revoked);
        x->audited = true;
    }
}
