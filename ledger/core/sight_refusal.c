/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/sight_refusal.h"

#include "ledger/core/authority.h"
#include "ledger/core/state.h"

bool core_sight_hides_shared(struct core_machine *m, const struct proto_hash *cred, unsigned scope)
{
    if (scope == PROTO_SCOPE_key || scope == PROTO_SCOPE_customer)
        return false;
    const struct core_authority who = core_authority_of(m, cred);
    if (who.role != PROTO_ROLE_key)
        return false;
    const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &who.org, who.key);
    return key != NULL && key->user == 0 && (key->limited.marks & CORE_MARK_CUSTOMER) != 0;
}

bool core_sight_hides_refusal(struct core_machine *m, const struct proto_hash *cred, unsigned scope)
{
    if (core_sight_hides_shared(m, cred, scope))
        return true;
    if (!proto_scope_is_named(scope))
        return false;
    struct core_authority who = core_authority_of(m, cred);
    if (who.role == PROTO_ROLE_key) {
        const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &who.org, who.key);
        who.user = key ? key->user : 0;
    }
    return core_sight_is_narrow(core_sight_of(m, &who));
}
