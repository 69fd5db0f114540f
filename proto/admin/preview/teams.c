/* SPDX-License-Identifier: Apache-2.0
 * The effects of `team set` and `team delete`.
 */
#include "proto/admin/preview/people.h"

#include "proto/admin/preview/team_rules.h"

static void narrow_models(struct admin_preview *p)
{
    const struct proto_team_row *before = &p->before.teams, *after = &p->after.teams;
    struct preview_names stopped = {0};
    preview_downgrades_end(p, before->team, 0, before->models, after->models);
    if (before->keys == 0)
        return;
    const struct admin_subject whose = {.scope = PROTO_SCOPE_team, .subject = before->team};
    const struct preview_rows *keys = preview_about(p, PROTO_QUERY_keys, whose);
    PREVIEW_EACH (row, keys)
        if (row.keys.team == before->team && preview_key_works(&row.keys) &&
            preview_list_stops_key(after->models, &row.keys) &&
            !preview_list_stops_key(before->models, &row.keys))
            preview_names_add(&stopped, row.keys.label, row.keys.key);
    preview_names_stop(p, &stopped, "key", NULL,
                       "The team's list and a key's own list need a model in common.");
}

/* A block may be urgent, so it does not wait for the list of all keys. */
void preview_team_set(struct admin_preview *p)
{
    const struct proto_team_row *before = &p->before.teams, *after = &p->after.teams;
    if (after->blocked && !before->blocked && before->keys > 0) {
        const struct admin_notice effect = {
            .kind = PREVIEW_ACCESS_ENDS,
            .subject = admin_record(p->doc, "team", before->team, before->name),
            .before = yyjson_mut_uint(p->doc, before->keys),
            .after = yyjson_mut_uint(p->doc, 0),
            .asks = true};
        if (before->keys == 1)
            preview_effect(p, &effect, "The team's key stops working.");
        else
            preview_effect(p, &effect, "The team's %u keys stop working.", (unsigned)before->keys);
    }
    if (!after->blocked && preview_list_widens(after->models, before->models))
        narrow_models(p);
}

static bool has_people(struct admin_preview *p, uint32_t team)
{
    const struct proto_query pending = {.head = {.kind = PROTO_QUERY_invites, .of = 1}};
    const struct preview_rows *members = preview_list(p, PROTO_QUERY_members);
    PREVIEW_EACH (row, members)
        if (row.members.team == team && !row.members.removed)
            return true;
    const struct preview_rows *invitations = preview_ask(p, &pending);
    PREVIEW_EACH (row, invitations)
        if (row.invites.team == team && !row.invites.ended)
            return true;
    return false;
}

void preview_team_delete(struct admin_preview *p)
{
    const uint32_t team = p->before.teams.team;
    struct preview_move move = {.who = "the team's people", .from = team};
    move.is_empty = !has_people(p, team);
    if (!move.is_empty)
        move.to = p->command->body.team_delete.heir;
    preview_compare_teams(p, &move);
}
