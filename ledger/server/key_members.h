/* SPDX-License-Identifier: Apache-2.0
 * Remembers whose personal keys an org's keys are. Any member can ask for a report by member, and to
 * read every key each time would delay the loop. A key never changes its member, so it is read once.
 */
#ifndef HOLDFAST_LEDGER_SERVER_KEY_MEMBERS_H
#define HOLDFAST_LEDGER_SERVER_KEY_MEMBERS_H

#include "ledger/core/core.h"
#include "ledger/usage/members.h"

enum { KEY_MEMBERS_ORGS = 16 }; /* the one with the fewest keys makes room */

/* All zero: it knows nothing yet. */
struct key_members {
    struct key_members_org {
        struct proto_uuid org;
        struct usage_members members;
    } of[KEY_MEMBERS_ORGS];
};

/* The caller frees out->of_key. False: no memory. */
bool key_members_copy(struct key_members *known, struct core_machine *m,
                      const struct proto_uuid *org, struct usage_members *out);
void key_members_close(struct key_members *known);

#endif
