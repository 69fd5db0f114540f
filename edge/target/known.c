/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/known.h"

#include "proto/provider/preset.h"

#include <string.h>

bool edge_named_model(const struct edge_route *route, const char *model)
{
    if (strcmp(route->model, "*") != 0)
        return true;
    const struct provider_preset *preset = provider_preset_named(route->provider->kind->name);
    return preset != NULL && preset->models != NULL && edge_kind_matches(preset->models, model);
}

bool edge_known_model(const struct edge_route *route, const char *model)
{
    if (edge_named_model(route, model))
        return true;
    const struct provider_preset *preset = provider_preset_named(route->provider->kind->name);
    if (preset == NULL || preset->keyless || preset->models != NULL)
        return false;
    return strstr(model, "claude") == NULL || edge_provider_speaks(route->provider, "/messages");
}
