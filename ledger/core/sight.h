/* SPDX-License-Identifier: Apache-2.0
 * Whose figures a credential reads within its org (F96). Rights say which queries it may ask. Its
 * *sight* says which rows it gets.
 *
 * The sight is *narrow* for the session of a user with the role member, if the org's members_see is
 * `own` and the user lacks the flag `finance`. It then covers the user, and the team that the user
 * leads. A member can make no token and no shared key, and an API key reads only about itself.
 *
 * sight_rows.h applies it to the machine's answers, and ledger/usage/members.h to the usage store.
 * sight_refusal.h applies it to refusals.
 */
#ifndef HOLDFAST_LEDGER_CORE_SIGHT_H
#define HOLDFAST_LEDGER_CORE_SIGHT_H

#include "proto/message/people.h"

struct core_authority;
struct core_machine;

/* All zero: the sight covers everything. */
struct core_sight {
    uint32_t user;
    uint32_t team; /* the user's team; 0: none */
    bool leads;    /* the user is a lead of that team */
};

/* The sight of an unknown credential covers nobody. */
struct core_sight core_sight_of(struct core_machine *m, const struct core_authority *who);
struct core_sight core_sight_of_cred(struct core_machine *m, const struct proto_hash *cred);
enum proto_sight core_sight_kind(struct core_sight sight);

static inline bool core_sight_is_narrow(struct core_sight sight)
{
    return sight.user != 0;
}

static inline bool core_sight_eq(struct core_sight a, struct core_sight b)
{
    return a.user == b.user && a.team == b.team && a.leads == b.leads;
}

/* Whether it covers a person, key or call of this user in this team. Either number may be 0. */
static inline bool core_sight_covers(struct core_sight sight, uint32_t user, uint32_t team)
{
    return !core_sight_is_narrow(sight) || user == sight.user ||
           (sight.leads && team == sight.team);
}

/* The same for what a budget, limit or rule applies to. scope: enum proto_scope. `subject` is the
 * number of a team, key or member. */
bool core_sight_covers_subject(struct core_machine *m, const struct proto_uuid *org,
                               struct core_sight sight, unsigned scope, uint32_t subject);

#endif
