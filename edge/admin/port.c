/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/admin/port.h"

#include "edge/admin/call.h"
#include "edge/admin/cluster.h"
#include "edge/admin/price_edit.h"
#include "edge/admin/repeat.h"
#include "edge/admin/trial.h"
#include "edge/exchange/exchange.h"
#include "edge/web/files.h"
#include "proto/admin/head.h"
#include "proto/admin/import/import.h"
#include "proto/base/str.h"
#include "proto/http/server.h"
#include "proto/text/printed.h"

#include <stdio.h>

enum { BODY_MAX = 128 * 1024, WEBHOOK_BODY_MAX = 256 * 1024 };

static void serve_uuid(struct admin_call *c)
{
    static const struct admin_field id = ADMIN(command_head, "uuid", id, UUID, NULL);
    ledger_new_id(&c->command.head.id);
    admin_write(c->doc, c->out, &id, &c->command.head);
    admin_call_reply(c, 200);
}

/* A CA's certificate is no secret. */
static void serve_ca(struct admin_call *c)
{
    const struct edge_web_config *web = &c->port->reloaded->web;
    if (web->api_ca != NULL) {
        yyjson_mut_obj_add_strcpy(c->doc, c->out, "certificate", web->api_ca);
        yyjson_mut_obj_add_strcpy(c->doc, c->out, "sha256", web->api_ca_sha256);
    }
    admin_call_reply(c, 200);
}

static void serve_import(struct admin_call *c)
{
    c->op = &admin_member_import;
    admin_operation_run(c);
}

/* The description is built once, because anybody may ask for it. NULL: there was no memory. */
static char *description;

static void build_description(void)
{
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    if (doc != NULL)
        description = yyjson_mut_val_write(admin_openapi(doc), 0, NULL);
    yyjson_mut_doc_free(doc);
}

static void serve_description(struct admin_call *c)
{
    static uv_once_t once = UV_ONCE_INIT;
    uv_once(&once, build_description);
    if (description == NULL) {
        admin_call_fail(c, 503, "memory", "there was no memory for the description");
        return;
    }
    c->out = yyjson_mut_raw(c->doc, description);
    admin_call_reply(c, 200);
}

static struct admin_route find_route(struct admin_call *c, const char *path)
{
    static const struct admin_route beside_table[] = {
        {"/admin/v1/session/start", "POST", admin_session_start},
        {"/admin/v1/session/end", "POST", admin_session_end},
        {"/admin/v1/invite/show", "POST", admin_invitation_show},
        {"/admin/v1/invite/accept", "POST", admin_invitation_accept},
        {"/admin/v1/price/set", "POST", admin_price_set},
        {"/admin/v1/price/rollback", "POST", admin_price_rollback},
        {ADMIN_TRIAL_PATH, "POST", admin_trial_serve},
        {ADMIN_IMPORT_PATH, "POST", serve_import},
        {"/admin/v1/ca", "GET", serve_ca},
        {"/admin/v1/cluster", "GET", admin_cluster_serve},
        {"/admin/v1/openapi.json", "GET", serve_description},
        {"/admin/v1/operations", "GET", serve_description},
        {"/admin/v1/uuid", "GET", serve_uuid},
        {ADMIN_HEADS_PATH, "GET", admin_heads_serve},
    };
    char its[ADMIN_PATH_MAX];
    for (size_t i = 0; i < sizeof beside_table / sizeof *beside_table; i++)
        if (strcmp(beside_table[i].path, path) == 0)
            return beside_table[i];
    const struct admin_route *const more[] = {c->port->more_routes, c->port->billing_routes,
                                              c->port->provider_routes};
    for (size_t i = 0; i < sizeof more / sizeof more[0]; i++)
        for (const struct admin_route *r = more[i]; r != NULL && r->path != NULL; r++)
            if (strcmp(r->path, path) == 0)
                return *r;
    for (size_t i = 0; (c->noun = admin_nouns[i]) != NULL; i++) {
        for (c->op = c->noun->operations; c->op->summary != NULL; c->op++) {
            admin_path(c->noun, c->op, its);
            if (strcmp(its, path) == 0)
                return (struct admin_route){path, c->op->command ? "POST" : "GET",
                                            admin_operation_run};
        }
    }
    return (struct admin_route){0};
}

static bool is_webhook(const struct http_request *req)
{
    return strcmp(http_request_path(req), EDGE_ADMIN_WEBHOOK) == 0;
}

bool edge_admin_is_scim(const struct http_request *req)
{
    return strncmp(http_request_path(req), EDGE_ADMIN_SCIM, strlen(EDGE_ADMIN_SCIM)) == 0;
}

/* on_head sets the path's own limit, which a refusal must name. */
static bool may_be_long(void *context, const struct http_request *req)
{
    (void)context;
    (void)req;
    return true;
}

static void on_head(void *context, struct http_request *req)
{
    (void)context;
    if (!is_webhook(req))
        http_request_limit_body(req, BODY_MAX);
}

/* The other routes sign people in or talk to Stripe, which the ledger's record cannot cover. */
static bool read_input(struct admin_call *c, const struct admin_route *route)
{
    const bool repeats = route->serve == admin_operation_run || route->serve == serve_import ||
                         base_starts_with(route->path, "/admin/v1/price/") ||
                         base_starts_with(route->path, "/admin/v1/provider/");
    return admin_input_read(c) &&
           admin_repeat_read(c, repeats ? ADMIN_REPEAT_GOES_ON : ADMIN_REPEAT_REFUSED);
}

static void on_request(void *context, struct http_request *req)
{
    struct edge_admin *port = context;
    if (edge_web_file_reply(req) || (port->more_pages != NULL && port->more_pages(port, req)) ||
        (port->more_apis != NULL && port->more_apis(port, req)))
        return;
    struct admin_call *c = admin_call_new(context, req);
    if (c == NULL)
        return;
    const struct admin_route route = find_route(c, http_request_path(req));
    c->method = route.method;
    if (route.serve == NULL)
        admin_call_fail(c, 404, "unknown_path", "no such path: GET /admin/v1/openapi.json lists all");
    else if (strcmp(route.method, http_request_method_name(req)) != 0)
        admin_call_fail(c, 405, "wrong_method", "this path takes %s", route.method);
    else if (!admin_share_of_sender(c))
        admin_call_busy(c);
    else if (is_webhook(req) || admin_is_trial(req) || read_input(c, &route))
        route.serve(c);
}

static void on_client_gone(void *context, struct http_request *req)
{
    if (!admin_is_trial(req))
        admin_operation_resume(context, req);
    else if (http_request_user(req) != NULL)
        edge_exchange_client_gone(http_request_user(req));
}

static void on_writable(void *context, struct http_request *req)
{
    if (!admin_is_trial(req))
        admin_operation_resume(context, req);
    else if (http_request_user(req) != NULL)
        edge_exchange_writable(http_request_user(req));
}

static size_t refusal_body(void *context, const struct http_request *req, int status,
                           const char *reason, char *out, size_t cap, const char **content_type)
{
    struct proto_text t = proto_text_over(out, cap);
    (void)context;
    if (req != NULL && edge_admin_is_scim(req)) {
        *content_type = EDGE_ADMIN_SCIM_TYPE;
        proto_text_printf(
            &t,
            "{\"schemas\":[\"" EDGE_ADMIN_SCIM_ERROR "\"],\"status\":\"%d\",\"detail\":", status);
        proto_text_json(&t, proto_str_of(reason));
        proto_text_put(&t, "}\n");
        return t.n;
    }
    *content_type = "application/json";
    proto_text_put(&t, "{\"error\":{\"code\":");
    proto_text_json(&t, proto_str_of(status == 503 ? "unavailable" : "invalid"));
    proto_text_put(&t, ",\"message\":");
    proto_text_json(&t, proto_str_of(reason));
    proto_text_put(&t, "}}\n");
    return t.n;
}

int edge_admin_connect(struct edge_admin *port, uv_loop_t *loop, char error[BASE_CONF_ERROR])
{
    struct ledger_client_config link = port->config->link;
    link.loop = loop;
    port->loop = loop;
    port->reloaded = port->config;
    TAILQ_INIT(&port->calls);
    const int rc = ledger_client_new(&port->ledger, &link, error);
    return rc == 0 ? ledger_client_new(&port->reports, &link, error) : rc;
}

int edge_admin_open(struct edge_admin *port, uv_loop_t *loop, char error[BASE_CONF_ERROR])
{
    const struct edge_web_config *web = &port->config->web;
    struct http_config http;
    http_config_init(&http);
    http.address = web->host;
    http.port = web->port;
    http.share_port = true; /* with the next version of the edge, if that one has share_port */
    http.tls = web->tls;
    http.memory = port->memory;
    /* No client is vouched for. Else one token could keep all connections. */
    http.answers_make_room = true; /* else slow readers keep everybody from the kill switch */
    http.limits.connections = EDGE_ADMIN_CONNECTIONS;
    http.limits.pipelined = HTTP_PIPELINED_FEW;
    http.limits.body_bytes = port->config->billing.enabled ? WEBHOOK_BODY_MAX : BODY_MAX;
    http.handler = (struct http_handler){.on_head = on_head,
                                         .on_request = on_request,
                                         .on_client_gone = on_client_gone,
                                         .on_writable = on_writable,
                                         .may_stream = may_be_long,
                                         .refusal_body = refusal_body};
    http.context = port;
    int rc = edge_admin_connect(port, loop, error);
    if (rc < 0)
        return rc;
    rc = port->config->share_port ? 0 : http_port_free(web->host, web->port);
    if (rc == 0)
        rc = http_server_new(&port->server, loop, &http);
    if (rc < 0)
        snprintf(error, BASE_CONF_ERROR, "[web]: cannot listen on %s port %u: %s", web->host,
                 web->port, uv_strerror(rc));
    return rc;
}

void edge_admin_drain(struct edge_admin *port)
{
    if (port->server != NULL)
        http_server_drain(port->server, NULL, NULL);
}

bool edge_admin_is_idle(const struct edge_admin *port)
{
    struct http_stats stats = {0};
    if (port->server != NULL)
        http_server_stats(port->server, &stats);
    return stats.connections == 0;
}

void edge_admin_close(struct edge_admin *port)
{
    if (port->ledger == NULL)
        return;
    if (port->server != NULL)
        http_server_close(port->server, NULL, NULL);
    admin_repeat_stop_all(port);
    ledger_client_free(port->ledger);
    ledger_client_free(port->reports);
    admin_shelf_close(&port->shelf);
    base_buf_close(&port->heads.rows);
    port->server = NULL;
    port->ledger = NULL;
}
