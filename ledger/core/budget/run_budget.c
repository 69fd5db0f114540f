/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/run_budget.h"

/* A label that a person has chosen, such as "run-tests", does not count. */
static bool has_run_label(const struct core_apikey *key)
{
    enum { PREFIX = sizeof PROTO_RUN_LABEL - 1, DIGITS = 12 };
    static const char hex[] = "0123456789abcdef";
    if (key->label_n != PREFIX + DIGITS || memcmp(key->label, PROTO_RUN_LABEL, PREFIX) != 0)
        return false;
    for (unsigned i = PREFIX; i < key->label_n; i++)
        if (!memchr(hex, key->label[i], sizeof hex - 1))
            return false;
    return true;
}

const struct core_apikey *core_run_key_of(struct core_machine *m, const struct proto_uuid *org,
                                          const struct core_budget *b)
{
    if (b->scope != PROTO_SCOPE_key || b->window != PROTO_WINDOW_absolute)
        return NULL;
    const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, org, b->subject);
    return key && has_run_label(key) ? key : NULL;
}
