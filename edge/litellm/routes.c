/* SPDX-License-Identifier: Apache-2.0
 * Finds the route of a path.
 */
#include "edge/litellm/job.h"
#include "edge/litellm/litellm.h"
#include "proto/base/str.h"

/* The key in /key/KEY/regenerate; else empty. */
static struct proto_str key_in(const char *path)
{
    const char *key = base_after(path, "/key/"), *end = key != NULL ? strrchr(key, '/') : NULL;
    return end != NULL && strcmp(end, "/regenerate") == 0
               ? (struct proto_str){key, (uint32_t)(end - key)}
               : proto_str_of("");
}

static bool has_path(const struct litellm_route *route, const char *path)
{
    const char *old = base_after(path, "/end_user/"), *verb = base_after(route->path, "/customer/");
    return old != NULL && verb != NULL ? strcmp(old, verb) == 0 : strcmp(route->path, path) == 0;
}

static const struct litellm_route *find(const struct http_request *req)
{
    static const struct litellm_route *const tables[] = {
        litellm_key_routes, litellm_key_list_routes, litellm_team_routes, litellm_customer_routes,
        litellm_budget_routes};
    const char *path = http_request_path(req);
    if (base_after(path, "/v1/") != NULL || http_request_method(req) == HTTP_METHOD_OPTIONS)
        return NULL; /* a call, or a browser's preflight */
    path = key_in(path).n > 0 ? LITELLM_REGENERATE : path;
    for (size_t i = 0; i < sizeof tables / sizeof tables[0]; i++)
        for (const struct litellm_route *route = tables[i]; route->path != NULL; route++)
            if (has_path(route, path))
                return route;
    return NULL;
}

bool litellm_has_path(const struct http_request *req)
{
    return find(req) != NULL;
}

bool litellm_admit(struct edge_admin *port, struct http_request *req)
{
    if (find(req) == NULL)
        return false;
    if (litellm_is_too_large(req))
        return litellm_serve(port, req); /* its refusal names this limit, not max_body */
    http_request_limit_body(req, LITELLM_BODY_MAX);
    return true;
}

bool litellm_serve(struct edge_admin *port, struct http_request *req)
{
    const struct litellm_route *route = find(req);
    struct admin_call *c = route != NULL ? admin_call_new(port, req) : NULL;
    if (c != NULL)
        litellm_job_run(c, route, key_in(http_request_path(req)));
    return route != NULL;
}
