/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/bound_keys.h"

#include "ledger/core/authority.h"
#include "ledger/core/fixed_names.h"
#include "ledger/core/label_index.h"

#include <sys/param.h>

/* The other kinds in the index are numbers of tables, which begin at 1. */
enum { KIND_CUSTOMER = 0 };

static bool is_indexed(const struct core_apikey *key)
{
    return key->user == 0 && core_key_customer(key).n > 0;
}

void core_bound_keys_add(struct core_machine *m, const struct proto_uuid *org, uint32_t number,
                         const struct core_apikey *key)
{
    if (is_indexed(key))
        core_label_add(m, org, KIND_CUSTOMER, core_key_customer(key), number);
}

void core_bound_keys_remove(struct core_machine *m, const struct proto_uuid *org, uint32_t number,
                            const struct core_apikey *key)
{
    if (is_indexed(key))
        core_label_remove(m, org, KIND_CUSTOMER, core_key_customer(key), number);
}

uint32_t core_bound_key_of(struct core_machine *m, const struct proto_uuid *org,
                           struct proto_str customer)
{
    const struct core_folded folded = core_label_fold(customer);
    const struct core_label *entry = core_label_find(m, org, KIND_CUSTOMER, &folded);
    uint32_t newest = 0, newest_working = 0;
    for (unsigned i = 0; entry && i < CORE_LABEL_SHARERS; i++) {
        const struct core_authority who = {.org = *org, .key = entry->number[i]};
        const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, org, who.key);
        enum proto_code code;
        if (!key || !proto_str_eq(core_key_customer(key), customer))
            continue; /* Similar names share an entry. */
        newest = MAX(newest, who.key);
        if (core_authority_key(m, &who, &code))
            newest_working = MAX(newest_working, who.key);
    }
    if (newest_working != 0)
        return newest_working;
    return newest;
}
