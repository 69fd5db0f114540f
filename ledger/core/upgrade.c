/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/upgrade.h"

#include "ledger/core/budget/budget_write.h"
#include "ledger/core/child/child_end.h"
#include "ledger/core/limit.h"
#include "ledger/core/people/key_maker.h"

/* Reads each key of the org. */
static void free_revoked_keys(struct core_machine *m, struct core_command *x)
{
    if (x->org->keys == x->org->live_keys)
        return;
    for (uint32_t i = 0; i < x->org->keys && m->failed == 0; i++) {
        const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &x->org_id, i + 1);
        if (key && key->revoked) {
            core_budget_free_key(m, x, i + 1);
            core_limit_free_key(m, x, i + 1, key);
        }
    }
}

static void watch_roots(struct core_machine *m, struct core_command *x)
{
    if (core_cuts_get(m, &x->org_id, 0)->queued == 0)
        return;
    for (uint32_t i = 0; i < x->org->keys && m->failed == 0; i++)
        core_children_watch(m, &x->org_id, i + 1);
    core_children_review(m, &x->org_id); /* This very command may unblock one of them. */
}

/* Brings the org to this level, if that is due. Returns whether it was. */
static bool reaches(struct core_machine *m, struct core_command *x, uint16_t level)
{
    if (x->org->level >= level || core_machine_level(m) < level)
        return false;
    x->org->level = level;
    core_touch(m, x->org);
    return true;
}

void core_upgrade_org(struct core_machine *m, struct core_command *x)
{
    if (reaches(m, x, PROTO_LEVEL_REVOKED_KEYS))
        free_revoked_keys(m, x);
    if (reaches(m, x, PROTO_LEVEL_MAKERS))
        core_key_makers_recover(m, x);
    if (reaches(m, x, PROTO_LEVEL_STOPPED))
        watch_roots(m, x);
}
