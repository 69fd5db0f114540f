/* SPDX-License-Identifier: Apache-2.0
 * Whom a call is charged to beside its key: user, agent, env and session (F22), and the address it
 * came from. The client may also ask to be told the charge.
 */
#include "edge/stage/stage.h"

#include "edge/base/sender.h"
#include "edge/dialect/body.h"
#include "edge/translate/litellm_fields.h"
#include "proto/http/request.h"

#include <strings.h>

static bool read_field(const struct edge_request *r, const char *name, char out[PROTO_NAME_MAX + 1],
                       struct edge_error *error)
{
    const char *value = http_request_header(r->http, name);
    if (value == NULL)
        return true;
    struct proto_str s = proto_str_of(value);
    if (s.n > PROTO_NAME_MAX || !proto_utf8_clean(s))
        return edge_error_of_request(error, NULL, "invalid_header",
                                     "The header %s must be at most %d bytes of UTF-8.", name,
                                     PROTO_NAME_MAX);
    memcpy(out, s.p, s.n + 1);
    return true;
}

/* Codex and opencode send these headers unasked. Other clients may mean something else by them, so
 * a value that cannot be a name is ignored. */
static void read_agent_session(struct edge_request *r)
{
    static const char *const names[] = {"session-id", "x-opencode-session-id"};
    struct edge_error ignored;
    for (size_t i = 0; i < sizeof names / sizeof *names && r->session[0] == '\0'; i++)
        (void)read_field(r, names[i], r->session, &ignored);
}

static bool read_session(struct edge_request *r, struct edge_error *error)
{
    const struct edge_field_names *f = &r->config->fields;
    for (unsigned i = 0; i < f->sessions && r->session[0] == '\0'; i++)
        if (!read_field(r, f->session[i], r->session, error))
            return false;
    if (f->reads_agent_sessions)
        read_agent_session(r);
    return true;
}

static bool read_customer(struct edge_request *r, struct edge_error *error)
{
    return !r->config->foreign_keys ||
           (read_field(r, "x-litellm-customer-id", r->customer, error) &&
            (r->customer[0] != '\0' || read_field(r, "x-litellm-end-user-id", r->customer, error)));
}

bool edge_attribution_read(struct edge_request *r, struct edge_error *error)
{
    const struct edge_field_names *f = &r->config->fields;
    const char *wants_cost = http_request_header(r->http, "x-litellm-include-cost-in-usage");
    r->wants_cost = wants_cost != NULL && strcasecmp(wants_cost, "true") == 0;
    r->ip_len = edge_sender(r->http, &r->config->trusted_proxies, r->ip);
    return read_field(r, f->user, r->user, error) && read_field(r, f->agent, r->agent, error) &&
           read_field(r, f->env, r->env, error) && read_session(r, error) &&
           read_customer(r, error) &&
           (r->customer[0] != '\0' || f->customer[0] == '\0' ||
            read_field(r, f->customer, r->customer, error));
}

bool edge_customer_read(struct edge_request *r, yyjson_val *body, struct edge_error *error)
{
    struct edge_call *call = &r->call;
    r->has_litellm_fields = r->config->foreign_keys && edge_litellm_fields_found(call);
    if ((r->config->foreign_keys || r->customer[0] != '\0') &&
        !edge_body_foreign_customer(call, body, r->customer, error))
        return false;
    if (r->config->read_client_ids && call->customer[0] == '\0')
        edge_body_safety_identifier(call, body, call->customer);
    return true;
}
