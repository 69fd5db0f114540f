/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/stage/stage.h"

#include "proto/http/request.h"

static bool find_route(struct edge_request *r, struct edge_error *error)
{
    r->route = edge_targets_route(&r->config->targets, r->call.model);
    if (r->route != NULL)
        return true;
    edge_error_set(error, 404, "invalid_request_error", "model_not_found",
                   "The model '%s' does not exist here.", r->call.model);
    error->param = "model";
    return false;
}

static bool check_dialect(struct edge_request *r, struct edge_error *error)
{
    char names[EDGE_DIALECT_NAMES];
    if (edge_dialect_reaches(r->call.dialect, r->route))
        return true;
    struct proto_text t = proto_text_over(names, sizeof names);
    edge_provider_name_dialects(&t, r->route->provider->dialects);
    return edge_error_of_request(error, "model", "dialect_not_served",
                                 "The model '%s' is not served at %s. Its APIs are: %s.",
                                 r->call.model, r->call.dialect->path, names);
}

static const struct edge_stage stages[] = {
    {.head = edge_key_read}, {.head = edge_attribution_read}, {.head = edge_idempotency_read},
    {.body = find_route},    {.body = check_dialect},
};
enum { STAGES = sizeof stages / sizeof *stages };

bool edge_request_check(struct edge_request *r, struct edge_error *error)
{
    size_t n;
    for (size_t i = 0; i < STAGES; i++)
        if (stages[i].head != NULL && !stages[i].head(r, error))
            return false;
    const char *body = http_request_body(r->http, &n);
    if (!edge_call_read(&r->call, body, n, error))
        return false;
    for (size_t i = 0; i < STAGES; i++)
        if (stages[i].body != NULL && !stages[i].body(r, error))
            return false;
    return true;
}
