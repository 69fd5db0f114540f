/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/people/service.h"

#include <stdio.h>

#define X(name) #name,
struct edge_counter people_events = {"holdfast_edge_sign_in_total",
                                     "Password attempts and emails with links, by outcome.",
                                     "event", .values = {PEOPLE_EVENTS(X)}};
#undef X

/* MALFORMED is a trouble only if vault_check gets it: other commands have a stranger's input. */
bool people_service_note(struct people *p, unsigned code)
{
    return code != PROTO_MALFORMED && edge_service_refused(p->service, code);
}

/* ---- calls ---- */

static bool fail_by_trouble(struct admin_call *c)
{
    const struct edge_trouble *t = &c->port->people->service->trouble;
    return admin_call_fail(c, 503, "sign_in_unavailable",
                           "signing in does not work now: %s. The operator must %s", t->cause,
                           t->remedy);
}

bool people_call_is_served(struct admin_call *c)
{
    if (!c->port->config->people.enabled)
        return admin_call_fail(c, 404, "sign_in_off",
                               "this edge signs nobody in: it has no section [people]");
    return !c->port->people->service->has_trouble || fail_by_trouble(c);
}

bool people_call_begin(struct admin_call *c)
{
    if (!admin_origin_check(c) || !people_call_is_served(c))
        return false;
    c->command.head.cred = edge_token_cred(c->port->people->service->token);
    ledger_new_id(&c->command.head.id); /* a stranger must not choose the service's ids */
    return true;
}

bool people_call_address(struct admin_call *c, char out[PROTO_ADDRESS_MAX + 1])
{
    yyjson_mut_val *v = yyjson_mut_obj_get(c->body, "email");
    const struct proto_str typed = {yyjson_mut_get_str(v), (uint32_t)yyjson_mut_get_len(v)};
    const char *fault = typed.p != NULL ? address_read(typed, out) : "expected an address";
    char why[ADMIN_WHY_MAX];
    if (fault == NULL) {
        admin_attempt_name(c, out);
        return true;
    }
    (void)snprintf(why, sizeof why, ": %s", fault);
    return admin_call_fail_field(c, "email", why);
}

bool people_call_may_sign_up(struct admin_call *c, const char *address)
{
    const struct edge_people_config *config = &c->port->reloaded->people;
    if (address != NULL ? edge_people_may_sign_up(config, address) : config->sign_up)
        return true;
    return admin_call_fail(c, 403, "sign_up_closed", "sign-up is closed: ask for an invitation");
}

void people_call_retry_in(struct admin_call *c, uint64_t wait_ms)
{
    (void)snprintf(c->retry_after, sizeof c->retry_after, "%u", (unsigned)((wait_ms + 999) / 1000));
}

bool people_call_counts(struct admin_call *c, struct people_throttle *t, struct proto_str sender,
                        const char *what)
{
    c->began_ms = uv_now(c->port->people->service->loop);
    const uint64_t wait_ms = people_throttle_take(t, sender, c->began_ms);
    if (wait_ms == 0)
        return true;
    people_events.n[PEOPLE_EVENT_limited]++;
    people_call_retry_in(c, wait_ms);
    return admin_call_fail(c, 429, "too_many_tries", "too many %s: try again in a minute", what);
}

/* sso_use also gets FORBIDDEN for the session that it is to attach to. */
static void refuse(struct admin_call *c, const struct proto_result *result)
{
    const bool of_person =
        c->command.head.kind == PROTO_CMD_sso_use && result->code == PROTO_FORBIDDEN;
    if (!of_person && people_service_note(c->port->people, result->code))
        fail_by_trouble(c);
    else
        admin_call_refused(c, result);
}

void people_call_signed_in(struct admin_call *c, const struct ledger_answer *a)
{
    if (a->result->code == PROTO_OK)
        admin_call_reply(c, 200);
    else
        refuse(c, a->result);
}
