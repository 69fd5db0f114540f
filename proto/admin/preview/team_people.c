/* SPDX-License-Identifier: Apache-2.0
 * The check of `team delete` (team_delete.h). It refuses the request if somebody would be left
 * behind or cannot be moved, before anybody is moved.
 */
#include "proto/admin/preview/people.h"

#include "proto/admin/team_delete.h"

#include <stdlib.h>

struct people {
    uint32_t *members; /* Their numbers, in rising order. */
    unsigned n_members, n_invitations;
    uint8_t highest_role; /* Of the members who must be moved one by one. */
};

/* Returns false if they cannot be listed. The caller frees people->members. */
static bool list_people(struct admin_preview *p, struct people *people)
{
    const struct proto_team_delete *v = &p->command->body.team_delete;
    const struct proto_query pending = {.head = {.kind = PROTO_QUERY_invites, .of = 1}};
    const struct preview_rows *members = preview_list(p, PROTO_QUERY_members);
    const struct preview_rows *invitations = preview_ask(p, &pending);
    if (members->code != PROTO_OK || invitations->code != PROTO_OK)
        return false;
    people->members = calloc(members->n + 1, sizeof *people->members);
    if (people->members == NULL)
        return false;
    PREVIEW_EACH (row, members) {
        const struct proto_member_row *m = &row.members;
        if (m->team != v->team || m->role == 0)
            continue;
        people->members[people->n_members++] = m->member;
        const bool must_move = v->heir != 0 || m->keys > 0;
        if (must_move && proto_role_rank(m->role) > proto_role_rank(people->highest_role))
            people->highest_role = m->role;
    }
    PREVIEW_EACH (row, invitations)
        if (row.invites.team == v->team && !row.invites.ended)
            people->n_invitations++;
    return true;
}

static int compare_numbers(const void *a, const void *b)
{
    const uint32_t *x = a, *y = b;
    return (*x > *y) - (*x < *y);
}

/* All personal keys of the team's members move, and no other keys. */
static void check_keys(struct admin_preview *p, const struct people *people)
{
    const struct proto_team_row *team = &p->before.teams;
    const struct admin_subject whose = {.scope = PROTO_SCOPE_team, .subject = team->team};
    const struct preview_rows *keys = preview_about(p, PROTO_QUERY_keys, whose);
    struct preview_names strays = {0};
    if (keys->code != PROTO_OK)
        preview_refuse(p, 503, "unavailable", "the team's keys cannot be listed");
    PREVIEW_EACH (row, keys) {
        const struct proto_key_row *key = &row.keys;
        const bool moves = bsearch(&key->member, people->members, people->n_members,
                                   sizeof key->member, compare_numbers) != NULL;
        if (key->revoked)
            continue;
        if (key->team == team->team && !moves)
            preview_refuse(p, 409, proto_code_name(PROTO_TEAM_NOT_EMPTY),
                           "the team has keys that are not its members' own: move or revoke them "
                           "first");
        else if (key->team != team->team && key->team != 0 && moves)
            preview_names_add(&strays, key->label, key->key);
    }
    if (team->keys > 0)
        preview_effect(p, &(struct admin_notice){.kind = PREVIEW_ACCESS_ENDS, .asks = true},
                       "The members' personal keys move with them. That revokes the child keys of "
                       "running agents.");
    if (strays.n > 0)
        preview_effect(p, &(struct admin_notice){.kind = PREVIEW_RULE_ENDS, .asks = true},
                       "%u personal key%s that stopped in an earlier team will work again: %s.",
                       strays.n, strays.n == 1 ? "" : "s", strays.text);
}

static bool may_move(struct admin_preview *p, unsigned role)
{
    union admin_row row;
    if (role == 0 || !preview_row(preview_list(p, PROTO_QUERY_whoami), 0, &row))
        return true; /* The ledger decides. */
    return proto_role_rank(role) <= proto_role_rank(row.whoami.gives);
}

static bool passes_invitations(struct admin_preview *p)
{
    union admin_row row;
    return preview_row(preview_list(p, PROTO_QUERY_orgs), 0, &row) && row.orgs.recounts;
}

static void check(struct admin_preview *p, const struct people *people)
{
    const struct proto_team_delete *v = &p->command->body.team_delete;
    const unsigned members = people->n_members, invitations = people->n_invitations;
    struct proto_team_row heir;
    if (members + invitations > 0 && !admin_team_delete_says_where(&p->task->reader))
        preview_refuse(p, 409, "team_has_people",
                       "the team has %u member%s and %u pending invitation%s, who would lose its "
                       "rules. Say where they go with %s: another team, or none",
                       members, members == 1 ? "" : "s", invitations, invitations == 1 ? "" : "s",
                       p->task->reader.options ? "--move-to" : "move_to");
    else if (v->heir != 0 && (!preview_team(p, v->heir, &heir) || heir.deleted))
        preview_refuse(p, 404, proto_code_name(PROTO_TEAM_UNKNOWN),
                       "the team to move them to does not exist");
    else if (!may_move(p, people->highest_role))
        preview_refuse(p, 403, proto_code_name(PROTO_FORBIDDEN),
                       "the team has an %s, whom you may not move: somebody with that role must "
                       "sign in",
                       proto_role_name(people->highest_role));
    else if (invitations > 0 && v->heir != 0 && !passes_invitations(p))
        preview_refuse(p, 409, proto_code_name(PROTO_LEVEL_TOO_LOW),
                       "invitations can move only after the operator has raised the cluster's "
                       "feature level: invite these people to the other team first");
    else if (members > 0)
        check_keys(p, people);
    else if (p->before.teams.keys > 0)
        preview_foresee(p, PROTO_TEAM_NOT_EMPTY);
}

void preview_team_people(struct admin_preview *p)
{
    struct people people = {0};
    if (list_people(p, &people))
        check(p, &people);
    else
        preview_refuse(p, 503, "unavailable", "the team's people cannot be listed");
    free(people.members);
}
