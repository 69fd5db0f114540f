/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/server/key_members.h"

#include <stdlib.h>

static struct usage_members *place_of(struct key_members *known, const struct proto_uuid *org)
{
    struct key_members_org *smallest = known->of;
    for (struct key_members_org *o = known->of; o < known->of + KEY_MEMBERS_ORGS; o++) {
        if (proto_uuid_eq(&o->org, org))
            return &o->members;
        if (o->members.keys < smallest->members.keys)
            smallest = o;
    }
    smallest->org = *org;
    smallest->members.keys = 0;
    return &smallest->members;
}

bool key_members_copy(struct key_members *known, struct core_machine *m,
                      const struct proto_uuid *org, struct usage_members *out)
{
    const uint32_t keys = core_machine_keys(m, org);
    const size_t bytes = keys * sizeof *out->of_key;
    *out = (struct usage_members){0};
    if (keys == 0)
        return true;
    struct usage_members *kept = place_of(known, org);
    if (kept->keys < keys) {
        uint32_t *longer = realloc(kept->of_key, bytes);
        if (!longer)
            return false;
        for (kept->of_key = longer; kept->keys < keys; kept->keys++)
            longer[kept->keys] = core_machine_key_user(m, org, kept->keys + 1);
    }
    out->of_key = malloc(bytes);
    if (!out->of_key)
        return false;
    memcpy(out->of_key, kept->of_key, bytes);
    out->keys = keys;
    return true;
}

void key_members_close(struct key_members *known)
{
    for (unsigned i = 0; i < KEY_MEMBERS_ORGS; i++)
        free(known->of[i].members.of_key);
    *known = (struct key_members){0};
}
