/* SPDX-License-Identifier: Apache-2.0
 * The names that a caller cannot choose. A child key can fix all five names of its calls. An API key
 * can fix the environment and the customer, for itself and for all its child keys.
 */
#ifndef HOLDFAST_LEDGER_CORE_FIXED_NAMES_H
#define HOLDFAST_LEDGER_CORE_FIXED_NAMES_H

#include "ledger/core/budget/budget_check.h"
#include "ledger/core/child/child.h"

/* Returns the customer to which the key is bound, or an empty text. */
static inline struct proto_str core_key_customer(const struct core_apikey *key)
{
    const uint8_t *tail = key->allowed + key->models_bytes;
    if (!(key->limited.marks & CORE_MARK_CUSTOMER))
        return core_str("", 0);
    return core_str((const char *)tail + 1, tail[0]);
}

/* Replaces each name that the key or its child has fixed. Either may be NULL. The order of the names
 * is that of enum core_child_text. */
static inline void core_names_fix(const struct core_apikey *key, const struct core_child *child,
                                  struct proto_str *const names[CORE_CHILD_LABEL])
{
    if (child)
        core_child_rename(child, names);
    if (key && key->env_n > 0)
        *names[CORE_CHILD_ENV] = core_str(key->env, key->env_n);
    if (key && (key->limited.marks & CORE_MARK_CUSTOMER))
        *names[CORE_CHILD_CUSTOMER] = core_key_customer(key);
}

/* The same for the names of a subject. `child` may be NULL. */
static inline void core_subject_fix(struct core_subject *s, const struct core_child *child)
{
    struct proto_str *const names[] = {&s->customer, &s->user, &s->agent, &s->session, &s->env};
    core_names_fix(s->apikey, child, names);
}

#endif
