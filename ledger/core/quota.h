/* SPDX-License-Identifier: Apache-2.0
 * The quotas of an org that depend on the feature level (proto/message/bounds.h).
 */
#ifndef HOLDFAST_LEDGER_CORE_QUOTA_H
#define HOLDFAST_LEDGER_CORE_QUOTA_H

#include "ledger/core/state.h"

static inline uint32_t core_keys_max(const struct core_machine *m)
{
    if (core_machine_level(m) < PROTO_LEVEL_MANY_KEYS)
        return CORE_OLD_KEYS_MAX;
    return CORE_KEYS_MAX;
}

static inline uint32_t core_budgets_max(const struct core_machine *m)
{
    if (core_machine_level(m) < PROTO_LEVEL_MANY_KEYS)
        return CORE_OLD_BUDGETS_MAX;
    return CORE_BUDGETS_MAX;
}

#endif
