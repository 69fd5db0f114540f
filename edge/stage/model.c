/* SPDX-License-Identifier: Apache-2.0
 * The model or alias that the client names: some target must serve it, in the call's API.
 */
#include "edge/stage/stage.h"

#include "edge/dialect/fallback.h"

/* Without the shared providers, a model could go to the wrong provider, or seem not to exist. */
bool edge_models_are_known(struct edge_request *r, struct edge_error *error)
{
    if (!r->targets->pending)
        return true;
    edge_error_set(error, 503, "ledger_unavailable", "ledger_unavailable",
                   "This edge has not loaded its providers from the ledger; nothing was forwarded. "
                   "Try again shortly. For the operator: 'holdfastctl provider list' says why.");
    return false;
}

/* Returns the APIs in which a call can go to the route, as far as they are known. */
static uint32_t apis_of(const struct edge_route *route, const char *model)
{
    uint32_t apis = route->provider->dialects;
    for (const struct edge_dialect *const *d = edge_dialects; apis != 0 && *d != NULL; d++)
        if ((*d)->name != NULL &&
            (edge_dialect_reaches(*d, route) || edge_model_falls_back(*d, route, model)))
            apis |= edge_provider_dialect((*d)->name);
    return apis;
}

static bool refuse_api(const struct edge_request *r, struct edge_error *error)
{
    const char *model;
    uint32_t apis = 0;
    for (unsigned i = 0; (model = edge_request_model(r, i)) != NULL; i++)
        for (const struct edge_route *route = edge_targets_route(r->targets, model); route != NULL;
             route = route->next)
            apis |= apis_of(route, model);
    char names[EDGE_DIALECT_NAMES] = "";
    struct proto_text t = proto_text_over(names, sizeof names);
    edge_provider_name_dialects(&t, apis);
    edge_error_of_request(error, "model", "dialect_not_served", "The model '%s' is not served at %s.",
                          r->asked, r->call.dialect->path);
    if (apis != 0)
        edge_error_add(error, " Its APIs are: %s.", names);
    const struct edge_route *any = r->targets->any_route;
    if (r->alias == NULL && any != NULL && edge_targets_route(r->targets, r->asked) == any &&
        edge_dialect_falls_back(r->call.dialect, any))
        edge_error_add(error, " It has no route of its own: check its name, or ask for a route.");
    return false;
}

bool edge_model_find(struct edge_request *r, struct edge_error *error)
{
    const struct edge_targets *targets = r->targets;
    const char *model;
    const struct edge_dialect *dialect = r->call.dialect;
    bool routed = false;
    const struct edge_route *translated = NULL;
    memcpy(r->asked, r->call.model, sizeof r->asked);
    r->alias = edge_targets_alias(targets, r->asked);
    for (unsigned i = 0; (model = edge_request_model(r, i)) != NULL; i++)
        for (r->route = edge_targets_route(targets, model); r->route != NULL;
             r->route = r->route->next) {
            const bool reaches = edge_dialect_reaches(dialect, r->route);
            if (reaches && !edge_dialect_is_last_resort(dialect, r->route))
                return true;
            routed = true;
            if (translated == NULL && (reaches || edge_model_falls_back(dialect, r->route, model)))
                translated = r->route;
        }
    r->route = translated;
    r->falls_back = translated != NULL;
    if (r->falls_back)
        return true;
    if (!routed) {
        edge_error_set(error, 404, "invalid_request_error", "model_not_found",
                       "The model '%s' does not exist here.", r->asked);
        error->param = "model";
        return false;
    }
    return refuse_api(r, error);
}
