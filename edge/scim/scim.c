/* SPDX-License-Identifier: Apache-2.0
 * Checks a SCIM request's token, and finds its endpoint.
 */
#include "edge/scim/scim.h"

#include "edge/scim/request.h"
#include "proto/message/row.h"

static const char no_token[] =
    "send 'Authorization: Bearer sc-hf-...': a SCIM token that is neither "
    "revoked nor expired, and whose maker still has access ('holdfastctl token create --role "
    "scim')";

/* The connection tests of Entra ID and Okta look for groups, and need a list. */
static void serve_groups(struct admin_call *c)
{
    const struct scim_request *r = c->own;
    const bool reads = http_request_method(c->req) == HTTP_METHOD_GET;
    if (reads && r->id[0] == '\0')
        scim_reply_list(c, yyjson_mut_arr(c->doc), 1, 0);
    else
        scim_fail(c, reads ? 404 : 501, NULL,
                  "Holdfast provisions users only: turn off the provisioning of groups. The rules "
                  "of single sign-on turn groups into roles and teams");
}

static void serve_unsupported(struct admin_call *c)
{
    scim_fail(c, 501, NULL, "Bulk, Me and .search are not supported: use /Users");
}

static void serve(struct admin_call *c)
{
    static const struct admin_route routes[] = {
        {"/Users/.search", NULL, serve_unsupported},
        {"/Users", NULL, scim_users_serve},
        {"/Groups", NULL, serve_groups},
        {"/ServiceProviderConfig", "GET", scim_config_serve},
        {"/ResourceTypes", "GET", scim_types_serve},
        {"/Schemas", "GET", scim_schemas_serve},
        {"/Bulk", NULL, serve_unsupported},
        {"/Me", NULL, serve_unsupported},
        {"/.search", NULL, serve_unsupported},
    };
    struct scim_request *r = c->own;
    const char *path = http_request_path(c->req) + strlen(EDGE_ADMIN_SCIM);
    while (path[0] == '/' && path[1] == '/') /* the pasted URL ended with a slash */
        path++;
    for (size_t i = 0; i < sizeof routes / sizeof *routes; i++) {
        struct proto_str rest = proto_str_of(path);
        if (!scim_take(&rest, routes[i].path) || (rest.n > 0 && rest.p[0] != '/'))
            continue;
        r->id = rest.p + (rest.n > 0);
        c->method = routes[i].method;
        if (c->method && http_request_method(c->req) != HTTP_METHOD_GET)
            scim_fail(c, 405, NULL, "this path takes GET");
        else
            routes[i].serve(c);
        return;
    }
    scim_fail(
        c, 404, NULL,
        "no such path: there are /Users, /ServiceProviderConfig, /ResourceTypes and /Schemas");
}

static void on_identity(struct admin_call *c, const struct ledger_answer *a)
{
    static const struct admin_operation reads = {.query = PROTO_QUERY_scim_users};
    struct proto_answer answer = *a->answer;
    struct proto_identity who = {0};
    struct proto_reader reader = proto_next_row(&answer);
    c->takes_refusals = false;
    c->op = &reads;
    if (answer.code != PROTO_OK || !proto_identity_get(&reader, &who) ||
        who.role != PROTO_ROLE_scim) {
        scim_fail(c, 401, NULL, no_token);
    } else if (!admin_share_of_org(c, &who)) {
        admin_call_busy(c);
    } else if (!admin_call_vault(c)) {
        scim_fail(c, 501, NULL, "SCIM needs vault.key on this edge: set `vault` in [web]");
    } else if (admin_input_read_parameters(c)) {
        c->command.head.org = who.org;
        serve(c);
    }
}

bool scim_serve(struct edge_admin *port, struct http_request *req)
{
    if (!edge_admin_is_scim(req))
        return false;
    struct admin_call *c = admin_call_new(port, req);
    if (!c || !scim_request_begin(c))
        return true;
    const char *field = http_request_header(req, "authorization");
    struct proto_str token = proto_str_of(field ? field : "");
    (void)scim_take(&token, "bearer"); /* Okta's header authentication may leave it out */
    token = proto_name_trim(token);
    if (strncmp(token.p, "sc-hf-", strlen("sc-hf-")) != 0) {
        scim_fail(c, 401, NULL, no_token);
    } else if (!admin_share_of_sender(c)) {
        admin_call_busy(c);
    } else {
        proto_key_hash(token, &c->command.head.cred);
        admin_attempt_show(c, token.p);
        c->query.head.kind = PROTO_QUERY_whoami;
        c->takes_refusals = true;
        admin_call_ask(c, on_identity);
    }
    return true;
}
