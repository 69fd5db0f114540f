/* SPDX-License-Identifier: Apache-2.0
 * The port of [web]: /admin/v1 (F47) and the dashboard's files. It has its own limits and its own
 * ledger clients, so neither LLM calls nor the kill switch wait behind a slow question about usage.
 * All on the thread of the loop that it is given.
 */
#ifndef HOLDFAST_EDGE_ADMIN_PORT_H
#define HOLDFAST_EDGE_ADMIN_PORT_H

#include "edge/base/config.h"
#include "proto/admin/names.h"
#include "proto/base/buf.h"

#include <sys/queue.h>

struct admin_call;
struct billing;
struct edge_context;
struct http_request;
struct http_server;
struct people;

enum { EDGE_ADMIN_CONNECTIONS = 256 };

/* The one route that reads its own body, which may be larger than those of /admin/v1. */
#define EDGE_ADMIN_WEBHOOK "/stripe/webhook"

/* The paths of edge/scim begin with the first. Their errors have this content type and schema. */
#define EDGE_ADMIN_SCIM "/scim/v2"
#define EDGE_ADMIN_SCIM_TYPE "application/scim+json"
#define EDGE_ADMIN_SCIM_ERROR "urn:ietf:params:scim:api:messages:2.0:Error"
bool edge_admin_is_scim(const struct http_request *req);

struct admin_route {
    const char *path, *method;
    void (*serve)(struct admin_call *c); /* NULL: no such path */
};

/* The edge's copy of the heads (heads.c). */
struct edge_heads {
    struct base_buf rows; /* a struct proto_head_row for each, from the first on */
    uint64_t fresh_until_ms;
    bool asking, failed; /* `failed`: the last query failed */
};

struct edge_admin {
    const struct edge_config *config;
    /* This has the newest [courier], [people] and [sso]. It can be freed in the loop's next turn. */
    const struct edge_config *reloaded;
    uv_loop_t *loop;
    struct ledger_client *ledger;
    struct ledger_client *reports;  /* for questions about usage, which can be slow */
    struct http_server *server;     /* NULL: it is not open */
    TAILQ_HEAD(, admin_call) calls; /* under way */
    struct admin_shelf shelf;
    struct edge_heads heads;
    /* Serves paths beside /admin/v1; false: not this one. NULL: there are none. */
    bool (*more_apis)(struct edge_admin *port, struct http_request *req);
    struct http_memory *memory;         /* the worker's budget */
    struct edge_context *calls_context; /* of the same worker */
    /* edge/people sets these */
    const struct admin_route *more_routes; /* ends with a row of zeros */
    bool (*more_pages)(struct edge_admin *port, struct http_request *req); /* as more_apis */
    struct people *people;
    /* edge/billing sets these */
    const struct admin_route *billing_routes; /* as more_routes */
    struct billing *billing;
    const struct admin_route *provider_routes; /* of edge/providers; as more_routes */
};

/* port->config is set. 0, or a negative errno with the cause in error. */
__attribute__((warn_unused_result)) int edge_admin_open(struct edge_admin *port, uv_loop_t *loop,
                                                        char error[BASE_CONF_ERROR]);
/* The same without listening, for calls that come to another port. */
__attribute__((warn_unused_result)) int edge_admin_connect(struct edge_admin *port, uv_loop_t *loop,
                                                           char error[BASE_CONF_ERROR]);
/* Accepts no more connections. */
void edge_admin_drain(struct edge_admin *port);
bool edge_admin_is_idle(const struct edge_admin *port);
/* Cuts the requests that are left. */
void edge_admin_close(struct edge_admin *port);

#endif
