/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/people/service.h"

bool people_call_begin(struct admin_call *c)
{
    if (!admin_origin_check(c))
        return false;
    if (!c->port->config->people.enabled)
        return admin_call_fail(c, 404, "sign_in_off",
                               "this edge signs nobody in: it has no section [people]");
    c->command.head.cred = c->port->people->cred;
    return true;
}

void people_call_refused(struct admin_call *c, const struct proto_result *result)
{
    admin_call_refused(c, result);
}

void people_call_signed_in(struct admin_call *c, const struct ledger_answer *a)
{
    if (a->result->code == PROTO_OK)
        admin_call_reply(c, 200);
    else
        people_call_refused(c, a->result);
}
