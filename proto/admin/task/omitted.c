/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/task/omitted.h"

#include "proto/wire/hash.h"

static bool is_given(const struct admin_task *t, const char *field)
{
    return yyjson_mut_obj_get(t->reader.object, field) != NULL;
}

/* An answer repeats the fields of its request, so the request gets the terms that were kept. */
static void add_terms_to_request(struct admin_task *t, const struct proto_invite_make *make)
{
    yyjson_mut_doc *doc = t->reader.doc;
    if (make->team != 0 && !is_given(t, "team"))
        admin_put(doc, t->reader.object, "team", yyjson_mut_uint(doc, make->team));
    if (make->lead)
        admin_put(doc, t->reader.object, "lead", yyjson_mut_true(doc));
    if (make->finance)
        admin_put(doc, t->reader.object, "finance", yyjson_mut_true(doc));
}

/* The lead of one team does not become the lead of another. */
static bool see_invitation(struct admin_task *t, const union admin_row *row)
{
    const struct proto_invite_row *old = &row->invites;
    struct proto_invite_make *make = &t->command->body.invite_make;
    if (old->ended)
        return false;
    if (!is_given(t, "role"))
        make->role = old->role;
    if (!is_given(t, "team") && !admin_is_true(t->reader.object, "no_team"))
        make->team = old->team;
    if (!is_given(t, "lead"))
        make->lead = old->lead && make->team == old->team;
    if (!is_given(t, "finance"))
        make->finance = old->finance;
    add_terms_to_request(t, make);
    return false;
}

static bool see_channel(struct admin_task *t, const union admin_row *row)
{
    struct proto_channel_put *put = &t->command->body.channel_put;
    if (row->channels.channel != put->channel)
        return true;
    put->label = admin_copy(t->reader.doc, row->channels.label);
    return false;
}

void admin_keep_omitted(struct admin_task *t, admin_stage *then)
{
    const struct proto_command *c = t->command;
    struct proto_query query = {0};
    t->then = then;
    if (t->op->run != NULL || !admin_task_may_send(t))
        return;
    if (c->head.kind == PROTO_CMD_invite_make && !c->body.invite_make.keep) {
        char person[PROTO_HASH_TEXT];
        proto_hash_print(&c->body.invite_make.person, person);
        query.head.kind = PROTO_QUERY_invites;
        query.head.name = admin_copy(t->reader.doc, proto_str_of(person));
        admin_task_ask(t, &query, see_invitation, then);
    } else if (c->head.kind == PROTO_CMD_channel_put && c->body.channel_put.channel != 0 &&
               !is_given(t, "label")) {
        query.head.kind = PROTO_QUERY_channels;
        admin_task_ask(t, &query, see_channel, then);
    }
}
