/* SPDX-License-Identifier: Apache-2.0
 * Opening an invitation. Its link is the credential, so every edge with a dashboard can serve it.
 * Looking at it does not use it up.
 */
#include "edge/admin/call.h"

static bool refuse_link(struct admin_call *c)
{
    return admin_call_fail(c, 401, proto_code_name(PROTO_UNAUTHENTICATED),
                           "this is no link of an invitation");
}

static bool read_link(struct admin_call *c)
{
    const char *token = yyjson_mut_get_str(yyjson_mut_obj_get(c->body, "token"));
    if (!admin_origin_check(c))
        return false;
    if (token == NULL || strncmp(token, "wb-hf-", strlen("wb-hf-")) != 0)
        return refuse_link(c);
    proto_key_hash(proto_str_of(token), &c->command.head.cred);
    admin_attempt_show(c, token);
    return true;
}

static void on_shown(struct admin_call *c, const struct ledger_answer *a)
{
    static const struct admin_field fields[] = {
        ADMIN(identity, "state", invite, NAMED, NULL, .name_of = proto_invite_state_name),
        ADMIN_COLUMN(identity, org_name, TEXT),
        ADMIN_COLUMN(identity, title, TEXT),
        ADMIN(identity, "email", address, SEALED, NULL),
        ADMIN(identity, "role", role, NAMED, NULL, .name_of = proto_role_name),
        ADMIN_COLUMN(identity, team_name, TEXT),
        ADMIN_COLUMN(identity, sso_only, SWITCH),
        ADMIN(identity, "expires", expires_us, TIME, NULL),
        {0}};
    union admin_row row;
    if (!admin_answer_row(a, PROTO_QUERY_whoami, &row) || row.whoami.invite == 0) {
        refuse_link(c);
        return;
    }
    admin_write_fields(c->doc, c->out, fields, &row, admin_call_vault(c));
    if (row.whoami.invite != PROTO_INVITE_pending) { /* the page does not try to accept it */
        c->attempt.why = proto_invite_state_name(row.whoami.invite);
        edge_sign_in_refused(&c->attempt, proto_code_name(PROTO_INVITE_ENDED));
    }
    admin_call_reply(c, 200);
}

void admin_invitation_show(struct admin_call *c)
{
    c->query.head.kind = PROTO_QUERY_whoami;
    if (read_link(c))
        admin_call_ask(c, on_shown);
}

void admin_invitation_accept(struct admin_call *c)
{
    static const struct admin_field name = ADMIN(invite_accept, "name", name, TEXT, NULL);
    struct proto_invite_accept *v = &c->command.body.invite_accept;
    struct admin_reader reader = {.doc = c->doc};
    yyjson_mut_val *typed = yyjson_mut_obj_get(c->body, name.name);
    v->name = proto_str_of("");
    if (!read_link(c))
        return;
    if (typed != NULL && !admin_read_value(&reader, &name, typed, v)) {
        admin_call_fail_field(c, name.name,
                              ": expected at most 128 bytes without control characters");
        return;
    }
    v->name = admin_call_seal_name(c, v->name);
    if (v->name.n > 0)
        vault_proof(admin_call_vault(c), &v->vault);
    c->command.head.kind = PROTO_CMD_invite_accept;
    admin_session_submit(c, &v->secret);
}
