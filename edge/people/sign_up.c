/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/people/sign_up.h"

#include "edge/people/ticket.h"
#include "proto/base/clock.h"
#include "proto/text/plain.h"

/* false: the call has failed. */
static bool read_ticket(struct admin_call *c, struct people_ticket *out)
{
    if (!people_call_begin(c) || !people_call_may_sign_up(c, NULL))
        return false;
    const char *token = yyjson_mut_get_str(yyjson_mut_obj_get(c->body, "token"));
    if (token != NULL &&
        people_ticket_open(token, admin_call_vault(c), base_wall_us() / 1000, out)) {
        admin_attempt_name(c, out->address);
        return people_call_may_sign_up(c, out->address);
    }
    admin_call_fail(c, 401, proto_code_name(PROTO_UNAUTHENTICATED),
                    "this link has expired, or is not whole: sign up again");
    return false;
}

void people_sign_up_show(struct admin_call *c)
{
    struct people_ticket ticket;
    if (!read_ticket(c, &ticket))
        return;
    yyjson_mut_obj_add_strcpy(c->doc, c->out, "email", ticket.address);
    admin_call_reply(c, 200);
}

/* Reads title and name into the command, as they were typed. false: the call has failed. */
static bool read_names(struct admin_call *c, struct proto_org_found *v)
{
    static const struct admin_field fields[] = {ADMIN(org_found, "title", title, TEXT, NULL),
                                                ADMIN(org_found, "name", name, TEXT, NULL)};
    struct admin_reader reader = {.doc = c->doc};
    v->title = v->name = proto_str_of("");
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        yyjson_mut_val *typed = yyjson_mut_obj_get(c->body, fields[i].name);
        if (typed != NULL && !admin_read_value(&reader, &fields[i], typed, v))
            return admin_call_fail_field(c, fields[i].name,
                                         ": expected at most 128 bytes without control characters");
    }
    v->title = proto_plain_trim(v->title);
    return v->title.n > 0 ||
           admin_call_fail_field(c, "title", " is missing: the name of your organisation");
}

static void on_founded(struct admin_call *c, const struct ledger_answer *a)
{
    const unsigned code = a->result->code;
    const char *why = code == PROTO_ORG_EXISTS       ? "this link was used: sign in"
                      : code == PROTO_HAS_ORG        ? "this address has an account now: sign in"
                      : code == PROTO_QUOTA_EXCEEDED ? "no more sign-ups today (UTC): try tomorrow"
                                                     : NULL;
    if (why != NULL)
        admin_call_fail(c, (int)proto_code_http(code), proto_code_name(code), "%s", why);
    else
        people_call_signed_in(c, a);
}

void people_sign_up_finish(struct admin_call *c)
{
    struct proto_org_found *v = &c->command.body.org_found;
    struct people_ticket ticket;
    struct address_sealed address;
    if (!read_ticket(c, &ticket) || !read_names(c, v))
        return;
    const struct vault *vault = admin_call_vault(c);
    c->command.head.kind = PROTO_CMD_org_found;
    c->command.head.org = ticket.org;
    address_seal(vault, &c->command.head.id, ticket.address, &address);
    v->vault = address.vault;
    v->person = address.person;
    v->address = admin_copy(c->doc, (struct proto_str){(const char *)address.bytes, address.n});
    v->name = admin_call_seal_name(c, v->name);
    v->most_a_day = (uint32_t)c->port->reloaded->people.sign_ups_a_day;
    admin_session_make(c, &v->secret);
    admin_call_submit(c, on_founded);
}
