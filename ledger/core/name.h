/* SPDX-License-Identifier: Apache-2.0
 * The names that budgets with selector `*` count: of customers, sessions, users. A counter knows
 * only the hash of its name. The name itself is written with its first counter.
 *
 * Anybody with a key can make names up, and each needs a counter. So an org can have only so many
 * new names a day. A name is new until a call is charged to it. Further new names share one counter
 * for each budget until the day ends. A known name always has its own.
 */
#ifndef HOLDFAST_LEDGER_CORE_NAME_H
#define HOLDFAST_LEDGER_CORE_NAME_H

#include "ledger/core/state.h"

/* The name as it counts: from PROTO_LEVEL_BLANKS on, without the blanks at its ends, unless it has
 * nothing else. A budget, limit or block that was stored with such blanks keeps them. It applies to
 * calls that have the same ones, as before. */
static inline struct proto_str core_name_plain(const struct core_machine *m, struct proto_str name)
{
    if (m->group.level < PROTO_LEVEL_BLANKS || name.n == 0)
        return name;
    const struct proto_str plain = proto_name_trim(name);
    return plain.n > 0 ? plain : name;
}

/* The name of a team, or a key's label; `selector` for the other scopes. */
struct proto_str core_name_of(struct core_machine *m, const struct proto_uuid *org_id,
                              unsigned scope, uint32_t subject, struct proto_str selector);

/* NULL: nobody has used it lately. */
struct core_name *core_name_get(struct core_machine *m, const struct proto_uuid *org_id,
                                const struct core_short_hash *hash);
/* These return the org's new names of today, and their limit. */
uint32_t core_names_today(struct core_machine *m, const struct core_org *org);
uint32_t core_names_max(const struct core_org *org);
/* Whether a first counter of this name would be its own. */
bool core_name_has_place(struct core_machine *m, const struct proto_uuid *org_id,
                         const struct core_org *org, const struct core_short_hash *hash);
/* The name has a new counter, or one that is used for longer: until then, on the clock. */
void core_name_use(struct core_machine *m, const struct proto_uuid *org_id,
                   const struct core_short_hash *hash, struct proto_str text, int64_t until_us,
                   bool new_counter);
/* A counter of the name was charged for the first time. */
void core_name_charge(struct core_machine *m, const struct proto_uuid *org_id,
                      const struct core_short_hash *hash);
/* A counter that was charged nothing is gone. */
void core_name_leave(struct core_machine *m, const struct proto_uuid *org_id,
                     const struct core_short_hash *hash);

#endif
