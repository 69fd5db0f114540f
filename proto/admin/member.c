/* SPDX-License-Identifier: Apache-2.0
 * The members of an org.
 */
#include "proto/admin/nouns.h"

#include "proto/admin/person.h"
#include "proto/secret/address.h"
#include "proto/text/plain.h"

#include <stdlib.h>
#include <utf8proc.h>

#define WHICH(message, field) ADMIN(message, "member", field, MEMBER, "the member", .must = true)

static const struct admin_field row[] = {
    ADMIN_COLUMN(member_row, member, NUMBER),
    ADMIN(member_row, "email", address, SEALED, NULL),
    ADMIN_COLUMN(member_row, name, SEALED),
    ADMIN(member_row, "role", role, NAMED, NULL, .name_of = proto_role_name),
    ADMIN_SPARSE(member_row, removed, SWITCH),
    ADMIN_DETAIL(member_row, team, NUMBER),
    ADMIN_COLUMN(member_row, team_name, TEXT),
    ADMIN_COLUMN(member_row, keys, NUMBER),
    ADMIN(member_row, "keys_stopped", stop, NAMED, NULL, .name_of = proto_key_stop_name,
          .sparse = true),
    ADMIN_COLUMN(member_row, spent, MONEY),
    ADMIN_SPARSE(member_row, sso, SWITCH),
    ADMIN(member_row, "joined", joined_us, TIME, NULL, .detail = true),
    ADMIN(member_row, "signed_in", signed_in_us, TIME, NULL),
    ADMIN(member_row, "log_id", address, SEALED, NULL, .log_id = true, .detail = true),
    ADMIN(member_row, "keys_stop", stops_us, TIME, NULL, .detail = true),
    ADMIN(member_row, "scim", scim, NAMED, NULL, .name_of = proto_scim_state_name, .sparse = true),
    ADMIN_SPARSE(member_row, models, LIST),
    ADMIN_SPARSE(member_row, blocked, SWITCH),
    ADMIN_SPARSE(member_row, lead, SWITCH),
    ADMIN_SPARSE(member_row, finance, SWITCH),
    {0}};

static const struct admin_field list[] = {
    ADMIN_ASIDE("search", TEXT, "only members whose email address or name contains this text"),
    ADMIN_ASIDE("role", TEXT, "only members with this role", .words = ADMIN_USER_ROLES),
    ADMIN_ASIDE("all", FLAG, "include removed members"),
    ADMIN_ASK("team", team, TEAM, "only the members of this team"),
    {0}};

/* "ann@exa" is an address, too, but more likely the start of one. */
static bool is_address(struct proto_str text)
{
    char address[PROTO_ADDRESS_MAX + 1];
    return address_read(text, address) == NULL && strchr(strchr(address, '@'), '.');
}

/* The ledger finds a whole address. Any other text is searched in the opened rows. */
static bool complete_list(struct admin_reader *r, void *body)
{
    struct proto_query_head *q = body;
    const struct proto_str search = proto_plain_trim(admin_text_of(r->object, "search"));
    if (is_address(search))
        return admin_address_id(r, "search", search, &q->name);
    return search.n == 0 || !r->find || admin_needs_vault(r, "search");
}

/* Without case and accents. The caller frees it. NULL: it is no UTF-8, or there is no memory. */
static char *folded(struct proto_str s)
{
    uint8_t *out = NULL;
    const unsigned options = UTF8PROC_DECOMPOSE | UTF8PROC_CASEFOLD | UTF8PROC_STRIPMARK;
    /* NOLINTNEXTLINE(clang-analyzer-optin.core.EnumCastOutOfRange): the options are bits */
    (void)utf8proc_map((const uint8_t *)s.p, s.n, &out, options);
    return (char *)out;
}

static bool contains(struct proto_str text, struct proto_str part)
{
    char *has = folded(text), *wants = folded(part);
    const bool found = has && wants && strstr(has, wants);
    free(has);
    free(wants);
    return found;
}

static bool keeps(yyjson_mut_val *request, yyjson_mut_val *member)
{
    const struct proto_str search = proto_plain_trim(admin_text_of(request, "search"));
    const struct proto_str role = admin_text_of(request, "role");
    if (admin_is_true(member, "removed") && !admin_is_true(request, "all"))
        return false;
    if (role.n > 0 && !proto_str_eq(role, admin_text_of(member, "role")))
        return false;
    return search.n == 0 || is_address(search) ||
           contains(admin_text_of(member, "email"), search) ||
           contains(admin_text_of(member, "name"), search);
}

static const struct admin_field show[] = {WHICH(query_head, of), {0}};
static const struct admin_field invited[] = {ADMIN(invite_make, "email", address, SEALED, NULL),
                                             {0}};

static const struct admin_field set[] = {
    WHICH(member_set, member),
    ADMIN(member_set, "role", role, NAMED, "the member's role", .name_of = proto_role_name,
          .words = ADMIN_USER_ROLES),
    ADMIN(member_set, "team", team, TEAM,
          "the member's team; personal keys in another team stop working unless they are moved"),
    ADMIN_ASIDE(
        "no_team", FLAG,
        "remove the member from the team; personal keys stop working unless they are moved"),
    ADMIN(member_set, "move_keys", move_keys, FLAG,
          "move the personal keys to the member's team, so that they keep working"),
    ADMIN(member_set, "detach_sso", detach_sso, FLAG, "unlink the member's SSO identity"),
    ADMIN(member_set, "sign_out", sign_out, FLAG, "sign the member out of all sessions"),
    ADMIN_MODEL_LIST(member_set, "the personal keys"),
    ADMIN(member_set, "blocked", blocked, SWITCH,
          "block the member's keys and tokens, and make their access read-only"),
    ADMIN(member_set, "lead", lead, SWITCH,
          "allow the member to view the team, receive its alerts, block its keys and raise its "
          "members' budgets"),
    ADMIN(member_set, "finance", finance, SWITCH,
          "allow the member to view all spending and statements, and export CSV"),
    ADMIN_REASON(member_set),
    {0}};

static bool complete_set(struct admin_reader *r, void *body)
{
    (void)body;
    if (!yyjson_mut_get_bool(admin_member(r, "no_team")))
        return r->given != 1u << offsetof(struct proto_member_set_nth, member) ||
               admin_refuse(r, "role", " is missing, or something else to change");
    r->given |= 1u << offsetof(struct proto_member_set_nth, team);
    return !admin_member(r, "team") || admin_refuse(r, "no_team", " contradicts the team");
}

static const struct admin_field removal[] = {
    WHICH(member_remove, member),
    ADMIN(member_remove, "erase", erase, FLAG, "also erase the email address and name"),
    ADMIN_REASON(member_remove),
    {0}};

static const struct admin_field link[] = {WHICH(member_link, member),
                                          ADMIN(member_link, "expires_in", ttl_s, SPAN,
                                                "how long the link is valid",
                                                .max = PROTO_LINK_MAX_S, .preset = "20m"),
                                          {0}};

static bool complete_link(struct admin_reader *r, void *body)
{
    struct proto_member_link *v = body;
    char secret[PROTO_OPERATOR_TEXT_LEN + 1];
    if (!r->find)
        return true;
    admin_make_web_secret(secret, &v->secret);
    const bool shown = admin_show_link(r, "member", "join", secret);
    explicit_bzero(secret, sizeof secret);
    return shown;
}

static const struct admin_operation operations[] = {
    {"invite", "Invites a person by email.", .command = PROTO_CMD_invite_make,
     .fields = admin_invite_make, .complete = admin_invite_complete, .makes = "invite",
     .tells = invited,
     .notes = "The link can be used once, by anyone who has it. A new invitation replaces the "
              "previous link, and keeps the role, team and flags that you omit.",
     .example = "--email ann@example.com --role admin"},
    {"list", "Lists the members of an organisation.", .query = PROTO_QUERY_members, .fields = list,
     .complete = complete_list, .keeps = keeps, .row = row, .rows = "members",
     .example = "--search ann"},
    {"show", "Shows one member.", .query = PROTO_QUERY_members, .fields = show, .row = row,
     .example = "--member ann@example.com"},
    {"set", "Changes a member's role, team, flags or allowed models, or blocks the member.",
     ADMIN_CHANGE(member_set), .fields = set, .complete = complete_set,
     .notes =
         "Changes take effect immediately. Personal keys stop working if the member becomes a "
         "viewer. They also stop working if they belong to a different team from the member, "
         "unless you pass --move-keys. A key created by signing in always moves with its member.",
     .example = "--member ann@example.com --role viewer"},
    {"remove", "Removes a member, and revokes the member's personal keys.",
     .command = PROTO_CMD_member_remove, .fields = removal, .now = {"removed", true},
     .example = "--member ann@example.com"},
    {"link", "Prints a sign-in link for a member, without sending an email.",
     .command = PROTO_CMD_member_link, .fields = link, .complete = complete_link,
     .notes = "Requires the operator token. The link can be used once, by anyone who has it. Its "
              "creation is recorded in the audit trail.",
     .example = "--member ann@example.com"},
    {0}};
const struct admin_noun admin_members = {"member", "Manages the members of an organisation.",
                                         operations};
