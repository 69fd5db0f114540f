/* SPDX-License-Identifier: Apache-2.0
 * The account of the user who asks. Each operation needs that user's session.
 */
#include "proto/admin/nouns.h"

#include "proto/admin/person.h"
#include "proto/secret/vault.h"

static const struct admin_field set[] = {
    ADMIN_ASIDE("name", TEXT, "your display name", .must = true), {0}};

static bool complete_set(struct admin_reader *r, void *body)
{
    static const struct admin_field name = ADMIN(account_set, "name", name, TEXT, NULL);
    struct proto_account_set *v = body;
    if (!admin_read_member(r, &name, body))
        return false;
    if (!r->find)
        return true;
    if (!admin_seal_name(r, name.name, &v->name))
        return false;
    vault_proof(r->vault, &v->vault);
    return true;
}

static const struct admin_field session[] = {
    ADMIN_COLUMN(session_row, session, NUMBER),
    ADMIN(session_row, "method", method, NAMED, NULL, .name_of = proto_sign_in_name),
    ADMIN_COLUMN(session_row, ip, IP),
    ADMIN(session_row, "started", started_us, TIME, NULL),
    ADMIN(session_row, "expires", expires_us, TIME, NULL),
    ADMIN_COLUMN(session_row, current, SWITCH),
    {0}};

static const struct admin_field end[] = {ADMIN(sessions_end, "session", session, NUMBER,
                                               "sign out only this session (default:\tall others)",
                                               .min = 1),
                                         {0}};

static const struct admin_field leave[] = {
    ADMIN(member_leave, "erase", erase, FLAG, "also erase your email address and name"),
    ADMIN_REASON(member_leave),
    {0}};

static const struct admin_operation operations[] = {
    {"set", "Changes your name.", .command = PROTO_CMD_account_set, .fields = set,
     .complete = complete_set, .example = "--name Ann"},
    {"sessions", "Lists your sessions.", .query = PROTO_QUERY_sessions, .row = session,
     .rows = "sessions"},
    {"end", "Signs out your other sessions.", .command = PROTO_CMD_sessions_end, .fields = end},
    {"leave", "Leaves the organisation, and revokes your personal keys.",
     .command = PROTO_CMD_member_leave, .fields = leave, .now = {"left", true}},
    {0}};
const struct admin_noun admin_account = {"account", "Manages your own member account.", operations};
