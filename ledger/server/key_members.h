/* SPDX-License-Identifier: Apache-2.0
 * Caches which member (user) of an org owns each of its API keys. Usage reports that group or
 * filter by member need this map. Any member can ask for such a report, and reading the record of
 * every API key each time would delay the event loop. A key's owner never changes, so each record
 * is read only once.
 */
#ifndef HOLDFAST_LEDGER_SERVER_KEY_MEMBERS_H
#define HOLDFAST_LEDGER_SERVER_KEY_MEMBERS_H

#include "ledger/core/core.h"
#include "ledger/usage/members.h"

/* The cache holds this many orgs. When it is full, the org with the fewest keys is evicted. */
enum { KEY_MEMBERS_ORGS = 16 };

/* An all-zero struct is an empty cache. */
struct key_members {
    struct key_members_org {
        struct proto_uuid org;
        struct usage_members members;
    } of[KEY_MEMBERS_ORGS];
};

/* Copies the org's map from API keys to their owners into *out. `known` is the cache. The caller
 * frees out->of_key. Returns false if memory runs out. */
bool key_members_copy(struct key_members *known, struct core_machine *m,
                      const struct proto_uuid *org, struct usage_members *out);
void key_members_close(struct key_members *known);

#endif
