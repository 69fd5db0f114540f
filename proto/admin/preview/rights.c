/* SPDX-License-Identifier: Apache-2.0
 * A dry run sends no command, so the ledger cannot refuse it. This file repeats the ledger's checks
 * of who may send what. It guards no data, because the ledger checks each query of a preview. It does
 * not ask for a recent sign-in, which only the real run needs.
 */
#include "proto/admin/preview/hook.h"

#include "proto/rules/budget.h"

static bool may_give(const struct proto_identity *who, unsigned role)
{
    return proto_role_rank(role) <= proto_role_rank(who->gives);
}

static bool may_change_member(struct admin_preview *p, const struct proto_identity *who,
                              uint32_t number)
{
    struct proto_member_row member;
    return !preview_member(p, number, &member) || may_give(who, member.role);
}

static bool owns_key(struct admin_preview *p, const struct proto_identity *who, uint32_t number)
{
    struct proto_key_row key;
    return preview_key(p, number, &key) && key.member == who->member;
}

static bool lead_may_block(struct admin_preview *p, const struct proto_identity *who)
{
    const struct proto_key_set *set = &p->command->body.key_set;
    struct proto_key_row key;
    if (!proto_key_set_only_blocks(set) || !preview_key(p, set->key, &key) || key.team != who->team)
        return false;
    return set->blocked || key.blocked_by != PROTO_BLOCKER_admin;
}

static bool lead_may_raise(struct admin_preview *p, const struct proto_identity *who)
{
    const struct proto_budget_raise *raise = &p->command->body.budget_raise;
    const struct proto_query_head query = {
        .kind = PROTO_QUERY_budget, .of = raise->budget, .name = raise->name};
    union admin_row row;
    struct proto_member_row member;
    return preview_row(preview_first(p, query), 0, &row) &&
           row.budget.scope == PROTO_SCOPE_member &&
           preview_member(p, row.budget.member, &member) && member.team == who->team;
}

static bool may_send(struct admin_preview *p, const struct proto_identity *who)
{
    const struct proto_command *c = p->command;
    const bool manages = (who->rights & PROTO_RIGHT_manage) != 0;
    if (!proto_rights_send(who->rights, c->head.kind))
        return false;
    switch (c->head.kind) {
    case PROTO_CMD_key_create:
        return manages ||
               (c->body.key_create.window == 0 &&
                (c->body.key_create.member == 0 || c->body.key_create.member == who->member));
    case PROTO_CMD_key_revoke:
        return manages || owns_key(p, who, c->body.key_revoke.key);
    case PROTO_CMD_key_rotate:
        return manages || owns_key(p, who, c->body.key_rotate.key);
    case PROTO_CMD_key_set:
        return manages || lead_may_block(p, who);
    case PROTO_CMD_budget_raise:
        return manages || lead_may_raise(p, who);
    case PROTO_CMD_member_set:
        return may_give(who, c->body.member_set.role) &&
               may_change_member(p, who, c->body.member_set.member);
    case PROTO_CMD_member_remove:
        return may_change_member(p, who, c->body.member_remove.member);
    case PROTO_CMD_invite_make:
        return may_give(who, c->body.invite_make.role);
    default:
        return true;
    }
}

void preview_check_rights(struct admin_preview *p)
{
    union admin_row sender;
    if (!p->task->dry_run)
        return;
    if (!preview_row(preview_list(p, PROTO_QUERY_whoami), 0, &sender))
        preview_refuse(p, 503, "unavailable", "the ledger is not available; nothing was changed");
    else if (!may_send(p, &sender.whoami))
        preview_foresee(p, PROTO_FORBIDDEN);
}
