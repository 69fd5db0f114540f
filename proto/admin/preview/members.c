/* SPDX-License-Identifier: Apache-2.0
 * The effects of `member set`, `member remove` and `member invite`.
 */
#include "proto/admin/preview/people.h"

#include "proto/admin/budget_rules.h"
#include "proto/admin/preview/team_rules.h"
#include "proto/base/clock.h"
#include "proto/secret/sign_in_key.h"
#include "proto/secret/vault.h"

static const struct preview_rows *personal_keys(struct admin_preview *p)
{
    const struct proto_query query = {
        .head = {.kind = PROTO_QUERY_keys, .of = p->before.members.member}};
    return preview_ask(p, &query);
}

static void stop_all_keys(struct admin_preview *p, const char *why)
{
    struct preview_names stopped = {0};
    const struct preview_rows *keys = personal_keys(p);
    PREVIEW_EACH (row, keys)
        if (preview_key_works(&row.keys))
            preview_names_add(&stopped, row.keys.label, row.keys.key);
    preview_names_stop(p, &stopped, "personal key", NULL, why);
}

/* The key of a sign-in always follows its member. */
static void move_keys(struct admin_preview *p)
{
    const struct proto_member_row *member = &p->after.members;
    struct preview_names stopped = {0};
    struct admin_remedy remedy = {"Move the keys too", "member/set",
                                  admin_record(p->doc, "member", member->member, proto_str_of(""))};
    yyjson_mut_obj_add_true(p->doc, remedy.body, "move_keys");
    const struct preview_rows *keys = personal_keys(p);
    PREVIEW_EACH (row, keys) {
        const struct proto_key_row *key = &row.keys;
        if (key->team == member->team)
            continue;
        if (p->command->body.member_set.move_keys || proto_is_sign_in_key(key->label, key->public))
            preview_children_end(p, key, "are revoked");
        else if (preview_key_works(key))
            preview_names_add(&stopped, key->label, key->key);
    }
    preview_names_stop(p, &stopped, "personal key", &remedy,
                       "A key stays in the team in which it was made.");
}

static bool acts_as_admin(const struct proto_member_row *member)
{
    return proto_role_rank(member->role) >= proto_role_rank(PROTO_ROLE_admin) && !member->blocked;
}

static void stop_tokens_and_invitations(struct admin_preview *p)
{
    const struct proto_query pending = {.head = {.kind = PROTO_QUERY_invites, .of = 1}};
    const uint32_t member = p->before.members.member;
    struct preview_names tokens = {0}, invitations = {0};
    if (!acts_as_admin(&p->before.members) || acts_as_admin(&p->after.members))
        return;
    const struct preview_rows *rows = preview_list(p, PROTO_QUERY_tokens);
    PREVIEW_EACH (row, rows) {
        const struct proto_token_row *t = &row.tokens;
        const bool has_expired = t->expires_us != 0 && t->expires_us <= base_wall_us();
        if (t->member == member && !t->revoked && !t->stopped && !has_expired)
            preview_names_add(&tokens, t->label, t->token);
    }
    preview_names_stop(p, &tokens, "admin token", NULL,
                       "A token works only while its maker acts as an owner or admin.");
    rows = preview_ask(p, &pending);
    PREVIEW_EACH (row, rows) {
        char address[VAULT_TEXT_MAX + 1] = "";
        if (row.invites.maker != member || row.invites.ended)
            continue;
        if (p->task->reader.vault == NULL ||
            !vault_open(p->task->reader.vault, row.invites.address, address) ||
            strlen(address) > PROTO_NAME_MAX)
            address[0] = '\0';
        preview_names_add(&invitations, proto_str_of(address), row.invites.invite);
    }
    preview_names_stop(p, &invitations, "invitation", NULL,
                       "An invitation works only while its sender may invite.");
}

void preview_member_set(struct admin_preview *p)
{
    const struct proto_member_set *set = &p->command->body.member_set;
    const struct proto_member_row *before = &p->before.members, *after = &p->after.members;
    const struct preview_move move = {
        .who = "the member", .from = before->team, .to = after->team, .member = before->member};
    const bool is_viewer = after->role == PROTO_ROLE_viewer;
    if (after->blocked && !before->blocked)
        stop_all_keys(p, "A blocked member makes no calls.");
    else if (is_viewer && before->role != PROTO_ROLE_viewer)
        stop_all_keys(p, "A viewer makes no calls.");
    else if (before->keys > 0 && (move.from != move.to || set->move_keys))
        move_keys(p);
    stop_tokens_and_invitations(p);
    if (!is_viewer)
        preview_compare_teams(p, &move);
    if (before->lead && !after->lead && move.from != move.to)
        preview_effect(p, &(struct admin_notice){.kind = PREVIEW_ACCESS_ENDS},
                       "This person is no longer a lead of the team '%.*s'.",
                       PREVIEW_STR(before->team_name));
    if (set->lead && (is_viewer || after->blocked))
        preview_effect(p, &(struct admin_notice){.kind = PREVIEW_CANNOT_WORK},
                       "This person does not act as a lead while a viewer, or while blocked.");
}

void preview_member_remove(struct admin_preview *p)
{
    const struct proto_member_row *member = &p->before.members;
    const struct proto_query query = {.head = {.kind = PROTO_QUERY_budgets, .of = member->member}};
    if (member->keys > 0)
        stop_all_keys(p, "Removing a member revokes the personal keys.");
    stop_tokens_and_invitations(p);
    const struct preview_rows *budgets = preview_ask(p, &query);
    PREVIEW_EACH (row, budgets) {
        const struct proto_budget_row *b = &row.budgets;
        if (b->subject != member->member)
            continue;
        const struct admin_notice effect = {.kind = PREVIEW_RULE_ENDS,
                                            .subject =
                                                admin_record(p->doc, "budget", b->budget, b->label),
                                            .asks = admin_budget_refuses(b)};
        preview_effect(p, &effect,
                       "The %s is deleted, and a new invitation does not bring it back.",
                       admin_budget_title(b).text);
    }
}

void preview_invite(struct admin_preview *p)
{
    const struct admin_notice effect = {
        .kind = PREVIEW_ACCESS_ENDS,
        .subject = admin_record(p->doc, "invite", p->before.invites.invite, proto_str_of("")),
        .asks = true};
    if (p->existed)
        preview_effect(p, &effect, "The link of the earlier invitation stops working.");
}
