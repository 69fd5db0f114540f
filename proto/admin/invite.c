/* SPDX-License-Identifier: Apache-2.0
 * Invitations. `member invite` makes one.
 */
#include "proto/admin/nouns.h"

#include "proto/admin/person.h"
#include "proto/secret/address.h"

const struct admin_field admin_invite_make[] = {
    ADMIN_ASIDE("email", TEXT, "the person's email address", .must = true),
    ADMIN(invite_make, "role", role, NAMED, "the person's role", .name_of = proto_role_name,
          .words = ADMIN_USER_ROLES, .preset = "member"),
    ADMIN(invite_make, "team", team, TEAM, "the person's team (default:\tnone)"),
    ADMIN_ASIDE("no_team", FLAG, "no team, although a pending invitation has one"),
    ADMIN(invite_make, "lead", lead, SWITCH, "make the person a lead of that team"),
    ADMIN(invite_make, "finance", finance, SWITCH,
          "allow the person to view all spending and statements, and export CSV"),
    ADMIN(invite_make, "expires_in", ttl_s, SPAN,
          "how long the link is valid (default:\tthe invite_days setting)",
          .max = PROTO_INVITE_DAYS_MAX * INT64_C(86400)),
    ADMIN(invite_make, "mail", mail, SWITCH,
          "send the link by email, through the notification sender", .preset = "yes"),
    ADMIN(invite_make, "keep", keep, FLAG, "do not replace a pending invitation for this address"),
    ADMIN_UPDATE("update the role, team and flags of an existing member; keep a pending invitation "
                 "that already matches"),
    {0}};

bool admin_invite_complete(struct admin_reader *r, void *body)
{
    struct proto_invite_make *v = body;
    char address[PROTO_ADDRESS_MAX + 1], secret[PROTO_OPERATOR_TEXT_LEN + 1];
    struct address_sealed sealed;
    const char *why = address_read(admin_text(admin_member(r, "email")), address);
    if (why)
        return admin_refuse(r, "email", ": %s", why);
    if (admin_is_true(r->object, "no_team") && admin_member(r, "team"))
        return admin_refuse(r, "no_team", " contradicts the team");
    if (!r->find)
        return true;
    if (!admin_needs_vault(r, "email"))
        return false;
    if (!v->mail && !r->shows_links)
        return admin_refuse(r, "mail", ": this edge shows no links, so nobody would get this one");
    address_seal(r->vault, &r->head->id, address, &sealed);
    v->vault = sealed.vault;
    v->person = sealed.person;
    v->shown = r->shows_links;
    vault_link_seed(r->vault, &r->head->org, &r->head->id, &v->person, &v->seed);
    vault_link(r->vault, &v->seed, secret);
    proto_key_hash(proto_str_of(secret), &v->secret);
    const bool done = admin_keep(r, sealed.bytes, sealed.n, &v->address) &&
                      (!v->shown || admin_show_link(r, "email", "invite", secret));
    explicit_bzero(secret, sizeof secret);
    return done;
}

static const struct admin_field list[] = {
    ADMIN_ASIDE("all", FLAG, "include invitations that are no longer pending"), {0}};

static bool complete_list(struct admin_reader *r, void *body)
{
    struct proto_query_head *q = body;
    q->of = !yyjson_mut_get_bool(admin_member(r, "all"));
    return true;
}

static bool keeps(yyjson_mut_val *request, yyjson_mut_val *invite)
{
    return admin_is_true(request, "all") ||
           yyjson_mut_equals_str(yyjson_mut_obj_get(invite, "state"), "pending");
}

static const struct admin_field row[] = {
    ADMIN_COLUMN(invite_row, invite, NUMBER),
    ADMIN(invite_row, "email", address, SEALED, NULL),
    ADMIN(invite_row, "role", role, NAMED, NULL, .name_of = proto_role_name),
    ADMIN_DETAIL(invite_row, team, NUMBER),
    ADMIN_COLUMN(invite_row, team_name, TEXT),
    ADMIN(invite_row, "state", state, NAMED, NULL, .name_of = proto_invite_state_name),
    ADMIN(invite_row, "mail", mail, NAMED, NULL, .name_of = proto_mail_state_name),
    ADMIN(invite_row, "mail_failure", note, TEXT, NULL, .sparse = true),
    ADMIN(invite_row, "invited_by", maker_address, SEALED, NULL),
    ADMIN(invite_row, "created", created_us, TIME, NULL, .detail = true),
    ADMIN(invite_row, "expires", expires_us, TIME, NULL),
    ADMIN(invite_row, "log_id", address, SEALED, NULL, .log_id = true, .detail = true),
    ADMIN_SPARSE(invite_row, lead, SWITCH),
    ADMIN_SPARSE(invite_row, finance, SWITCH),
    {0}};

static const struct admin_field revoke[] = {
    ADMIN(invite_revoke, "invite", invite, INVITE, "the invitation", .must = true),
    ADMIN_REASON(invite_revoke),
    {0}};

static const struct admin_operation operations[] = {
    {"list", "Lists pending invitations, newest first.", .query = PROTO_QUERY_invites,
     .fields = list, .complete = complete_list, .keeps = keeps, .row = row, .rows = "invites"},
    {"revoke", "Revokes an invitation and invalidates its link.",
     .command = PROTO_CMD_invite_revoke, .fields = revoke, .now = {"revoked", true},
     .example = "--invite ann@example.com"},
    {0}};
const struct admin_noun admin_invite = {
    "invite", "Manages invitations. Use 'member invite' to create one.", operations};
