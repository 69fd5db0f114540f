/* SPDX-License-Identifier: Apache-2.0
 * The quotas of a whole org, with how much of each is used. org_lines.c warns of the full ones.
 */
#ifndef HOLDFAST_LEDGER_ATTENTION_QUOTAS_H
#define HOLDFAST_LEDGER_ATTENTION_QUOTAS_H

#include "ledger/core/state.h"

enum {
    QUOTA_WARNING_PERCENT = 80,
    QUOTAS = 18,
};

struct quota {
    const char *what; /* A plural, such as "API keys". */
    uint32_t used, most;
    const char *advice;
};

struct quotas {
    struct quota e[QUOTAS]; /* A quota keeps its place, which is the subject of its line. */
};

struct quotas quotas_of(struct core_machine *m, const struct proto_uuid *id,
                        const struct core_org *org);

static inline bool quota_is_nearly_used(const struct quota *q)
{
    return q->used > 0 && (uint64_t)q->used * 100 >= (uint64_t)q->most * QUOTA_WARNING_PERCENT;
}

#endif
