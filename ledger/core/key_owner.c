/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/key_owner.h"

#include "ledger/core/budget/budget_spender.h"
#include "ledger/core/budget/run_budget.h"

static uint32_t owner_of(struct core_machine *m, const struct proto_uuid *org, unsigned scope,
                         uint32_t subject)
{
    if (scope != PROTO_SCOPE_key || core_machine_level(m) < PROTO_LEVEL_KEY_MAIL)
        return 0;
    const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, org, subject);
    if (key == NULL)
        return 0;
    return key->user;
}

uint32_t core_budget_key_owner(struct core_machine *m, const struct proto_uuid *org,
                               const struct core_budget *b, const struct core_counter_ref *ref)
{
    const uint32_t owner = owner_of(m, org, b->scope, core_budget_subject(b, ref));
    if (owner == 0 || core_run_key_of(m, org, b) != NULL)
        return 0;
    return owner;
}

uint32_t core_alert_key_owner(struct core_machine *m, const struct proto_uuid *org,
                              const struct core_alert *a)
{
    if (a->kind != PROTO_ALERT_own_budget && a->kind != PROTO_ALERT_refusal &&
        a->kind != PROTO_ALERT_raised)
        return 0;
    return owner_of(m, org, a->scope, a->subject);
}
