/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/sight.h"

#include "ledger/core/authority.h"
#include "ledger/core/people/user.h"

/* A blocked member acts as a viewer, who reads everything. So the role in the record decides. */
struct core_sight core_sight_of(struct core_machine *m, const struct core_authority *who)
{
    if (who->role == PROTO_ROLE_none)
        return (struct core_sight){.user = CORE_USER_NUMBER_MAX + 1};
    const struct core_user *u = core_user_get(m, &who->org, who->user);
    if (!u || u->role != PROTO_ROLE_member || (who->rights & PROTO_RIGHT_books) ||
        !core_people_get(m, &who->org)->see_own)
        return (struct core_sight){0};
    return (struct core_sight){.user = who->user, .team = u->team, .leads = who->leads != 0};
}

struct core_sight core_sight_of_cred(struct core_machine *m, const struct proto_hash *cred)
{
    const struct core_authority who = core_authority_of(m, cred);
    return core_sight_of(m, &who);
}

enum proto_sight core_sight_kind(struct core_sight sight)
{
    if (!core_sight_is_narrow(sight))
        return PROTO_SIGHT_all;
    return sight.leads ? PROTO_SIGHT_team : PROTO_SIGHT_own;
}

bool core_sight_covers_subject(struct core_machine *m, const struct proto_uuid *org,
                               struct core_sight sight, unsigned scope, uint32_t subject)
{
    if (!core_sight_is_narrow(sight))
        return true;
    if (scope == PROTO_SCOPE_org || proto_scope_is_target(scope))
        return true; /* These bind every member. */
    switch (scope) {
    case PROTO_SCOPE_team:
        return subject == sight.team;
    case PROTO_SCOPE_key: {
        const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, org, subject);
        return key && core_sight_covers(sight, key->user, key->team);
    }
    case PROTO_SCOPE_member: {
        const struct core_user *u = core_user_get(m, org, subject);
        return u && core_sight_covers(sight, subject, u->team);
    }
    default: /* A caller chooses the other scopes' names, and one may stand for a colleague. */
        return false;
    }
}
