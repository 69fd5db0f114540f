/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/upgrade.h"

#include "ledger/core/budget_write.h"
#include "ledger/core/limit.h"

/* Reads each key of the org. */
static void free_revoked_keys(struct core_machine *m, struct core_command *x)
{
    if (x->org->keys == x->org->live_keys)
        return;
    for (uint32_t i = 0; i < x->org->keys && m->failed == 0; i++) {
        const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &x->org_id, i + 1);
        if (key && key->revoked) {
            core_budget_free_key(m, x, i + 1);
            core_limit_free_key(m, x, key);
        }
    }
}

void core_upgrade_org(struct core_machine *m, struct core_command *x)
{
    if (x->org->level >= PROTO_LEVEL_REVOKED_KEYS ||
        core_machine_level(m) < PROTO_LEVEL_REVOKED_KEYS)
        return;
    free_revoked_keys(m, x);
    x->org->level = PROTO_LEVEL_REVOKED_KEYS;
    core_touch(m, x->org);
}
