/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/nouns.h"

static const struct admin_field create[] = {
    ADMIN(token_create, "label", label, TEXT, "whose it is; the audit trail shows this",
          .must = true),
    ADMIN(token_create, "role", role, NAMED, "a viewer can only read; scim is for an identity provider",
          .name_of = proto_role_name, .words = "admin|viewer|scim", .preset = "admin"),
    ADMIN(token_create, "expires", expires_us, TIME, "a date, a time, 30d, 12h, or never",
          .preset = "90d"),
    ADMIN_UPDATE("if a token has this label, keep that one"),
    {0}};
static const struct admin_field created[] = {ADMIN_COLUMN(token_create, public, TEXT), {0}};

static const struct admin_field row[] = {
    ADMIN_COLUMN(token_row, token, NUMBER),
    ADMIN_COLUMN(token_row, public, TEXT),
    ADMIN_COLUMN(token_row, label, TEXT),
    ADMIN(token_row, "role", role, NAMED, NULL, .name_of = proto_role_name),
    ADMIN_COLUMN(token_row, revoked, SWITCH),
    ADMIN(token_row, "expires", expires_us, TIME, NULL),
    ADMIN(token_row, "created", created_us, TIME, NULL, .detail = true),
    ADMIN(token_row, "made_by", address, SEALED, NULL, .sparse = true),
    ADMIN_SPARSE(token_row, stopped, SWITCH),
    ADMIN(token_row, "cause", stop, NAMED, NULL, .name_of = proto_key_stop_name, .sparse = true),
    ADMIN(token_row, "stops", stops_us, TIME, NULL, .sparse = true),
    {0}};

static const struct admin_field revoke[] = {
    ADMIN(token_revoke, "token", token, TOKEN, "the admin token", .must = true),
    ADMIN_REASON(token_revoke),
    {0}};

static bool complete_create(struct admin_reader *r, void *body)
{
    struct proto_token_create *t = body;
    const bool scim = t->role == PROTO_ROLE_scim;
    if (scim && !admin_member(r, "expires")) /* at its end, leavers would keep their access */
        t->expires_us = 0;
    admin_make_secret(r, scim ? proto_scim_make : proto_admin_make, &t->public, &t->secret);
    return true;
}

static const struct admin_operation operations[] = {
    {"create", "Makes an admin token and prints it, only this once.",
     .command = PROTO_CMD_token_create, .fields = create, .complete = complete_create,
     .shows = "admin_token", .tells = created,
     .notes = "It opens the dashboard and the admin API for one organisation. It cannot move "
              "money, call a model or make another admin token. With --role scim it only provisions "
              "users, and expires only if --expires is given. That needs an owner or the operator.",
     .example = "--label finance --role viewer"},
    {"list", "Lists the admin tokens of an organisation.", .query = PROTO_QUERY_tokens, .row = row,
     .rows = "tokens"},
    {"revoke", "Ends an admin token and its sessions at once.", .command = PROTO_CMD_token_revoke,
     .fields = revoke, .now = {"revoked", true}, .example = "--token finance"},
    {0}};
const struct admin_noun admin_token = {"token", "Manages admin tokens and the operator token.",
                                       operations};
