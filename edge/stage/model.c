/* SPDX-License-Identifier: Apache-2.0
 * The model or alias that the client names: some target must serve it, in the call's API.
 */
#include "edge/stage/stage.h"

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

bool edge_model_find(struct edge_request *r, struct edge_error *error)
{
    const struct edge_targets *targets = r->targets;
    const char *model;
    uint32_t others = 0; /* APIs that its targets are known to speak */
    bool routed = false;
    const struct edge_route *as_chat = NULL;
    memcpy(r->asked, r->call.model, sizeof r->asked);
    r->alias = edge_targets_alias(targets, r->asked);
    for (unsigned i = 0; (model = edge_request_model(r, i)) != NULL; i++)
        for (r->route = edge_targets_route(targets, model); r->route != NULL;
             r->route = r->route->next) {
            if (edge_dialect_reaches(r->call.dialect, r->route))
                return true;
            routed = true;
            others |= r->route->provider->dialects;
            if (as_chat == NULL && edge_dialect_falls_back(r->call.dialect, r->route))
                as_chat = r->route;
        }
    r->route = as_chat;
    r->falls_back = as_chat != NULL;
    if (r->falls_back)
        return true;
    if (!routed) {
        edge_error_set(error, 404, "invalid_request_error", "model_not_found",
                       "The model '%s' does not exist here.", r->asked);
        error->param = "model";
        return false;
    }
    char names[EDGE_DIALECT_NAMES] = "";
    struct proto_text t = proto_text_over(names, sizeof names);
    edge_provider_name_dialects(&t, others);
    return edge_error_of_request(
        error, "model", "dialect_not_served", "The model '%s' is not served at %s.%s%s%s", r->asked,
        r->call.dialect->path, others != 0 ? " Its APIs are: " : "", names, others != 0 ? "." : "");
}
