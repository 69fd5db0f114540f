/* SPDX-License-Identifier: Apache-2.0
 * The record `progress` of an org, which exists from PROTO_LEVEL_MANY_KEYS on.
 */
#ifndef HOLDFAST_LEDGER_CORE_PROGRESS_H
#define HOLDFAST_LEDGER_CORE_PROGRESS_H

#include "ledger/core/state.h"

/* Returns all zeros if the org has no such record. */
static inline struct core_progress core_progress_get(struct core_machine *m,
                                                     const struct proto_uuid *org)
{
    struct core_key k;
    core_key_org_bytes(&k, CORE_TABLE_progress, org, "", 0);
    const struct core_progress *progress = core_get(m, &k);
    if (progress == NULL)
        return (struct core_progress){0};
    return *progress;
}

static inline struct core_progress *core_progress_change(struct core_machine *m,
                                                         const struct proto_uuid *org)
{
    struct core_key k;
    core_key_org_bytes(&k, CORE_TABLE_progress, org, "", 0);
    return core_get_to_change(m, &k, sizeof(struct core_progress));
}

#endif
